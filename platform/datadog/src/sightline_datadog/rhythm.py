"""Tells a steady metric whose points are late or have stopped from one that counts rare events."""

import itertools
from collections.abc import Sequence

_MIN_POINTS = 3  # fewer show no rhythm
_RECENT_AGES = 10
"""Pauses count for this multiple of the age, so that last night's do not hide a delay of minutes."""


def is_overdue(seconds: Sequence[int], age_s: int, most_points: int) -> bool:
    """Return whether a metric was steady, and its newest point is older than its pauses explain.

    Args:
        seconds: the Unix times of its points, oldest first.
        age_s: the age of the newest.
        most_points: the number of points of the busiest metric that it is counted with.
    """
    is_rare = len(seconds) < max(_MIN_POINTS, most_points / 2)
    return not is_rare and age_s > 2 * _find_longest_pause(seconds, age_s)


def _find_longest_pause(seconds: Sequence[int], age_s: int) -> int:
    """Return the longest recent time without a point, beyond the interval at which the metric is sent."""
    since = seconds[-1] - _RECENT_AGES * age_s
    steps = [later - earlier for earlier, later in itertools.pairwise(seconds) if later >= since]
    return max(steps) - min(steps)
