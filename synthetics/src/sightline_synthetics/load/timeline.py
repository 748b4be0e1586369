"""The course of a run, in a limited number of intervals."""

from dataclasses import dataclass, field
from typing import Any

MAX_INTERVALS = 240


@dataclass(slots=True)
class Interval:
    """The visits that started and the requests that ended in an interval.

    Attributes:
        judged: the number of times that count in thresholds, by their value as in `Timings.counts`.
        judged_max_ms: the longest of these times.
    """

    visits: int = 0
    requests: int = 0
    failures: int = 0
    sum_ms: float = 0.0
    max_ms: float = 0.0
    late: int = 0
    judged: dict[int, int] = field(default_factory=dict)
    judged_max_ms: float = 0.0

    def merge(self, other: Interval) -> None:
        """Count what `other` counted, too."""
        self.visits += other.visits
        self.late += other.late
        self.requests += other.requests
        self.failures += other.failures
        self.sum_ms += other.sum_ms
        self.max_ms = max(self.max_ms, other.max_ms)
        self.judged_max_ms = max(self.judged_max_ms, other.judged_max_ms)
        for microseconds, count in other.judged.items():
            self.judged[microseconds] = self.judged.get(microseconds, 0) + count

    def pack(self) -> list[Any]:
        """Return the values as lists, for a message, whose keys cannot be numbers."""
        totals = [self.visits, self.requests, self.failures, self.sum_ms, self.max_ms, self.late]
        return [*totals, list(self.judged.items()), self.judged_max_ms]

    @classmethod
    def unpack(cls, packed: list[Any]) -> Interval:
        """Read what `pack` returned."""
        visits, requests, failures, sum_ms, max_ms, late, judged, judged_max_ms = packed
        return cls(visits, requests, failures, sum_ms, max_ms, late, dict(judged), judged_max_ms)


@dataclass(slots=True)
class Timeline:
    """Intervals of `step_s` seconds by their start; the step doubles whenever there are too many."""

    step_s: int = 1
    intervals: dict[int, Interval] = field(default_factory=dict)

    def add(self, at_s: float, counted: Interval) -> None:
        """Count something that happened `at_s` seconds after the start."""
        self.intervals.setdefault(int(at_s // self.step_s) * self.step_s, Interval()).merge(counted)
        if len(self.intervals) > MAX_INTERVALS:
            self._double_step()

    def list_intervals(self, until_s: float) -> list[tuple[int, Interval]]:
        """Return all intervals with their starts, also the empty ones, at least until `until_s`."""
        last = max([int(until_s - 1e-9), *self.intervals])
        while last // self.step_s >= MAX_INTERVALS:
            self._double_step()
        return [(start, self.intervals.get(start, Interval())) for start in range(0, last + 1, self.step_s)]

    def pack(self) -> list[Any]:
        """Return the values as lists, for a message."""
        return [[start, *interval.pack()] for start, interval in self.intervals.items()]

    def merge_packed(self, packed: list[Any]) -> None:
        """Count what `pack` of another timeline returned."""
        for start, *values in packed:
            self.add(start, Interval.unpack(values))

    def _double_step(self) -> None:
        self.step_s *= 2
        finer, self.intervals = self.intervals, {}
        for start, interval in finer.items():
            # The first of a pair is not copied, because the visits of this process wait meanwhile.
            first = self.intervals.setdefault(start - start % self.step_s, interval)
            if first is not interval:
                first.merge(interval)
