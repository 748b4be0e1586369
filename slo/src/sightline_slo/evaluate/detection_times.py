"""Detection and reset times of burn-rate alerts, computed by formula.

The assumed fault is a step: first nothing fails, then a constant share of all events. With burn rate `f`, error budget
`B` and error ratio `e`, the alert triggers once the fault covers the share `f x B / e` of the long window, and recovers
once it covers less than that share of the short window. Scrape and evaluation intervals delay both by up to a minute
each; this is not included. The time that an alert waits for late points is.
"""

from collections.abc import Iterable
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from sightline_slo.evaluate.alert import BurnRateAlert

ERROR_RATIOS = (1.0, 0.5, 0.1, 0.05, 0.01, 0.002)


def detection_s(alert: BurnRateAlert, error_ratio: float, per_hour: float | None = None) -> float | None:
    """Return the time from the start of a fault until the alert triggers, in seconds; None if it never does.

    Args:
        alert: the alert.
        error_ratio: the share of events that fail.
        per_hour: events per hour, to apply `min_events` and `min_failures`; they are ignored without it.
    """
    if error_ratio <= alert.ratio:
        return None
    seconds = alert.long_s * alert.ratio / error_ratio
    if per_hour is None:
        return alert.delay_s + seconds
    if not per_hour:
        return None
    window_h = alert.long_s / 3600
    if per_hour * window_h < alert.min_events or per_hour * window_h * error_ratio < alert.min_failures:
        return None
    # `min_events` causes no delay: it includes the good events from before the fault.
    return alert.delay_s + max(seconds, alert.min_failures / (per_hour * error_ratio) * 3600)


def reset_s(alert: BurnRateAlert, error_ratio: float) -> float | None:
    """Return the time from the end of a fault until the alert recovers, in seconds; None if it never triggered.

    The fault is assumed to have lasted longer than both windows.
    """
    if error_ratio <= alert.ratio:
        return None
    return alert.delay_s + alert.short_s * (1 - alert.ratio / error_ratio)


def first_to_trigger(
    alerts: Iterable[BurnRateAlert], error_ratio: float, per_hour: float | None = None
) -> tuple[BurnRateAlert, float] | None:
    """Return the alert that triggers first, and its detection time in seconds; None if none triggers."""
    triggered = [
        (seconds, index, alert)
        for index, alert in enumerate(alerts)
        if (seconds := detection_s(alert, error_ratio, per_hour)) is not None
    ]
    if not triggered:
        return None
    seconds, _, alert = min(triggered)
    return alert, seconds


def one_failure_fires_below(alert: BurnRateAlert) -> float | None:
    """Return the number of events per hour below which a single failure triggers the alert; None if it never does."""
    events = 1 / alert.ratio
    if alert.min_failures > 1 or alert.min_events >= events or events <= 1:
        return None
    return events / (alert.long_s / 3600)
