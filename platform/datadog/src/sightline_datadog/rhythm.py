"""Tells a steady metric whose points are late or have stopped from one that counts rare events."""

import itertools
from collections.abc import Sequence

_MIN_POINTS = 3  # fewer show no rhythm
_RECENT_AGES = 10
"""Pauses count for this multiple of the age, so that last night's do not hide a delay of minutes."""
_MIN_STOPPED_POINTS = 8
_SILENCE_FACTOR = 3
"""Of events at random times, under 1 % are silent for three times the longest of seven earlier pauses."""
_DAY_S = 86400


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


def find_usual_silence_s(seconds: Sequence[int]) -> int:
    """Return twice the longest pause that has recurred between sorted Unix times. A single outage is no habit."""
    pauses = _sort_pauses(seconds)
    return 2 * pauses[-2] if len(pauses) > 1 else 0


def _sort_pauses(seconds: Sequence[int]) -> list[int]:
    return sorted(later - earlier for earlier, later in itertools.pairwise(seconds))


def has_stopped(seconds: Sequence[int], age_s: int) -> bool:
    """Return whether a silence is too long for a night, a weekend, a scheduled job or the end of a single burst."""
    if len(seconds) < _MIN_STOPPED_POINTS or seconds[-1] - seconds[0] < 2 * _DAY_S:
        return False
    has_seen_weekend = seconds[-1] - seconds[0] >= 7 * _DAY_S
    return age_s > max(_SILENCE_FACTOR * _sort_pauses(seconds)[-1], _DAY_S if has_seen_weekend else 3 * _DAY_S)
