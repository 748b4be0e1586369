"""Starts visits when they are due, however slow the target is, and counts those that no user was free for."""

import math
from dataclasses import dataclass
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sightline_synthetics.load.shapes import Shape

LATE_S = 1.0
"""How late a visit may start. Later ones are missed: catching up would be a burst that nobody asked for."""
_MAX_GROUPS = 200


@dataclass(slots=True)
class Pacer:
    """Hands out one worker's share of the visits. Times are seconds since the start of the run.

    Args:
        shape: when visits are due; None: whenever a user is free.
        duration_s: the length of the run; 0 = no limit.
        limit: the number of visits of all workers; 0 = no limit.
        index: this worker's number, from 0; it has every `workers`-th visit.
        workers: the number of workers.

    Attributes:
        missed: the number of visits that were not started in time.
        warm_up_s: visits that are due before this time never count as missed.
    """

    shape: Shape | None
    duration_s: float = 0.0
    limit: int = 0
    index: int = 0
    workers: int = 1
    missed: int = 0
    warm_up_s: float = 0.0
    _taken: int = 0
    _slot: int = 0
    _uncollected: int = 0

    def __post_init__(self) -> None:
        """Begin with this worker's first visit."""
        self._slot = self.index

    def wait(self, now: float) -> float | None:
        """Return the seconds until the next visit, 0 if one is due, None if the run is over."""
        if self.limit and self._number >= self.limit:
            return None
        if self.shape is None:
            return None if self.duration_s and now >= self.duration_s else 0.0
        self._skip(min(now - LATE_S, self.warm_up_s))
        skipped = self._skip(now - LATE_S)
        self.missed += skipped
        self._uncollected += skipped
        due = self.shape.find_time(self._slot)
        if math.isinf(due):
            return self.duration_s - now if now < self.duration_s else None
        return max(due - now, 0.0)

    def find_due(self, now: float) -> float:
        """Return when the next visit is or was due."""
        return self.shape.find_time(self._slot) if self.shape else now

    def collect_missed(self) -> list[tuple[float, int]]:
        """Return, once, when the visits missed since the last `take` were due, and how many; many are grouped."""
        count, self._uncollected = self._uncollected, 0
        size, shape = count // _MAX_GROUPS + 1, self.shape
        groups = range(count, 0, -size)
        return [(shape.find_time(self._slot - back * self.workers), min(size, back)) for back in groups if shape]

    def take(self) -> int:
        """Start the visit that is due; return its number in the plan of all workers."""
        number = self._number
        self._taken += 1
        self._slot += self.workers
        return number

    def abandon(self, now: float) -> None:
        """Count all visits that are still planned as missed, because no user is left."""
        left, self._uncollected = len(range(self._number, self.limit, self.workers)), 0
        if self.shape is not None and (self.duration_s or not self.limit):
            # An endless run has missed at least its next visit.
            due = self._skip(self.duration_s) if self.duration_s else max(self._skip(now), 1)
            left = min(left, due) if self.limit else due
        self.missed += left

    def share(self, workers: int, now: float) -> None:
        """Share the visits from now on among more workers."""
        self.workers = workers
        self._slot += (self.index - self._slot) % workers
        if not self._taken and self.index == workers - 1:
            self._skip(now)  # the earlier visits were those of the other workers

    @property
    def _number(self) -> int:
        return self.index + self._taken * self.workers

    def _skip(self, until: float) -> int:
        """Pass over the visits that were due before a time; return their number."""
        due = math.ceil(round(self.shape.count_visits(until), 6)) if self.shape else 0
        skipped = max(-((self._slot - due) // self.workers), 0)
        self._slot += skipped * self.workers
        return skipped
