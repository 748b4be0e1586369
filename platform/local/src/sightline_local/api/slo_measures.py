"""The measures of a v2 SLO query, such as `slo_status` and `burn_rate`, by bucket or for the whole window.

A measure covers only its bucket, with three exceptions that Datadog's specification does not define and no recording
shows. `slo_status_history` and `error_budget_remaining_history` cover the SLO's own timeframe, up to the bucket's end.
`error_budget_burndown` is what remains of the whole window's budget: it starts at 100 and never rises.
"""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import Group, Sources
from sightline_datadog.evaluate.metric_slo import TIMEFRAMES, Count
from sightline_datadog.evaluate.slos import Slo, measure, measure_groups, read_slo

Window = tuple[int, int]
_Counts = list[dict["Group", Count]]

BURNDOWN = "error_budget_burndown"


def values(query: Mapping[str, Any], window: Window, now: int, sources: Sources) -> dict[Group, float]:
    """Measure one window. A cumulative measure has its value at the window's end.

    Raises:
        NotEvaluatedError: the query is not supported.
    """
    return {group: line[window[0]] for group, line in lines(query, [window], now, sources).items()}


def lines(
    query: Mapping[str, Any], buckets: Sequence[Window], now: int, sources: Sources
) -> dict[Group, dict[int, float]]:
    """Measure each bucket; the key is its start.

    Raises:
        NotEvaluatedError: the query is not supported.
    """
    body = sources.find_slo(str(query.get("slo_id")))
    if body is None:
        return {}
    slo, name = read_slo(body), str(query.get("measure"))
    measured = _MEASURES.get(name.removesuffix("_history") if name in _HISTORIES else name)
    if measured is None:
        raise NotEvaluatedError(f"the measure `{name[:50]}` is not computed here")
    length = TIMEFRAMES[slo.targets[0].timeframe]
    windows = [(end - length, end) for _, end in buckets] if name in _HISTORIES else buckets
    counts = _counts(slo, windows, now, sources, grouped=query.get("group_mode") == "components")
    if name == BURNDOWN:
        counts = _accumulate(counts)
    result: dict[Group, dict[int, float]] = {}
    for (start, _), groups in zip(buckets, counts, strict=True):
        for group, count in groups.items():
            value = measured(count, slo.targets[0].budget)
            if value is not None:
                result.setdefault(group, {})[start] = value
    return result


def _counts(slo: Slo, windows: Sequence[Window], now: int, sources: Sources, *, grouped: bool) -> _Counts:
    if grouped:
        groups = [measure_groups(slo, window, sources, now) for window in windows]
        if any(groups):
            return groups
    return [{(): count} for count in measure([(slo, window) for window in windows], sources, now)]


def _accumulate(counts: _Counts) -> _Counts:
    """Return for each bucket the bad events up to its end, and the total of the whole window."""
    totals: dict[Group, float] = {}
    for groups in counts:
        for group, count in groups.items():
            if count.total is not None:
                totals[group] = totals.get(group, 0.0) + count.total
    bad = dict.fromkeys(totals, 0.0)
    result: _Counts = []
    for groups in counts:
        for group in bad.keys() & groups.keys():
            bad[group] += groups[group].bad or 0.0
        result.append({group: Count(0, 0, so_far, totals[group]) for group, so_far in bad.items()})
    return result


def _uptime(count: Count, _budget: float) -> float | None:
    return None if count.error_ratio is None else 100 * (1 - count.error_ratio)


def _remaining_budget(count: Count, budget: float) -> float | None:
    return None if count.error_ratio is None else 100 * (1 - count.error_ratio / budget)


def _burn_rate(count: Count, budget: float) -> float | None:
    return None if count.error_ratio is None else count.error_ratio / budget


_MEASURES: dict[str, Callable[[Count, float], float | None]] = {
    "good_events": lambda count, _: count.good,
    "bad_events": lambda count, _: count.bad,
    "good_minutes": lambda count, _: None if count.good is None else count.good / 60,
    "bad_minutes": lambda count, _: None if count.bad is None else count.bad / 60,
    "slo_status": _uptime,
    "error_budget_remaining": _remaining_budget,
    BURNDOWN: _remaining_budget,
    "burn_rate": _burn_rate,
}
_HISTORIES = frozenset({"slo_status_history", "error_budget_remaining_history"})
PERCENTAGES = frozenset({"slo_status", "error_budget_remaining", BURNDOWN, *_HISTORIES})
"""The measures in percent."""
