"""The detector's time, which wrong clocks in logs cannot turn back or throw ahead."""

import math
from dataclasses import dataclass

MINUTE, HOUR, DAY = 60.0, 3600.0, 86400.0
MAX_WINDOW = 20 * HOUR
"""Less than a day, so that each run of a daily job, and each working day, opens a new window."""

_MAX_PAUSE = 30 * DAY
_MIN_CONFIRMATIONS = 3


@dataclass(slots=True)
class Clock:
    """Measures how much history was seen. A jump of over an hour is accepted once three events in a row have made it.

    Attributes:
        age: The seconds of history. It never falls.
        time: The time in the logs that belongs to `age`; None before the first event.
        latest: The latest credible `time` before a jump back, so that the way forward does not count twice.
        strays: How many events in a row were far from `time`.
    """

    age: float = 0.0
    time: float | None = None
    latest: float = 0.0
    strays: int = 0

    def tick(self, time: float) -> None:
        """Take note of an event's time."""
        if self.time is None:
            self.time = time
        step = time - self.time
        if abs(step) <= HOUR:
            self.strays = 0
            if step > 0.0:
                self.age += step
                self.time = time
            return
        self.strays += 1
        if self.strays < _MIN_CONFIRMATIONS:
            return
        if abs(step) > _MAX_PAUSE:
            self.latest = 0.0
        elif step > 0:
            self.age += max(0.0, time - max(self.time, self.latest))
        else:
            self.latest = max(self.latest, self.time)
        self.time = time

    def age_at(self, time: float) -> float:
        """Return the age that a time would bring, if it is credible."""
        step = 0.0 if self.time is None else time - self.time
        return self.age + step if 0 < step <= _MAX_PAUSE else self.age

    @property
    def window(self) -> float:
        """The length of a window that opens now: a quarter of the history, so that short logs are learned too."""
        return min(MAX_WINDOW, max(MINUTE, self.age / 4))

    @property
    def maturity(self) -> float:
        """How much learned evidence counts now."""
        return measure_maturity(self.age)

    @property
    def experience(self) -> float:
        """How much evidence counts that takes days to learn: in proportion to the history, and 1 after two days."""
        return min(1.0, self.age / (2 * DAY))


def measure_maturity(age: float) -> float:
    """Return how much learned evidence counts at an age: 0.3 at first, about half after an hour, 1 after two days."""
    return 1.0 if age >= 2 * DAY else 0.3 + 0.7 * math.log1p(age / 600) / math.log1p(2 * DAY / 600)
