"""Finds out which labels the series that a PromQL query returns have, and whether they differ in one."""

from collections.abc import Callable
from enum import IntEnum
from functools import lru_cache
from typing import Any

from sightline_slo.promql.tree import is_scalar, list_children, parse_normalized


class LabelValues(IntEnum):
    """What is known about a label of the result, in the order of how much it can tell series apart."""

    NEVER = 0
    SAME = 1
    """All series have the same value."""
    UNKNOWN = 2
    """The series are not aggregated, and nothing in the query names the label."""
    DIFFERENT = 3


_WITHOUT_SERIES = frozenset({"vector", "scalar", "time", "pi"})
_ABSENT = frozenset({"absent", "absent_over_time"})
_COMBINING = frozenset({"sum", "avg", "min", "max", "count", "group", "quantile", "stddev", "stdvar"})
_OPERATORS = {"Equal": "=", "NotEqual": "!=", "Re": "=~", "NotRe": "!~"}
_SETS = frozenset({"and", "unless"})


def find_label(node: Any, label: str) -> LabelValues:
    """Return what is known about a label of a parsed query's result."""
    find = _FINDERS.get(type(node).__name__)
    return LabelValues.NEVER if find is None else find(node, label)


@lru_cache(maxsize=8192)
def list_result_labels(query: str) -> frozenset[str] | None:
    """Return all labels that the result of a normalized query can have; None if the query does not tell."""
    names = _list_possible(parse_normalized(query))
    # Other names need quotes in `by`, which Prometheus 2 refuses.
    return names if names is None or all(name.isascii() and name.isidentifier() for name in names) else None


def _list_possible(node: Any) -> frozenset[str] | None:
    kind = type(node).__name__
    if is_scalar(node) or kind == "StringLiteral":
        return frozenset()
    if kind == "AggregateExpr" and str(node.op) in _COMBINING:
        if node.modifier is None:
            return frozenset()
        return frozenset(node.modifier.labels) if "By" in str(node.modifier.type) else None
    if kind not in {"ParenExpr", "UnaryExpr", "SubqueryExpr", "BinaryExpr", "Call"}:
        return None
    if kind == "Call" and node.func.name in {"label_replace", "label_join", *_ABSENT}:
        return None
    parts = [_list_possible(child) for child in list_children(node)]
    return None if None in parts else frozenset().union(*filter(None, parts))


def find_selected(node: Any) -> frozenset[str]:
    """Return the labels by which the selectors in a parsed query select."""
    return frozenset(matcher.name for selector in find_selectors(node) for matcher in selector.matchers.matchers)


def find_selectors(node: Any) -> list[Any]:
    """Return the vector selectors in a parsed query."""
    if type(node).__name__ == "VectorSelector":
        return [node]
    return [selector for child in list_children(node) for selector in find_selectors(child)]


def read_operator(matcher: Any) -> str:
    """Return the operator of a parsed matcher, as PromQL writes it."""
    return _OPERATORS[str(matcher.op).rpartition(".")[2]]


def _of_selector(node: Any, label: str) -> LabelValues:
    matchers = [matcher for matcher in node.matchers.matchers if matcher.name == label]
    if any(str(matcher.op).endswith(".Equal") for matcher in matchers):
        return LabelValues.SAME
    return LabelValues.DIFFERENT if matchers else LabelValues.UNKNOWN


def _of_call(node: Any, label: str) -> LabelValues:
    name, arguments = node.func.name, list(node.args)
    if name in _WITHOUT_SERIES:
        return LabelValues.NEVER
    if name in {"label_replace", "label_join"} and getattr(arguments[1], "val", None) == label:
        return LabelValues.DIFFERENT
    values = max((find_label(argument, label) for argument in arguments), default=LabelValues.NEVER)
    return min(values, LabelValues.SAME) if name in _ABSENT else values


def _of_aggregation(node: Any, label: str) -> LabelValues:
    operator, modifier = str(node.op), node.modifier
    inner = find_label(node.expr, label)
    if operator == "count_values" and getattr(node.param, "val", None) == label:
        return LabelValues.DIFFERENT
    if any(name in operator for name in ("topk", "bottomk", "limit")):  # these select series
        return inner
    named = modifier is not None and label in modifier.labels
    if modifier is None or named != ("By" in str(modifier.type)):
        return LabelValues.NEVER
    # Without the labels that told the series apart, they may only differ in this one.
    return LabelValues.DIFFERENT if inner is LabelValues.UNKNOWN else inner


def _of_operation(node: Any, label: str) -> LabelValues:
    left, right = find_label(node.lhs, label), find_label(node.rhs, label)
    if str(node.op) in _SETS:
        return left
    modifier = node.modifier
    if str(node.op) == "or" or modifier is None or modifier.matching is None:
        return max(left, right)
    kept = (label in modifier.matching.labels) == str(modifier.matching.type).endswith("Include")
    if label in (modifier.group_labels or ()):  # copied from the other side, as `group_left (label)` does
        return LabelValues.DIFFERENT
    card = str(modifier.card)
    if card.endswith(("ManyToOne", "OneToMany")):
        return left if card.endswith("ManyToOne") else right
    return max(left, right) if kept else LabelValues.NEVER


_FINDERS: dict[str, Callable[[Any, str], LabelValues]] = {
    "VectorSelector": _of_selector,
    "MatrixSelector": lambda node, label: _of_selector(node.vector_selector, label),
    **dict.fromkeys(("ParenExpr", "UnaryExpr", "SubqueryExpr"), lambda node, label: find_label(node.expr, label)),
    "Call": _of_call,
    "AggregateExpr": _of_aggregation,
    "BinaryExpr": _of_operation,
}
