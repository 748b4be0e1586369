"""Arithmetic between the points of queries, for each group.

If a point is missing on one side, or the division is by zero, the result has no point.
https://docs.datadoghq.com/monitors/guide/monitor-arithmetic-and-sparse-metrics/
"""

import math
from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.lookup_indexes import TermIndex
from sightline_datadog.query import tree

if TYPE_CHECKING:
    from sightline_datadog.evaluate.interface import Group

Line = dict[int, float]
"""Values by Unix second, without gaps."""
Lines = dict["Group", Line]
Value = Lines | float
"""The value of an expression: lines, or a constant."""


def combine(operator: tree.Operator, left: Value, right: Value) -> Value:
    """Compute `left operator right` for matching groups, where both have a point."""
    if not isinstance(left, dict) and not isinstance(right, dict):
        result = operate(operator, left, right)
        return math.nan if result is None else result
    if not isinstance(left, dict):
        number = left
        return each_point(right, lambda value: operate(operator, number, value)) if isinstance(right, dict) else right
    if not isinstance(right, dict):
        divisor = right
        return each_point(left, lambda value: operate(operator, value, divisor))
    return {group: _pointwise(operator, left[one], right[other]) for group, one, other in match_groups(left, right)}


def match_groups(left: Mapping[Group, object], right: Mapping[Group, object]) -> list[tuple[Group, Group, Group]]:
    """Pair groups if the tags of one contain those of the other; return the larger one, then both."""
    if left.keys() == right.keys():
        return [(group, group, group) for group in left]
    ones, others = list(left), list(right)
    pairs = ((ones[one], others[other]) for one, other in pair_nested(list(map(set, ones)), list(map(set, others))))
    return [(other if set(one) <= set(other) else one, one, other) for one, other in pairs]


def pair_nested(left: Sequence[set[str]], right: Sequence[set[str]]) -> list[tuple[int, int]]:
    """Return the positions of the pairs in which one set contains the other, sorted."""
    return sorted({*_find_supersets(left, right), *((one, other) for other, one in _find_supersets(right, left))})


def _find_supersets(subsets: Sequence[set[str]], sets: Sequence[set[str]]) -> Iterator[tuple[int, int]]:
    index = TermIndex(range(len(sets)), sets.__getitem__)
    for position, subset in enumerate(subsets):
        candidates = index.find_candidates([tag] for tag in subset)
        yield from ((position, candidate) for candidate in candidates if subset <= sets[candidate])


def operate(operator: tree.Operator, left: float, right: float) -> float | None:
    """Compute one point; None if the result is not a finite number, as after a division by zero."""
    if operator == "/":
        result = left / right if right else math.nan
    elif operator == "*":
        result = left * right
    else:
        result = left + right if operator == "+" else left - right
    return result if math.isfinite(result) else None


def each_point(lines: Lines, change: Callable[[float], float | None]) -> Lines:
    """Apply a function to every value; points with the result None are removed."""
    return {
        group: {moment: after for moment, value in line.items() if (after := change(value)) is not None}
        for group, line in lines.items()
    }


def _pointwise(operator: tree.Operator, left: Line, right: Line) -> Line:
    result = {}
    for moment, value in left.items():
        if moment in right and (after := operate(operator, value, right[moment])) is not None:
            result[moment] = after
    return result


def aggregate_window(aggregator: str, line: Line) -> float | None:
    """Aggregate the points of a window; None without points."""
    if not line:
        return None
    if aggregator == "max":
        return max(line.values())
    if aggregator == "min":
        return min(line.values())
    total = math.fsum(line.values())
    return total / len(line) if aggregator == "avg" else total


def resolve_shifts(expression: tree.Expression, shift_s: int = 0) -> tree.Expression:
    """Replace functions such as `hour_before(…)` by a call `.timeshift(seconds)` of each query inside."""
    match expression:
        case tree.MetricQuery():
            return _shifted(tree.queries(expression)[0], shift_s)
        case tree.Arithmetic(operator=operator, left=left, right=right):
            return tree.Arithmetic(operator, resolve_shifts(left, shift_s), resolve_shifts(right, shift_s))
        case tree.Function(name=name, arguments=(inner, *others)) if name == "timeshift" or name in BEFORE:
            # `timeshift(query, -3600)` looks back by an hour.
            own = BEFORE[name] if name in BEFORE else -round(sum(_constant(other) for other in others))
            return resolve_shifts(inner, shift_s + own)
        case tree.Function(name=name, arguments=arguments, calls=calls):
            return tree.Function(name, tuple(resolve_shifts(argument, shift_s) for argument in arguments), calls)
        case _:
            return expression


BEFORE = {"hour_before": 3600, "day_before": 86400, "week_before": 7 * 86400, "month_before": 28 * 86400}


def _shifted(query: tree.MetricQuery, shift_s: int) -> tree.MetricQuery:
    return replace(query, calls=(*query.calls, tree.Call("timeshift", (str(shift_s),)))) if shift_s else query


def _constant(expression: tree.Expression) -> float:
    match expression:
        case tree.Number(value=value):
            return value
        case tree.Arithmetic(operator=operator, left=left, right=right):
            return operate(operator, _constant(left), _constant(right)) or 0.0
        case _:
            return 0.0


def split_shift(query: tree.MetricQuery) -> tuple[tree.MetricQuery, int]:
    """Return a query without the `.timeshift(…)` that `resolve_shifts` added, and its seconds."""
    if not query.calls or query.calls[-1].name != "timeshift":
        return query, 0
    return replace(query, calls=query.calls[:-1]), int(query.calls[-1].arguments[0])
