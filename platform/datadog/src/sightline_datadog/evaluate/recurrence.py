"""Computes the occurrences of recurrence rules (RFC 5545) of SLO corrections, monitor schedules and downtimes."""

import datetime as dt
import itertools
import zoneinfo
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.errors import NotEvaluatedError

if TYPE_CHECKING:
    from dateutil.rrule import rrule

MAX_STEPS = 200_000
"""Rules with more steps would take seconds to compute, so they are not evaluated."""

_STEP_S = (366 * 86400, 28 * 86400, 7 * 86400, 86400, 3600, 60, 1)
"""The seconds of a step, by `dateutil`'s constants from YEARLY to SECONDLY."""
_WEEKLY = 2
_CYCLE = dt.timedelta(days=146_097)
"""400 years, after which the calendar repeats."""


def occurrences(rule: str, first: int, timezone: str, start: int, end: int) -> Iterator[int]:
    """Yield the occurrences of a rule from `start` up to but not including `end`, in Unix seconds.

    `first` is the rule's DTSTART. The local time of occurrences does not change with daylight saving time.

    Raises:
        NotEvaluatedError: the rule or time zone is invalid, or there are too many occurrences.
    """
    parsed, zone = _read(rule, first, timezone)
    known: dict[str, Any] = vars(parsed)
    try:
        after, before = (dt.datetime.fromtimestamp(second, zone) for second in (max(start, first), max(end, first)))
        for number, wall in enumerate(_local_occurrences(rule, parsed, after, before)):
            if number >= MAX_STEPS:
                raise _too_many_occurrences(rule)
            moment = wall.replace(tzinfo=zone)
            if after <= moment < before and (known["_until"] is None or moment <= known["_until"]):
                yield int(moment.timestamp())
    except (ValueError, OverflowError, OSError, IndexError) as error:
        raise NotEvaluatedError(f"invalid rule `{rule[:100]}`: {error}") from None


def check(rule: str, first: int, timezone: str) -> None:
    """Check that a rule and its time zone are valid.

    Raises:
        NotEvaluatedError: they are not.
    """
    _read(rule, first, timezone)


def _read(rule: str, first: int, timezone: str) -> tuple[rrule, zoneinfo.ZoneInfo]:
    from dateutil.rrule import rrule, rrulestr

    try:
        zone = zoneinfo.ZoneInfo(timezone)
        parsed = rrulestr(rule, dtstart=dt.datetime.fromtimestamp(first, zone))
    except (ValueError, TypeError, KeyError, AttributeError, OverflowError, OSError) as error:
        # Zones are files, so an invalid name can also be a directory or too long (OSError).
        raise NotEvaluatedError(f"invalid rule `{rule[:100]}` in {timezone[:50]}: {error}") from None
    if not isinstance(parsed, rrule):
        raise NotEvaluatedError(f"unsupported rule `{rule[:100]}`: only one RRULE is allowed")
    if vars(parsed)["_byeaster"]:
        raise NotEvaluatedError(f"unsupported rule `{rule[:100]}`: BYEASTER is not in RFC 5545")
    if vars(parsed)["_interval"] < 1:
        raise NotEvaluatedError(f"invalid rule `{rule[:100]}`: the interval must be positive")
    return parsed, zone


def _local_occurrences(rule: str, parsed: rrule, after: dt.datetime, before: dt.datetime) -> Iterator[dt.datetime]:
    """Yield the occurrences up to `before` in local time.

    `dateutil` searches for the next occurrence up to the year 9999, which is slow for rules without one. So the rule is
    computed in the last 400 years before 9999, where the calendar is the same.
    """
    known: dict[str, Any] = vars(parsed)
    begin, last = (moment.replace(tzinfo=None) for moment in (known["_dtstart"], before))
    step = dt.timedelta(seconds=_STEP_S[known["_freq"]] * known["_interval"])
    if known["_count"] is None and known["_freq"] >= _WEEKLY:
        # Without COUNT, the first steps can be skipped.
        begin += max((after.replace(tzinfo=None) - begin) // step - 1, 0) * step
    if (last - begin) / step > MAX_STEPS:
        raise _too_many_occurrences(rule)
    later = (dt.MAXYEAR - last.year) // 400 * _CYCLE
    shifted = iter(parsed.replace(dtstart=begin + later, count=None, until=last + later))
    return (moment - later for moment in itertools.islice(shifted, known["_count"]))


def _too_many_occurrences(rule: str) -> NotEvaluatedError:
    return NotEvaluatedError(f"the rule `{rule[:100]}` has too many occurrences in this period")
