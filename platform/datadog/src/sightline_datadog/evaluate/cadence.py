"""How often Datadog evaluates a monitor.

https://docs.datadoghq.com/monitors/configuration/#evaluation-frequency,
https://docs.datadoghq.com/monitors/guide/custom_schedules/
"""

import datetime as dt
import heapq
import zoneinfo
from collections.abc import Iterator, Mapping
from typing import Any

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.recurrence import occurrences
from sightline_datadog.evaluate.search_alert import window_of
from sightline_datadog.evaluate.windows import read_window
from sightline_datadog.query import alert_nodes, read_monitor_query, tree

MINUTE_S = 60
MAX_CADENCE_S = 1800


def cadence_s(window_s: int) -> int:
    """Return the evaluation interval for a window, in seconds: 1, 10 or 30 minutes."""
    if window_s < 24 * 3600:
        return MINUTE_S
    return 600 if window_s < 48 * 3600 else MAX_CADENCE_S


def cadence_of(body: Mapping[str, Any]) -> int:
    """Return the evaluation interval of a monitor without a custom schedule, in seconds.

    For burn rates, the long window counts. Monitors without a window, such as composites, are evaluated every minute.
    """
    query, _ = read_monitor_query(str(body.get("type")), str(body.get("query", "")))
    try:
        match query:
            case tree.MetricAlert():
                return cadence_s(read_window(query).length_s)
            case tree.BurnRate(long_window_s=window_s):
                return cadence_s(window_s)
            case alert_nodes.SearchAlert() | alert_nodes.FormulaAlert():
                return cadence_s(window_of(query.calls).length_s)
    except NotEvaluatedError:
        pass
    return MINUTE_S


def evaluation_times(body: Mapping[str, Any], start: int, end: int) -> Iterator[int]:
    """Yield when a monitor is evaluated from `start` up to but not including `end`, in Unix seconds.

    Raises:
        NotEvaluatedError: its custom schedule is invalid.
    """
    options = body.get("options") or {}
    schedule = (options.get("scheduling_options") or {}).get("custom_schedule") or {}
    rules = schedule.get("recurrences") or ()
    if not rules:
        step = cadence_of(body)
        yield from range(start + -start % step, end, step)
        return
    last = None
    for moment in heapq.merge(*(_scheduled(rule, start, end) for rule in rules)):
        if moment != last:
            yield moment
        last = moment


def _scheduled(rule: Mapping[str, Any], start: int, end: int) -> Iterator[int]:
    zone = str(rule.get("timezone") or "UTC")
    try:
        first = dt.datetime.fromisoformat(str(rule.get("start") or "1970-01-01T00:00:00"))
        begins = int(first.replace(tzinfo=zoneinfo.ZoneInfo(zone)).timestamp())
    except (ValueError, zoneinfo.ZoneInfoNotFoundError) as error:
        raise NotEvaluatedError(f"invalid schedule: {error}") from None
    return occurrences(str(rule.get("rrule") or ""), max(begins, 0), zone, start, end)
