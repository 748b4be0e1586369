"""The scoreboard and the list of misses, as text and as the page of the documentation."""

import hashlib
from collections import Counter
from collections.abc import Iterator, Sequence
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from tests.local.conformance.recordings import Recording
    from tests.local.conformance.replay import ReplayResult

COMMAND = "python -m tests.local.conformance"
WANTED = 0.95
_INTRODUCTION = """\
# Conformance with Datadog's API

This page shows how far you can rely on the local backend in place of Datadog's API. Requests that were recorded against
Datadog are sent to the backend, and the table counts those that get the same response.
`{command}` writes the page from {recordings} (a hash of their names).
They are [not in the repository](../development/testing.md#test-data-that-is-not-in-the-repository).
"""
_COMPARISON = """\
## What is compared

Each recording is replayed against an empty backend whose clock is set to the time of the recording. Two responses are
the same if they have the same status, keys, values and error messages, with these exceptions:

- IDs, timestamps and the names of people may differ.
- In a list, only the objects that the recording created are compared, because the recorded organisation had others too.
- The backend may return a key that Datadog returned only in some years. It may not leave out a recorded key.
- A monitor may have the state `No Data`, because the backend does not have the recorded organisation's metrics.

## Responses that differ

Each line names the request, its recording, and the first difference.
"""


def share(outcomes: Sequence[ReplayResult]) -> float:
    """Return which share of the requests replays."""
    return sum(not outcome.differs for outcome in outcomes) / len(outcomes)


def scoreboard(outcomes: Sequence[ReplayResult]) -> Iterator[tuple[str, int, int]]:
    """Yield each family with how many of its requests replay, and how many there are; all of them last."""
    total = Counter(outcome.exchange.family for outcome in outcomes)
    good = Counter(outcome.exchange.family for outcome in outcomes if not outcome.differs)
    yield from ((family, good[family], total[family]) for family in sorted(total))
    yield "all", good.total(), total.total()


def fingerprint(conversations: Sequence[Recording]) -> str:
    """Return what tells one set of recordings from another."""
    names = "\n".join(sorted(conversation.name for conversation in conversations))
    return f"{len(conversations)} recordings, {hashlib.sha256(names.encode()).hexdigest()[:12]}"


def page(conversations: Sequence[Recording], outcomes: Sequence[ReplayResult]) -> str:
    """Return the page."""
    return "\n".join(_lines(conversations, outcomes)) + "\n"


def _lines(conversations: Sequence[Recording], outcomes: Sequence[ReplayResult]) -> Iterator[str]:
    yield _INTRODUCTION.format(command=COMMAND, recordings=fingerprint(conversations))
    yield "| Family | Same response | Requests | Share |"
    yield "|---|---:|---:|---:|"
    for family, good, total in scoreboard(outcomes):
        yield f"| {family} | {good} | {total} | {100 * good / total:.1f} % |"
    yield ""
    yield _COMPARISON
    for outcome in outcomes:
        if outcome.differs:
            more = f" (and {len(outcome.differs) - 1} more)" if len(outcome.differs) > 1 else ""
            yield f"- `{outcome.exchange.call}` in {outcome.recording}: {_plain(outcome.differs[0])}{more}"
    yield ""
    yield "## Requests that are not compared"
    yield ""
    yield "The recordings also contain these requests, which the table does not count. Each is listed with its number."
    yield ""
    others = Counter(exchange.call for one in conversations for exchange in one.exchanges if not exchange.family)
    for call, count in sorted(others.items()):
        yield f"- `{call}`: {count}"


def _plain(text: str) -> str:
    return f"`{text[:160].replace('`', chr(39))}`"
