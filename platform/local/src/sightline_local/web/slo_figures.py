"""The figures of an SLO in the console: status, burn rates, history, data coverage. I/O only through `Sources`."""

from collections.abc import Callable, Mapping, Sequence
from typing import Any

from sightline_datadog.evaluate.composite import list_part_ids
from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.metric_slo import Count, MetricSlo, Status, count_intervals
from sightline_datadog.evaluate.slo_alert import burn_rates
from sightline_datadog.evaluate.slos import Slo, measure, read_slo, statuses
from sightline_datadog.evaluate.source import MetricSource
from sightline_datadog.evaluate.states import GroupState
from sightline_datadog.evaluate.time_slice import TimeSliceSli
from sightline_datadog.evaluate.windows import read_delay_s
from sightline_datadog.monitor_groups import is_paging
from sightline_datadog.monitor_roles import ParsedMonitor
from sightline_datadog.query import parse_monitor_query, tree
from sightline_datadog.rhythm import HISTORY_S, is_usual_pause
from sightline_local.slo_statuses import compute_statuses
from sightline_local.store.metric_buffer import SLICE_S
from sightline_local.store.metric_source import StoreSource
from sightline_local.web.mutes import Mutes

Queries = Mapping[str, Sequence[tree.MetricQuery]]
"""The metric queries of each SLO, by its ID."""

_MIN_COVERAGE = 0.9
TRACE_FILTERS = {"service": "service", "http.route": "route", "traffic": "traffic", "env": "env"}


def list_slos(
    slos: Sequence[Mapping[str, Any]],
    monitors: Sequence[Mapping[str, Any]],
    group_states: Mapping[str, GroupState],
    now: int,
    sources: Sources,
    *,
    mutes: Mutes,
) -> list[dict[str, Any]]:
    """Return a row per SLO. Its `muted` is that of its firing pages, or else of its other alerts."""
    alerting: dict[str, list[Mapping[str, Any]]] = {}
    for monitor in monitors:
        group_state = group_states.get(str(monitor["id"]))
        if (
            group_state is not None
            and group_state.state == "ALERT"
            and not ParsedMonitor(monitor).is_part
            and (key := ParsedMonitor(monitor).slo_id or find_slo_tags(monitor))
        ):
            alerting.setdefault(key, []).append(monitor)
    measured = compute_statuses(slos, now, sources, primary_only=True)
    counts = {key: result[0].count for key, result in measured.items() if result and not isinstance(result, str)}
    queries = {slo["id"]: list_queries(slo) for slo in slos if slo["id"] in counts}
    extents = _find_extents(queries, now, sources.metrics)
    partial = _find_partial_data(counts, queries, extents) if isinstance(sources.metrics, StoreSource) else {}
    rows = [
        _row(slo, measured[slo["id"]], alerting.get(slo["id"], []) + alerting.get(find_slo_tags(slo), []), mutes)
        | {"partial_data_s": partial.get(slo["id"])}
        for slo in slos
    ]
    for row in rows:
        is_silent = row["id"] in extents and now - extents[row["id"]][1] > 3600
        if is_silent and row["state"] != "breached" and _has_stopped(queries[row["id"]], now, sources.metrics):
            row["state"] = "no_data"
    return rows


def _has_stopped(queries: Sequence[tree.MetricQuery], now: int, source: MetricSource) -> bool:
    def list_times(length_s: int, step_s: int) -> list[int]:
        found = [series for query in queries for series in source.series(query, now - length_s, now, step_s)]
        return sorted({second for series in found for second, _ in series.points})

    return not is_usual_pause(list_times(HISTORY_S, 3600), list_times(86400, 300), now)


def _row(
    slo: Mapping[str, Any], measured: list[Status] | str, alerting: Sequence[Mapping[str, Any]], mutes: Mutes
) -> dict[str, Any]:
    """Return a row; `measured` is the reason as text if the SLO cannot be evaluated."""
    status = measured[0] if measured and not isinstance(measured, str) else None
    return {
        "id": slo["id"],
        "name": slo["name"],
        "target": slo["target_threshold"],
        "timeframe": slo["timeframe"],
        "sli": status.sli if status else None,
        "budget_remaining": status.budget_remaining if status else None,
        "state": status.state if status else "no_data",
        "not_evaluated": measured if isinstance(measured, str) else None,
        "tags": slo["tags"],
        "alerting": [monitor["name"] for monitor in alerting],
        "paging": any(map(is_paging, alerting)),
        "muted": mutes.describe(_list_urgent(alerting)),
    }


def _list_urgent(monitors: Sequence[Mapping[str, Any]]) -> Sequence[Mapping[str, Any]]:
    """Return those that page; all if none does."""
    return [monitor for monitor in monitors if is_paging(monitor)] or monitors


def find_slo_id(monitor: Mapping[str, Any], find: Callable[[str], Mapping[str, Any] | None]) -> str | None:
    """Return the ID of the one SLO that a monitor or its parts alert for, if any; `find` looks up a monitor."""
    slo_ids = ParsedMonitor(monitor).list_slo_ids(find)
    return slo_ids.pop() if len(slo_ids) == 1 else None


def find_composites(monitors: Sequence[Mapping[str, Any]]) -> dict[str, Mapping[str, Any]]:
    """Return by the ID of each part the composite monitor that notifies for it."""
    parts = {str(body["id"]) for body in monitors if ParsedMonitor(body).is_part}
    notifying = [body for body in monitors if not ParsedMonitor(body).is_part]
    return {part: body for body in notifying for part in list_part_ids(body) if part in parts}


def find_slo_tags(body: Mapping[str, Any]) -> str:
    """Return the tags that a compiled SLO shares with its monitors, such as that on traffic; empty without them."""
    tags = sorted(tag for tag in body["tags"] or () if tag.startswith(("sightline_project:", "slo:")))
    return ",".join(tags) if len(tags) > 1 else ""


def list_timeframes(slo: Slo, now: int, sources: Sources) -> list[dict[str, Any]]:
    """Return the status of an SLO in each of its timeframes; `good` and `total` are events or seconds."""
    return [
        {
            "timeframe": status.target.timeframe,
            "target": status.target.target,
            "good": status.count.good,
            "total": status.count.total,
            "sli": status.sli,
            "budget_remaining": status.budget_remaining,
            "state": status.state,
        }
        for status in statuses(slo, sources, now)
    ]


def measure_burn_rate(slo: Slo, monitor: Mapping[str, Any], now: int, sources: Sources) -> dict[str, Any] | None:
    """Return the current burn rates of both windows of a burn rate alert; None for any other monitor."""
    query, _ = parse_monitor_query(monitor["type"], monitor["query"])
    target = slo.target(query.over) if isinstance(query, tree.BurnRate) else None
    if not isinstance(query, tree.BurnRate) or target is None:
        return None
    end = now - read_delay_s(monitor.get("options") or {})
    long, short = burn_rates(slo, target, (query.long_window_s, query.short_window_s), end, sources)
    return {
        "query": monitor["query"],
        "threshold": query.threshold,
        "target": target.target,
        "budget": target.budget,
        "long": long.values(),
        "short": short.values(),
    }


def read_history(slo: Slo, start: int, end: int, interval: int, sources: Sources) -> list[tuple[int, Count]]:
    """Return the events or seconds of each interval with data, oldest first."""
    if isinstance(slo.sli, MetricSlo):
        return _count_events(slo.sli, start, end, interval, sources.metrics)
    edges = range(start - start % interval, end, interval)
    counts = measure([(slo, (max(edge, start), min(edge + interval, end))) for edge in edges], sources, end)
    return [(edge, count) for edge, count in zip(edges, counts, strict=True) if count.total]


def _count_events(slo: MetricSlo, start: int, end: int, interval: int, source: MetricSource) -> list[tuple[int, Count]]:
    result: dict[tree.MetricQuery, dict[int, float]] = {}
    for query in slo.queries:
        points: dict[int, float] = {}
        for series in source.series(query, start, end, interval):
            for second, value in series.points:
                points[second] = points.get(second, 0.0) + value
        result[query] = points
    return [
        (second, Count(second, second + interval, bad, total)) for second, bad, total in count_intervals(slo, result)
    ]


def compute_remaining_budget(points: Sequence[tuple[int, Count]], budget: float) -> list[list[float]]:
    """Return the remaining error budget after each interval, in percent."""
    allowed = sum(count.total or 0.0 for _, count in points) * budget
    used, result = 0.0, []
    for second, count in points:
        used += count.bad or 0.0
        result.append([second, 100 * (1 - used / allowed)] if allowed else [second, 100.0])
    return result


def find_trace_filter(slo: Slo, start: int, end: int) -> dict[str, Any]:
    """Return the filter that shows the failed requests of an SLO in the console.

    If good events are defined by their duration, the filter selects slow requests instead. For a monitor SLO, it only
    selects errors.
    """
    part: tree.Expression | None = None
    if isinstance(slo.sli, MetricSlo):
        part = slo.sli.bad if slo.sli.bad is not None else slo.sli.good
    elif isinstance(slo.sli, TimeSliceSli):
        part = slo.sli.expression
    queries = tree.queries(part) if part is not None else ()
    result: dict[str, Any] = {"from": start * 1000, "to": end * 1000}
    if queries:
        for term in queries[0].where.parts:
            if isinstance(term, tree.Term) and not term.negated and term.key in TRACE_FILTERS and term.value:
                result[TRACE_FILTERS[term.key]] = term.value
        condition = queries[0].condition
        if condition is not None and condition.comparator in {"<", "<="}:
            return result | {"min_ms": round(condition.threshold * 1000)}
    return result | {"error": True}


def _find_extents(queries: Queries, now: int, source: MetricSource) -> dict[str, tuple[int, int]]:
    """Return by ID the seconds of the first and last data, of the SLOs that have any."""
    if not isinstance(source, StoreSource):
        return {}
    extents = source.find_extents((query for of_slo in queries.values() for query in of_slo), now)
    moments = {key: [at for query in of_slo for at in extents.get(query, ())] for key, of_slo in queries.items()}
    return {key: (min(times), max(times)) for key, times in moments.items() if times}


def _find_partial_data(
    counts: Mapping[str, Count], queries: Queries, extents: Mapping[str, tuple[int, int]]
) -> dict[str, int]:
    """Return by ID the seconds from first to last data, of the SLOs whose status rests on a part of their timeframe."""
    partial = {}
    for key, count in counts.items():
        if not queries[key]:  # a monitor SLO counts the seconds in which states are known
            seconds = int(count.total or 0)
        elif moments := extents.get(key):
            seconds = max(max(moments) + SLICE_S - max(min(moments), count.start), 0)
        else:
            seconds = 0
        if count.total and seconds < _MIN_COVERAGE * (count.end - count.start):
            partial[key] = seconds
    return partial


def list_queries(body: Mapping[str, Any]) -> Sequence[tree.MetricQuery]:
    """Return the metric queries of an SLO, or raise `NotEvaluatedError`."""
    sli = read_slo(body).sli
    if isinstance(sli, MetricSlo):
        return sli.queries
    return tree.queries(sli.expression) if isinstance(sli, TimeSliceSli) else ()
