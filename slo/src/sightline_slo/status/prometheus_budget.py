"""Measures the error ratio of SLOs over a time, and how much of that time the figure covers.

The recorded series come first, because they are cheap to read. Where they lack something, the spec's counters may add
to them, but never take away. The series lack something if they cover a part of the period, if the longer windows have
counted more failures than the shortest, or if the last hour used more than half a point of the budget.
"""

import math
from collections.abc import Hashable, Mapping, Sequence
from dataclasses import dataclass, field, replace

from sightline_slo.backends.prometheus import expressions as promql
from sightline_slo.status.prometheus_api import PrometheusApi
from sightline_slo.status.prometheus_batches import Results, ask_each, find_failure, list_values
from sightline_slo.status.prometheus_counters import (
    Counts,
    add_by_group,
    divide,
    find_coverage,
    query_counts,
    read_counts,
)
from sightline_slo.status.prometheus_slos import HOUR_S, SLOTH, Group, RecordedSlo

TOLERANCE = 0.005
"""The share of the budget that the recorded series may lack, before the counters are asked."""
AGREEMENT = 0.95
"""The share of the recorded failures that the counters must have. Both are extrapolated."""
MAX_BUSIER = 4
"""How much busier a time without ratios may have been. Ratios do not tell how many events they stand for."""


@dataclass(frozen=True, slots=True)
class Measurement:
    """What is known about an SLO over a time.

    Args:
        ratios: the error ratio of each group that had events.
        coverage: the percentage of the time that has data or maintenance; None if it is not known.
        from_counters: whether the spec's queries gave the figures, and not the recorded series.
        unrecorded: the error ratio that longer windows show beyond `ratios`. They span gaps in scraping.
        failure: why a query failed.
        doubt: why the counters were not believed.
        events: the recorded total, added up over the seconds.
    """

    ratios: Mapping[Group, float] = field(default_factory=dict)
    coverage: float | None = None
    from_counters: bool = False
    unrecorded: float = 0.0
    failure: str = ""
    doubt: str = ""
    events: float = 0.0

    @property
    def worst_group(self) -> Group:
        """The group with the highest error ratio."""
        return max(self.ratios, key=self.ratios.__getitem__, default=())


def measure(
    api: PrometheusApi, slos: Sequence[RecordedSlo], end: int, length_s: int | None = None
) -> list[Measurement]:
    """Return the measurement of each SLO over `length_s` before the Unix time `end`; by default, over its period."""
    lengths = [length_s or slo.period_s for slo in slos]
    recorded = ask_each(api, (_query_recorded(slo, length_s) for slo in slos), end)
    measurements = list(map(_read_recorded, slos, lengths, recorded, strict=True))
    queries = []
    for slo, length, measurement in zip(slos, lengths, measurements, strict=True):
        is_doubtful = _is_doubtful(slo, measurement) or (length_s is None and _burns_now(slo))
        queries.append(query_counts(slo, (end - length, end)) if is_doubtful else {})
    return list(map(_prefer_counters, slos, lengths, measurements, ask_each(api, queries, end), strict=True))


def add_up_recorded(slo: RecordedSlo, length_s: int) -> dict[Hashable, str]:
    """Return queries for the `bad` events and for the `total`, in a unit of their own, from the recorded series."""
    if slo.mode == "events":
        names = {"bad": promql.ERRORS, "total": promql.TOTAL}
        return {part: f"sum_over_time({slo.select(name, slo.base_s)}[{length_s}s])" for part, name in names.items()}
    series = slo.select(promql.SLICE) if slo.mode == "slices" else slo.select(promql.RATIO, slo.base_s)
    # Sloth records NaN for a time without events.
    samples = f"({series} >= 0)[{length_s}s:{slo.base_s}s]" if slo.family is SLOTH else f"{series}[{length_s}s]"
    return {"bad": f"sum_over_time({samples})", "total": f"count_over_time({samples})"}


def select_measured(slo: RecordedSlo) -> str:
    """Return the selector of the recorded series that has a value whenever the SLO's queries have data."""
    if slo.mode == "slices":
        return slo.select(promql.SLICE)
    return slo.select(promql.TOTAL if slo.mode == "events" else promql.RATIO, slo.base_s)


def _query_recorded(slo: RecordedSlo, given_s: int | None) -> dict[Hashable, str]:
    length_s = given_s or slo.period_s
    if not length_s:
        return {}
    # Sloth's own figure stands where it is whole, because its rules may count events instead of averaging.
    is_whole = given_s is None and slo.family is SLOTH and bool(_read_remaining(slo))
    queries = {} if is_whole else add_up_recorded(slo, length_s)
    # These subqueries have no operator: in a long request, one takes Prometheus 2 a hundred times as long.
    for name, selector in (("steps", select_measured(slo)), ("paused", slo.select(promql.MAINTENANCE))):
        queries[name] = f"count_over_time({selector}[{length_s}s:{_choose_step(length_s)}s])"
    if slo.mode != "events":
        return queries
    # The steps of the whole time may miss a history of minutes.
    for name, range_s, step in (("events", length_s, _choose_step(length_s)), ("recent", min(length_s, HOUR_S), 10)):
        queries[name] = f"sum(sum_over_time({select_measured(slo)}[{range_s}s:{step}s])) * {step}"
    longer = [window for window in slo.windows if HOUR_S <= window < length_s / 2]
    for window in dict.fromkeys([*longer[:1], *longer[-1:]]):
        # The first window of the range must not reach into the time before it.
        queries[window] = f"sum_over_time({slo.select(promql.ERRORS, window)}[{length_s - window}s])"
    return queries


def _read_recorded(slo: RecordedSlo, length_s: int, results: Results) -> Measurement:
    if not results or find_failure(results):
        return Measurement(failure=find_failure(results))
    steps = max(add_by_group(results["steps"], slo.find_group).values(), default=0)
    paused = max(add_by_group(results["paused"], slo.find_group).values(), default=0)
    coverage = find_coverage(steps + paused, length_s, _choose_step(length_s))
    if "total" not in results:
        return Measurement(_read_remaining(slo), coverage)
    totals = add_by_group(results["total"], slo.find_group)
    ratios = divide(add_by_group(results["bad"], slo.find_group), totals)
    longer = [add_by_group(result, slo.find_group) for name, result in results.items() if isinstance(name, int)]
    highest = max((ratio for bad in longer for ratio in divide(bad, totals).values()), default=0.0)
    return Measurement(
        ratios,
        coverage,
        unrecorded=max(highest - max(ratios.values(), default=0.0), 0.0),
        events=max((value for name in ("events", "recent") for _, value in list_values(results.get(name))), default=0),
    )


def _read_remaining(slo: RecordedSlo) -> dict[Group, float]:
    """Return the error ratios by the rules' own budget; none if one is NaN, or an edit has split a group."""
    series = slo.series.get(promql.REMAINING, ())
    ratios = {slo.find_group(labels): (1 - left) * slo.budget for labels, left in series if math.isfinite(left)}
    return ratios if len(ratios) == len(series) else {}


def _is_doubtful(slo: RecordedSlo, recorded: Measurement) -> bool:
    return recorded.coverage != 100 or recorded.unrecorded > TOLERANCE * slo.budget or slo.may_be_elsewhere


def _burns_now(slo: RecordedSlo) -> bool:
    """Whether the last hour matters. The windows have only recorded a part of its failures so far."""
    return (slo.burn_rate or 0) * HOUR_S > TOLERANCE * slo.period_s


def _prefer_counters(slo: RecordedSlo, length_s: int, recorded: Measurement, results: Results) -> Measurement:
    """Return the counters' measurement if it adds to what was recorded."""
    if not results:
        return recorded
    if failure := find_failure(results):
        return replace(recorded, failure=failure)
    counts = read_counts(slo, length_s, results)
    if counts.lacks_good:
        doubt = "the series of good events are missing for a time, so only the recorded series count"
        # The longer windows take that time for failures, too.
        return replace(recorded, unrecorded=0.0, doubt=doubt)
    if recorded.ratios and _contradicts(slo, recorded, counts):
        doubt = "the spec's queries count less than its rules have recorded, so only the recorded series count"
        return replace(recorded, doubt=doubt)
    return Measurement(counts.ratios, counts.coverage, from_counters=True)


def _contradicts(slo: RecordedSlo, recorded: Measurement, counts: Counts) -> bool:
    """Whether the counters lack events or failures that were recorded, as after a metric or a label was renamed."""
    covered = recorded.coverage or 0
    if not counts.ratios or counts.coverage + counts.precision < covered:
        return True
    if slo.mode == "events":
        share = recorded.events * (1 if counts.is_rate else 1 / slo.base_s) / counts.events
    else:
        share = covered / (covered + MAX_BUSIER * max(counts.coverage - covered, 0) or 1)
    least = AGREEMENT * min(share, 1) * max(recorded.ratios.values()) - TOLERANCE * slo.budget
    # The recorded events are only sampled, so that they must be far more than the counted ones.
    return share > 2 or max(counts.ratios.values()) < least


def _choose_step(length_s: int) -> int:
    """Return how often the coverage of recorded series is sampled: each five minutes of 30 days."""
    return max(length_s // 8640, 60)
