"""`/api/v1/slo/{id}/history`: the overall status, with a metric SLO's counts or another SLO's up and down times."""

from collections.abc import Mapping, Sequence
from itertools import pairwise
from typing import Any

from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.intervals import Interval, clip, subtract
from sightline_datadog.evaluate.metric_slo import Count, MetricSlo
from sightline_datadog.evaluate.monitor_slo import MonitorSli
from sightline_datadog.evaluate.slos import Slo, down_of, measure, measure_groups, read_slo
from sightline_datadog.evaluate.states import State
from sightline_datadog.query import parse_metric_query, tree
from sightline_local.api.slo_search import NO_EVENTS

_STEPS = (60, 300, 600, 1800, 3600, 7200, 14400, 28800, 86400, 172800, 604800)
_BUCKETS = 12


def build_history(
    slo: Mapping[str, Any], window: tuple[int, int], corrections: Sequence[Any], sources: Sources
) -> dict[str, Any]:
    """Return the `data` of the answer.

    Raises:
        NotEvaluatedError: the SLO is not evaluated here.
    """
    parsed = read_slo(slo)
    start, end = window
    common = {
        "thresholds": {threshold["timeframe"]: threshold for threshold in slo["thresholds"]},
        "from_ts": start,
        "to_ts": end,
        "type": slo["type"],
        "type_id": slo["type_id"],
        "slo": dict(slo),
        "group_by": [],
    }
    if not isinstance(parsed.sli, MetricSlo):
        return common | _build_uptime_history(slo, parsed, window, corrections, sources)
    interval = next((step for step in _STEPS if (end - start) / step <= _BUCKETS), _STEPS[-1])
    edges = [start // 600 * 600, *range((start // interval + 1) * interval, end, interval), end]
    spans = [pair for pair in pairwise(edges) if pair[0] < pair[1]]
    *buckets, whole = measure([(parsed, pair) for pair in [*spans, window]], sources, end)
    good, total = (f"default_zero({slo['query'][key]})" for key in ("numerator", "denominator"))
    bad = f"{total} - {good}"
    return {
        **common,
        "series": {
            "timing": "0.0",
            "res_type": "time_series",
            "resp_version": 2,
            "query": f"{good}, {total}",
            "from_date": start * 1000,
            "to_date": end * 1000,
            "message": "",
            "interval": interval,
            "times": [span[0] * 1000.0 for span in spans],
            "numerator": _format_series(good, slo["query"]["numerator"], 0, [bucket.good or 0.0 for bucket in buckets]),
            "denominator": _format_series(
                total, slo["query"]["denominator"], 1, [bucket.total or 0.0 for bucket in buckets]
            ),
            "numerator_query": good,
            "denominator_query": total,
            "bad_series_query": bad,
            "graph_query": f"{good}, {bad}",
        },
        "overall": _format_overall(slo, whole, corrections),
    }


def _build_uptime_history(
    slo: Mapping[str, Any], parsed: Slo, window: tuple[int, int], corrections: Sequence[Any], sources: Sources
) -> dict[str, Any]:
    _, end = window
    if isinstance(parsed.sli, MonitorSli) and _is_too_early(parsed.sli, window, sources):
        overall = _format_overall(slo, Count(*window, None, None), corrections)
        return {"groups": [], "overall": overall | {"history": [[window[0], 2]]}}
    (whole,) = measure([(parsed, window)], sources, end)
    down = down_of(parsed, window, sources, end).overall
    groups = [
        {"name": ",".join(group), "group": ",".join(group)} | _format_overall(slo, count, ())
        for group, count in sorted(measure_groups(parsed, window, sources, end).items())
    ]
    known = _find_known(parsed.sli, window, sources) if isinstance(parsed.sli, MonitorSli) else [window]
    # A pair is when it changed, and to what: 0 up, 1 down, 2 no data.
    by_state = (subtract(known, down), clip(down, window), subtract([window], [*known, *down]))
    history = sorted([second, state] for state, spans in enumerate(by_state) for second, _ in spans)
    return {"groups": groups, "overall": _format_overall(slo, whole, corrections) | {"history": history}}


def _is_too_early(sli: MonitorSli, window: Interval, sources: Sources) -> bool:
    """Whether one of the monitors exists, but was first evaluated after the window."""
    if sources.find_monitor is None or sources.find_history is None:
        return False
    return any(
        sources.find_monitor(monitor_id) and sources.find_history(monitor_id, *window) is None
        for monitor_id in sli.monitor_ids
    )


def _find_known(sli: MonitorSli, window: Interval, sources: Sources) -> list[Interval]:
    """Return the time in which any of the monitors had data."""
    known = []
    for monitor_id in sli.monitor_ids:
        if sources.find_history and (history := sources.find_history(monitor_id, *window)):
            for states in history.states.values():
                spans = pairwise([*states, (window[1], State.NO_DATA)])
                known += [(start, end) for (start, state), (end, _) in spans if state is not State.NO_DATA]
    return clip(known, window)


def _format_series(expression: str, text: str, index: int, values: list[float]) -> dict[str, Any]:
    parsed, _ = parse_metric_query(text)
    name, scope = "*", "*"
    if isinstance(parsed, tree.MetricQuery):
        name, scope = parsed.metric, text[text.find("{") + 1 : text.find("}")]
    metadata: dict[str, Any] = {
        "unit": None,
        "query_index": index,
        "aggr": text.partition(":")[0] if ":" in text else None,
        "metric": f"default_zero({name})",
        "tag_set": [],
        "expression": expression,
        "scope": scope,
    }
    return {"values": values, "metadata": metadata, "sum": float(sum(values)), "count": len(values)}


def _format_overall(slo: Mapping[str, Any], whole: Count, corrections: Sequence[Any]) -> dict[str, Any]:
    value = None if whole.error_ratio is None else 100 * (1 - whole.error_ratio)
    errors = [{"error_message": NO_EVENTS, "error_type": "ZERO_VALUED_DENOMINATOR"}]
    return {
        **({"errors": errors} if value is None else {}),
        "sli_value": value,
        "span_precision": 2,
        "precision": {threshold["timeframe"]: 0 for threshold in slo["thresholds"]},
        "uptime": value,
        "corrections": [
            {"start": entry["attributes"]["start"], "end": entry["attributes"]["end"]} for entry in corrections
        ],
        "state": _state(slo, value),
    }


def _state(slo: Mapping[str, Any], value: float | None) -> str:
    if value is None:
        return "no_data"
    if value < slo["target_threshold"]:
        return "breached"
    return "warning" if value < (slo.get("warning_threshold") or 0) else "ok"
