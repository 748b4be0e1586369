"""Cron schedules of five fields, as Kubernetes' CronJobs and Argo CD's sync windows read them.

Both use robfig/cron, which differs from cronsim's dialect: `?` is `*`, there is no weekday 7, `L` or `#`, and a day
with a step, such as `*/2`, restricts the days as a list does.
"""

import re
from collections.abc import Iterable
from datetime import UTC, datetime
from functools import lru_cache
from itertools import pairwise, takewhile

from cronsim import CronSim, CronSimError

FIELDS = {"minute": range(60), "hour": range(24), "day": range(1, 32), "month": range(1, 13), "weekday": range(7)}
"""The values of each field, in the order of a schedule."""
MINUTES_PER_DAY = 24 * 60
_ONLY_IN_CRONSIM = {
    "day": re.compile("L", re.IGNORECASE),
    "weekday": re.compile(r"[L#]|(^|[,-])0*7\b", re.IGNORECASE),
}
_EVERY_VALUE = frozenset({"*", "*/1"})
_START = datetime(2000, 1, 1, tzinfo=UTC)
_END = datetime(2029, 1, 1, tzinfo=UTC)
"""Dates and weekdays repeat after 28 years."""


def find_invalid_fields(schedule: str) -> dict[str, str]:
    """Return the text of each invalid field by its name. The schedule must have five fields."""
    return {name: text for name, text in _split(schedule).items() if not _is_valid(name, text)}


def advise(field: str) -> str:
    """Return how to write a field."""
    return f"use {FIELDS[field][0]} to {FIELDS[field][-1]}, a range, a list or *"


@lru_cache(maxsize=64)
def find_longest_gap(schedule: str) -> int | None:
    """Return the most minutes between two runs of a valid schedule in UTC; None if it never runs, as on 31 February."""
    fields = _split(schedule)
    days = _list_days(fields)
    if not days:
        return None
    cron = CronSim(f"{fields['minute']} {fields['hour']} * * *", _START)
    times = sorted(hour * 60 + minute for hour in cron.hours for minute in cron.minutes)
    days_apart = max((after - before).days for before, after in pairwise(days))
    overnight = days_apart * MINUTES_PER_DAY - (times[-1] - times[0])
    return max([overnight, *(after - before for before, after in pairwise(times))])


def _split(schedule: str) -> dict[str, str]:
    return dict(zip(FIELDS, schedule.replace("?", "*").split(), strict=True))


def _parse_field(name: str, text: str) -> CronSim:
    return CronSim(" ".join(text if field == name else "*" for field in FIELDS), _START)


def _is_valid(name: str, text: str) -> bool:
    if name in _ONLY_IN_CRONSIM and _ONLY_IN_CRONSIM[name].search(text):
        return False
    try:
        _parse_field(name, text)
    except CronSimError, ValueError:
        return False
    return True


def _list_days(fields: dict[str, str]) -> list[datetime]:
    """Return the days with a run. If both the day and the weekday are restricted, either of them is enough."""
    day = _spell_out(fields["day"], _parse_field("day", fields["day"]).days)
    # In cronsim, a step such as 1/2 goes on to 7.
    weekday = _spell_out(fields["weekday"], _parse_field("weekday", fields["weekday"]).weekdays - {7})
    try:
        midnights = CronSim(f"0 0 {day} {fields['month']} {weekday}", _START)
    except CronSimError:  # none of the months has that day
        return []
    return list(takewhile(lambda midnight: midnight < _END, midnights))


def _spell_out(text: str, values: Iterable[object]) -> str:
    if _EVERY_VALUE.intersection(text.split(",")):
        return "*"
    return ",".join(map(str, values))
