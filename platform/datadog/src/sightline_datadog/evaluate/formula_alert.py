"""Evaluates monitors with a formula: `formula("query2 / query1 * 100").last("15m") >= 0.8`.

The queries are in `options.variables`, and search events or metrics.
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from sightline_datadog.evaluate import count_formulas, functions, pointwise_formulas, search_alert
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import Group, MonitorResult, Sources
from sightline_datadog.evaluate.percentiles import compute_percentiles
from sightline_datadog.evaluate.series_arithmetic import Lines, Value, aggregate_window, combine, resolve_shifts
from sightline_datadog.evaluate.thresholds import Thresholds, read_thresholds
from sightline_datadog.evaluate.windows import Window, bounds
from sightline_datadog.query import alert_nodes, parse_metric_query, tree
from sightline_datadog.query.scanner import Scanner
from sightline_datadog.query.search import parse_search

_NOW = 0
_EVENTS = frozenset({"logs", "events", "rum", "spans", "audit", "ci_pipelines", "ci_tests", "database_queries"})


@dataclass(frozen=True, slots=True)
class FormulaWatch:
    """A parsed formula monitor."""

    query: alert_nodes.FormulaAlert
    variables: Mapping[str, Mapping[str, Any]]
    window: Window
    thresholds: Thresholds
    options: Mapping[str, Any]

    def evaluate(self, sources: Sources, now: int) -> MonitorResult:
        """Compute each variable over the window, then the formula, for each group.

        Raises:
            NotEvaluatedError: a variable uses an unsupported data source.
        """
        window = bounds(self.window, self.options, now)
        values = {name: self._measured(variable, window, sources, now) for name, variable in self.variables.items()}
        counts = {name for name, variable in self.variables.items() if _counts(variable)}
        by = sorted({key for variable in self.variables.values() for key in _by(variable)})
        groups = {group for by_group in values.values() for group in by_group if group or not by}
        if groups or not by:
            for name in counts:
                # A count without events is zero if another variable has events.
                if not _by(self.variables[name]):
                    values[name] = values[name] or {(): 0.0}
                else:
                    values[name] = {**dict.fromkeys(groups, 0.0), **values[name]}
        nothing = all(not any(by_group.values()) for by_group in values.values())
        result = self._computed(values)
        if nothing and not by:
            result = {}
        every = len(counts) == len(self.variables)
        return search_alert.evaluate_groups(self.thresholds, result, self.options, now, by=by, counts=every)

    def _computed(self, values: Mapping[str, Mapping[Group, float]]) -> dict[Group, float]:
        lines: dict[str, Lines] = {
            name: {group: {_NOW: value} for group, value in by_group.items()} for name, by_group in values.items()
        }
        result = _value(self.query.expression, lines)
        if not isinstance(result, dict):
            raise NotEvaluatedError("the formula has no query")
        return {group: line[_NOW] for group, line in result.items() if _NOW in line}

    def _measured(
        self, variable: Mapping[str, Any], window: tuple[int, int], sources: Sources, now: int
    ) -> Mapping[Group, float]:
        kind = str(variable.get("data_source"))
        if kind == "metrics":
            return _of_metric(variable, self.window, window, sources, now)
        if kind not in _EVENTS:
            raise NotEvaluatedError(f"unsupported data source `{kind}`")
        if sources.events is None:
            raise NotEvaluatedError(f"events of `{kind}` are not available")
        compute = variable.get("compute") or {}
        search = str((variable.get("search") or {}).get("query") or "")
        where = parse_search(Scanner(search))
        search_alert.refuse_unsupported_search(where)
        calls = tuple(tree.Call("index", (str(index),)) for index in variable.get("indexes") or ())
        query = alert_nodes.SearchAlert(kind.replace("_", "-"), where, calls, ">", 0.0)
        method = str(compute.get("aggregation") or "count")
        measure = search_alert.read_measure(method, compute.get("metric"))
        return sources.events.measure(query, _by(variable), window, method, measure)


def _of_metric(
    variable: Mapping[str, Any], window: Window, edges: tuple[int, int], sources: Sources, now: int
) -> Mapping[Group, float]:
    expression, problems = parse_metric_query(str(variable.get("query") or ""))
    if expression is None:
        raise NotEvaluatedError(f"invalid query: {problems[0].message}")
    functions.refuse_unknown(expression)
    ready = resolve_shifts(expression)
    span = pointwise_formulas.Span(*edges, pointwise_formulas.default_interval(window.length_s), now)
    if any(leaf.has("as_count") for leaf in tree.queries(ready)):
        return count_formulas.sums(ready, span, sources.metrics)
    aggregator = str(variable.get("aggregator") or "avg")
    if aggregator == "percentile":
        return compute_percentiles(ready, span, sources.metrics)
    if aggregator not in {"avg", "sum", "min", "max"}:
        raise NotEvaluatedError(f"unsupported aggregator `{aggregator}` over a window")
    lines = pointwise_formulas.lines(ready, span, sources.metrics)
    values = {group: aggregate_window(aggregator, line) for group, line in lines.items()}
    return {group: value for group, value in values.items() if value is not None}


def read_formula_alert(query: alert_nodes.FormulaAlert, options: Mapping[str, Any]) -> FormulaWatch:
    """Parse a formula monitor.

    Raises:
        NotEvaluatedError: it is not supported, or a variable is missing.
    """
    search_alert.refuse_unsupported_calls(query.calls)
    if any(call.name == "rollup" for call in query.calls):
        raise NotEvaluatedError("unsupported `.rollup(…)` after a formula")
    variables = {str(variable.get("name")): variable for variable in options.get("variables") or ()}
    names = [node.name for node in tree.walk(query.expression) if isinstance(node, tree.Variable)]
    for name in names:
        if name not in variables:
            raise NotEvaluatedError(f"unknown query `{name}` in the formula")
    thresholds = read_thresholds(query.comparator, query.threshold, options)
    used = {name: variables[name] for name in names}
    return FormulaWatch(query, used, search_alert.window_of(query.calls), thresholds, options)


def _value(node: tree.Expression, values: Mapping[str, Lines]) -> Value:
    match node:
        case tree.Number(value=value):
            return value
        case tree.Variable(name=name):
            return values[name]
        case tree.Arithmetic(operator=operator, left=left, right=right):
            return combine(operator, _value(left, values), _value(right, values))
        case tree.Function(name=name, arguments=arguments) if name in {*functions.POINTWISE, *functions.FILLING}:
            return functions.apply(name, [_value(argument, values) for argument in arguments], (), (_NOW,))
        case _:
            raise NotEvaluatedError("unsupported part of the formula")


def _counts(variable: Mapping[str, Any]) -> bool:
    if variable.get("data_source") == "metrics":
        return ".as_count()" in str(variable.get("query"))
    return str((variable.get("compute") or {}).get("aggregation", "count")) == "count"


def _by(variable: Mapping[str, Any]) -> Sequence[str]:
    if variable.get("data_source") == "metrics":
        expression, _ = parse_metric_query(str(variable.get("query") or ""))
        leaves = tree.queries(expression) if expression is not None else ()
        return tuple(dict.fromkeys(key for leaf in leaves for key in leaf.by))
    return tuple(str(grouping["facet"]) for grouping in variable.get("group_by") or () if grouping.get("facet"))
