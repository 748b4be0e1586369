"""Judges and describes what the requests and tasks of a run repeat."""

import re
from collections.abc import Iterator, Sequence
from contextlib import closing
from dataclasses import dataclass
from typing import Any, Literal

from sightline_core.outputs.log import visible
from sightline_core.project.spec import AcceptedQuerySpec, NPlusOneSpec
from sightline_core.quantities import count_of, join_names
from sightline_investigation.spans.endpoints.model import Repeat
from sightline_investigation.spans.endpoints.suite import find_suite_repeats
from sightline_local.store import Store

type Verdict = Literal["N+1", "accepted", "repeated"]

_SETTING = "`n_plus_one.accept` of sightline.yaml"
_MAX_LISTED = 10
"""Of those that do not fail. The JSON has all."""
_NO_SQL = (
    "no SQL was seen inside a request or task; trace the framework and the database's driver, "
    "and let the tests make requests through a test client"
)
_TRANSACTION = re.compile(r"(BEGIN|COMMIT|ROLLBACK|SAVEPOINT|RELEASE)\b|\w+\.connection\.\w+$", re.IGNORECASE)


@dataclass(frozen=True, slots=True)
class RepeatedQueries:
    """What is repeated, each with its verdict. Only a read of SQL is an N+1; all else is only `repeated`."""

    judged: Sequence[tuple[Verdict, Repeat]]
    has_sql: bool
    unused: Sequence[AcceptedQuerySpec]

    def explain_failure(self) -> str:
        """Say why the check fails; empty if it passes."""
        if found := self._select("N+1"):
            fix = f"load the rows together, with a join or one query for all, or list them in {_SETTING}"
            return f"{count_of(len(found), 'repeated read')}; {fix}"
        return "" if self.has_sql else _NO_SQL

    def describe(self) -> Iterator[str]:
        """Yield the lines for the terminal. The findings come last, where they are seen."""
        for entry in self.unused:
            yield f"warning: `{entry.endpoint}` with the table `{entry.table}` in {_SETTING} matches no finding"
        listed = [pair for pair in self.judged if pair[0] != "N+1"]
        for verdict, repeat in listed[:_MAX_LISTED]:
            yield from _describe(verdict, repeat)
        if len(listed) > _MAX_LISTED:
            yield f"and {len(listed) - _MAX_LISTED} more that do not fail; --report has all"
        for repeat in self._select("N+1"):
            yield from _describe("N+1", repeat)
        if self.has_sql:
            counts = [len(self._select(verdict)) for verdict in ("N+1", "accepted", "repeated")]
            yield "N+1 queries: {} found, {} accepted; other repeated calls: {}".format(*counts)

    def as_json(self) -> dict[str, Any]:
        """Return the data of `--report`."""
        return {"has_sql": self.has_sql, "repeats": [_format(verdict, repeat) for verdict, repeat in self.judged]}

    def _select(self, wanted: Verdict) -> list[Repeat]:
        return [repeat for verdict, repeat in self.judged if verdict == wanted]


def find_repeated_queries(store: Store, spec: NPlusOneSpec) -> RepeatedQueries:
    """Judge all stored spans."""
    with closing(store.cursor()) as cursor:
        found = find_suite_repeats(cursor, spec.min_count)
    repeats = [repeat for repeat in found.repeats if not _TRANSACTION.match(repeat.part.name or "")]
    unused = [entry for entry in spec.accept if not any(_accepts(entry, repeat) for repeat in repeats)]
    return RepeatedQueries([(_judge(repeat, spec), repeat) for repeat in repeats], found.has_sql, unused)


def _judge(repeat: Repeat, spec: NPlusOneSpec) -> Verdict:
    if not repeat.part.is_read:
        return "repeated"
    if any(_accepts(entry, repeat) for entry in spec.accept):
        return "accepted"
    return "N+1"


def _accepts(entry: AcceptedQuerySpec, repeat: Repeat) -> bool:
    return _matches(entry.endpoint, repeat.endpoint) and _matches(entry.table, repeat.part.table or "")


def _matches(pattern: str, name: str) -> bool:
    """Only `*` is special, since Django's routes have `?` and brackets."""
    return re.fullmatch(".*".join(map(re.escape, pattern.split("*"))), name) is not None


def _describe(verdict: Verdict, repeat: Repeat) -> Iterator[str]:
    part = repeat.part
    if part.is_read:
        action = f"reads {part.table}"
    elif part.kind == "connection":
        action = f"connects to {part.callee_title}"
    else:
        action = f"calls {part.callee_title or 'a server'}"
    yield visible(f"{verdict}: {repeat.endpoint} of {repeat.service} {action} {repeat.times} times")
    if part.name:
        yield visible(f"  {part.name}")
    origins = f"in {join_names(repeat.origins)}; " if repeat.origins else ""
    yield visible(f"  {origins}trace {repeat.example.trace_id}")


def _format(verdict: Verdict, repeat: Repeat) -> dict[str, Any]:
    return {
        "verdict": verdict,
        "service": repeat.service,
        "endpoint": repeat.endpoint,
        "kind": repeat.part.kind,
        "callee": repeat.part.callee,
        "table": repeat.part.table,
        "statement": repeat.part.name,
        "count": repeat.times,
        "requests": repeat.requests,
        "origins": repeat.origins,
        "trace_id": repeat.example.trace_id,
    }
