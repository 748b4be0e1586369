"""Chooses the change that set a fault off: one on the failing path that took effect just when the fault began."""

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
_RELEASE_MARGINS_MS = (REPORT_DELAY_MS, 45_000)
"""The same for a reported release. It serves as soon as it has started, so a healthy time after it clears it."""
_PROMPT_MS = 30_000  # most services have polled or restarted by then
_LONG_AGO = Window(-(2**62), -(2**62))


class Samples(NamedTuple):
    """Requests in order of time, alone or in groups: when they began and ended, their number, and how many are bad."""

    starts: ArrayLike
    ends: ArrayLike
    counts: ArrayLike
    bad: ArrayLike


def locate_onset(samples: Samples, window: Window) -> Window:
    """Return the earliest and the latest time at which the share of bad requests can have risen.

    Without a clear step, it rose before the data began, so that no change fits. Without a baseline to show a step,
    it is taken to have risen around the start of the `window`.
    """
    counts = np.r_[0, np.cumsum(samples.counts)]
    bad = np.r_[0, np.cumsum(samples.bad)]
    later_counts = counts[-1] - counts
    later_bad = bad[-1] - bad
    fit = _log_likelihood(bad, counts) + _log_likelihood(later_bad, later_counts)
    fit = np.where(later_bad * counts > bad * later_counts, fit, fit[0])
    plausible = np.flatnonzero(fit >= fit.max() - _MAX_ONSET_DOUBT)
    starts = np.asarray(samples.starts)
    if plausible[0] > 0:
        return Window(int(starts[plausible[0] - 1]), int(np.asarray(samples.ends)[plausible[-1]]))
    if starts.size and starts[0] < window.start:
        return _LONG_AGO
    return Window(window.start - REPORT_DELAY_MS, window.start + REPORT_DELAY_MS)


def locate_rise(times: ArrayLike, counts: ArrayLike, usual: float, now: float) -> int:
    """Return the most likely time at which the requests a second rose from the `usual` rate to that of `now`.

    There, their sum lags most behind a rate between the two. Times that are left out before it do not move it.
    """
    at = np.asarray(times)
    sums = np.cumsum(counts) - counts
    between = (now - usual) / np.log(now / usual)
    return int(at[((at - at[0]) / 1000 * between - sums).argmax()])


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
        if change.service in direct and _precedes(change, onset):
            nearness = direct.index(change.service)
        elif change.service in {*around, ""} and coincides(change, onset):
            nearness = len(direct)
        else:
            continue
        is_exact = nearness < len(direct) and coincides(change, onset)
        # What came after the onset is more often the repair than a late report.
        order = (_is_late(change, onset), not is_exact, nearness, abs(change.at - onset.end))
        candidates.append((order, change))
    return min(candidates, key=lambda candidate: candidate[0])[1] if candidates else None


def is_convincing(trigger: ChangeEvent, onset: Window) -> bool:
    """Return whether a trigger is sure enough to be undone: it names a service, and the fault began with its start.

    A fault that begins late in a long rollout, or before the report of a change, may have nothing to do with it.
    """
    after_ms = _get_margins(trigger)[1]
    is_timely = not _is_late(trigger, onset) and onset.start <= trigger.at + after_ms
    return bool(trigger.service) and is_timely and is_prompt(trigger, onset)


def is_prompt(trigger: ChangeEvent, onset: Window) -> bool:
    """Return false for a reported flag or setting after which requests stayed healthy for a while."""
    may_lag = trigger.kind in {"flag", "configuration"} and not trigger.seen
    return not may_lag or onset.start <= trigger.at + _PROMPT_MS


def choose_surge(changes: Iterable[ChangeEvent], onset: Window, upstream: Collection[str]) -> ChangeEvent | None:
    """Return the rise of traffic at one of the `upstream` services that had begun by an onset."""
    # Traffic that rises later is mostly retries.
    latest = onset.end + _SEEN_MARGINS_MS[1]
    surges = (change for change in changes if change.kind == "traffic" and change.at <= latest)
    return next((change for change in surges if change.service in upstream), None)


def can_still_act(change: ChangeEvent, at: int) -> bool:
    """Return whether a change is recent enough to set off a fault that began at a time, and was still in effect."""
    is_replaced = change.replaced_at is not None and change.replaced_at < at
    return not is_replaced and at <= change.ended_at + _get_margins(change)[1]


def coincides(change: ChangeEvent, onset: Window) -> bool:
    """Return whether a fault began within seconds of the start of a change. A vague onset fits too many."""
    before_ms, after_ms = _SEEN_MARGINS_MS
    return onset.seconds <= _MAX_EXACT_S and change.at - before_ms <= onset.end and onset.start <= change.at + after_ms


def _precedes(change: ChangeEvent, onset: Window) -> bool:
    """Return whether a fault began with a change or during its rollout, as far as the times are known."""
    before_ms, after_ms = _get_margins(change)
    return change.at - before_ms <= onset.end and onset.start <= change.ended_at + after_ms


def _is_late(change: ChangeEvent, onset: Window) -> bool:
    return change.at - _SEEN_MARGINS_MS[0] > onset.end


def _get_margins(change: ChangeEvent) -> tuple[int, int]:
    if change.seen:
        return _SEEN_MARGINS_MS
    if change.kind == "kubernetes":  # the cluster itself has noted the time
        return _SEEN_MARGINS_MS[0], _REPORTED_MARGINS_MS[1]
    if change.kind == "release" and change.ended_at > change.at:  # the pipeline has given the start
        return _SEEN_MARGINS_MS[0], _RELEASE_MARGINS_MS[1]
    if change.kind == "release":
        return _RELEASE_MARGINS_MS
    return _REPORTED_MARGINS_MS


def _log_likelihood(bad: NDArray[np.float64], counts: NDArray[np.float64]) -> NDArray[np.float64]:
    outcomes = np.maximum([bad, counts - bad], 1e-9)
    result: NDArray[np.float64] = (outcomes * np.log(outcomes / outcomes.sum(axis=0))).sum(axis=0)
    return result
