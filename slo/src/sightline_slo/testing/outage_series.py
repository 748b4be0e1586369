"""Makes up a series for each distinct metric and filter of an SLI: healthy at first, and then a total outage.

The values follow from the queries as the spec has them, never from the generated objects that are tested on them.
"""

import math
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import permutations, product
from typing import TYPE_CHECKING, cast

from sightline_datadog.evaluate.aggregation import rollup_of
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.formula import compute_on_sums
from sightline_datadog.evaluate.pointwise_formulas import rollup_s
from sightline_datadog.evaluate.source import Series, SumRequest
from sightline_datadog.evaluate.thresholds import passes
from sightline_datadog.query import tree
from sightline_datadog.query.printer import search_text
from sightline_slo.backends.datadog.formulas import parse

if TYPE_CHECKING:
    from sightline_slo.model import Events, TimeSlice

START = 1_767_571_200
"""When the outage begins: at midnight UTC, where every rollup up to a day and every evaluation interval begins."""
MAX_COMBINATIONS = 1024
"""How many combinations of values are tried: those of ten series of events, or of six in a time slice."""
_MINUTE_S = 60


@dataclass(frozen=True, slots=True)
class Selection:
    """What a query reads: a metric, and the conditions on its tags and values in any order."""

    aggregator: str
    metric: str
    conditions: frozenset[str]

    def contains(self, other: Selection) -> bool:
        """Whether it counts every event that the other one counts."""
        is_same_metric = (self.aggregator, self.metric) == (other.aggregator, other.metric)
        return is_same_metric and self.conditions <= other.conditions


@dataclass(frozen=True, slots=True)
class Phases:
    """The value of each series in each minute, before `START` and from then on. Counts have no point for a zero."""

    healthy: Mapping[Selection, float]
    outage: Mapping[Selection, float]
    is_count: bool = True


class BlindSliError(Exception):
    """The queries cannot tell an outage from health. The message says why, and `fix` what to change."""

    def __init__(self, message: str, fix: str = "count a part of the total's events") -> None:
        super().__init__(message)
        self.fix = fix


def select(query: tree.MetricQuery) -> Selection:
    """Return what a query reads."""
    conditions = {search_text(part).lower() for part in query.where.parts} - {"*"}
    # `v>=0` is how all values of a distribution are counted.
    if query.condition is not None and query.condition != tree.Condition(">=", 0):
        conditions.add(f"v{query.condition.comparator}{query.condition.threshold}")
    return Selection(query.aggregator, query.metric, frozenset(conditions))


def solve_events(sli: Events, per_minute: int) -> Phases:
    """Return series with so many events in each minute, of which none fails at first, and then all do.

    Each series that can have points in a phase has some, so that no term of a sum or a difference goes untested.

    Raises:
        BlindSliError: no event can fail, or none can succeed.
        NotEvaluatedError: there are too many series, or the queries do more than add and subtract them.
    """
    counted, total = map(parse, sli.queries)
    bad = counted if sli.bad is not None else tree.Arithmetic("-", total, counted)
    ratio = tree.Arithmetic("/", bad, total)
    selections = _list_selections(ratio)
    candidates = [
        values
        for values in _list_combinations(selections, (0.0, 1.0))
        if _is_possible(values) and (_compute(total, selections, values) or 0) > 0
    ]
    ratios = [_compute(ratio, selections, values) or 0.0 for values in candidates]
    if ratios and max(ratios) <= 0:
        raise BlindSliError("no event can count as failed")
    if ratios and min(ratios) >= 1:
        raise BlindSliError("every event counts as failed")
    phases = []
    for wanted in (0, 1):
        values = _add(values for values, found in zip(candidates, ratios, strict=True) if found == wanted)
        events = _compute(total, selections, values)
        scaled = {selection: value * per_minute / events for selection, value in values.items()} if events else {}
        found = _compute(ratio, selections, scaled)
        if found is None or not math.isclose(found, wanted, abs_tol=1e-9):
            raise NotEvaluatedError("its queries do more than add and subtract counts")
        phases.append(scaled)
    healthy, outage = phases
    return Phases(healthy, outage)


def solve_time_slice(sli: TimeSlice) -> Phases:
    """Return series with which every slice is good at first, and then every slice is bad.

    Raises:
        BlindSliError: a rollup leaves slices without a point.
        NotEvaluatedError: there are too many series, a function is not supported, or no such values were found.
    """
    expression = parse(sli.query)
    if any(rollup_s(query) > sli.slice_s for query in tree.queries(expression)):
        message = "a rollup leaves slices without a point, which count as good"
        raise BlindSliError(message, f"use a rollup of at most {sli.slice_s} seconds, or none")
    selections = _list_selections(expression)
    beyond = math.copysign(2 * abs(sli.threshold) + 2, sli.threshold)
    by_result: dict[bool, Mapping[Selection, float]] = {}
    for values in _list_combinations(selections, (0.0, 1.0, beyond)):
        value = _compute(expression, selections, values)
        if value is not None:
            by_result.setdefault(passes(value, cast("tree.Comparator", sli.comparator), sli.threshold), values)
    if len(by_result) < 2:
        raise NotEvaluatedError("no values were found on both sides of its threshold")
    return Phases(by_result[True], by_result[False], is_count=False)


def _list_selections(expression: tree.Expression) -> dict[tree.MetricQuery, Selection]:
    return {query: select(query) for query in tree.queries(expression)}


def _list_combinations(
    selections: Mapping[tree.MetricQuery, Selection], choices: Sequence[float]
) -> list[dict[Selection, float]]:
    distinct = list(dict.fromkeys(selections.values()))
    if len(choices) ** len(distinct) > MAX_COMBINATIONS:
        raise NotEvaluatedError(f"its queries read too many series ({len(distinct)})")
    return [dict(zip(distinct, values, strict=True)) for values in product(choices, repeat=len(distinct))]


def _is_possible(values: Mapping[Selection, float]) -> bool:
    """Whether no series counts more than one with a wider filter on the same metric."""
    return all(values[wide] >= values[narrow] for wide, narrow in permutations(values, 2) if wide.contains(narrow))


def _compute(
    expression: tree.Expression, selections: Mapping[tree.MetricQuery, Selection], values: Mapping[Selection, float]
) -> float | None:
    return compute_on_sums(expression, {query: values.get(selection) for query, selection in selections.items()})


def _add(combinations: Iterable[Mapping[Selection, float]]) -> dict[Selection, float]:
    sums: dict[Selection, float] = {}
    for values in combinations:
        for selection, value in values.items():
            sums[selection] = sums.get(selection, 0.0) + value
    return sums


@dataclass(frozen=True, slots=True)
class OutageSource:
    """Implements `MetricSource` with a point each minute, of which those before `arrived` (Unix time) are known.

    A query with groups gets one group. A query for anything but the series of `phases` gets no points.
    """

    phases: Phases
    arrived: int

    def sums(self, requests: Sequence[SumRequest]) -> list[float | None]:
        """Return the sum of each request; None without points."""
        return [self._aggregate(select(request.query), request.start, request.end) for request in requests]

    def series(self, query: tree.MetricQuery, start: int, end: int, interval: int) -> list[Series]:
        """Return the query's points of `interval` seconds, or of its rollup; gaps are left out."""
        selection = select(query)
        width = max(rollup_of(query, interval)[1], _MINUTE_S)
        points = []
        for moment in range(start - start % width, end, width):
            value = self._aggregate(selection, max(moment, start), min(moment + width, end))
            if value is not None:
                points.append((moment, value))
        tags = tuple(f"{key}:any" for key in query.by)
        return [Series(tags, tuple(points), "count" if self.phases.is_count else "gauge", width)] if points else []

    def _aggregate(self, selection: Selection, start: int, end: int) -> float | None:
        """Return the sum of a count, or the average of another series."""
        end = min(end, self.arrived)
        healthy = _count_minutes(start, min(end, START))
        outage = _count_minutes(max(start, START), end)
        if selection not in self.phases.healthy or not healthy + outage:
            return None
        total = healthy * self.phases.healthy[selection] + outage * self.phases.outage.get(selection, 0.0)
        if self.phases.is_count:
            return total or None
        return total / (healthy + outage)


def _count_minutes(start: int, end: int) -> int:
    """Return how many minutes begin from `start` up to but not including `end`."""
    return max(math.ceil(end / _MINUTE_S) - math.ceil(start / _MINUTE_S), 0)
