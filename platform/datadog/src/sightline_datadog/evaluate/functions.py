"""The supported functions. Monitors with others, such as `anomalies` or `top`, are NOT EVALUATED.

https://docs.datadoghq.com/dashboards/functions/
"""

import math
from bisect import bisect_left
from collections.abc import Callable, Sequence
from itertools import pairwise

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.series_arithmetic import BEFORE, Line, Lines, Value, aggregate_window, each_point
from sightline_datadog.query import tree

POINTWISE: dict[str, Callable[[float, float], float | None]] = {
    "abs": lambda value, _: abs(value),
    "log2": lambda value, _: math.log2(value) if value > 0 else None,
    "log10": lambda value, _: math.log10(value) if value > 0 else None,
    "clamp_min": max,
    "clamp_max": min,
    "cutoff_min": lambda value, least: value if value >= least else None,
    "cutoff_max": lambda value, most: value if value <= most else None,
    "is_greater": lambda value, other: float(value > other),
    "is_less": lambda value, other: float(value < other),
    "": lambda value, _: value,
    # Series without a tag are in no group here, so there is no group `N/A` to exclude.
    "exclude_null": lambda value, _: value,
}
"""Functions of a value and an optional number."""

PER = {"per_second": 1, "per_minute": 60, "per_hour": 3600, "derivative": 1}
FILLING = frozenset({"default_zero", "default"})
COUNTS = frozenset({"count_nonzero", "count_not_null"})
CHANGES = frozenset({*PER, "diff", "monotonic_diff"})
EWMA_SPANS = {f"ewma_{span}": span for span in (1, 3, 5, 7, 10, 20)}
KNOWN = frozenset({*POINTWISE, *CHANGES, *EWMA_SPANS, *FILLING, *COUNTS, "cumsum", "moving_rollup", "timeshift"})
RATE_LOOKBACK_S = 300
_EWMA_LOOKBACK_SPANS = 4  # older points weigh less than 0.04 % together
_ROLLUPS = ("avg", "sum", "min", "max")


def refuse_unknown(expression: tree.Expression) -> None:
    """Check that an expression has only supported functions. Without data, an unsupported one would go unnoticed.

    Raises:
        NotEvaluatedError: it contains something that is not supported.
    """
    for node in tree.walk(expression):
        match node:
            case tree.Function(name=name) if name not in KNOWN and name not in BEFORE:
                raise NotEvaluatedError(f"unsupported function `{name}`")
            case tree.Function(calls=calls) if calls:
                raise NotEvaluatedError(f"unsupported `.{calls[0].name}()` after a function")
            case tree.Listing():
                raise NotEvaluatedError("unsupported list of queries")
            case tree.Keyword(name=name):
                raise NotEvaluatedError(f"unsupported argument `{name}=`")
            case tree.Variable(name=name):
                raise NotEvaluatedError(f"unknown query `{name}` in the formula")


def lookback_s(expression: tree.Expression, step_s: int = 60) -> int:
    """Return how many seconds of data before the window an expression needs, with points `step_s` apart."""
    match expression:
        case tree.Arithmetic(left=left, right=right):
            return max(lookback_s(left, step_s), lookback_s(right, step_s))
        case tree.Function(name="moving_rollup", arguments=(inner, tree.Number(value=seconds), *_)):
            return lookback_s(inner, step_s) + round(seconds)
        case tree.Function(name=name, arguments=arguments):
            own = max(RATE_LOOKBACK_S, step_s) if name in CHANGES else 0
            own += _EWMA_LOOKBACK_SPANS * EWMA_SPANS.get(name, 0) * step_s
            return own + max((lookback_s(argument, step_s) for argument in arguments), default=0)
        case _:
            return 0


def apply(name: str, arguments: Sequence[Value], texts: Sequence[str], grid: Sequence[int]) -> Value:
    """Apply a function.

    Args:
        name: its name.
        arguments: its numbers and queries.
        texts: its strings.
        grid: the seconds at which points are expected, for functions that fill gaps.
    """
    first = arguments[0] if arguments else math.nan
    number = next((argument for argument in arguments[1:] if not isinstance(argument, dict)), 0.0)
    if not isinstance(first, dict):
        changed = POINTWISE[name](first, number) if name in POINTWISE else None
        if changed is None:
            raise NotEvaluatedError(f"`{name}` requires a query")
        return changed
    if name in POINTWISE:
        change = POINTWISE[name]
        return each_point(first, lambda value: change(value, number))
    if name in COUNTS:
        return _count(first, nonzero=name == "count_nonzero")
    return {group: _along(name, line, number, texts, grid) for group, line in first.items()}


def _along(name: str, line: Line, number: float, texts: Sequence[str], grid: Sequence[int]) -> Line:
    if name in FILLING:
        return {moment: line.get(moment, number) for moment in sorted({*line, *grid})}
    if name == "moving_rollup":
        return _moving(line, round(number), texts[0] if texts else "avg")
    if name in EWMA_SPANS:
        return _smooth(line, EWMA_SPANS[name])
    if name == "monotonic_diff":
        return {moment: change for moment, change in _changes(line, None).items() if change >= 0}
    return _added_up(line) if name == "cumsum" else _changes(line, PER.get(name))


def _count(lines: Lines, *, nonzero: bool) -> Lines:
    counts: Line = {}
    for line in lines.values():
        for moment, value in line.items():
            counts[moment] = counts.get(moment, 0.0) + (1.0 if value or not nonzero else 0.0)
    return {(): counts}


def _moving(line: Line, width_s: int, method: str) -> Line:
    if method not in {*_ROLLUPS, "count"}:
        raise NotEvaluatedError(f"unsupported `moving_rollup` by `{method}`")
    moments = sorted(line)
    result = {}
    for position, moment in enumerate(moments):
        first = bisect_left(moments, moment - width_s + 1)
        inside = {second: line[second] for second in moments[first : position + 1]}
        value = float(len(inside)) if method == "count" else aggregate_window(method, inside)
        if value is not None:
            result[moment] = value
    return result


def _smooth(line: Line, span: int) -> Line:
    average, result = None, {}
    for moment, value in sorted(line.items()):
        average = value if average is None else average + (value - average) * 2 / (span + 1)
        result[moment] = average
    return result


def _added_up(line: Line) -> Line:
    total, result = 0.0, {}
    for moment in sorted(line):
        total += line[moment]
        result[moment] = total
    return result


def _changes(line: Line, per_s: int | None) -> Line:
    moments = sorted(line)
    result = {}
    for before, moment in pairwise(moments):
        change = line[moment] - line[before]
        result[moment] = change if per_s is None else change / (moment - before) * per_s
    return result
