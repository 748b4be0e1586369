"""Stored metrics, for the evaluation of monitors and SLOs.

Filters and groups are resolved with the index in memory, so that SQL only contains IDs of series.
"""

import math
from collections import defaultdict
from collections.abc import Callable, Iterable, Sequence
from contextlib import AbstractContextManager, nullcontext
from dataclasses import dataclass
from itertools import groupby
from operator import itemgetter
from typing import TYPE_CHECKING

from sightline_datadog.evaluate.aggregation import rollup_of
from sightline_datadog.evaluate.source import MetricKind, Series, SumRequest
from sightline_datadog.query.tree import MetricQuery
from sightline_local.store.metric_scans import Aggregation, Rows, find_summand, read_percentile, scan_points, scan_sums

if TYPE_CHECKING:
    from sightline_local.store.series import Kind, SeriesIndex, SeriesRow

# If a metric has series of several kinds, the first of these is used.
_PREFERENCE: tuple[Kind, ...] = ("count", "distribution", "gauge")
Group = tuple[str, ...]
_WINDOWS_AT_ONCE = 30
"""The windows of one query in a scan: each of its values is compared with all of them."""
_EXTENTS = """
SELECT series, min(ts), max(ts) FROM (
    SELECT series, ts FROM counts UNION ALL SELECT series, ts FROM samples UNION ALL SELECT series, ts FROM gauges
) WHERE ts < ? AND series IN (SELECT unnest(string_split(?, ','))::UINTEGER) GROUP BY series
"""
_BY_STATUS = ".by_http_status"


@dataclass(frozen=True, slots=True)
class SeriesPlan:
    """A query with the series of each of its groups. Plans with equal aggregations can be read together."""

    query: MetricQuery
    aggregation: Aggregation
    groups: dict[Group, list[SeriesRow]]


class StoreSource:
    """Implements `sightline_datadog.evaluate.source.MetricSource`.

    Attributes:
        transaction: returns a context within which all reads of a thread see the same data.
    """

    def __init__(
        self, index: SeriesIndex, rows: Rows, transaction: Callable[[], AbstractContextManager[None]] = nullcontext
    ) -> None:
        self.transaction = transaction
        self._index = index
        self._rows = rows
        self._missing: list[str] = []

    def name_missing(self, value: str) -> StoreSource:
        """Return a source in which a series without a tag of `by` has this value, and so is not left out."""
        source = StoreSource(self._index, self._rows, self.transaction)
        source._missing = [value]
        return source

    def sums(self, requests: Sequence[SumRequest]) -> list[float | None]:
        """Return the sum over all groups for each request; None where there is no data."""
        answers: list[float | None] = [None] * len(requests)
        by_query: dict[MetricQuery, list[tuple[int, int, int]]] = defaultdict(list)
        for position, request in enumerate(requests):
            by_query[request.query].append((request.start, request.end, position))
        groups: dict[int, list[SeriesRow]] = {}
        scans: dict[tuple[tuple[str, str], int, int], dict[int, tuple[int, int, int]]] = defaultdict(dict)
        for group, (query, windows) in enumerate(by_query.items()):
            kind, groups[group] = self._select(query)
            if not groups[group]:
                continue
            summand = find_summand(query, kind)
            for rank, (start, end, position) in enumerate(sorted(windows)):
                if summand is None:
                    answers[position] = self._sum_points(requests[position])
                else:
                    # Windows of minutes get another scan than those of weeks.
                    magnitude = ((end - start) // 7200).bit_length() // 4
                    scans[summand, magnitude, rank // _WINDOWS_AT_ONCE][position] = (group, start, end)
        for (summand, _, _), wanted in scans.items():
            for position, value in scan_sums(self._rows, summand, groups, wanted).items():
                answers[position] = value
        return answers

    def series(self, query: MetricQuery, start: int, end: int, interval: int) -> list[Series]:
        """Return a series per group with points of `interval` seconds, aligned to Unix time, without empty intervals.

        `.rollup(method, seconds)` overrides method and interval; `.as_rate()` divides by the interval. A count that
        Datadog stores as a rate is a number per second, unless `.as_count()` is applied.
        """
        return self.read_series([self.plan_series(query, start, end, interval)])[0]

    def plan_series(self, query: MetricQuery, start: int, end: int, interval: int) -> SeriesPlan:
        """Resolve the filter and the groups of a query, without reading values."""
        kind, chosen = self._select(query)
        method, interval = rollup_of(query, interval)
        groups: dict[Group, list[SeriesRow]] = defaultdict(list)
        for row in chosen:
            for group in _groups(row, query.by, self._missing):
                groups[group].append(row)
        aggregation = Aggregation(
            kind,
            start,
            end,
            interval,
            over_time=method,
            over_series=query.aggregator,
            per_second=kind == "count" and _is_rate(query, chosen),
            summand=find_summand(query, kind),
            percentile=read_percentile(query),
        )
        return SeriesPlan(query, aggregation, groups)

    def read_series(self, plans: Sequence[SeriesPlan]) -> list[list[Series]]:
        """Return the result of `series` for each plan, by one scan. The plans must have equal aggregations."""
        aggregation = plans[0].aggregation
        groups = [members for plan in plans for members in plan.groups.values()]
        labels = [(position, group) for position, plan in enumerate(plans) for group in plan.groups]
        # The evaluation interpolates gauges where another query has a point.
        kind: MetricKind = "rate" if aggregation.per_second else aggregation.kind
        results: list[list[Series]] = [[] for _ in plans]
        for number, rows in groupby(scan_points(self._rows, aggregation, groups) if groups else (), itemgetter(0)):
            position, group = labels[number]
            query = plans[position].query
            divisor = aggregation.interval if query.has("as_rate") else 1
            if points := tuple((second, value / divisor) for _, second, value in rows if value is not None):
                tags = tuple(f"{key}:{value}" for key, value in zip(query.by, group, strict=True))
                results[position].append(Series(tags, points, kind))
        return results

    def find_extents(self, queries: Iterable[MetricQuery], end: int) -> dict[MetricQuery, tuple[int, int]]:
        """Return the seconds of the first and last value before `end`, for each query that has any."""
        members = {query: [row.id for row in self._select(query)[1]] for query in set(queries)}
        wanted = {series for ids in members.values() for series in ids}
        if not wanted:
            return {}
        rows = self._rows(_EXTENTS, (end, ",".join(map(str, wanted))))
        extents = {series: (first, last) for series, first, last in rows}
        seconds = {query: [at for series in ids for at in extents.get(series, ())] for query, ids in members.items()}
        return {query: (min(times), max(times)) for query, times in seconds.items() if times}

    def _select(self, query: MetricQuery) -> tuple[Kind, list[SeriesRow]]:
        chosen = self._find(query)
        wanted: tuple[Kind, ...] = _PREFERENCE
        if query.condition is not None or read_percentile(query) is not None:
            wanted = ("distribution",)
        for kind in wanted:
            of_kind = [row for row in chosen if row.kind == kind]
            if of_kind:
                return kind, of_kind
        return "count", []

    def _find(self, query: MetricQuery) -> list[SeriesRow]:
        """Return the series of a query. `trace.….hits.by_http_status` is `trace.….hits` of spans with a status."""
        metric = query.metric
        if metric.startswith("trace.") and metric.endswith(_BY_STATUS):
            rows = self._index.select(metric.removesuffix(_BY_STATUS), query.where)
            return [row for row in rows if "http.status_code" in row.values]
        return self._index.select(metric, query.where)

    def _sum_points(self, request: SumRequest) -> float | None:
        """Return the sum of the points of a query that does not aggregate by sum, such as an average over series."""
        points = [
            value for series in self.series(request.query, request.start, request.end, 10) for _, value in series.points
        ]
        return math.fsum(points) if points else None


def _is_rate(query: MetricQuery, chosen: Iterable[SeriesRow]) -> bool:
    """Return whether a query of counts asks for a rate: one series makes the whole metric one."""
    return not query.has("as_count") and not query.has("as_rate") and any(row.interval_s for row in chosen)


def _groups(row: SeriesRow, by: Sequence[str], missing: Sequence[str]) -> Iterable[Group]:
    """Return the groups of a series: one per combination of tag values. A tag that it lacks has the `missing` ones."""
    groups: list[Group] = [()]
    for key in by:
        held = _list_original_values(row, key.lower()) or missing
        groups = [(*group, value) for group in groups for value in held]
    return groups


def _list_original_values(row: SeriesRow, key: str) -> list[str]:
    if key not in row.values:
        return []
    return [tag.partition(":")[2] for tag in row.tags if tag.lower().partition(":")[0] == key]
