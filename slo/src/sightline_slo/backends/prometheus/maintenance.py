"""Maintenance in PromQL: an expression that returns 1 during maintenance, and nothing otherwise.

PromQL has no time zones. Daily and weekly rules in a zone without daylight saving time are computed from their first
start. The occurrences of other rules are listed for ten years, unless there are too many.

Occurrences at regular intervals are combined into ranges. A daily rule in a zone with daylight saving time has one
range per half-year, a monthly rule has one per occurrence.
"""

import datetime as dt
import itertools
import re
from collections.abc import Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import TYPE_CHECKING

from sightline_core.outputs.times import format_date

if TYPE_CHECKING:
    import zoneinfo

    from sightline_slo.model import Maintenance

DAY = 86400
HORIZON_S = 3652 * DAY
MAX_OCCURRENCES, MAX_RANGES = 3700, 150
"""Enough for a daily rule, and for working days with daylight saving time. More would make rules too large."""

_Range = tuple[int, int]
"""The first and the last start of occurrences at regular intervals."""

_DAYS = ("MO", "TU", "WE", "TH", "FR", "SA", "SU")
_PARTS = {"FREQ", "INTERVAL", "COUNT", "UNTIL", "BYDAY", "WKST"}


@dataclass(frozen=True, slots=True)
class _Occurrences:
    """The listed occurrences of a rule.

    Args:
        every: the interval in seconds.
        ranges: grouped by the remainder of their starts modulo `every`.
        until: the end of the list in Unix time; None if the rule ends before.
    """

    every: int
    ranges: tuple[tuple[_Range, ...], ...]
    until: int | None


@lru_cache(maxsize=64)
def _list_occurrences(maintenance: Maintenance) -> _Occurrences | None:
    """Return the occurrences of a rule; None if there are too many, or too many ranges."""
    end = maintenance.start + HORIZON_S
    times = list(itertools.islice(maintenance.occurrences(maintenance.start, end), MAX_OCCURRENCES + 1))
    if len(times) > MAX_OCCURRENCES:
        return None
    steps = [days * DAY for days in (1, 2, 7, 14)]
    every, ranges = min(
        ((step, _find_ranges(times, step)) for step in steps), key=lambda candidate: _count(candidate[1])
    )
    if _count(ranges) > MAX_RANGES:
        return None
    more = any(start >= end for start in itertools.islice(maintenance.occurrences(end, end + HORIZON_S), 2))
    return _Occurrences(every, tuple(map(tuple, ranges)), end if more else None)


def _find_ranges(times: Sequence[int], every: int) -> list[list[_Range]]:
    by_remainder: dict[int, list[_Range]] = {}
    for start in times:
        known = by_remainder.setdefault(start % every, [])
        if known and start - known[-1][1] == every:
            known[-1] = (known[-1][0], start)
        else:
            known.append((start, start))
    return list(by_remainder.values())


def _count(ranges: Sequence[Sequence[_Range]]) -> int:
    return sum(map(len, ranges))


def _format_terms(occurrences: _Occurrences, length_s: int) -> list[str]:
    """Return PromQL terms that are 1 for `length_s` after each start, and nothing otherwise."""
    terms = []
    for group in occurrences.ranges:
        first = group[0][0]
        since = f"((vector(time()) >= {first}) - {first}) % {occurrences.every}"
        begun = f"vector(time()) - {since}"
        ranges = " or ".join(f"({begun} >= {start} <= {last})" for start, last in group)
        terms.append(f"({since} < {length_s} and on () ({ranges})) * 0 + 1")
    return terms


def explain_unsupported(maintenance: Maintenance) -> str | None:
    """Return why PromQL does not support a rule, or None if it does."""
    if _why_not_computed(maintenance) is None or _list_occurrences(maintenance) is not None:
        return None
    return f"`{maintenance.rrule}` has too many occurrences"


def explain_listing(maintenance: Maintenance) -> tuple[str, str] | None:
    """Return why the occurrences of a rule are listed, and until which day; None if it is computed."""
    why = _why_not_computed(maintenance)
    occurrences = _list_occurrences(maintenance) if why else None
    if why is None or occurrences is None or occurrences.until is None:
        return None
    return why, format_date(occurrences.until)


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
    occurrences = _list_occurrences(maintenance) if _why_not_computed(maintenance) else None
    if occurrences is not None:
        return _format_terms(occurrences, length)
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
    return dict(re.findall(r"([A-Z]+)=([^;]+)", rule.upper().removeprefix("RRULE:")))
