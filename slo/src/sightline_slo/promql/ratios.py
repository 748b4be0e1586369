"""Finds the divisions in a PromQL query, and whether their denominators can be 0."""

import operator
from collections.abc import Iterator
from functools import lru_cache
from typing import Any

from sightline_slo.promql.tree import list_children, normalize_query, parse_normalized

_COMPARISONS = {
    ">": operator.gt,
    ">=": operator.ge,
    "<": operator.lt,
    "<=": operator.le,
    "!=": operator.ne,
    "==": operator.eq,
}
_NONZERO = {"count_over_time", "present_over_time", "time"}
"""Functions whose results are never 0."""
_NONZERO_BY_ARGUMENT = {"vector", "clamp_min"}
"""Functions whose results are never 0 if their last argument is not."""


def find_ratios(query: str, *, aggregated: bool = True) -> tuple[Any, ...]:
    """Return the divisions in the text of a query; see `find_divisions`."""
    return _find_ratios(normalize_query(query), aggregated)


@lru_cache(maxsize=2048)
def _find_ratios(query: str, aggregated: bool) -> tuple[Any, ...]:  # noqa: FBT001 - lru_cache; only called above
    return tuple(find_divisions(parse_normalized(query), aggregated=aggregated))


def find_divisions(node: Any, *, aggregated: bool = True) -> Iterator[Any]:
    """Yield the divisions in a parsed query; without `aggregated` only those outside of aggregations."""
    name = type(node).__name__
    if name == "BinaryExpr" and str(node.op) == "/":
        yield node
    if aggregated or name != "AggregateExpr":
        for child in list_children(node):
            yield from find_divisions(child, aggregated=aggregated)


def never_zero(node: Any) -> bool:
    """Whether an expression never returns 0, because of a comparison, `clamp_min`, a constant or a count."""
    node = _without_parentheses(node)
    match type(node).__name__:
        case "NumberLiteral":
            return bool(node.val)
        case "Call":
            name = node.func.name
            return name in _NONZERO or (name in _NONZERO_BY_ARGUMENT and never_zero(list(node.args)[-1]))
        case "AggregateExpr":
            kind = str(node.op)
            return kind in {"count", "group"} or (kind in {"sum", "avg", "min", "max"} and never_zero(node.expr))
        case "BinaryExpr":
            return _is_nonzero_operation(node)
    return False


def has_fallback(node: Any) -> bool:
    """Whether an expression ends in `or vector(0)`."""
    node = _without_parentheses(node)
    if type(node).__name__ != "BinaryExpr" or str(node.op) != "or":
        return False
    other = _without_parentheses(node.rhs)
    return type(other).__name__ == "Call" and other.func.name == "vector" and not never_zero(other)


def without_fallback(node: Any) -> Any:
    """Return an expression without a final `or vector(0)`."""
    return _without_parentheses(node).lhs if has_fallback(node) else node


def _is_nonzero_operation(node: Any) -> bool:
    kind, left, right = str(node.op), node.lhs, node.rhs
    if kind in _COMPARISONS:
        return not _can_return_zero(node)
    if kind == "and":
        # For `a and a > 0`. Whether both sides have the same series is not checked.
        return never_zero(left) or never_zero(right)
    return (kind == "unless" and never_zero(left)) or (kind in {"or", "*"} and never_zero(left) and never_zero(right))


def _can_return_zero(node: Any) -> bool:
    """Whether a comparison can return 0: because 0 meets it, or because of the modifier `bool`."""
    bound = _without_parentheses(node.rhs)
    if node.modifier is not None and node.modifier.return_bool:
        return True
    return type(bound).__name__ == "NumberLiteral" and _COMPARISONS[str(node.op)](0, bound.val)


def _without_parentheses(node: Any) -> Any:
    """Return an expression without its outer parentheses."""
    while type(node).__name__ == "ParenExpr":
        node = node.expr
    return node
