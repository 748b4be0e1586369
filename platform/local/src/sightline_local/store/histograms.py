"""Histograms of DogStatsD: the Agent sends their average, count, median, 95th percentile and maximum every ten seconds.

https://docs.datadoghq.com/metrics/types/?tab=histogram
"""

import math
from collections.abc import Iterator
from dataclasses import dataclass, field
from typing import NamedTuple

from sightline_local.store.bins import find_bin

MAX_VALUES = 10_000  # different values in one slice; beyond it, new ones are rounded to three digits


class HistogramSeries(NamedTuple):
    """The IDs of a histogram's series. `hits` (`.count`) is a rate, the others are gauges."""

    avg: int
    hits: int
    median: int
    percentile95: int
    max: int


@dataclass(slots=True)
class Samples:
    """The values of one slice by their number; a value with a sample rate of 0.1 counts ten times."""

    weights: dict[float, int] = field(default_factory=dict)
    total: float = 0.0
    count: int = 0

    def add(self, value: float, sample_rate: float) -> int:
        """Add a value. Return how many times it counts."""
        weight = int(1 / sample_rate)
        if len(self.weights) >= MAX_VALUES and value not in self.weights:
            low, high = find_bin(value)
            value = low if abs(low) > abs(high) else high
        self.weights[value] = self.weights.get(value, 0) + weight
        self.total += value / sample_rate
        self.count += weight
        return weight

    def gauges(self, series: HistogramSeries) -> Iterator[tuple[int, float]]:
        """Yield the value of each gauge. Percentiles are values that were sent, as with the Agent."""
        ordered = sorted(self.weights)
        yield series.avg, self.total / self.count
        yield series.median, self._at(ordered, (self.count - 1) // 2)
        yield series.percentile95, self._at(ordered, (95 * self.count - 1) // 100)
        yield series.max, ordered[-1]

    def _at(self, ordered: list[float], position: int) -> float:
        seen = 0
        for value in ordered:
            seen += self.weights[value]
            if seen > position:
                return value
        return math.nan
