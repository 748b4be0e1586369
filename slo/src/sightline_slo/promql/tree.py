"""Parses PromQL queries, and finds their labels and function calls."""

import re
from collections.abc import Iterator
from functools import lru_cache
from typing import Any

from sightline_slo.promql import normalize_matchers

_WHOLE_BUCKET = re.compile(r"""[{,]\s*(le|quantile)\s*=~?\s*["'`](\d+)["'`]""")
_WINDOW = re.compile(r"\{\{-? *\.window *-?\}\}")


def fill_window(query: str) -> str:
    """Replace the window of a query by one minute, as Sloth does for validation."""
    return _WINDOW.sub("1m", query)


def has_window(query: str) -> bool:
    """Whether a query contains `{{.window}}`."""
    return _WINDOW.search(query) is not None


def find_whole_buckets(query: str) -> list[tuple[str, str]]:
    """Return the label and the value of each bucket or quantile that a query selects by a whole number, such as `1`."""
    return list(dict.fromkeys(_WHOLE_BUCKET.findall(query)))


def parse_query(query: str) -> Any:
    """Return the syntax tree of a query, or None if it is invalid. See `normalize_query` for what is replaced in it."""
    return parse_normalized(normalize_query(query))


@lru_cache(maxsize=16)
def normalize_query(query: str) -> str:
    """Replace the window and the values of matchers, so that similar queries are parsed once."""
    return normalize_matchers(fill_window(query))


@lru_cache(maxsize=2048)
def parse_normalized(query: str) -> Any:
    """Return the syntax tree of a query that `normalize_query` returned, or None if it is invalid."""
    import promql_parser

    try:
        return promql_parser.parse(query)
    except ValueError:
        return None


def list_children(node: Any) -> list[Any]:
    """Return the operands or arguments of a parsed expression."""
    match type(node).__name__:
        case "MatrixSelector":
            return [node.vector_selector]
        case "Call":
            return list(node.args)
        case "BinaryExpr":
            return [node.lhs, node.rhs]
        case "ParenExpr" | "UnaryExpr" | "SubqueryExpr" | "AggregateExpr":
            return [node.expr]
    return []


def find_calls(node: Any) -> Iterator[tuple[str, str]]:
    """Yield the function and the metric of each call such as `rate(metric[5m])`."""
    for child in list_children(node):
        if type(node).__name__ == "Call" and type(child).__name__ == "MatrixSelector" and child.vector_selector.name:
            yield node.func.name, child.vector_selector.name
        yield from find_calls(child)


def result_labels(node: Any) -> frozenset[str] | None:
    """Return the labels of the result; None if they are unknown."""
    name = type(node).__name__
    if name == "ParenExpr":
        return result_labels(node.expr)
    if name == "AggregateExpr" and not _selects_series(str(node.op)):
        modifier = node.modifier
        if modifier is None:
            return frozenset()
        return frozenset(modifier.labels) if "By" in str(modifier.type) else None
    if name == "NumberLiteral":
        return frozenset()
    if name == "BinaryExpr" and is_scalar(node.rhs) != is_scalar(node.lhs):
        return result_labels(node.lhs if is_scalar(node.rhs) else node.rhs)
    return None


def is_scalar(node: Any) -> bool:
    """Whether the result is a number instead of series."""
    name = type(node).__name__
    if name in {"ParenExpr", "UnaryExpr"}:
        return is_scalar(node.expr)
    if name == "BinaryExpr":
        return is_scalar(node.lhs) and is_scalar(node.rhs)
    return name == "NumberLiteral" or (name == "Call" and node.func.name in {"scalar", "time", "pi"})


def _selects_series(operator: str) -> bool:
    """Whether an aggregation selects series instead of combining them."""
    return any(name in operator.lower() for name in ("topk", "bottomk", "limit", "count_values"))


def is_series(node: Any) -> bool:
    """Whether the result has every label of the series, because it is a selector or a function of one."""
    name = type(node).__name__
    if name in {"ParenExpr", "UnaryExpr"}:
        return is_series(node.expr)
    if name == "Call":
        return any(type(argument).__name__ in {"MatrixSelector", "VectorSelector"} for argument in node.args)
    return name == "VectorSelector"
