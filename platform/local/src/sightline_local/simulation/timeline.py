"""Telemetry that consists of phases of steady traffic, as the sources of an evaluation.

Each phase is written once, as one slice of ten seconds in 1970, into temporary tables that hide the stored ones. A sum
or a count over any window is a multiple of that slice's, so a long past costs nothing. Only a query for points needs
rows at the simulated times, and gets copies of the slice. All queries use the backend's own SQL.
"""

import math
from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from functools import lru_cache
from typing import Any

from sightline_datadog.evaluate.aggregation import rollup_of
from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.source import Series, SumRequest
from sightline_datadog.query.alert_nodes import SearchAlert, ServiceCheck
from sightline_datadog.query.tree import MetricQuery
from sightline_local.search.event_source import EventsAndSpans
from sightline_local.simulation.sample import Sample, write_metrics, write_records
from sightline_local.store import Store
from sightline_local.store.arrow_batches import build_table_sql
from sightline_local.store.events import Values
from sightline_local.store.metric_buffer import SLICE_S
from sightline_local.store.metric_scans import Rows
from sightline_local.store.metric_source import StoreSource
from sightline_local.store.records import Records
from sightline_local.store.schema import TIME_COLUMNS
from sightline_local.store.series import SeriesIndex
from sightline_local.store.service_checks import KEPT_S, StoreChecks

NEVER = 2**32 - 1
_SPACING_S = 2 * KEPT_S
"""Between the slices of two phases, so that no query for one of them finds the other."""
_HOUR_S = 3600
_MAX_CACHED_READS = 2000
_TABLES = {"count": ("counts",), "gauge": ("gauges",), "distribution": ("samples", "bins")}


@dataclass(frozen=True, slots=True)
class Phase:
    """From `start`, a multiple of `SLICE_S`, up to `end`, the sample recurs `per_second` times a second, evenly."""

    sample: Sample
    per_second: float
    start: int
    end: int = NEVER

    def list_slices(self, start: int, end: int) -> range:
        """Return the times of its slices within a window."""
        first = max(start, self.start)
        return range(first + -first % SLICE_S, min(end, self.end), SLICE_S)


class Timeline:
    """The stored telemetry before `keep_until`, and the phases. For one thread; close it after use.

    Attributes:
        metrics, checks, events: the sources of an evaluation.
    """

    def __init__(self, store: Store, phases: Sequence[Phase], *, keep_until: int = 0) -> None:
        self._cursor = store.cursor()
        by_second = {number * _SPACING_S: phase for number, phase in enumerate(phases, 1)}
        for table, column in TIME_COLUMNS.items():
            limit = keep_until if column == "ts" else keep_until * 10**9
            self._cursor.execute(f"CREATE TEMP TABLE {table} AS FROM {table} WHERE {column} < {limit}")
        for second, phase in by_second.items():
            write_metrics(self._cursor, phase.sample, phase.per_second, second, second + SLICE_S)
            write_records(self._cursor, phase.sample, second)
        # Series without data are left out, since one of another kind would hide those of the same name.
        used = "SELECT series FROM counts UNION SELECT series FROM gauges UNION SELECT series FROM samples"
        index = SeriesIndex(self._rows(f"SELECT id, name, kind, tags, interval_s FROM series WHERE id IN ({used})"))  # noqa: S608 - only constants
        self.metrics = _Metrics(index, self._rows, by_second, keep_until)
        self.checks = _Checks(self._rows, by_second, keep_until)
        self.events = _Events(self._rows, by_second, keep_until)

    def close(self) -> None:
        """Drop the temporary tables."""
        self._cursor.close()

    def _rows(self, sql: str, parameters: Sequence[Any] = ()) -> list[tuple[Any, ...]]:
        return list(self._cursor.execute(sql, parameters).fetchall())


class _Metrics:
    """Implements `sightline_datadog.evaluate.source.MetricSource`."""

    def __init__(self, index: SeriesIndex, rows: Rows, phases: Mapping[int, Phase], keep_until: int) -> None:
        self._source = StoreSource(index, rows)
        self._rows = rows
        self._read_once = lru_cache(_MAX_CACHED_READS)(self._read)
        self._phases = phases
        self._keep_until = keep_until
        self._sums: dict[SumRequest, float | None] = {}
        self._copied: set[tuple[int, int, int]] = set()

    def sums(self, requests: Sequence[SumRequest]) -> list[float | None]:
        terms = [self._split(request) for request in requests]
        missing = list({part for parts in terms for part, _ in parts} - self._sums.keys())
        self._sums.update(zip(missing, self._source.sums(missing), strict=True))
        answers: list[float | None] = []
        for parts in terms:
            values = [total * factor for part, factor in parts if (total := self._sums[part]) is not None]
            answers.append(_round(math.fsum(values)) if values else None)
        return answers

    def _split(self, request: SumRequest) -> list[tuple[SumRequest, int]]:
        """Return the requests for stored data that it consists of, each with its factor."""
        parts = []
        if request.start < self._keep_until:
            parts.append((SumRequest(request.query, request.start, min(request.end, self._keep_until)), 1))
        for second, phase in self._phases.items():
            if slices := phase.list_slices(request.start, request.end):
                parts.append((SumRequest(request.query, second, second + SLICE_S), len(slices)))
        return parts

    def series(self, query: MetricQuery, start: int, end: int, interval: int) -> list[Series]:
        _, width = rollup_of(query, interval)
        if start % width or end % width or _HOUR_S % width or end - start > 2 * _HOUR_S:
            return list(map(_round_total, self._read(query, start, end, interval)))
        # The window cuts no point in two, so the windows of many evaluations can be cut from one read.
        points: dict[Series, list[tuple[int, float]]] = defaultdict(list)
        for hour in _list_hours(start, end):
            for series in self._read_once(query, hour, hour + _HOUR_S, interval):
                points[replace(series, points=())] += [point for point in series.points if start <= point[0] < end]
        return [_round_total(replace(series, points=tuple(kept))) for series, kept in points.items() if kept]

    def _read(self, query: MetricQuery, start: int, end: int, interval: int) -> list[Series]:
        plan = self._source.plan_series(query, start, end, interval)
        wanted = {
            (row.id, second, hour)
            for members in plan.groups.values()
            for row in members
            for second, phase in self._phases.items()
            if (slices := phase.list_slices(start, end))
            for hour in _list_hours(slices.start, slices.stop)
        }
        copies = []
        for series, second, hour in wanted - self._copied:
            slices = self._phases[second].list_slices(hour, hour + _HOUR_S)
            copies.append((series, second, slices.start, slices.stop))
        for table in _TABLES[plan.aggregation.kind] if copies else ():
            self._rows(
                f"INSERT INTO {table} BY NAME SELECT * EXCLUDE (ts, since, until), "  # noqa: S608 - only integers and constants
                f"unnest(range(since::BIGINT, until::BIGINT, {SLICE_S})) AS ts FROM {table} "
                f"JOIN {build_table_sql(('series', 'ts', 'since', 'until'), copies)} USING (series, ts)"
            )
        self._copied |= wanted
        return self._source.read_series([plan])[0]


def _round(value: float) -> float:
    """Remove the error of floats, by which thirty thirds would stay below a threshold of ten."""
    return float(f"{value:.12g}")


def _round_total(series: Series) -> Series:
    """Move the last point of a count by as much as `_round` would move its total."""
    if series.kind != "count":
        return series
    *points, (second, last) = series.points
    values = [value for _, value in series.points]
    error = math.fsum([*values, -_round(math.fsum(values))])
    return replace(series, points=(*points, (second, last and last - error)))


def _list_hours(start: int, end: int) -> range:
    return range(start - start % _HOUR_S, end, _HOUR_S)


class _Events(EventsAndSpans):
    def __init__(self, rows: Rows, phases: Mapping[int, Phase], keep_until: int) -> None:
        super().__init__(rows)
        self._phases = phases
        self._keep_until = keep_until
        self._sampled: dict[tuple[object, ...], Values] = {}

    def cached(self) -> _Events:
        return self

    def measure(
        self, query: SearchAlert, by: Sequence[str], window: tuple[int, int], method: str, measure: str
    ) -> Mapping[Group, float]:
        return {group: _round(value) for group, value in super().measure(query, by, window, method, measure).items()}

    def list_values(self, query: SearchAlert, by: Sequence[str], window: tuple[int, int], measure: str) -> Values:
        start, end = window
        values: Values = defaultdict(list)
        if start < self._keep_until:
            values.update(super().list_values(query, by, (start, min(end, self._keep_until)), measure))
        for second, phase in self._phases.items():
            key = (query, tuple(by), measure, second)
            if key not in self._sampled:
                self._sampled[key] = super().list_values(query, by, (second, second + 1), measure)
            times = len(phase.list_slices(start, end)) * SLICE_S * phase.per_second
            for group, measured in self._sampled[key].items() if times else ():
                values[group] += [(value, count * times) for value, count in measured]
        return values


class _Checks(StoreChecks):
    """The last status of each group in a phase is repeated in each of its slices."""

    def __init__(self, rows: Rows, phases: Mapping[int, Phase], keep_until: int) -> None:
        super().__init__(Records(rows).cached())
        self._phases = phases
        self._keep_until = keep_until

    def cached(self) -> _Checks:
        return self

    def statuses(
        self, query: ServiceCheck, by: Sequence[str], count: int, now: int
    ) -> Mapping[Group, Sequence[tuple[int, int]]]:
        count = max(count, 1)
        runs: dict[Group, list[tuple[int, int]]] = defaultdict(list)
        for group, stored in super().statuses(query, by, count, min(now, self._keep_until)).items():
            runs[group] += stored
        for second, phase in self._phases.items():
            for group, ((_, status),) in super().statuses(query, by, 1, second + 1).items():
                runs[group] += [(at, status) for at in phase.list_slices(now - KEPT_S, now)[-count:]]
        return {group: sorted(statuses)[-count:] for group, statuses in runs.items() if statuses}
