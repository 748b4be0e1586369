"""The report of a flush."""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass

from sightline_synthetics.delivery.items import Kind, State

MEANINGS = {
    State.EXPIRED: "too old for the intake, kept locally",
    State.REJECTED: "rejected by the intake, kept locally",
    State.UNCONFIRMED: "sent without a response and not repeated, kept locally",
    State.DROPPED: "deleted unsent because the send queue was full",
}


@dataclass(frozen=True, slots=True)
class Tally:
    """The number of a check's items of one kind and state, and the Unix times of the first and the last."""

    state: State
    kind: Kind
    journey: str
    total: int
    first: float
    last: float


@dataclass(frozen=True, slots=True)
class FlushReport:
    """The outcome of a flush.

    Args:
        sent: the number of items that the intake took.
        waiting: the number of items that a later flush sends.
        problems: what is wrong with the intake or the spool; each text stays the same while its cause lasts.
        given_up: the items that will not be sent, as far as no earlier flush has reported them.
    """

    sent: int = 0
    waiting: int = 0
    problems: tuple[str, ...] = ()
    given_up: tuple[Tally, ...] = ()

    def describe(self) -> list[str]:
        """Return lines for the operator; none if all is well."""
        lines = list(self.problems)
        for state, meaning in MEANINGS.items():
            if tallies := [tally for tally in self.given_up if tally.state is state]:
                names = sorted({tally.journey for tally in tallies})
                shown = ", ".join(names[:5]) + (f" and {len(names) - 5} more" if len(names) > 5 else "")
                lines.append(f"{meaning}: {describe_kinds(tallies)} of {shown}; see `sightline journeys spool`")
        return lines


def describe_kinds(tallies: Iterable[Tally]) -> str:
    """Return the numbers by kind: `3 counts, 1 log`."""
    totals: Counter[Kind] = Counter()
    for tally in tallies:
        totals[tally.kind] += tally.total
    nouns = {kind: "evidence file" if kind is Kind.EVIDENCE else kind.value for kind in Kind}
    return ", ".join(
        f"{totals[kind]:,} {nouns[kind]}{'' if totals[kind] == 1 else 's'}" for kind in Kind if totals[kind]
    )
