"""Measures how far a series has left its baseline, given how much it varied there."""

from __future__ import annotations

import math
from dataclasses import dataclass
from typing import TYPE_CHECKING

import numpy as np

if TYPE_CHECKING:
    from sightline_investigation.metrics.series import Series, Split, Values

MIN_REQUESTS = 5
_DEVIATIONS = 4.0
"""A shift counts from this many standard deviations on: hundreds of series are compared."""
_BLOCKS = 12
_MIN_ERRORS = 3
_MIN_INCIDENT = 10
"""Smaller bursts in the baseline are its noise."""
_MIN_ERROR_RATIO = 0.002
_MIN_SLOWDOWN = 0.5
_MIN_DELAY_MS = 10.0
_MIN_FACTOR = 3.0


@dataclass(frozen=True, slots=True)
class Shift:
    """An amount for each request or interval, in baseline and window.

    Attributes:
        count: the requests or intervals of the window.
        strength: from 1 on, the shift is both certain and large enough to matter.
    """

    before: float = 0
    after: float = 0
    count: float = 0
    strength: float = 0

    @property
    def excess(self) -> float:
        """The errors, milliseconds or requests that the window has more than expected."""
        return (self.after - self.before) * self.count


def compare_errors(series: Series, split: Split, tolerance: float = 1) -> Shift:
    """Return the rise of the share of failed requests; `tolerance` scales the smallest one that matters."""
    before, after, count, spread = _measure(series.errors, series.hits, split)
    known = float(series.hits[split.before].sum())
    if not count or known < MIN_REQUESTS:
        return Shift()
    # A short baseline without errors does not prove that there are none.
    usual = min(before + 1 / known, 0.5)
    noise = max(spread, math.sqrt(usual * (1 - usual) * (1 / count + 1 / known)))
    threshold = max(_DEVIATIONS * noise, _MIN_ERRORS / count, tolerance * max(_MIN_ERROR_RATIO, usual / 2))
    return Shift(before, after, count, (after - before) / threshold)


def compare_latency(series: Series, split: Split, tolerance: float = 1) -> Shift:
    """Return the rise of the mean duration; `tolerance` scales the smallest one that matters."""
    before, after, count, spread = _measure(series.time_ms, series.hits, split)
    known = float(series.hits[split.before].sum())
    if min(count, known) < MIN_REQUESTS:
        return Shift()
    # Single durations vary by about as much as their mean.
    noise = max(spread, before * math.sqrt(1 / count + 1 / known))
    threshold = max(_DEVIATIONS * noise, tolerance * max(_MIN_SLOWDOWN * before, _MIN_DELAY_MS))
    return Shift(before, after, count, (after - before) / threshold)


def compare_counts(hits: Values, per: Values, split: Split) -> Shift:
    """Return the rise or fall of `hits` for each of `per`."""
    before, after, count, spread = _measure(hits, per, split)
    if not count or not (before or after):
        return Shift()
    noise = max(spread, math.sqrt(max(before, after) / count))
    factor = abs(math.log((after * count + 1) / (before * count + 1), _MIN_FACTOR))
    return Shift(before, after, count, min(abs(after - before) / (_DEVIATIONS * noise), factor))


def _measure(amounts: Values, counts: Values, split: Split) -> tuple[float, float, float, float]:
    """Return the ratio before and after, the count after, and the deviation of parts of the baseline; or zeros.

    Parts far from the median are left out, since the baseline may hold an earlier incident.
    """
    counts, amounts = np.where(np.isfinite(amounts), counts, 0), np.nan_to_num(amounts)
    count, earlier = float(counts[split.after].sum()), counts[split.before]
    if not count or not earlier.any():
        return 0, 0, 0, 0
    starts = np.arange(0, len(earlier), max(min(len(counts[split.after]), len(earlier) // _BLOCKS), 1))
    sums, sizes = np.add.reduceat(amounts[split.before], starts), np.add.reduceat(earlier, starts)
    sums, sizes = sums[sizes > 0], sizes[sizes > 0]
    ratios = sums / sizes
    middle = (len(ratios) - 1) // 2
    median = np.sort(ratios)[middle]
    # Half of a normal distribution is within 0.67 standard deviations.
    typical = np.sort(abs(ratios - median))[middle] / 0.67
    usual = (abs(ratios - median) <= max(_DEVIATIONS * typical, median / 3)) | (sums < _MIN_INCIDENT)
    spread = float(max(typical, ratios[usual].std()))
    return float(sums[usual].sum() / sizes[usual].sum()), float(amounts[split.after].sum()) / count, count, spread
