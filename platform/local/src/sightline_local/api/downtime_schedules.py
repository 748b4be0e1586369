"""Computes the periods of one-time and recurring downtimes."""

import datetime as dt
import functools
import zoneinfo
from collections.abc import Iterator, Mapping
from typing import Any

from sightline_core.durations import Form, parse_seconds
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.recurrence import occurrences

DURATION = Form("mhdw", "[1-9][0-9]{0,5}")
"""The duration of a v2 recurrence: `90m`, `1w`."""

_FREQUENCY = {"days": "DAILY", "weeks": "WEEKLY", "months": "MONTHLY", "years": "YEARLY"}
_SEARCH_SPANS_S = (32 * 86400, 5 * 366 * 86400, 100 * 366 * 86400)
"""The spans searched for an occurrence, shortest first, so that an hourly rule is not expanded for a century."""
_LAST_YEAR = 2037
"""Datadog's time zone tables end in this year: a recording for 2042 has no daylight saving time."""

Period = tuple[int, int | None]
Rule = tuple[str, int, str, int]
"""An RRULE, its start (Unix seconds), its time zone, and the seconds that each occurrence lasts."""


def find_period(body: Mapping[str, Any], now: int) -> Period | None:
    """Return the start and the end (None if unlimited) of a downtime, in Unix seconds.

    For a recurring downtime, that is the current occurrence, else the next, else the last; None without any.
    """
    rules = list_rules(body)
    return _choose_period(rules, now) if rules else (body["start"] or 0, body["end"])


def find_active_period(body: Mapping[str, Any], now: int) -> Period | None:
    """Return the period that includes `now`, or None."""
    period = None if body["canceled"] is not None else find_period(body, now)
    return period if period is not None and period[0] <= now and (period[1] is None or now < period[1]) else None


def is_active(body: Mapping[str, Any], now: int) -> bool:
    """Whether a downtime mutes now."""
    return find_active_period(body, now) is not None


def list_rules(body: Mapping[str, Any]) -> tuple[Rule, ...]:
    """Return the recurrence rules of a v1 or v2 downtime; none for a one-time downtime."""
    schedule = body.get("schedule") or {}
    if "recurrences" in schedule:
        zone = schedule["timezone"]
        return tuple(
            (entry["rrule"], read_start(entry, zone), zone, parse_seconds(entry["duration"], DURATION) or 0)
            for entry in schedule["recurrences"]
        )
    recurrence = body.get("recurrence")
    if not recurrence or body["end"] is None:
        return ()
    rule = recurrence.get("rrule") if recurrence["type"] == "rrule" else _format_rrule(recurrence)
    return ((str(rule), int(body["start"]), body["timezone"], int(body["end"]) - int(body["start"])),)


def read_start(recurrence: Mapping[str, Any], timezone: str) -> int:
    """Return the start of a v2 recurrence, which is given in local time, in Unix seconds."""
    return int(dt.datetime.fromisoformat(recurrence["start"]).replace(tzinfo=zoneinfo.ZoneInfo(timezone)).timestamp())


def _format_rrule(recurrence: Mapping[str, Any]) -> str:
    """Convert a v1 recurrence to an RRULE."""
    parts = [f"FREQ={_FREQUENCY[recurrence['type']]}", f"INTERVAL={recurrence.get('period') or 1}"]
    if recurrence.get("week_days"):
        parts.append("BYDAY=" + ",".join(str(day)[:2].upper() for day in recurrence["week_days"]))
    if recurrence.get("until_occurrences"):
        parts.append(f"COUNT={recurrence['until_occurrences']}")
    elif recurrence.get("until_date"):
        parts.append(f"UNTIL={dt.datetime.fromtimestamp(recurrence['until_date'], dt.UTC):%Y%m%dT%H%M%SZ}")
    return ";".join(parts)


# Cached because it is called for each pair of monitor and downtime.
@functools.lru_cache(maxsize=4096)
def _choose_period(rules: tuple[Rule, ...], now: int) -> tuple[int, int] | None:
    periods = [period for rule in rules for period in _list_nearest(rule, now)]
    present = [period for period in periods if period[0] <= now < period[1]]
    coming, over = [period for period in periods if period[0] > now], [period for period in periods if period[1] <= now]
    return min(present, default=None) or min(coming, default=None) or max(over, default=None)


def _list_nearest(rule: Rule, now: int) -> Iterator[tuple[int, int]]:
    """Yield the current occurrence, and the next or else the last one; nothing for an unsupported rule."""
    text, first, timezone, duration_s = rule
    ahead = (_next(text, first, timezone, max(now + 1, first), span) for span in _SEARCH_SPANS_S)
    behind = (_last(text, first, timezone, now + 1, span) for span in _SEARCH_SPANS_S)
    try:
        present = _last(text, first, timezone, now + 1, duration_s)
        coming = next((start for start in ahead if start is not None), None)
        over = next((start for start in behind if start is not None), None) if coming is None else None
    except NotEvaluatedError:
        return
    for moment in (present, coming, over):
        if moment is not None:
            begin = _freeze_utc_offset(moment, timezone)
            yield begin, begin + duration_s


def _next(text: str, first: int, timezone: str, start: int, span: int) -> int | None:
    return next(occurrences(text, first, timezone, start, start + span), None)


def _last(text: str, first: int, timezone: str, end: int, span: int) -> int | None:
    return max(occurrences(text, first, timezone, end - span, end), default=None) if first < end else None


def _freeze_utc_offset(moment: int, timezone: str) -> int:
    """Return a time as Datadog computes it: the UTC offset no longer changes after `_LAST_YEAR`."""
    zone = zoneinfo.ZoneInfo(timezone)
    local = dt.datetime.fromtimestamp(moment, zone)
    if local.year <= _LAST_YEAR:
        return moment
    last_offset = dt.datetime(_LAST_YEAR, 12, 31, tzinfo=zone).utcoffset()
    return moment + int(((local.utcoffset() or dt.timedelta()) - (last_offset or dt.timedelta())).total_seconds())
