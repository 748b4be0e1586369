"""Predicts when an SLO pages and recovers, and estimates what a fault has cost. Times are Unix seconds."""

import math
from bisect import bisect_left
from collections.abc import Iterable, Iterator, Mapping, Sequence
from dataclasses import dataclass
from itertools import accumulate

from sightline_local.store.metric_buffer import SLICE_S, floor_to_slice

HORIZON_S = 2 * 3600
_MIN_DEVIATIONS = 2
_IDLE_S = 40
"""Since the start of the last slice with events. Their export takes up to half of this."""

Point = tuple[int, float, float]
"""The start of an interval, its bad events, and all its events."""


@dataclass(frozen=True, slots=True)
class BurnAlert:
    """It fires while more than `max_share` of the events are bad in both windows."""

    long_s: int
    short_s: int
    max_share: float


@dataclass(frozen=True, slots=True)
class Outlook:
    """An SLO's paging alerts, and its events in their longest window, oldest first.

    Its traffic goes on as it was, unless it has stopped.
    """

    alerts: Sequence[BurnAlert]
    points: Sequence[Point]
    now: int

    def find_page_s(self, bad_share: float, min_failures: int = 0) -> int | None:
        """Return the seconds until it pages if that share fails from now on; None if not within `HORIZON_S`."""
        return next((seconds for seconds, fires in self._project(bad_share, min_failures) if fires), None)

    def find_recovery_s(self) -> int | None:
        """Return the seconds until no alert fires if nothing fails from now on; None without traffic."""
        return next((seconds for seconds, fires in self._project(0, 0) if not fires), None)

    def _project(self, bad_share: float, min_failures: int) -> Iterator[tuple[int, bool]]:
        starts = [start for start, _, total in self.points if total]
        if not starts:
            return
        seconds = [start for start, _, _ in self.points]
        bad_before = [0.0, *accumulate(bad for _, bad, _ in self.points)]
        total_before = [0.0, *accumulate(total for _, _, total in self.points)]
        rate = 0 if has_stopped(starts, self.now) else total_before[-1] / max(self.now - starts[0], SLICE_S)

        def count(window_s: int, ahead_s: int) -> tuple[float, float]:
            first = bisect_left(seconds, self.now + ahead_s - window_s)
            added = rate * min(window_s, ahead_s)
            bad = bad_before[-1] - bad_before[first]
            total = total_before[-1] - total_before[first]
            return bad + added * bad_share, total + added

        def fires(alert: BurnAlert, ahead_s: int) -> bool:
            long = count(alert.long_s, ahead_s)
            short = count(alert.short_s, ahead_s)
            return long[0] >= min_failures and all(bad > total * alert.max_share for bad, total in (long, short))

        for ahead_s in range(0, HORIZON_S, SLICE_S):
            yield ahead_s, any(fires(alert, ahead_s) for alert in self.alerts)


def has_stopped(starts: Iterable[int], now: int) -> bool:
    """Whether no events arrive any more, given the starts of the slices that have some."""
    return all(now - start > _IDLE_S for start in starts)


def split_counts(
    counts: Mapping[int, float], faults: Sequence[tuple[int, int]], until: int
) -> tuple[list[float], list[float]]:
    """Return the counts of the slices without a fault, and of those with one.

    Args:
        counts: the events by slice; one without any may be missing.
        faults: the start of each, and when its effect ended.
        until: the end of the complete slices.
    """
    first = min((second for second, count in counts.items() if count), default=until)
    usual = []
    affected = []
    for second in range(first + SLICE_S, floor_to_slice(until), SLICE_S):  # the first slice is incomplete
        if any(start < second + SLICE_S and second < end for start, end in faults):
            affected.append(counts.get(second, 0.0))
        else:
            usual.append(counts.get(second, 0.0))
    return usual, affected


def estimate_loss(usual: Sequence[float], affected: Sequence[float]) -> int | None:
    """Return how many events the affected slices lack; 0 if chance explains that, None with nothing to compare.

    The watcher's figure needs more than a minute before the fault, since it does not know when the shop was healthy.
    """
    if not usual or not affected:
        return None
    ratio = len(affected) / len(usual)
    missing = sum(usual) * ratio - sum(affected)
    # Both counts vary. This is the variance of `missing` if they have the same rate.
    variance = (sum(usual) + sum(affected)) * ratio
    return round(missing) if missing > _MIN_DEVIATIONS * math.sqrt(variance) else 0
