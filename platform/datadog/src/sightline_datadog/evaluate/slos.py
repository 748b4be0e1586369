"""Evaluates SLOs of any type."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from sightline_datadog.evaluate import corrections, count_formulas, monitor_slo, pointwise_formulas, time_slice
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import Group, Sources
from sightline_datadog.evaluate.intervals import Interval, merge, subtract
from sightline_datadog.evaluate.metric_slo import (
    TIMEFRAMES,
    Count,
    MetricSlo,
    Status,
    Target,
    counts_of,
    parse_slo,
    read_targets,
    status,
)
from sightline_datadog.evaluate.monitor_slo import MonitorSli
from sightline_datadog.evaluate.time_slice import TimeSliceSli


@dataclass(frozen=True, slots=True)
class Slo:
    """An SLO of any type."""

    id: str
    sli: MetricSlo | TimeSliceSli | MonitorSli
    targets: tuple[Target, ...]

    def target(self, timeframe: str) -> Target | None:
        """Return the target over `timeframe`, or None."""
        return next((target for target in self.targets if target.timeframe == timeframe), None)


def read_slo(body: Mapping[str, Any]) -> Slo:
    """Parse an SLO.

    Raises:
        NotEvaluatedError: it is not supported.
    """
    sli: MetricSlo | TimeSliceSli | MonitorSli
    match body.get("type"):
        case "time_slice":
            sli = time_slice.read_time_slice(body)
        case "monitor":
            sli = monitor_slo.read_monitor_slo(body)
        case _:
            sli = parse_slo(body)
    return Slo(str(body.get("id", "")), sli, read_targets(body))


@dataclass(frozen=True, slots=True)
class Down:
    """The downtime of each group of an SLO that measures time, and since when it is known, in Unix seconds."""

    groups: Mapping[Group, Sequence[Interval]]
    since: int

    @property
    def overall(self) -> list[Interval]:
        """The time in which any group was down."""
        return merge(interval for intervals in self.groups.values() for interval in intervals)


def measure(wanted: Sequence[tuple[Slo, Interval]], sources: Sources, now: int) -> list[Count]:
    """Count the events or seconds of each SLO and window. Metric SLOs share one request to the source.

    Raises:
        NotEvaluatedError: one of them is not supported; call this for each SLO to find out which.
    """
    pieces = [_counted(slo, window, sources) for slo, window in wanted]
    asked = [
        (slo.sli, piece)
        for (slo, _), periods in zip(wanted, pieces, strict=True)
        if isinstance(slo.sli, MetricSlo)
        for piece in periods
    ]
    counts = iter(counts_of(asked, sources.metrics) if asked else ())
    down = _downs(wanted, sources, now)
    return [
        _added(window, [next(counts) for _ in periods])
        if isinstance(slo.sli, MetricSlo)
        else _uptime(slo, window, down[id(slo)].overall, down[id(slo)].since, periods)
        for (slo, window), periods in zip(wanted, pieces, strict=True)
    ]


def measure_groups(slo: Slo, window: Interval, sources: Sources, now: int) -> dict[Group, Count]:
    """Count the events or seconds of each group of an SLO; {} if it has no groups.

    Raises:
        NotEvaluatedError: it is not supported.
    """
    counted_time = _counted(slo, window, sources)
    if isinstance(slo.sli, MetricSlo):
        return _event_groups(slo.sli, window, counted_time, sources, now)
    down = down_of(slo, window, sources, now)
    return {
        group: _uptime(slo, window, periods, down.since, counted_time)
        for group, periods in down.groups.items()
        if group
    }


def down_of(slo: Slo, window: Interval, sources: Sources, now: int) -> Down:
    """Return the downtime of an SLO that measures time.

    Raises:
        NotEvaluatedError: it is not supported, or it counts events.
    """
    match slo.sli:
        case TimeSliceSli():
            return Down(time_slice.downtime(slo.sli, window, now, sources.metrics), window[0])
        case MonitorSli():
            return Down(*monitor_slo.downtime(slo.sli, window, sources))
        case _:
            raise NotEvaluatedError("the SLO counts events and has no downtime")


def _counted(slo: Slo, window: Interval, sources: Sources) -> list[Interval]:
    """Return the window without corrected time; for time-slice SLOs, which count that as up, the corrected time."""
    corrected = corrected_time(slo, window, sources)
    return corrected if isinstance(slo.sli, TimeSliceSli) else subtract([window], corrected)


def _downs(wanted: Sequence[tuple[Slo, Interval]], sources: Sources, now: int) -> dict[int, Down]:
    # If an SLO has several windows, its series are read once for all of them.
    hulls: dict[int, tuple[Slo, Interval]] = {}
    for slo, (start, end) in wanted:
        if not isinstance(slo.sli, MetricSlo):
            _, (first, last) = hulls.get(id(slo), (slo, (start, end)))
            hulls[id(slo)] = (slo, (min(first, start), max(last, end)))
    return {key: down_of(slo, window, sources, now) for key, (slo, window) in hulls.items()}


def _uptime(slo: Slo, window: Interval, down: Sequence[Interval], since: int, pieces: Sequence[Interval]) -> Count:
    if isinstance(slo.sli, TimeSliceSli):
        return time_slice.uptime(window, down, pieces)
    return monitor_slo.uptime(window, down, since, pieces)


def _event_groups(
    sli: MetricSlo, window: Interval, pieces: Sequence[Interval], sources: Sources, now: int
) -> dict[Group, Count]:
    part = sli.bad if sli.bad is not None else sli.good
    if part is None or not pointwise_formulas.grouped(sli.total):
        return {}
    counts: dict[Group, list[Count]] = {}
    for start, end in pieces:
        span = pointwise_formulas.Span(start, end, pointwise_formulas.default_interval(end - start), now)
        totals, parts = (count_formulas.sums(formula, span, sources.metrics) for formula in (sli.total, part))
        for group, total in totals.items():
            value = parts.get(group, 0.0)
            bad = value if sli.bad is not None else max(total - value, 0.0)
            counts.setdefault(group, []).append(Count(start, end, bad, total))
    return {group: _added(window, count) for group, count in counts.items()}


def corrected_time(slo: Slo, window: Interval, sources: Sources) -> list[Interval]:
    """Return the parts of a window that corrections of an SLO cover."""
    if sources.find_corrections is None or not slo.id:
        return []
    return corrections.corrected_intervals(sources.find_corrections(slo.id), window)


def _added(window: Interval, counts: Sequence[Count]) -> Count:
    start, end = window
    known = [count for count in counts if count.total is not None]
    if not known:
        return Count(start, end, None, None)
    return Count(start, end, sum(count.bad or 0.0 for count in known), sum(count.total or 0.0 for count in known))


def statuses(slo: Slo, sources: Sources, now: int) -> list[Status]:
    """Compute the status of an SLO over each of its timeframes.

    Raises:
        NotEvaluatedError: it is not supported.
    """
    windows = [(slo, (now - TIMEFRAMES[target.timeframe], now)) for target in slo.targets]
    return [status(target, count) for target, count in zip(slo.targets, measure(windows, sources, now), strict=True)]
