"""Reads the raw counters of SLIs, which no sampling distorts, and finds their episodes."""

import math
from collections.abc import Hashable, Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase
from itertools import pairwise
from typing import NamedTuple

import numpy as np

from sightline_core.errors import SightlineError
from sightline_datadog.series import Data, Result
from sightline_investigation.degradations import Activity, Grid, Values, find_degradations
from sightline_investigation.episodes import MAX_ROUTES, join_degradations
from sightline_investigation.history import BASELINE_MS, History
from sightline_investigation.model import Degradation, Measure, Question, Window
from sightline_investigation.output.phrases import format_value
from sightline_investigation.sources.prometheus.slos import name_service, read_symptom
from sightline_investigation.spans.activity import find_anchor
from sightline_slo.backends.prometheus.expressions import at
from sightline_slo.model import Backend, Events, Slo
from sightline_slo.status.prometheus_api import PrometheusApi
from sightline_slo.status.prometheus_batches import Results, ask, ask_each, find_failure, list_values
from sightline_slo.status.prometheus_counters import to_counters
from sightline_slo.status.prometheus_slos import list_recorded

RANGES_S = (4, 10, 20, 30, 60, 120, 300)
"""The ranges that are tried. One is usable if it always has two samples."""
_MIN_COVERED = 0.9
_TRIAL_S = 600
_TRIAL_STEP_S = 7  # no multiple of a usual scrape interval, so that a range meets samples in each phase
_MAX_STEPS = 1500
_STEPS_IN_RANGE = 6  # with longer steps, the unknown times of the scrapes would blur an onset further


class Count(NamedTuple):
    """The events of some time."""

    total: float
    bad: float
    seconds: float

    @property
    def share(self) -> float:
        """Of the bad events; 0 without any."""
        return self.bad / self.total if self.total else 0


@dataclass(frozen=True, slots=True)
class Counter:
    """The events of an SLI in each interval of a grid, by route. Its bad events are the `errors`, also slow ones.

    An event may be in an interval that is `lead_ms` too early.
    """

    slo: Slo
    measure: Measure
    slow_ms: float | None
    grid: Grid
    routes: Sequence[Activity]
    lead_ms: int = 0

    @property
    def service(self) -> str:
        """Whose requests it counts."""
        return name_service(self.slo)

    @property
    def subject(self) -> str:
        """Its bad events, such as `failed requests of checkout`."""
        requests = self.slo.requests
        if requests is None:
            return f"bad events of {self.slo.key}"
        owner = self.slo.key if requests.included else self.service
        if self.slow_ms is None:
            return f"failed requests of {owner}"
        return f"requests of {owner} over {format_value(self.slow_ms, 'ms')}"

    def includes(self, resource: str) -> bool:
        """Whether it counts the requests of a resource, as far as its spec tells."""
        requests = self.slo.requests
        if requests is None:
            return True
        return _matches(resource, requests.included or ("*",)) and not _matches(resource, requests.excluded)

    def count(self, times: Sequence[Window]) -> Count:
        """Return the events of times that do not overlap."""
        starts = self.grid.start + self.grid.step * np.arange(len(self.routes[0].hits))
        shares = np.zeros(len(starts))
        for time in times:
            overlap = np.minimum(starts + self.grid.step, time.end) - np.maximum(starts, time.start)
            shares += np.maximum(overlap, 0) / self.grid.step
        total = sum(float(route.hits @ shares) for route in self.routes)
        bad = sum(float(route.errors @ shares) for route in self.routes)
        return Count(total, min(bad, total), sum(time.seconds for time in times))


def _matches(resource: str, patterns: Iterable[str]) -> bool:
    """Brackets are text, as in the route `/orders/[id]`."""
    names = (resource, resource.rpartition(" ")[2])
    return any(fnmatchcase(name, pattern.replace("[", "[[]")) for pattern in patterns for name in names)


def read_counters(api: PrometheusApi, slos: Sequence[Slo], question: Question, end: int, now: int) -> list[Counter]:
    """Return, for each service and measure, the counter of the first SLO that has one, if it has events in two hours.

    Raises:
        SightlineError: Prometheus has not answered a query.
    """
    chosen = _choose_queries(api, slos, now)
    if not chosen:
        return []
    anchor = find_anchor(question, end)
    first = anchor - 2 * BASELINE_MS
    range_s = _find_range(api, [sli for _, sli in chosen], min(anchor, now) // 1000)
    step_s = max(range_s // _STEPS_IN_RANGE, 2, math.ceil((end - first) / 1000 / _MAX_STEPS))
    range_s = max(range_s, step_s)
    # Whole steps, so that an episode keeps its times from one question to the next.
    start_s = first // 1000 // step_s * step_s
    last_s = min(end // 1000 + range_s, now // 1000)
    queries: list[dict[Hashable, str]] = [
        {"total": at(sli.total, range_s), "part": at(sli.queries[0], range_s)} for _, sli in chosen
    ]
    answers = [_require(results) for results in ask_each(api, queries, last_s, start_s, step_s)]
    # An event first shows up to a scrape and a step later. An onset that is placed too late would spoil the baseline.
    lead_ms = (range_s // 2 + step_s) * 1000
    grid = Grid(start_s * 1000 - lead_ms, step_s * 1000)
    seconds = range(start_s, last_s + 1, step_s)
    counters = []
    for (slo, sli), results in zip(chosen, answers, strict=True):
        totals, parts = (_read_routes(results[name], slo, seconds, step_s / range_s) for name in ("total", "part"))
        if routes := list(_list_routes(name_service(slo), totals, parts, counts_bad=sli.bad is not None)):
            symptom = read_symptom(slo, "")
            counters.append(Counter(slo, symptom.kind, symptom.slow_ms, grid, routes, lead_ms))
    return counters


def _choose_queries(api: PrometheusApi, slos: Sequence[Slo], now: int) -> list[tuple[Slo, Events]]:
    recorded = {(slo.key, slo.environment): slo for slo in list_recorded(api, now // 1000)} if slos else {}
    chosen: dict[tuple[str, Measure], tuple[Slo, Events]] = {}
    for slo in slos:
        sli = slo.sli[Backend.PROMETHEUS]
        rules = recorded.get((slo.key, slo.environment))
        external_labels = replace(rules, spec=slo).external_labels if rules else ()
        if isinstance(sli, Events) and (counters := to_counters(_group_by_route(slo, sli), external_labels)):
            chosen.setdefault((name_service(slo), read_symptom(slo, "").kind), (slo, counters))
    return list(chosen.values())


def _group_by_route(slo: Slo, sli: Events) -> Events:
    """Return the queries of standard metrics by route, which tells overlapping faults apart."""
    if slo.otel is None:
        return sli
    grouped = replace(slo.otel, by=(slo.otel.route_label or slo.otel.spelling.routes[0],))
    return Events(None, replace(sli.total, text=grouped.good_query()), replace(sli.total, text=grouped.total_query()))


def _require(results: Results) -> Results:
    if reason := find_failure(results):
        raise SightlineError(reason)
    return results


def _find_range(api: PrometheusApi, slis: Sequence[Events], second: int) -> int:
    trial = f"[{_TRIAL_S}s:{_TRIAL_STEP_S}s]"
    queries = {
        (number, length): f"sum(count_over_time(count({at(sli.total, length)}){trial}))"
        for number, sli in enumerate(slis)
        for length in RANGES_S
    }
    results = _require(dict(ask(api, queries, second).items()))
    tables = [
        [sum(value for _, value in list_values(results[number, length])) for length in RANGES_S]
        for number in range(len(slis))
    ]
    return max((choose_range(covered) for covered in tables if any(covered)), default=RANGES_S[-2])


def choose_range(covered: Sequence[float]) -> int:
    """Return the shortest of `RANGES_S` that has had a result about as often as the next one."""
    for length, (own, longer) in zip(RANGES_S, pairwise(covered), strict=False):
        if own >= _MIN_COVERED * longer > 0:
            return length
    return RANGES_S[-1]


def _read_routes(result: Result, slo: Slo, seconds: range, scale: float) -> dict[str, Values]:
    routes: dict[str, Values] = {}
    for line in result.lines if isinstance(result, Data) else ():
        route = "".join(line.tags.values()) if slo.otel else ""
        values = scale * np.array([line.points.get(second, 0) for second in seconds])
        routes[route] = routes.get(route, 0) + np.where(np.isfinite(values), np.maximum(values, 0), 0)
    return routes


def _list_routes(
    service: str, totals: Mapping[str, Values], parts: Mapping[str, Values], *, counts_bad: bool
) -> Iterator[Activity]:
    """Yield the routes that have had events. All but the busiest count as one."""
    used = sorted((route for route in totals if totals[route].any()), key=lambda route: -totals[route].sum())
    for names in [*([route] for route in used[:MAX_ROUTES]), *filter(None, [used[MAX_ROUTES:]])]:
        hits = np.sum([totals[route] for route in names], axis=0)
        part = np.minimum(np.sum([parts.get(route, 0 * hits) for route in names], axis=0), hits)
        route = names[0] if len(names) == 1 else ""
        yield Activity(service, route, hits, part if counts_bad else hits - part, 0 * hits, np.nan * hits)


def find_history(counters: Sequence[Counter], end: int) -> History:
    """Return the episodes of at least one counter, until a time. They all have one grid."""
    whole = counters[0].grid
    used = np.sum([route.hits for counter in counters for route in counter.routes], axis=0)
    first = int(np.flatnonzero(used)[0])
    grid = Grid(whole.time_at(first), whole.step)
    stop = max(min(len(used), math.ceil((end - whole.start) / whole.step)), first + 1)
    degradations = {row: None for counter in counters for row in _find_degradations(counter, slice(first, stop), grid)}
    data = Window(grid.start, min(whole.time_at(stop), end))
    return History(data, grid.step, join_degradations(degradations, grid))


def _find_degradations(counter: Counter, part: slice, grid: Grid) -> Iterator[Degradation]:
    routes = [
        Activity(row.service, row.route, row.hits[part], row.errors[part], row.refusals[part], row.time_ms[part])
        for row in counter.routes
    ]
    for degradation in find_degradations(routes, grid):
        yield replace(degradation, kind=counter.measure) if degradation.kind == "errors" else degradation
