"""The rate of visits over the time of a run."""

import math
from dataclasses import dataclass

SHAPES = {
    "steady": ((1.0, 1.0, 1.0),),
    "ramp": ((0.8, 0.0, 1.0), (0.2, 1.0, 1.0)),
    "spike": ((0.4, 0.2, 0.2), (0.2, 1.0, 1.0), (0.4, 0.2, 0.2)),
    "soak": ((0.05, 0.0, 1.0), (0.9, 1.0, 1.0), (0.05, 1.0, 0.0)),
}
"""The stages of each shape: its share of the duration, and the shares of the peak rate at its start and end."""


@dataclass(frozen=True, slots=True)
class Stage:
    """A time in which the rate, in visits per second, changes evenly from `first` to `last`."""

    seconds: float
    first: float
    last: float

    def count_visits(self, until_s: float) -> float:
        """Return the number of visits in its first seconds."""
        time = min(until_s, self.seconds)
        return self.first * time + (self.last - self.first) / self.seconds * time * time / 2

    def find_time(self, visits: float) -> float:
        """Return the seconds in which it has so many visits."""
        slope = (self.last - self.first) / self.seconds
        # The root of the quadratic equation, in the form that holds without a slope, too.
        divisor = self.first + math.sqrt(max(self.first * self.first + 2 * slope * visits, 0.0))
        return 2 * visits / divisor if divisor else 0.0


@dataclass(frozen=True, slots=True)
class Shape:
    """Stages, one after the other."""

    stages: tuple[Stage, ...]

    @classmethod
    def of(cls, name: str, rate: float, duration_s: float) -> Shape:
        """Return one of `SHAPES` with a peak `rate`. Only `steady` can have the duration 0, which is endless."""
        whole = duration_s or math.inf
        return cls(tuple(Stage(share * whole, first * rate, last * rate) for share, first, last in SHAPES[name]))

    def count_visits(self, until_s: float) -> float:
        """Return the number of visits that are due in the first seconds."""
        total = 0.0
        for stage in self.stages:
            if until_s <= 0:
                break
            total += stage.count_visits(until_s)
            until_s -= stage.seconds
        return total

    def find_time(self, slot: int) -> float:
        """Return the seconds after which visit `slot` (from 0) is due; infinity if that is at or after the end."""
        start, left = 0.0, float(slot)
        for stage in self.stages:
            held = stage.count_visits(stage.seconds) if math.isfinite(stage.seconds) else math.inf
            if left < round(held, 6):
                return start + stage.find_time(max(left, 0.0))
            start, left = start + stage.seconds, left - held
        return math.inf
