"""Windows of metric alerts: rolling, cumulative, and changes between two windows.

https://docs.datadoghq.com/monitors/configuration/#evaluation-window
"""

import datetime as dt
import re
import zoneinfo
from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any, Literal

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.query.monitor import window_seconds
from sightline_datadog.query.tree import MetricAlert

Cumulative = Literal["", "1h", "1d", "1mo"]
_HOUR, _DAY, _MONTH = 3600, 86400, 30 * 86400
_CUMULATIVE = re.compile(r"(avg|sum|min|max)\(current_(1h|1d|1mo)\)$")
_PERCENTILE = re.compile(r"percentile\(last_(\w+)\)$")
_CHANGE = re.compile(r"(pct_)?change\((avg|sum|min|max)\(last_(\w+)\),(?:last_(\w+)|(\w+)_ago)\)$")


@dataclass(frozen=True, slots=True)
class Window:
    """The window of an alert. `length_s` is its length, or the maximum for a cumulative window.

    For changes, the value is compared with that of `shift_s` before; `percent`: as a percentage.
    """

    aggregator: str
    length_s: int
    cumulative: Cumulative = ""
    shift_s: int = 0
    percent: bool = False

    @property
    def bucket_s(self) -> int:
        """The bucket size for `require_full_window`: https://docs.datadoghq.com/monitors/types/metric/#data-window."""
        if self.length_s >= _MONTH:
            return 4 * _HOUR
        if self.length_s % _DAY == 0:
            return _HOUR
        return 600 if self.length_s % _HOUR == 0 else 60


def read_window(query: MetricAlert) -> Window:
    """Parse the window of a metric alert.

    Raises:
        NotEvaluatedError: it is not supported.
    """
    if not query.other:
        return Window(query.aggregator, query.window_s)
    match = _CUMULATIVE.match(query.other)
    if match:
        return cumulative_window(match[1], match[2])
    match = _PERCENTILE.match(query.other)
    if match and (length_s := window_seconds(match[1])):
        return Window("percentile", length_s)
    match = _CHANGE.match(query.other)
    if match:
        length_s, shift_s = window_seconds(match[3]), window_seconds(match[4] or match[5])
        if length_s and shift_s:
            return Window(match[2], length_s, shift_s=shift_s, percent=bool(match[1]))
    if query.written == "threshold":
        raise NotEvaluatedError("dynamic thresholds (`critical_query`) are not supported")
    raise NotEvaluatedError(f"unsupported window `{query.other}`")


def cumulative_window(aggregator: str, kind: str) -> Window:
    """Return the window of the current hour (`1h`), day (`1d`) or month (`1mo`).

    Raises:
        NotEvaluatedError: it is none of them.
    """
    match kind:
        case "1h":
            return Window(aggregator, _HOUR, "1h")
        case "1d":
            return Window(aggregator, _DAY, "1d")
        case "1mo":
            return Window(aggregator, 31 * _DAY, "1mo")
        case _:
            raise NotEvaluatedError(f"unsupported window `current {kind}`")


def read_delay_s(options: Mapping[str, Any]) -> int:
    """Return how many seconds before its evaluation the windows of a monitor end."""
    delay = options.get("evaluation_delay")
    return int(delay) if isinstance(delay, int | float) else 0


def bounds(window: Window, options: Mapping[str, Any], now: int) -> tuple[int, int]:
    """Return the start (inclusive) and end (exclusive) of the window at `now`, with the evaluation delay."""
    end = now - read_delay_s(options)
    if not window.cumulative:
        return end - window.length_s, end
    asked = ((options.get("scheduling_options") or {}).get("evaluation_window")) or {}
    return _beginning(window.cumulative, asked, end), end


def _beginning(kind: Cumulative, asked: Mapping[str, Any], end: int) -> int:
    try:
        zone = zoneinfo.ZoneInfo(str(asked.get("timezone") or "UTC"))
        hour, minute = (int(part) for part in str(asked.get("day_starts") or "00:00").split(":"))
        # The end is exclusive, so the last second decides to which hour, day or month the window belongs.
        last = dt.datetime.fromtimestamp(end - 1, zone)
        if kind == "1h":
            start = last.replace(minute=int(asked.get("hour_starts") or 0), second=0, microsecond=0)
            return int((start if start <= last else start - dt.timedelta(hours=1)).timestamp())
        start = last.replace(hour=hour, minute=minute, second=0, microsecond=0)
        if kind == "1d":
            return int((start if start <= last else start - dt.timedelta(days=1)).timestamp())
        start = start.replace(day=int(asked.get("month_starts") or 1))
        if start > last:
            before = start.replace(day=1) - dt.timedelta(days=1)
            start = before.replace(day=start.day, hour=hour, minute=minute)
        return int(start.timestamp())
    except (ValueError, zoneinfo.ZoneInfoNotFoundError) as error:
        raise NotEvaluatedError(f"invalid evaluation window: {error}") from None
