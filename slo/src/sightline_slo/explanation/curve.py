"""The data of both charts: detection time by error ratio, on logarithmic axes."""

from __future__ import annotations

import math
from typing import TYPE_CHECKING

from sightline_slo.evaluate import detection

if TYPE_CHECKING:
    from sightline_slo.explanation.model import Explanation
    from sightline_slo.model import Severity

TIMES_S = (10, 60, 600, 3600, 6 * 3600, 24 * 3600, 72 * 3600)
"""The grid lines of the time axis."""


def bounds(explanation: Explanation) -> tuple[float, float, float, float]:
    """Return the logarithms of the lowest and highest error ratio, and of the shortest and longest time."""
    lowest = min((alert.ratio for alert in explanation.alerts), default=0.001)
    longest = max((alert.long_s for alert in explanation.alerts), default=3600)
    first = detection.first_to_trigger(explanation.alerts, 1.0)
    shortest = first[1] if first is not None else 60.0
    return math.log10(min(lowest, 0.99)), 0.0, math.log10(shortest), math.log10(longest)


def points(explanation: Explanation, severity: Severity, count: int) -> list[tuple[float, float]]:
    """Return up to `count` points (error ratio, seconds); ratios that never trigger an alert are left out."""
    low, high, _, _ = bounds(explanation)
    alerts = [alert for alert in explanation.alerts if alert.severity is severity]
    drawn = []
    for index in range(count):
        ratio = 10 ** (low + (high - low) * (index + 0.5) / count)
        first = detection.first_to_trigger(alerts, ratio, explanation.per_hour)
        if first is not None:
            drawn.append((ratio, first[1]))
    return drawn
