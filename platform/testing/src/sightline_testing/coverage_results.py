"""The results of the coverage and their report, for pytest and for `sightline run`."""

from __future__ import annotations

from collections import Counter, defaultdict
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from enum import IntEnum
from fnmatch import fnmatchcase

EXCLUDE = "sightline_coverage_exclude"
PROJECT_EXCLUDE = "`coverage.exclude` of sightline.yaml"


class State(IntEnum):
    """The result of a query. An object has the lowest of its queries, and a suite the highest of its workers."""

    NOT_COVERED = 0
    NOT_CHECKED = 1
    COVERED = 2
    EXCLUDED = 3

    @property
    def label(self) -> str:
        """The words in the report."""
        return self.name.lower().replace("_", " ")


@dataclass(frozen=True, slots=True)
class Result:
    """What one process has found for one query of a monitor, SLO or widget.

    Attributes:
        user: the object's name, file and line.
        names: what an exclusion may match.
        closeness: how much of the query the data matches; the closest worker has the best `detail`.
        detail: why it is not covered, or a warning.
        is_widget: it is only listed, since no alert depends on it.
    """

    user: str
    names: list[str]
    query: str
    state: int
    closeness: int = 0
    detail: str = ""
    is_widget: bool = False


@dataclass(frozen=True, slots=True)
class Summary:
    """The results after the exclusions, the number of monitors and SLOs in each state, and the lines of the report."""

    results: Sequence[Result]
    counts: Counter[int]
    lines: Sequence[str]

    def explain_failure(self, setting: str) -> str:
        """Say why the coverage fails, and name the setting for exclusions; empty if it passes."""
        if missed := self.counts[State.NOT_COVERED]:
            return f"{missed} not covered; send their data in a test, or list them in {setting}"
        return "" if self.counts[State.COVERED] else "no monitor or SLO was checked"


def summarize(results: Sequence[Result], exclusions: Mapping[str, str]) -> Summary:
    """Return the report. `exclusions` has patterns, each with the setting that it comes from."""
    lines = []
    for pattern, setting in exclusions.items():
        if not any(_is_named(result, pattern) for result in results):
            lines.append(f"warning: `{pattern}` in {setting} matches no key and no metric")
        results = [replace(one, state=State.EXCLUDED) if _is_named(one, pattern) else one for one in results]
    lines += _describe(results)
    if widgets := _count_objects([result for result in results if result.is_widget]):
        lines.append(f"widgets, which are only listed: {_format_counts(widgets)}")
    counts = _count_objects([result for result in results if not result.is_widget])
    return Summary(results, counts, [*lines, f"monitors and SLOs: {_format_counts(counts)}"])


def _count_objects(results: Sequence[Result]) -> Counter[int]:
    states: dict[str, int] = {}
    for result in results:
        states[result.user] = min(result.state, states.get(result.user, State.EXCLUDED))
    return Counter(states.values())


def _format_counts(counts: Counter[int]) -> str:
    return ", ".join(f"{counts[state]} {state.label}" for state in State)


def _is_named(result: Result, pattern: str) -> bool:
    return any(name == pattern or fnmatchcase(name, pattern) for name in result.names)


def _describe(results: Sequence[Result]) -> Iterator[str]:
    """Yield each query that needs attention once, with the objects that use it."""
    users: dict[tuple[int, str, str], list[str]] = defaultdict(list)
    for result in results:
        if result.detail and result.state != State.EXCLUDED:
            users[result.state, result.query, result.detail].append(result.user)
    for (state, query, detail), names in sorted(users.items()):
        label = "warning" if state == State.COVERED else State(state).label
        yield f"{label}: {query}" if query else f"{label}: {detail}"
        if query:
            yield f"  {detail}"
        yield from (f"    {name}" for name in dict.fromkeys(names))
