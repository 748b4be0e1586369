"""Formats points in time, always in UTC, and measured lengths of time. Exact lengths are in `durations`."""

from datetime import datetime
from time import gmtime

from sightline_core.quantities import count_of

_MINUTE, _HOUR, _DAY = 60, 3600, 86400


def format_timestamp(time: datetime | float) -> str:
    """Return a time as RFC 3339, cut to whole seconds: `2027-01-09T21:00:00Z`. Stored and signed files have this form.

    A number is in seconds of Unix time. A datetime without a zone is taken as UTC.
    """
    fields = time.utctimetuple() if isinstance(time, datetime) else gmtime(time)
    # `strftime` does not pad the year on every platform.
    return "%04d-%02d-%02dT%02d:%02d:%02dZ" % fields[:6]  # noqa: UP031 - faster than `format`


def format_time(time: datetime | float) -> str:
    """Return a time for a sentence, cut to whole minutes: `2027-01-09 21:00 UTC`."""
    date, _, clock = format_timestamp(time).partition("T")
    return f"{date} {clock[:5]} UTC"


def format_date(time: datetime | float) -> str:
    """Return the date in UTC: `2027-01-09`."""
    return format_timestamp(time).partition("T")[0]


def format_elapsed(seconds: float, *, precise: bool = False) -> str:
    """Return a length of time for a sentence, rounded to the largest unit that fits twice: `90 seconds`, `3 hours`.

    With `precise`, days have one decimal, for a comparison with a limit: `7.4 days`.
    """
    if precise and seconds >= 2 * _DAY:
        return f"{_format_tenths(seconds / _DAY)} days"
    for unit, size in (("day", _DAY), ("hour", _HOUR), ("minute", _MINUTE)):
        if seconds >= 2 * size:
            return f"{round(seconds / size):,} {unit}s"
    return count_of(round(seconds), "second")


def abbreviate_elapsed(seconds: float) -> str:
    """Return a length of time for a table or a chart: `52 s`, `8.6 min`, `3.6 h`, `3.5 d`."""
    if seconds < 99.5:
        return f"{seconds:.0f} s"
    minutes = seconds / 60
    if minutes < 99.5 and minutes != 60:
        return f"{_format_tenths(minutes)} min"
    hours = minutes / 60
    if hours < 72:
        return f"{_format_tenths(hours)} h"
    return f"{_format_tenths(hours / 24)} d"


def _format_tenths(number: float) -> str:
    return f"{number:.1f}".removesuffix(".0")
