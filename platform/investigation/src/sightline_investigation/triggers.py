"""Chooses the change that set a fault off: one on the failing path that took effect just when the fault began."""

from __future__ import annotations

from collections.abc import Collection, Iterable, Sequence
from typing import NamedTuple

import numpy as np
from numpy.typing import ArrayLike, NDArray

from sightline_investigation.model import ChangeEvent, Window
from sightline_investigation.output.phrases import format_value

MIN_SURGE = 2
"""Traffic has risen at this many times its usual rate: servers are sized for less."""
REPORT_DELAY_MS = 60_000
"""A pipeline may report a change this long after its first effect."""
_MAX_ONSET_DOUBT = 5
"""The log-likelihood by which a time may fit worse than the best one. Chance exceeds it once in about 150 times."""
_MAX_EXACT_S = 60
_SEEN_MARGINS_MS = (5_000, 15_000)
"""A fault may begin this long before and after a change whose time is exact: clocks differ, and caches expire."""
_REPORTED_MARGINS_MS = (REPORT_DELAY_MS, 120_000)
"""The same for one that is only reported: a service polls for its flags and settings."""


class Samples(NamedTuple):
    """Requests in order of time, alone or in groups: when they began and ended, their number, and how many are bad."""

    starts: ArrayLike
    ends: ArrayLike
    counts: ArrayLike
    bad: ArrayLike


def locate_onset(samples: Samples, window: Window) -> Window:
    """Return the earliest and the latest time at which the share of bad requests can have risen.

    Without a clear step, that is the time around the start of the `window`.
    """
    counts = np.r_[0, np.cumsum(samples.counts)]
    bad = np.r_[0, np.cumsum(samples.bad)]
    later_counts = counts[-1] - counts
    later_bad = bad[-1] - bad
    fit = _log_likelihood(bad, counts) + _log_likelihood(later_bad, later_counts)
    fit = np.where(later_bad * counts > bad * later_counts, fit, fit[0])
    plausible = np.flatnonzero(fit >= fit.max() - _MAX_ONSET_DOUBT)
    if plausible[0] == 0:
        return Window(window.start - REPORT_DELAY_MS, window.start + REPORT_DELAY_MS)
    return Window(int(np.asarray(samples.starts)[plausible[0] - 1]), int(np.asarray(samples.ends)[plausible[-1]]))


def locate_rise(times: ArrayLike, counts: ArrayLike) -> int:
    """Return the time from which requests came faster: where their sum lags most behind an even rate."""
    at = np.asarray(times)
    sums = np.cumsum(counts) - counts
    even = (at - at[0]) / max(at[-1] - at[0], 1) * sums[-1]
    return int(at[(even - sums).argmax()])


def describe_surge(service: str, at: int, usual: float, now: float) -> ChangeEvent:
    """Return a rise of the requests a second as a change."""
    previous, value = (format_value(rate, "per_second") for rate in (usual, now))
    return ChangeEvent("traffic", at, service, value=value, previous=previous, seen=True)


def choose_trigger(
    changes: Iterable[ChangeEvent], onset: Window, direct: Sequence[str], around: Collection[str] = ()
) -> ChangeEvent | None:
    """Return the change that fits an onset best, or None if all are merely near in time. Traffic is not considered.

    Args:
        changes: in any order.
        onset: as `locate_onset` returns it.
        direct: the services in which the fault shows, the most suspect first.
        around: others on the failing path. Their changes, and those of no service, count only if they `coincide`.
    """
    candidates = []
    for change in changes:
        if change.kind == "traffic":
            continue
        is_exact = coincides(change, onset)
        if change.service in direct and _precedes(change, onset):
            candidates.append((not is_exact, direct.index(change.service), abs(change.at - onset.end), change))
        elif is_exact and change.service in {*around, ""}:
            candidates.append((True, len(direct), abs(change.at - onset.end), change))
    return min(candidates, key=lambda candidate: candidate[:3])[3] if candidates else None


def choose_surge(changes: Iterable[ChangeEvent], onset: Window, upstream: Collection[str]) -> ChangeEvent | None:
    """Return the rise of traffic at one of the `upstream` services that had begun by an onset."""
    latest = onset.end + REPORT_DELAY_MS
    surges = (change for change in changes if change.kind == "traffic" and change.at <= latest)
    return next((change for change in surges if change.service in upstream), None)


def coincides(change: ChangeEvent, onset: Window) -> bool:
    """Return whether a fault began within seconds of the start of a change. A vague onset fits too many."""
    before_ms, after_ms = _SEEN_MARGINS_MS
    return onset.seconds <= _MAX_EXACT_S and change.at - before_ms <= onset.end and onset.start <= change.at + after_ms


def _precedes(change: ChangeEvent, onset: Window) -> bool:
    """Return whether a fault began with a change or during its rollout, as far as the times are known."""
    before_ms, after_ms = _SEEN_MARGINS_MS if change.seen else _REPORTED_MARGINS_MS
    return change.at - before_ms <= onset.end and onset.start <= change.ended_at + after_ms


def _log_likelihood(bad: NDArray[np.float64], counts: NDArray[np.float64]) -> NDArray[np.float64]:
    outcomes = np.maximum([bad, counts - bad], 1e-9)
    result: NDArray[np.float64] = (outcomes * np.log(outcomes / outcomes.sum(axis=0))).sum(axis=0)
    return result
