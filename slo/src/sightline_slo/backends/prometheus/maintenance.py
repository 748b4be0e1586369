"""Maintenance in PromQL: an expression that returns 1 during maintenance, and nothing otherwise.

PromQL has no time zones. Daily and weekly rules in a zone without daylight saving time are computed from their first
start. The occurrences of other rules are listed for ten years, unless there are too many.
"""

from __future__ import annotations

import datetime as dt
import re
from functools import lru_cache
from typing import TYPE_CHECKING

from sightline_core.outputs.times import format_date
from sightline_slo.backends.prometheus.occurrences import format_terms, list_occurrences

if TYPE_CHECKING:
    import zoneinfo

    from sightline_slo.model import Maintenance

DAY = 86400
_DAYS = ("MO", "TU", "WE", "TH", "FR", "SA", "SU")
_PARTS = {"FREQ", "INTERVAL", "COUNT", "UNTIL", "BYDAY", "WKST"}


def explain_unsupported(maintenance: Maintenance) -> str | None:
    """Return why PromQL does not support a rule, or None if it does."""
    if _why_not_computed(maintenance) is None or list_occurrences(maintenance) is not None:
        return None
    return f"`{maintenance.rrule}` has too many occurrences"


def explain_listing(maintenance: Maintenance) -> tuple[str, str] | None:
    """Return why the occurrences of a rule are listed, and until which day; None if it is computed."""
    why = _why_not_computed(maintenance)
    made = list_occurrences(maintenance) if why else None
    if why is None or made is None or made.until is None:
        return None
    return why, format_date(made.until)


@lru_cache(maxsize=64)
def _why_not_computed(maintenance: Maintenance) -> str | None:
    if maintenance.rrule is None:
        return None
    parts = rule_parts(maintenance.rrule)
    days = [day for day in parts.get("BYDAY", "").split(",") if day]
    if (
        parts.get("FREQ") not in {"DAILY", "WEEKLY"}
        or set(parts) - _PARTS
        or parts.get("WKST", "MO") != "MO"
        or not set(days) <= set(_DAYS)
        or (days and parts["FREQ"] == "DAILY")
    ):
        return f"`{maintenance.rrule}` is neither daily nor weekly"
    zone = _zone(maintenance)
    year = dt.datetime.fromtimestamp(maintenance.start, zone).year
    if len({dt.datetime(year, month, 1, tzinfo=zone).utcoffset() for month in range(1, 13)}) > 1:
        return f"{maintenance.timezone} has daylight saving time"
    return None


def active_expression(calendar: tuple[Maintenance, ...], margin_s: int) -> str:
    """Return PromQL that is 1 during maintenance, and for `margin_s` after it, while windows still include it."""
    return "\nor\n".join(term for maintenance in calendar for term in _terms(maintenance, margin_s))


def _terms(maintenance: Maintenance, margin_s: int) -> list[str]:
    length = maintenance.duration_s + margin_s
    if maintenance.rrule is None:
        return [f"(vector(time()) >= {maintenance.start} < {maintenance.start + length}) * 0 + 1"]
    made = list_occurrences(maintenance) if _why_not_computed(maintenance) else None
    if made is not None:
        return format_terms(made, length)
    parts = rule_parts(maintenance.rrule)
    every = int(parts.get("INTERVAL", "1")) * (DAY if parts["FREQ"] == "DAILY" else 7 * DAY)
    last = _last(maintenance, parts)
    until = "" if last is None else f" < {last + length}"
    return [
        f"((vector(time()) - {start}) % {every} < {length} and on () (vector(time()) >= {start}{until})) * 0 + 1"
        for start in _starts(maintenance, parts, every)
    ]


def _starts(maintenance: Maintenance, parts: dict[str, str], every: int) -> list[int]:
    days = [_DAYS.index(day) for day in parts.get("BYDAY", "").split(",") if day]
    if not days:
        return [maintenance.start]
    first = dt.datetime.fromtimestamp(maintenance.start, _zone(maintenance)).weekday()
    starts = (maintenance.start + (day - first) * DAY for day in sorted(days))
    return sorted(start if start >= maintenance.start else start + every for start in starts)


def _last(maintenance: Maintenance, parts: dict[str, str]) -> int | None:
    if not {"COUNT", "UNTIL"} & set(parts):
        return None
    from dateutil.rrule import rrulestr

    zone = _zone(maintenance)
    *_, last = rrulestr(maintenance.rrule or "", dtstart=dt.datetime.fromtimestamp(maintenance.start, zone))
    return int(last.timestamp())


def _zone(maintenance: Maintenance) -> zoneinfo.ZoneInfo:
    # Loading the database of time zones is slow, and few specs have maintenance.
    from zoneinfo import ZoneInfo

    return ZoneInfo(maintenance.timezone)


def rule_parts(rule: str) -> dict[str, str]:
    """Return the parts of a recurrence rule by their names."""
    found = re.findall(r"([A-Z]+)=([^;]+)", rule.upper().removeprefix("RRULE:"))
    return dict(found)
