"""Finds times that cannot be true, by the clock and by the records around them."""

from collections.abc import Sequence

DAY_S = 86400
_POSSIBLE = (1_104_537_600, 3_786_912_000)
"""2005 and 2090. Clocks that were never set show 1970, 1980 or 2000."""
_MAX_SKEW_S = 900
_MIN_RECORDS, _MANY_RECORDS = 5, 20
_FAR_S = 14 * DAY_S


def is_possible(time: float) -> bool:
    """Return whether any log may have this time."""
    return _POSSIBLE[0] <= time < _POSSIBLE[1]


def correct(times: Sequence[float], before: float, now: float, *, ordered: bool) -> Sequence[float]:
    """Return the times of consecutive records, with a neighbour's time for each wrong one; 0 if there is none.

    Args:
        times: As the records have them.
        before: The time of the records before these; 0 if it is unknown.
        now: The time of the clock. Logs that run past it without a leap are left alone.
        ordered: Whether the file is written in order of time, so that a leap at an end may be a quiet period.
    """
    low, high = min(times), max(times)
    if high - low <= DAY_S and is_possible(low) and high <= min(now + _MAX_SKEW_S, _POSSIBLE[1] - 1):
        return times
    good = {index: time for index, time in enumerate(times) if is_possible(time)}
    last = next((time for time in good.values() if time <= now + _MAX_SKEW_S), before)
    for index, time in list(good.items()):
        if 0 < last <= now + _MAX_SKEW_S < time and time > last + _MAX_SKEW_S:
            del good[index]
        else:
            last = time
    for index in _find_outliers(good, ordered=ordered):
        del good[index]
    last = next(iter(good.values()), before)
    return [last := good.get(index, last) for index in range(len(times))]


def ends_with_leap(times: Sequence[float]) -> bool:
    """Return whether only the records after these can show if the last time is right."""
    return len(times) > 1 and times[-1] - min(times[-_MANY_RECORDS:]) > DAY_S


def _find_outliers(times: dict[int, float], *, ordered: bool) -> list[int]:
    """Return the few records that lie far from all others, and out of order."""
    if len(times) < _MIN_RECORDS:
        return []
    ranked = sorted(times.values())
    few = max(1, len(ranked) // 10)
    low, high = ranked[few], ranked[-1 - few]
    margin = 10 * (high - low)
    earliest = low - max(margin, _FAR_S)
    latest = high + max(margin, DAY_S if len(times) >= _MANY_RECORDS else _FAR_S)
    usual = [index for index, time in times.items() if earliest <= time <= latest]
    first, last = usual[0], usual[-1]
    rises = times[first] <= times[last]

    def is_in_order(index: int) -> bool:
        is_ahead = times[index] > latest
        if is_ahead != rises:
            return index < first
        is_alone = is_ahead and len(times) >= _MANY_RECORDS and ranked[-2] + _FAR_S < times[index]
        return index > last and not is_alone

    far = (index for index, time in times.items() if not earliest <= time <= latest)
    return [index for index in far if not (ordered and is_in_order(index))]
