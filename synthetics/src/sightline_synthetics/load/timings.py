"""Response times that can be added up across workers, in memory that does not grow with their number."""

from __future__ import annotations

import math
from collections import Counter
from dataclasses import dataclass, field
from fractions import Fraction
from typing import Any


@dataclass(slots=True)
class Timings:
    """The requests of an endpoint.

    Each time is counted at the next 0.01 ms below 10 ms, 0.1 ms below a second, and 1 ms above. It is never rounded
    down, so a percentile is above a limit in whole milliseconds exactly if that of the raw times is.

    Attributes:
        counts: the number of requests by their time in microseconds.
        slowest_trace: the trace ID of the slowest request; empty if it had none.
    """

    requests: int = 0
    failures: int = 0
    sum_ms: float = 0.0
    max_ms: float = 0.0
    slowest_trace: str = ""
    counts: Counter[int] = field(default_factory=Counter)

    def add(self, ms: float | None, *, failed: bool = False, trace: str = "") -> None:
        """Count a request; `ms` is None if it has no time, which locust allows."""
        self.requests += 1
        self.failures += failed
        if ms is not None:
            self.add_time(ms, 1, trace)

    def add_time(self, ms: float, count: int, trace: str = "") -> None:
        """Count a time, but no request."""
        # Rounded to nanoseconds first, because 1.1 * 1000 is more than 1100.
        microseconds = math.ceil(round(ms * 1000, 3))
        step = 10 if microseconds < 10_000 else 100 if microseconds < 1_000_000 else 1000
        self.counts[-(-microseconds // step) * step] += count
        self.sum_ms += ms * count
        if ms > self.max_ms:
            self.max_ms, self.slowest_trace = ms, trace

    def merge(self, other: Timings) -> None:
        """Count the requests of `other`, too."""
        self.requests += other.requests
        self.failures += other.failures
        self.sum_ms += other.sum_ms
        self.counts.update(other.counts)
        if other.max_ms > self.max_ms:
            self.max_ms, self.slowest_trace = other.max_ms, other.slowest_trace

    @property
    def fail_ratio(self) -> float:
        """The share of failed requests; 0 without requests."""
        return self.failures / self.requests if self.requests else 0.0

    @property
    def mean_ms(self) -> float:
        """The mean time; 0 without times."""
        return self.sum_ms / self.counts.total() if self.counts else 0.0

    def percentile(self, percent: float) -> float:
        """Return the least time in ms that `percent` of the requests did not exceed (nearest rank); 0 without times."""
        # A fraction, because 99.9 % of 1000 is more than 999 in floating point.
        rank = math.ceil(Fraction(str(percent)) * self.counts.total() / 100)
        for microseconds in sorted(self.counts):
            rank -= self.counts[microseconds]
            if rank <= 0:
                return min(microseconds / 1000, self.max_ms)
        return 0.0

    def pack(self) -> list[Any]:
        """Return the values as lists, for a message."""
        return [self.requests, self.failures, self.sum_ms, self.max_ms, self.slowest_trace, list(self.counts.items())]

    @classmethod
    def unpack(cls, packed: list[Any]) -> Timings:
        """Read what `pack` returned."""
        requests, failures, sum_ms, max_ms, trace, counts = packed
        return cls(requests, failures, sum_ms, max_ms, trace, Counter(dict(counts)))
