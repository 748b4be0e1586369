"""What is usual for the stable version: its share of bad events, and how many come together."""

from collections.abc import Sequence
from dataclasses import dataclass
from itertools import groupby
from statistics import median

from sightline_slo.canary.model import Counts, add_counts

ASSUMED_BURST = 3.0
"""The size of a burst while the stable version has shown none."""
_ASSUMED_FAILURES = 2
"""The assumption weighs as much as so many failures."""
_MARGIN = 1.15
"""An hour has few bursts, and a size that is too small would let a bad version pass."""
_MIN_OUTAGE_BURSTS = 10


@dataclass(frozen=True, slots=True)
class Baseline:
    """The events of the hour before a rollout, the mean size of a burst, and whether it ends in an outage."""

    counts: Counts
    burst: float
    ends_in_outage: bool = False


def is_outage(minute: Counts, usual: float, tolerance: float, burst: float = ASSUMED_BURST) -> bool:
    """Whether a minute is beyond the tolerance, with more bad events than a few bursts explain."""
    return minute.bad > _find_outage_level(minute, usual, tolerance, burst)


def estimate_baseline(minutes: Sequence[Counts], tolerance: float, assumed: float = ASSUMED_BURST) -> Baseline:
    """Return the baseline of successive minutes. One outage is left out, and further ones count as large bursts.

    `assumed` is the size of a burst as long as the minutes have few failures.
    """
    minutes = [minute for minute in minutes if minute.total]
    if not minutes:
        return Baseline(Counts(), assumed)
    typical = median(minute.ratio for minute in minutes)
    kept = [
        Counts(min(minute.bad, _find_outage_level(minute, typical, tolerance, ASSUMED_BURST)), minute.total)
        for minute in _without_worst_outage(minutes, typical, tolerance)
    ]
    return Baseline(add_counts(kept), _estimate_burst(kept, assumed), is_outage(minutes[-1], typical, tolerance))


def _find_outage_level(minute: Counts, usual: float, tolerance: float, burst: float) -> float:
    return usual * minute.total + max(tolerance * minute.total, _MIN_OUTAGE_BURSTS * burst)


def _without_worst_outage(minutes: Sequence[Counts], usual: float, tolerance: float) -> list[Counts]:
    runs = [(outage, list(run)) for outage, run in groupby(minutes, lambda minute: is_outage(minute, usual, tolerance))]
    worst = max((run for outage, run in runs if outage), key=lambda run: add_counts(run).bad, default=None)
    return [minute for _, run in runs if run is not worst for minute in run]


def _estimate_burst(minutes: Sequence[Counts], assumed: float) -> float:
    counts = add_counts(minutes)
    usual = counts.ratio
    if len(minutes) < 2 or not 0 < usual < 1:
        return assumed
    # Pearson's estimate of the variance, over that of independent failures. It is 2m - 1 for geometric bursts of m.
    deviations = sum((minute.bad - usual * minute.total) ** 2 / minute.total for minute in minutes)
    dispersion = deviations / (usual * (1 - usual) * (len(minutes) - 1))
    measured = 1 + _MARGIN * max(dispersion - 1, 0) / 2
    weight = min(counts.bad, len(minutes) - 1)
    return (measured * weight + assumed * _ASSUMED_FAILURES) / (weight + _ASSUMED_FAILURES)
