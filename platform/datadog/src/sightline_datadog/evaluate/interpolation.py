"""Fills gaps in series.

Gauges are interpolated over up to five minutes where another series has a point; counts and rates are not. The function
`.fill(method, seconds)` changes this. https://docs.datadoghq.com/dashboards/functions/interpolation/
"""

import math
from bisect import bisect_left, bisect_right
from collections.abc import Iterable, Sequence
from dataclasses import dataclass
from itertools import pairwise
from typing import TYPE_CHECKING

from sightline_datadog.evaluate.errors import NotEvaluatedError

if TYPE_CHECKING:
    from sightline_datadog.evaluate.series_arithmetic import Line
    from sightline_datadog.query import tree

DEFAULT_LIMIT_S = 300
_METHODS = ("zero", "last", "null", "linear")


@dataclass(frozen=True, slots=True)
class Fill:
    """How gaps are filled; those longer than `limit_s` are not."""

    method: str
    limit_s: int = DEFAULT_LIMIT_S


def fill_of(query: tree.MetricQuery) -> Fill | None:
    """Return the arguments of `.fill(…)`; None if the query does not have it.

    Raises:
        NotEvaluatedError: the method is unknown.
    """
    for call in query.calls:
        if call.name != "fill":
            continue
        words = [argument.strip("\"' ") for argument in call.arguments]
        method = next((word for word in words if not word.isdigit()), "linear")
        limit = next((int(word) for word in words if word.isdigit()), DEFAULT_LIMIT_S)
        if method not in _METHODS:
            raise NotEvaluatedError(f"unsupported `.fill({method})`")
        return Fill(method, limit)
    return None


def fill_gaps(line: Line, moments: Sequence[int], fill: Fill) -> Line:
    """Fill a line at the given moments, from the points before and after them."""
    if fill.method == "null" or not line:
        return line
    known = sorted(line)
    result = dict(line)
    for moment in moments:
        if moment in line:
            continue
        after = bisect_left(known, moment)
        if after == 0:
            continue
        before = known[after - 1]
        if fill.method == "linear":
            if after < len(known) and known[after] - before <= fill.limit_s:
                share = (moment - before) / (known[after] - before)
                result[moment] = line[before] + share * (line[known[after]] - line[before])
        elif moment - before <= fill.limit_s:
            result[moment] = 0.0 if fill.method == "zero" else line[before]
    return result


def expected_times(lines: Iterable[tuple[Line, int]], start: int, end: int, interval: int) -> list[int]:
    """Return the seconds from `start` up to `end` at which points are expected.

    Their distance is the largest that fits all points, so a metric that reports every five minutes has no gaps in
    between; without points, it is `interval`.

    Args:
        lines: points with their interval as given by the source, 0 if unknown.
        start: Unix seconds.
        end: Unix seconds, exclusive.
        interval: the interval of the request, in seconds.
    """
    step, anchor = 0, None
    for line, spacing in lines:
        step = math.gcd(step, spacing)
        moments = sorted(line)
        for one, other in pairwise(moments):
            step = math.gcd(step, other - one)
        if moments:
            step = step if anchor is None else math.gcd(step, moments[0] - anchor)
            anchor = moments[0]
    step = max(step, interval) if step else interval
    anchor = anchor or 0
    first = start + (anchor - start) % step
    return list(range(first, end, step))


def crop(line: Line, start: int, end: int) -> Line:
    """Return the points from `start` up to but not including `end`."""
    if not line:
        return line
    moments = sorted(line)
    if moments[0] >= start and moments[-1] < end:
        return line
    return {moment: line[moment] for moment in moments[bisect_left(moments, start) : bisect_right(moments, end - 1)]}
