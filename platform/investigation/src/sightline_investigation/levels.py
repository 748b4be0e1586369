"""Divides series into segments of one level each, with as few changes of level as the evidence allows."""

from collections.abc import Callable
from itertools import pairwise
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

type Table = NDArray[np.float64]
"""A row for each series, and a column for each interval."""

_PENALTY = 8.0
"""The log-likelihood that a change of level must gain. Chance gains it once in about 3,000 times."""
_SHARES = np.array([0.0005, 0.002, 0.008, 0.03, 0.1, 0.3, 0.6, 0.95])
_MEANS = 2.0 ** np.arange(-1, 19)
_MAX_MEAN_COST = 3
"""Of one observation, however far it is from a level: a single stall must not make a segment."""
_RATES = np.array([0.05, 1])


class Segment(NamedTuple):
    """The intervals from `first` to before `stop`, whose counts add up to `size`. `level` is the amount for each."""

    first: int
    stop: int
    size: float
    level: float


def segment_shares(amounts: Table, counts: Table) -> list[list[Segment]]:
    """Divide series of events, such as failures, among `counts` trials."""
    hit_costs = -np.log(_SHARES)
    miss_costs = -np.log1p(-_SHARES)
    misses = counts - amounts

    def measure_costs(at: int) -> Table:
        return np.outer(amounts[:, at], hit_costs) + np.outer(misses[:, at], miss_costs)

    return _segment(amounts, counts, measure_costs)


def segment_means(amounts: Table, counts: Table, max_observations: float) -> list[list[Segment]]:
    """Divide series of positive amounts, such as time. The counts of an interval are at most so many observations."""
    means = np.where(counts > 0, amounts / np.maximum(counts, 1e-9), 1)
    weights = np.minimum(counts, max_observations)

    def measure_costs(at: int) -> Table:
        ratios = np.outer(means[:, at], 1 / _MEANS)
        costs: Table = weights[:, at, np.newaxis] * np.minimum(ratios - np.log(ratios) - 1, _MAX_MEAN_COST)
        return costs

    return _segment(amounts, counts, measure_costs)


def segment_silence(amounts: Table, expected: Table, max_observations: float) -> list[list[Segment]]:
    """Divide series of events into times with about the `expected` number, and times with hardly any."""
    weights = np.minimum(expected, max_observations)
    seen = weights * np.minimum(amounts / np.maximum(expected, 1e-9), np.maximum(1 / np.maximum(expected, 1e-9), 1))

    def measure_costs(at: int) -> Table:
        return np.outer(weights[:, at], _RATES) - np.outer(seen[:, at], np.log(_RATES))

    return _segment(amounts, expected, measure_costs)


def _segment(amounts: Table, counts: Table, measure_costs: Callable[[int], Table]) -> list[list[Segment]]:
    segments = []
    for own_amounts, own_counts, path in zip(
        amounts, counts, _find_paths(measure_costs, amounts.shape[1]), strict=True
    ):
        bounds = [0, *(np.flatnonzero(np.diff(path)) + 1).tolist(), len(path)]
        own = []
        for first, stop in pairwise(bounds):
            if count := float(own_counts[first:stop].sum()):
                own.append(Segment(first, stop, count, float(own_amounts[first:stop].sum()) / count))
        segments.append(own)
    return segments


def _find_paths(measure_costs: Callable[[int], Table], size: int) -> NDArray[np.intp]:
    """Return the cheapest level of each series and interval, by Viterbi's algorithm."""
    totals = measure_costs(0)
    switches = []
    for at in range(1, size):
        limits = totals.min(axis=1, keepdims=True) + _PENALTY
        switches.append((totals > limits, totals.argmin(axis=1)))
        totals = np.minimum(totals, limits) + measure_costs(at)
    rows = np.arange(len(totals))
    levels = [totals.argmin(axis=1)]
    for has_switched, origins in reversed(switches):
        levels.append(np.where(has_switched[rows, levels[-1]], origins, levels[-1]))
    return np.array(levels[::-1]).T
