"""Computes the score: the state of each point of the checklist."""

from __future__ import annotations

from dataclasses import dataclass
from enum import StrEnum
from typing import TYPE_CHECKING, Any

from sightline_core.indexes import SpanIndex
from sightline_vault.lint.points import POINTS, is_available

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable, Iterator, Sequence

    from sightline_core.diagnostics import Diagnostic
    from sightline_vault.lint.estate import Estate
    from sightline_vault.lint.points import Point


class State(StrEnum):
    """The state of a point; `UNSEEN` if the input has nothing to check it."""

    PASSED = "passed"
    FAILED = "failed"
    UNSEEN = "unseen"


@dataclass(frozen=True, slots=True)
class PointResult:
    """The result for one point. `codes` are those of its findings, `wanted` those of what the spec asks for."""

    point: Point
    state: State
    codes: tuple[str, ...]
    wanted: tuple[str, ...] = ()

    def line(self) -> str:
        """Return the result as a line of text."""
        why = {State.FAILED: f" ({', '.join(self.codes)})", State.UNSEEN: f" (needs {self.point.evidence})"}
        wanted = f" (accepted by the spec: {', '.join(self.wanted)})" * bool(self.wanted)
        return f"{self.point.number:>3} {self.state:<7} {self.point.title}{why.get(self.state, '')}{wanted}"


@dataclass(frozen=True, slots=True)
class Score:
    """The results of all points, in the order of their numbers."""

    results: tuple[PointResult, ...]

    def count(self, state: State) -> int:
        """Return the number of points with a state."""
        return sum(result.state is state for result in self.results)

    def lines(self) -> Iterator[str]:
        """Yield the score as text, with one line for each point."""
        failed, unseen = self.count(State.FAILED), self.count(State.UNSEEN)
        more = f", {failed} failed" * bool(failed) + f", {unseen} unseen" * bool(unseen)
        yield f"{self.count(State.PASSED)} of {len(self.results)} points{more}"
        yield from (result.line() for result in self.results)

    def data(self) -> dict[str, Any]:
        """Return the score as JSON values."""
        return {
            "passed": self.count(State.PASSED),
            "failed": self.count(State.FAILED),
            "unseen": self.count(State.UNSEEN),
            "points": [
                {
                    "number": each.point.number,
                    "title": each.point.title,
                    "state": each.state,
                    "codes": list(each.codes),
                    "wanted": list(each.wanted),
                }
                for each in self.results
            ],
        }


def score(estate: Estate, findings: Sequence[Diagnostic], wanted: Collection[str] = ()) -> Score:
    """Return the score. Findings of `sightline_kube` only count if they are about the servers."""
    about_servers = [*_filter_servers(estate, findings)]
    results = []
    for point in POINTS:
        codes = [each.code for each in findings if each.code in point.rules]
        codes += [each.code for each in about_servers if point.others and each.code.startswith(point.others)]
        state = State.PASSED if is_available(estate, point.evidence) else State.UNSEEN
        excepted = tuple(code for code in point.rules if code in wanted)
        results.append(PointResult(point, State.FAILED if codes else state, tuple(sorted(set(codes))), excepted))
    return Score(tuple(results))


def _filter_servers(estate: Estate, findings: Iterable[Diagnostic]) -> Iterator[Diagnostic]:
    servers = SpanIndex(estate.servers, lambda server: server.manifest.at())
    return (finding for finding in findings if servers.find_enclosing(finding.span))
