"""Query parameters of the console's API. An invalid one raises `ApiError`; a missing one is None or its default."""

import math
import re
from typing import TYPE_CHECKING

from starlette.requests import Request

from sightline_local.api.responses import ApiError, invalid_parameter, read_int

if TYPE_CHECKING:
    from sightline_local.backend import Backend

WINDOW_S = 900
MAX_WINDOW_S = 460 * 86400
"""Fifteen months, for which Datadog keeps metrics."""
_MAX_TIME_MS = 2**43


def read_end_s(request: Request, backend: Backend) -> int:
    """Return the Unix second at which a page's time range ends: `to` (milliseconds), at the latest now."""
    end_ms, now = read_ms(request, "to"), backend.now_s()
    return now if end_ms is None else min(end_ms // 1000, now)


def read_window(request: Request) -> int:
    """Return the seconds that a page's time range lasts until `read_end_s`: since `from`, or else `window`."""
    start_ms = read_ms(request, "from")
    if start_ms is None:
        return max(read_int(request, "window", WINDOW_S, maximum=MAX_WINDOW_S), 1)
    seconds = read_end_s(request, request.app.state.backend) - start_ms // 1000
    if seconds < 0:
        raise ApiError(400, "The time range is invalid: 'from' must be in the past, and before 'to'")
    if seconds > MAX_WINDOW_S:
        raise ApiError(400, f"The time range is longer than {MAX_WINDOW_S // 86400} days: choose a shorter one")
    return max(seconds, 1)


def read_ms(request: Request, name: str) -> int | None:
    """Return a parameter in Unix milliseconds."""
    if not request.query_params.get(name):
        return None
    return read_int(request, name, 0, maximum=_MAX_TIME_MS)


def read_duration(request: Request, name: str) -> float | None:
    """Return a duration, which may have a fraction."""
    text = request.query_params.get(name)
    if not text:
        return None
    try:
        value = float(text)
    except ValueError:
        value = math.nan
    if not 0 <= value < 1e9:
        raise invalid_parameter(name)
    return value


def read_flag(request: Request, name: str) -> bool | None:
    """Return a parameter that is `true` or `false`."""
    text = request.query_params.get(name, "")
    if text not in {"", "true", "false"}:
        raise invalid_parameter(name, "use true or false")
    return {"true": True, "false": False}.get(text)


def read_sort(request: Request) -> str:
    """Return `sort`: `time` or `duration`."""
    text = request.query_params.get("sort") or "time"
    if text not in {"time", "duration"}:
        raise invalid_parameter("sort", "use time or duration")
    return text


def read_cursor(request: Request) -> tuple[int, int] | None:
    """Return `cursor`: the sort key and the trace after which a page begins."""
    match = match_cursor(request, r"(-?[0-9]{1,19})_([0-9]{1,20})")
    return (int(match[1]), int(match[2])) if match else None


def match_cursor(request: Request, pattern: str, name: str = "cursor") -> re.Match[str] | None:
    """Return the parts of a cursor; None for the first page."""
    text = request.query_params.get(name)
    if not text:
        return None
    match = re.fullmatch(pattern, text)
    if not match:
        raise invalid_parameter(name, "use `next` of the previous page")
    return match
