"""Durations, times and days in `compliance.yaml`."""

from datetime import UTC, date, datetime

from sightline_core.spec import Parsed, ParseError, as_duration

HOUR, DAY = 3600, 86_400


def parse_time(text: str) -> datetime:
    """Return a time in UTC, which is also the default zone."""
    try:
        time = datetime.fromisoformat(text)
        return time.astimezone(UTC) if time.tzinfo else time.replace(tzinfo=UTC)
    except ValueError, OverflowError:
        raise ParseError("not a time", help="write it like 2027-03-01 or 2027-03-01T12:00:00Z") from None


def _parse_day(text: str) -> date:
    try:
        return date.fromisoformat(text)
    except ValueError:
        raise ParseError("not a date", help="write it like 2027-03-01") from None


AS_AGE = as_duration("write it like 12h or 90d")
AS_DAY = Parsed(_parse_day, help="write it like 2027-03-01")
