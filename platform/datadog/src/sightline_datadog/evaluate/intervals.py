"""Operations on intervals of time: (start, end) in Unix seconds, end exclusive."""

from collections.abc import Iterable

Interval = tuple[int, int]


def merge(intervals: Iterable[Interval]) -> list[Interval]:
    """Merge overlapping and adjacent intervals; return them sorted."""
    result: list[Interval] = []
    for start, end in sorted(interval for interval in intervals if interval[0] < interval[1]):
        if result and start <= result[-1][1]:
            result[-1] = (result[-1][0], max(result[-1][1], end))
        else:
            result.append((start, end))
    return result


def subtract(intervals: Iterable[Interval], others: Iterable[Interval]) -> list[Interval]:
    """Return `intervals` without the time covered by `others`."""
    result = merge(intervals)
    for start, end in merge(others):
        result = [
            piece
            for one, other in result
            for piece in ((one, min(other, start)), (max(one, end), other))
            if piece[0] < piece[1]
        ]
    return result


def clip(intervals: Iterable[Interval], window: Interval) -> list[Interval]:
    """Return the parts that are inside a window."""
    start, end = window
    return merge((max(one, start), min(other, end)) for one, other in intervals)


def total_length(intervals: Iterable[Interval]) -> int:
    """Return the total length of intervals that do not overlap, in seconds."""
    return sum(end - start for start, end in intervals)
