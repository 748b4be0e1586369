"""Computes queries of metrics, SLOs, logs and events, and formulas over them, by group."""

import math
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from sightline_datadog.evaluate import functions, pointwise_formulas
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import Group, Sources
from sightline_datadog.evaluate.percentiles import compute_percentiles
from sightline_datadog.evaluate.search_alert import read_measure
from sightline_datadog.evaluate.series_arithmetic import Line, Lines, Value, combine, resolve_shifts
from sightline_datadog.query import alert_nodes, parse_formula, parse_metric_query, tree
from sightline_datadog.query.filters import MIXED_ANSWER, find_mixed_filters
from sightline_datadog.query.problems import QuerySyntaxError
from sightline_datadog.query.scanner import Scanner
from sightline_datadog.query.search import parse_search
from sightline_local.api import slo_measures
from sightline_local.store.query_batches import batch_queries

MAX_POINTS = 350
"""The limit on points in a window, which determines the default interval.

https://docs.datadoghq.com/dashboards/functions/rollup/ shows a point in 20 s for an hour and in 5 min for a day.
"""
MAX_BUCKETS = 750
"""The limit for queries that need a separate search for each bucket."""
SCALAR_GRID = (0,)
"""The grid of formulas over queries that are already reduced to one value."""
_STEPS = (
    10, 20, 30, 60, 120, 300, 600, 1200, 1800, 3600, 7200, 14_400, 28_800, 43_200, 86_400,
    2 * 86_400, 4 * 86_400, 7 * 86_400, 14 * 86_400, 28 * 86_400, 364 * 86_400,
)  # fmt: skip
_STORED_SOURCES = frozenset({"logs", "events"})
_EMPTY_SOURCES = frozenset(
    {
        "audit", "ci_pipelines", "ci_tests", "cloud_cost", "container", "database_queries", "incident_analytics",
        "llm_observability", "network", "on_call_events", "process", "product_analytics", "profiles", "rum",
        "security_signals",
    }
)  # fmt: skip
"""The backend never ingests these, so an empty result is correct."""
_FORMULA_FUNCTIONS = functions.KNOWN - {"timeshift"}


@dataclass(frozen=True, slots=True)
class QueryWindow:
    """A window in Unix seconds, `end` not included, in points of `interval` seconds; `now` is the clock."""

    start: int
    end: int
    interval: int
    now: int

    def buckets(self) -> list[tuple[int, int]]:
        """Return the buckets, which start at multiples of the interval.

        Raises:
            NotEvaluatedError: there are too many.
        """
        first = self.start - self.start % self.interval
        if (self.end - first) / self.interval > MAX_BUCKETS:
            raise NotEvaluatedError(f"more than {MAX_BUCKETS} points: ask for a longer interval")
        return [(at, at + self.interval) for at in range(first, self.end, self.interval)]


def default_interval(window_s: int) -> int:
    """Return the default number of seconds between the points of a window."""
    return next((step for step in _STEPS if window_s / step <= MAX_POINTS), _STEPS[-1])


def metric_lines(text: str, window: QueryWindow, sources: Sources) -> list[tuple[tree.Expression, Lines]]:
    """Compute metric queries, separated by commas, with their functions and arithmetic.

    Raises:
        NotEvaluatedError: one cannot be read, or is not computed here; the message says which.
    """
    expression = _parse_query(text)
    span = pointwise_formulas.Span(window.start, window.end, window.interval, window.now)

    def compute(part: tree.Expression, given: Sources) -> Lines:
        if isinstance(part, tree.Function) and part.name == "top" and part.arguments:
            return _select_top(part, compute(part.arguments[0], given))
        functions.refuse_unknown(part)
        return pointwise_formulas.lines(resolve_shifts(part), span, given.metrics)

    if not isinstance(expression, tree.Listing):
        return [(expression, compute(expression, sources))]
    batched = replace(sources, metrics=batch_queries(sources, expression.parts, compute))
    return [(part, compute(part, batched)) for part in expression.parts]


def _parse_query(text: str) -> tree.Expression:
    expression, problems = parse_metric_query(text)
    if expression is None or problems:
        raise NotEvaluatedError(problems[0].message if problems else "it is empty")
    if find_mixed_filters(expression):
        raise NotEvaluatedError(MIXED_ANSWER)
    return expression


def _compute_single(query: Mapping[str, Any], window: QueryWindow, sources: Sources) -> Lines:
    (_, lines), *others = metric_lines(str(query.get("query") or ""), window, sources)
    if others:
        raise NotEvaluatedError("expected one query, found several separated by commas")
    return lines


def _select_top(call: tree.Function, lines: Value) -> Lines:
    """Apply `top(lines, 10, 'mean', 'desc')`."""
    match call.arguments[1:]:
        case (tree.Number(count), tree.Text(method), tree.Text("asc" | "desc" as order)) if isinstance(lines, dict):
            reduce = _aggregator({"mean": "avg", "norm": "l2norm"}.get(method, method))
            values = {group: reduce(line) for group, line in lines.items() if line}
            ranked = sorted(values, key=values.__getitem__, reverse=order == "desc")
            return {group: lines[group] for rank, group in enumerate(ranked) if rank < count}
        case _:
            raise NotEvaluatedError("expected arguments as in `top(query, 10, 'mean', 'desc')`")


def query_lines(query: Mapping[str, Any], window: QueryWindow, sources: Sources) -> Lines:
    """Compute a v2 query of any `data_source`.

    Raises:
        NotEvaluatedError: the query is not supported.
    """
    kind = str(query.get("data_source"))
    if kind == "metrics":
        return _compute_single(query, window, sources)
    if kind == "slo":
        return slo_measures.lines(query, window.buckets(), window.now, sources)
    series: dict[Group, Line] = {}
    for start, end in window.buckets() if kind not in _EMPTY_SOURCES else ():
        within = (max(start, window.start), min(end, window.end))
        for group, value in _measure(query, within, window.now, sources).items():
            series.setdefault(group, {})[start] = value
    return series


def query_values(query: Mapping[str, Any], window: QueryWindow, sources: Sources) -> dict[Group, float]:
    """Compute a v2 query, and reduce each group to one value by its `aggregator`.

    Raises:
        NotEvaluatedError: the query is not supported.
    """
    kind = str(query.get("data_source"))
    if kind == "metrics" and query.get("aggregator") == "percentile":
        span = pointwise_formulas.Span(window.start, window.end, window.interval, window.now)
        return compute_percentiles(resolve_shifts(_parse_query(str(query.get("query") or ""))), span, sources.metrics)
    if kind == "metrics":
        lines = _compute_single(query, window, sources)
        reduce = _aggregator(str(query.get("aggregator") or "avg"))
        return {group: reduce(line) for group, line in lines.items() if line}
    return {} if kind in _EMPTY_SOURCES else _measure(query, (window.start, window.end), window.now, sources)


def compute_formula(formula: str, values: Mapping[str, Lines], grid: Sequence[int]) -> Lines:
    """Compute a formula over the queries that it names.

    Raises:
        NotEvaluatedError: it cannot be read, names no query that is there, or is not computed here.
    """
    expression, problems = parse_formula(formula)
    if expression is None or problems:
        raise NotEvaluatedError(problems[0].message if problems else "the formula is empty")
    result = _evaluate(expression, values, grid)
    return result if isinstance(result, dict) else {(): dict.fromkeys(grid, result)}


def _evaluate(node: tree.Expression, values: Mapping[str, Lines], grid: Sequence[int]) -> Value:
    match node:
        case tree.Number(value=value):
            return value
        case tree.Variable(name=name):
            if name not in values:
                raise NotEvaluatedError(f"unknown query `{name}`")
            return values[name]
        case tree.Arithmetic(operator=operator, left=left, right=right):
            return combine(operator, _evaluate(left, values, grid), _evaluate(right, values, grid))
        case tree.Function(name="top", arguments=(first, *_)):
            return _select_top(node, _evaluate(first, values, grid))
        case tree.Function(name=name) if grid is SCALAR_GRID and name in {"monotonic_diff", *functions.EWMA_SPANS}:
            raise NotEvaluatedError(f"unsupported function `{name}` in the formula of a single value")
        case tree.Function(name=name, arguments=arguments, calls=()) if name in _FORMULA_FUNCTIONS:
            inner = [_evaluate(argument, values, grid) for argument in arguments if not isinstance(argument, tree.Text)]
            texts = [argument.value for argument in arguments if isinstance(argument, tree.Text)]
            return functions.apply(name, inner, texts, grid)
        case tree.Function(name=name, calls=()):
            raise NotEvaluatedError(f"unsupported function `{name}` in a formula")
        case _:
            raise NotEvaluatedError("unsupported part of the formula")


def _aggregator(name: str) -> Callable[[Line], float]:
    known: dict[str, Callable[[Line], float]] = {
        "avg": lambda line: math.fsum(line.values()) / len(line),
        "sum": lambda line: math.fsum(line.values()),
        "min": lambda line: min(line.values()),
        "max": lambda line: max(line.values()),
        "last": lambda line: line[max(line)],
        "l2norm": lambda line: math.hypot(*line.values()),
        "area": lambda line: math.fsum(line.values()),
        "count": len,
    }
    if name not in known:
        raise NotEvaluatedError(f"the aggregator `{name}` is not computed here")
    return known[name]


def _measure(query: Mapping[str, Any], window: tuple[int, int], now: int, sources: Sources) -> dict[Group, float]:
    kind = str(query.get("data_source"))
    if kind == "slo":
        return slo_measures.values(query, window, now, sources)
    if kind not in _STORED_SOURCES or sources.events is None:
        raise NotEvaluatedError(f"queries of `{kind[:50]}` are not answered here")
    compute = query.get("compute") if isinstance(query.get("compute"), dict) else {}
    search = query.get("search") if isinstance(query.get("search"), dict) else {}
    try:
        where = parse_search(Scanner(str((search or {}).get("query") or "")))
    except QuerySyntaxError as error:
        raise NotEvaluatedError(f"its search cannot be read: {error}") from None
    grouped = query.get("group_by") if isinstance(query.get("group_by"), list) else []
    by = [str(entry.get("facet")) for entry in grouped or () if isinstance(entry, dict)]
    method = str((compute or {}).get("aggregation") or "count")
    alert = alert_nodes.SearchAlert(kind, where, (), ">", 0.0)
    return dict(sources.events.measure(alert, by, window, method, read_measure(method, (compute or {}).get("metric"))))
