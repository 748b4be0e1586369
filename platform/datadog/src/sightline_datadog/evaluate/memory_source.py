"""A metric source in memory, for tests of monitors and for backtests.

The series of each query are selected once, and their prefix sums are kept.
"""

import math
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass, field
from itertools import accumulate, product
from typing import TYPE_CHECKING

from sightline_datadog.evaluate import interpolation
from sightline_datadog.evaluate.aggregation import aggregate, percentile_of, rollup_method, rollup_of
from sightline_datadog.evaluate.interpolation import Fill
from sightline_datadog.evaluate.source import MetricKind, Series, SumRequest
from sightline_datadog.evaluate.tag_filters import by_key, matches
from sightline_datadog.evaluate.thresholds import passes
from sightline_datadog.query.tree import MetricQuery

if TYPE_CHECKING:
    from sightline_datadog.evaluate.series_arithmetic import Line

Tags = tuple[str, ...]
_MAX_EXACT_SUM_POINTS = 300


@dataclass(frozen=True, slots=True, eq=False)
class Column:
    """One series: the value at `start` and every `step` seconds after, None for a gap.

    Args:
        metric: the metric's name.
        tags: `key:value`.
        kind: a count has values per step, a rate per second; each value of a distribution is one sample.
        start: Unix seconds.
        step: seconds.
        values: the values.
    """

    metric: str
    tags: Tags
    kind: MetricKind
    start: int
    step: int
    values: Sequence[float | None]

    def points(self, start: int, end: int) -> Iterator[tuple[int, float]]:
        """Yield the points from `start` up to but not including `end`, in Unix seconds."""
        first = max(-(-(start - self.start) // self.step), 0)
        last = min(-(-(end - self.start) // self.step), len(self.values))
        for position in range(first, last):
            value = self.values[position]
            if value is not None:
                yield self.start + position * self.step, value


@dataclass(slots=True)
class _Sums:
    """Prefix sums of a series, and the number of values before each position."""

    column: Column
    scale: int = field(init=False)
    total: list[float] = field(init=False)
    known: list[int] = field(init=False)

    def __post_init__(self) -> None:
        values = self.column.values
        self.scale = self.column.step if self.column.kind == "rate" else 1
        self.total = list(accumulate((0.0 if value is None else value * self.scale for value in values), initial=0.0))
        self.known = list(accumulate((value is not None for value in values), initial=0))

    def between(self, start: int, end: int) -> float | None:
        column, last = self.column, len(self.column.values)
        one, other = (min(max(-(-(edge - column.start) // column.step), 0), last) for edge in (start, end))
        if self.known[other] == self.known[one]:
            return None
        if other - one <= _MAX_EXACT_SUM_POINTS:
            # The difference of two large sums is less exact, which could matter at a threshold.
            return math.fsum(value for value in column.values[one:other] if value is not None) * self.scale
        return self.total[other] - self.total[one]


class MemorySource:
    """Implements `source.MetricSource` over columns."""

    def __init__(self, columns: Iterable[Column]) -> None:
        self._named: dict[str, list[tuple[Column, dict[str, Tags]]]] = {}
        for column in columns:
            self._named.setdefault(column.metric, []).append((column, by_key(column.tags)))
        self._groups: dict[MetricQuery, dict[Tags, list[Column]]] = {}
        self._sums: dict[MetricQuery, list[_Sums]] = {}
        self.asked: set[str] = set()
        """The names of all requested metrics."""

    def sums(self, requests: Sequence[SumRequest]) -> list[float | None]:
        """Return the sum of each request over all groups; None without points."""
        return [self._sum(request) for request in requests]

    def _sum(self, request: SumRequest) -> float | None:
        query = request.query
        columns = self._selected(query)
        added = query.aggregator == "sum" and query.condition is None and not query.has("as_rate")
        if not added or any(column.kind == "gauge" and len(columns) > 1 for column in columns):
            all_series = self.series(query, request.start, request.end, 10)
            values = [value for series in all_series for _, value in series.points]
            return math.fsum(values) if values else None
        if query not in self._sums:
            self._sums[query] = [_Sums(column) for column in columns]
        found_sums = [prefix_sums.between(request.start, request.end) for prefix_sums in self._sums[query]]
        known = [total for total in found_sums if total is not None]
        return math.fsum(known) if known else None

    def series(self, query: MetricQuery, start: int, end: int, interval: int) -> list[Series]:
        """Return the query's groups as points of `interval` seconds, aligned to Unix time; gaps are left out."""
        method, width = rollup_of(query, interval)
        result = []
        for tags, columns in self.columns(query).items():
            line = self._line(query, columns, method, (start, end, width))
            if line:
                step = 0
                for column in columns:
                    step = math.gcd(step, max(column.step, width), column.start - columns[0].start)
                result.append(Series(tags, tuple(sorted(line.items())), columns[0].kind, max(step, width)))
        return result

    def _line(self, query: MetricQuery, columns: Sequence[Column], method: str, span: tuple[int, int, int]) -> Line:
        start, end, width = span
        kind = columns[0].kind
        scale = scale_of(query, columns[0], width)
        if kind == "distribution":
            pooled = [_buckets(column, start, end, width) for column in columns]
            return {
                moment: value * scale
                for moment in sorted({moment for buckets in pooled for moment in buckets})
                if (value := _of_samples(query, [one for buckets in pooled for one in buckets.get(moment, ())]))
                is not None
            }
        if len(columns) == 1 and returns_raw_points(query, columns[0], width):
            return {moment: value * scale for moment, value in columns[0].points(start, end)}
        lines = [self._in_time(query, column, method, span) for column in columns]
        if len(lines) == 1:
            (line,) = lines
            return {moment: aggregate(query.aggregator, (value,)) * scale for moment, value in line.items()}
        union = sorted({moment for line in lines for moment in line})
        if kind == "gauge" and not query.has("as_count"):
            lines = [
                interpolation.fill_gaps(line, union, interpolation.fill_of(query) or Fill("linear")) for line in lines
            ]
        return {
            moment: aggregate(query.aggregator, [line[moment] for line in lines if moment in line]) * scale
            for moment in union
        }

    def _in_time(self, query: MetricQuery, column: Column, method: str, span: tuple[int, int, int]) -> Line:
        start, end, width = span
        counts = column.kind == "rate" and query.has("as_count")
        how = rollup_method(method, "count" if counts else column.kind)
        scale = column.step if counts else 1
        buckets = _buckets(column, start, end, width)
        return {moment: aggregate(how, values) * scale for moment, values in buckets.items()}

    def _selected(self, query: MetricQuery) -> list[Column]:
        return list(dict.fromkeys(column for columns in self.columns(query).values() for column in columns))

    def columns(self, query: MetricQuery) -> dict[Tags, list[Column]]:
        """Return the series of each group of a query."""
        if query not in self._groups:
            self.asked.add(query.metric)
            groups: dict[Tags, list[Column]] = {}
            for column, tags in self._named.get(query.metric, ()):
                if matches(query.where, tags):
                    # As in Datadog, a series without one of the tags is in no group.
                    held = [[f"{key}:{value}" for value in tags.get(key.lower(), ())] for key in query.by]
                    for group in product(*held):
                        groups.setdefault(group, []).append(column)
            self._groups[query] = groups
        return self._groups[query]


def scale_of(query: MetricQuery, column: Column, width: int) -> float:
    """Return the factor for the values: `.as_rate()` divides counts by the interval."""
    return 1 / max(width, column.step) if query.has("as_rate") and column.kind == "count" else 1.0


def returns_raw_points(query: MetricQuery, column: Column, width: int) -> bool:
    """Whether the query returns the points of a series unchanged: each bucket has one point, and there is no rollup."""
    alone = column.step % width == 0 and column.start % width == 0 and not query.has("rollup")
    return alone and query.aggregator in {"sum", "avg", "min", "max", "last"} and column.kind in {"gauge", "count"}


def _buckets(column: Column, start: int, end: int, width: int) -> dict[int, list[float]]:
    buckets: dict[int, list[float]] = {}
    for moment, value in column.points(start, end):
        buckets.setdefault(moment - moment % width, []).append(value)
    return buckets


def _of_samples(query: MetricQuery, samples: list[float]) -> float | None:
    if query.condition is not None:
        samples = [
            sample for sample in samples if passes(sample, query.condition.comparator, query.condition.threshold)
        ]
    if not samples:
        return None
    level = percentile_of(query.aggregator)
    return aggregate(query.aggregator if level is None else f"p{level * 100:g}", samples)
