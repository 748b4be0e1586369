"""Counts the events of an SLO over a time by its spec's own queries, without the time of maintenance."""

from collections import Counter
from collections.abc import Callable, Hashable, Mapping
from dataclasses import dataclass, replace

from sightline_datadog.evaluate.intervals import Interval, clip, subtract
from sightline_datadog.series import Result
from sightline_slo.backends.prometheus import expressions as promql
from sightline_slo.backends.prometheus.maintenance import active_expression
from sightline_slo.model import Backend, Events, Query, Slo
from sightline_slo.promql import escape_pattern
from sightline_slo.promql.counters import count_events, counts_per_second, shift
from sightline_slo.status.prometheus_batches import Results, list_values
from sightline_slo.status.prometheus_slos import Group, RecordedSlo
from sightline_slo.telemetry.otel import format_matcher

MAX_INTERVALS = 100
"""The most times between maintenance that are counted: each is a query of its own."""


@dataclass(frozen=True, slots=True)
class Counts:
    """What the counters say about a time.

    Args:
        ratios: the error ratio of each group that had events.
        events: the number of all events.
        is_rate: whether the spec's queries, and so the recorded series, are events per second.
        coverage: the percentage of the time that has data or maintenance.
        precision: the percentage that one sample of the coverage stands for.
        lacks_good: whether the good events have no series for a time that has events, as with a new bucket.
    """

    ratios: Mapping[Group, float]
    events: float
    is_rate: bool
    coverage: float
    precision: float
    lacks_good: bool


def find_counters(slo: RecordedSlo) -> Events | None:
    """Return queries for the numbers of the events that an SLO's rules see; None if the spec's cannot count them."""
    sli = slo.spec.sli.get(Backend.PROMETHEUS) if slo.spec and not slo.spec.averaged else None
    # Each copy of the rules sees the series of its own server. A total that falls back to 0 always seems to have data.
    if not isinstance(sli, Events) or len(slo.series[promql.OBJECTIVE]) > 1 or "vector(" in sli.total.text:
        return None
    return to_counters(sli, slo.external_labels)


def to_counters(sli: Events, external_labels: Group) -> Events | None:
    """Return an SLI's queries as numbers of events; None if they are no sums of counters."""
    if {counts_per_second(query.text) for query in sli.queries} not in ({True}, {False}):
        return None
    # A central store also has the series of other servers, which their external labels tell apart.
    matchers = [format_matcher(name, "=~", f"{escape_pattern(value)}|") for name, value in external_labels]

    def convert(query: Query) -> Query:
        return replace(query, text=count_events(query.text, matchers))

    return Events(sli.bad and convert(sli.bad), sli.good and convert(sli.good), convert(sli.total))


def list_maintenance(spec: Slo, time: Interval) -> list[Interval]:
    """Return the parts of a time that do not count."""
    planned = [(start, start + entry.duration_s) for entry in spec.maintenance for start in entry.occurrences(*time)]
    return clip(planned, time)


def query_counts(slo: RecordedSlo, time: Interval) -> dict[Hashable, str]:
    """Return the queries for `read_counts`, to be sent for the end of the time; none if it cannot be counted."""
    sli = find_counters(slo)
    if slo.spec is None or sli is None:
        return {}
    intervals = subtract([time], list_maintenance(slo.spec, time))
    if not 0 < len(intervals) <= MAX_INTERVALS:
        return {}
    length_s = time[1] - time[0]
    step = _choose_step(slo, length_s)
    paused = f" or {active_expression(slo.spec.maintenance, step)}" if slo.spec.maintenance else ""
    queries: dict[Hashable, str] = {}
    for name, query in (("steps", sli.total), ("good steps", sli.good)):
        if query is not None:
            queries[name] = f"count_over_time((count({promql.at(query, step)}){paused})[{length_s}s:{step}s])"
    for start, end in intervals:
        for name, query in (("counted", sli.bad or sli.good or sli.total), ("total", sli.total)):
            queries[name, start] = shift(query.text, end - start, time[1] - end)
    return queries


def read_counts(slo: RecordedSlo, length_s: int, results: Results) -> Counts:
    """Return what the results of `query_counts` say."""
    sums: dict[str, Counter[Group]] = {"counted": Counter(), "total": Counter()}
    for name, result in results.items():
        if isinstance(name, tuple):
            sums[name[0]].update(add_by_group(result, find_counted_group))
    ratios = divide(sums["counted"], sums["total"])
    steps, good_steps = (sum(value for _, value in list_values(results.get(name))) for name in ("steps", "good steps"))
    counts_good = "good steps" in results
    if counts_good:
        ratios = {group: max(1 - good, 0.0) for group, good in ratios.items()}
    step = _choose_step(slo, length_s)
    return Counts(
        ratios,
        sum(sums["total"].values()),
        bool(slo.spec and counts_per_second(slo.spec.sli[Backend.PROMETHEUS].queries[-1].text)),
        find_coverage(steps, length_s, step),
        100 * step / length_s,
        counts_good and good_steps < steps,
    )


def find_counted_group(labels: Mapping[str, str]) -> Group:
    """Return the group of a series that one of the spec's own queries returns."""
    return tuple(sorted(labels.items()))


def find_coverage(steps: float, length_s: int, step: int) -> float:
    """Return the percentage of a time that so many steps with data cover."""
    return min(100 * steps / max(length_s // step, 1), 100.0)


def add_by_group(result: Result, find_group: Callable[[Mapping[str, str]], Group]) -> dict[Group, float]:
    """Return the sum of the values of each group."""
    sums: dict[Group, float] = {}
    for labels, value in list_values(result):
        group = find_group(labels)
        sums[group] = sums.get(group, 0.0) + value
    return sums


def divide(parts: Mapping[Group, float], totals: Mapping[Group, float]) -> dict[Group, float]:
    """Return the ratio of each group that has events."""
    return {group: parts.get(group, 0.0) / total for group, total in totals.items() if total > 0}


def _choose_step(slo: RecordedSlo, length_s: int) -> int:
    """Return how often the coverage is sampled: each hour of 30 days, because counters have many series."""
    return max(length_s // 720, slo.base_s)
