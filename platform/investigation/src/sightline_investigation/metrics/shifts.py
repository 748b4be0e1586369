"""Measures how far a series has left its baseline, given how much it varied there."""

import math
from collections.abc import Mapping
from dataclasses import dataclass
from statistics import NormalDist
from typing import TYPE_CHECKING

import numpy as np

if TYPE_CHECKING:
    from sightline_investigation.metrics.series import Series, Split, Values
    from sightline_investigation.model import Measure

SUPPORTING_SCORE = 0.5
"""The score of a change that is no cause by itself."""
MIN_REQUESTS = 5  # fewer have no mean to speak of
_DEVIATIONS = 4.0
"""A shift counts from this many standard deviations on: hundreds of series are compared."""
_VISIBLE_DEVIATIONS = 2.0
"""On the way from a symptom to its cause, only a few series are compared, and the rise is diluted."""
_BLOCKS = 12  # enough parts of a baseline to estimate its spread
_MIN_ERRORS = 3  # one or two failures happen
_MIN_INCIDENT = 10
"""Smaller bursts in the baseline are its noise."""
_MIN_ERROR_RATIO = 0.002  # twice the budget of a common objective, 99.9 %
_MIN_RISE = 0.5  # of the usual level: healthy levels drift by less
_MIN_DELAY_MS = 10.0  # no user notices less
_MIN_FACTOR = 3.0  # traffic doubles or halves in an ordinary hour
_USUAL_DRIFT = 1 / 3  # a part of the baseline that is this near the usual level is no incident
MIN_HEALTHY = 1 / 3
"""Of a baseline. Incidents only add failures and time, so its lowest parts show the usual level."""


@dataclass(frozen=True, slots=True)
class Shift:
    """An amount for each request or interval, in baseline and window.

    Attributes:
        count: the requests or intervals of the window.
        strength: from 1 on, the shift is both certain and large enough to matter.
        noise: the standard deviation of the difference.
    """

    before: float = 0
    after: float = 0
    count: float = 0
    strength: float = 0
    noise: float = 0

    @property
    def credibility(self) -> float:
        """From 0 for a rise that chance explains, towards 1."""
        rise = self.after - self.before
        return max(1 - (_VISIBLE_DEVIATIONS * self.noise / rise) ** 2, 0) if rise > 0 else 0

    @property
    def excess(self) -> float:
        """The errors, milliseconds or requests that the window has more than expected."""
        return (self.after - self.before) * self.count


def compare(series: Series, measure: Measure, split: Split, tolerance: float = 1) -> Shift:
    """Return the rise of the share of failures or the mean duration; `tolerance` scales the smallest that matters."""
    return (_compare_errors if measure == "errors" else _compare_latency)(series, split, tolerance)


def find_worst(groups: Mapping[str, Series], measure: Measure, split: Split, tests: int = 1) -> tuple[str, float]:
    """Return the tag value whose requests clearly got worse than the others, and the part of the excess due to that.

    The part is 1 if the others are as before. Without such a value, the result is `("", 0)`.
    If several `tests` must agree on it, each needs less evidence.
    """
    amounts = np.array([series.errors if measure == "errors" else series.time_ms for series in groups.values()])
    hits = np.array([series.hits for series in groups.values()])
    worst = "", 0.0
    if len(groups) <= 1:
        return worst
    usual, mean, total, _ = _measure(amounts.sum(axis=0), hits.sum(axis=0), split)
    deviation = math.sqrt(mean * max(1 - mean, 0)) if measure == "errors" else mean
    # A few very slow requests vary by much more than that.
    late_amounts, late_hits = np.nan_to_num(amounts[:, split.after]), hits[:, split.after]
    levels = late_amounts.sum(axis=1, keepdims=True) / np.maximum(late_hits.sum(axis=1, keepdims=True), 1)
    squares = (late_amounts - levels * late_hits) ** 2 / np.maximum(late_hits, 1)
    deviation = max(deviation, math.sqrt(squares.sum() / max(int(np.count_nonzero(late_hits)) - len(groups), 1)))
    for value, own_amounts, own_hits in zip(groups, amounts, hits, strict=True):
        count = float(own_hits[split.after].sum())
        if min(count, total - count) < MIN_REQUESTS or mean <= usual:
            continue
        before = _measure(own_amounts, own_hits, split)[0] if own_hits[split.before].sum() >= MIN_REQUESTS else usual
        excess = float(np.nansum(own_amounts[split.after])) - before * count
        lead = excess / count - ((mean - usual) * total - excess) / (total - count)
        if lead > _DEVIATIONS * deviation * math.sqrt((1 / count + 1 / (total - count)) / tests):
            worst = max(worst, (value, lead * count / ((mean - usual) * total)), key=lambda found: found[1])
    return worst


def find_missing(groups: Mapping[str, Series], split: Split, tests: int) -> tuple[str, float]:
    """Like `find_worst`, return the tag value that clearly lost requests to the others, and the part that it lost."""
    total = np.sum([series.hits for series in groups.values()], axis=0)
    worst = "", 0.0
    for value, series in groups.items():
        before, after, count, _ = _measure(series.hits, total, split, healthy=0.5)
        if count and before - after > _DEVIATIONS * math.sqrt(before * (1 - before) / count / tests):
            worst = max(worst, (value, 1 - after / before), key=lambda found: found[1])
    return worst


def _compare_errors(series: Series, split: Split, tolerance: float) -> Shift:
    before, after, count, spread = _measure(series.errors, series.hits, split)
    known = float(series.hits[split.before].sum())
    if not count or known < MIN_REQUESTS:
        return Shift()
    # A short baseline without errors does not prove that there are none.
    usual = min(before + 1 / known, 0.5)
    noise = max(spread, math.sqrt(usual * (1 - usual) * (1 / count + 1 / known)))
    threshold = max(_DEVIATIONS * noise, _MIN_ERRORS / count, tolerance * max(_MIN_ERROR_RATIO, _MIN_RISE * usual))
    return Shift(before, after, count, (after - before) / threshold, noise)


def _compare_latency(series: Series, split: Split, tolerance: float) -> Shift:
    before, after, count, spread = _measure(series.time_ms, series.hits, split)
    known = float(series.hits[split.before].sum())
    if min(count, known) < MIN_REQUESTS:
        return Shift()
    # Single durations vary by about as much as their mean.
    noise = max(spread, before * math.sqrt(1 / count + 1 / known))
    threshold = max(_DEVIATIONS * noise, tolerance * max(_MIN_RISE * before, _MIN_DELAY_MS))
    return Shift(before, after, count, (after - before) / threshold, noise)


def compare_counts(hits: Values, per: Values, split: Split) -> Shift:
    """Return the rise or fall of `hits` for each of `per`."""
    before, after, count, spread = _measure(hits, per, split, healthy=0.5)
    if not count or not (before or after):
        return Shift()
    noise = max(spread, math.sqrt(max(before, after) / count))
    factor = abs(math.log((after * count + 1) / (before * count + 1), _MIN_FACTOR))
    return Shift(before, after, count, min(abs(after - before) / (_DEVIATIONS * noise), factor), noise)


def _measure(
    amounts: Values, counts: Values, split: Split, healthy: float = MIN_HEALTHY
) -> tuple[float, float, float, float]:
    """Return the ratio before and after, the count after, and the deviation of parts of the baseline; or zeros.

    Parts far from the quantile `healthy` are left out, since the baseline may hold earlier incidents.
    """
    counts, amounts = np.where(np.isfinite(amounts), counts, 0), np.nan_to_num(amounts)
    count, earlier = float(counts[split.after].sum()), counts[split.before]
    if not count or not earlier.any():
        return 0, 0, 0, 0
    starts = np.arange(0, len(earlier), max(min(len(counts[split.after]), len(earlier) // _BLOCKS), 1))
    sums, sizes = np.add.reduceat(amounts[split.before], starts), np.add.reduceat(earlier, starts)
    sums, sizes = sums[sizes > 0], sizes[sizes > 0]
    ratios = sums / sizes
    position = int((len(ratios) - 1) * healthy)
    level = np.sort(ratios)[position]
    typical = np.sort(abs(ratios - level))[position] / NormalDist().inv_cdf((1 + healthy) / 2)
    usual = (abs(ratios - level) <= max(_DEVIATIONS * typical, _USUAL_DRIFT * level)) | (sums < _MIN_INCIDENT)
    spread = float(max(typical, ratios[usual].std()))
    if len(ratios) >= _BLOCKS:
        # A steady climb, as of a leak, is no noise.
        times = np.arange(len(ratios))
        spread = min(spread, float((ratios - np.polyval(np.polyfit(times, ratios, 1), times)).std(ddof=2)))
    return float(sums[usual].sum() / sizes[usual].sum()), float(amounts[split.after].sum()) / count, count, spread
