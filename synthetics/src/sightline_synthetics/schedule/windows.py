"""Maintenance windows: times in which checks do not run."""

import calendar
import datetime as dt
from bisect import bisect_left
from collections.abc import Iterable, Iterator, Sequence
from dataclasses import dataclass
from functools import partial
from itertools import pairwise
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sightline_synthetics.check_model import Check

_MAX_GAP_DAYS = 800
"""The 31st is a certain weekday at least once in this time."""


@dataclass(frozen=True, slots=True)
class Recurrence:
    """A time of day, on the days that match both lists; an empty list matches all.

    Args:
        weekdays: 0 is Monday.
        month_days: 1 to 31, or -1 for the last.
    """

    at: dt.time
    zone: dt.tzinfo
    weekdays: frozenset[int] = frozenset()
    month_days: frozenset[int] = frozenset()

    def list_starts(self, since: float, until: float) -> Iterator[float]:
        """Yield the starts after `since` and up to `until`, in Unix seconds.

        Where clocks change, a time that occurs twice is its first occurrence, and one that is left out is as much
        later as the clocks moved.
        """
        first, last = (dt.datetime.fromtimestamp(time, self.zone).toordinal() for time in (since, until))
        for day in map(dt.date.fromordinal, range(first - 1, last + 1)):
            if (
                self._matches(day)
                and since < (start := dt.datetime.combine(day, self.at, self.zone).timestamp()) <= until
            ):
                yield start

    def _matches(self, day: dt.date) -> bool:
        if self.weekdays and day.weekday() not in self.weekdays:
            return False
        from_end = day.day - calendar.monthrange(day.year, day.month)[1] - 1
        return not self.month_days or not self.month_days.isdisjoint((day.day, from_end))


@dataclass(frozen=True, slots=True, kw_only=True)
class Window:
    """A window. It applies to the checks that match one entry of each of its lists; an empty list matches all.

    Args:
        start: Unix seconds, or when it recurs.
    """

    name: str
    start: float | Recurrence
    duration_s: float
    journeys: frozenset[str] = frozenset()
    tags: frozenset[str] = frozenset()
    locations: frozenset[str] = frozenset()

    def applies_to(self, check: Check, location: str) -> bool:
        """Whether it is meant for a check at a location."""
        return (
            (not self.journeys or check.name in self.journeys)
            and (not self.tags or not self.tags.isdisjoint(check.tags))
            and (not self.locations or location in self.locations)
        )

    def is_open(self, time: float) -> bool:
        """Whether a time is within it; its end is not."""
        return self._find_start(time - self.duration_s, time) is not None

    def find_next(self, now: float) -> float | None:
        """Return the start of the occurrence that is open or comes next; None if it is over."""
        until = now + _MAX_GAP_DAYS * 86_400 if isinstance(self.start, Recurrence) else self.start
        return self._find_start(now - self.duration_s, until)

    def list_edges(self, since: float, until: float) -> Iterator[float]:
        """Yield the start and the end of each occurrence that is open at some time from `since` to `until`."""
        for start in self._list_starts(since - self.duration_s, until):
            yield from (start, start + self.duration_s)

    def _find_start(self, since: float, until: float) -> float | None:
        return next(self._list_starts(since, until), None)

    def _list_starts(self, since: float, until: float) -> Iterator[float]:
        if isinstance(self.start, Recurrence):
            yield from self.start.list_starts(since, until)
        elif since < self.start <= until:
            yield self.start


def find_window(windows: Iterable[Window], check: Check, location: str, time: float) -> Window | None:
    """Return the first window that keeps a check from running at this time."""
    return next((window for window in windows if window.applies_to(check, location) and window.is_open(time)), None)


def split_at_windows(windows: Sequence[Window], check: Check, location: str, times: range) -> list[range]:
    """Split the times of a check's slots wherever `find_window` changes its answer, without asking it for each."""
    find = partial(find_window, windows, check, location)
    edges = {bisect_left(times, edge) for window in windows for edge in window.list_edges(times[0], times[-1])}
    cuts = [index for index in sorted(edges - {0, len(times)}) if find(times[index - 1]) is not find(times[index])]
    return [times[start:stop] for start, stop in pairwise([0, *cuts, len(times)])]
