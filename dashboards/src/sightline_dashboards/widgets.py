"""Functions that return Datadog's widgets."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import Any

from sightline_core.variables import VARIABLE
from sightline_datadog.query import parse_metric_query, tree

type Queries = Mapping[str, str | Mapping[str, Any]]
"""By the names that formulas use: metric queries, or Datadog's JSON of queries of any data source."""

COLUMNS = 12
"""The width of an `ordered` dashboard."""
_CANONICAL_UNITS = {"%": "percent", "s": "second", "ms": "millisecond", "B": "byte"}
_MEASURE_OF_EVENTS = re.compile(
    r"^trace\.|(^|[._])(amount|revenue|price|value|duration|latency)([._](ms|seconds|cents))?$"
)
"""A query does not tell its metric's type, and the `sum:` of a gauge must not add up. These name distributions."""
_PERCENTILE = re.compile(r"p[0-9.]+")


@dataclass(frozen=True, slots=True)
class Widget:
    """The definition of a widget, and its size in columns and rows."""

    definition: Mapping[str, Any]
    width: int
    height: int


def timeseries(
    title: str,
    queries: Queries,
    *,
    formulas: Sequence[tuple[str, str]] = (),
    display: str = "line",
    width: int = 4,
    markers: Sequence[Mapping[str, str]] = (),
    unit: str = "",
) -> Widget:
    """Return a chart of queries over time.

    Args:
        title: the title.
        queries: the queries by the names that formulas use.
        formulas: pairs of formula and label; without any, each query is shown.
        display: line, bars or area.
        width: in columns.
        markers: horizontal lines, such as a threshold.
        unit: `s`, `ms`, `B` or `%`, which Datadog knows, or a label of up to 12 characters.
    """
    request = {
        "response_format": "timeseries",
        "queries": _queries(queries),
        "formulas": [
            {"formula": formula, "alias": label, **_format_unit(unit)}
            for formula, label in formulas or _default_formulas(queries)
        ],
        "display_type": display,
    }
    definition: dict[str, Any] = {"type": "timeseries", "title": title, "show_legend": True, "requests": [request]}
    if markers:
        definition["markers"] = list(markers)
    return Widget(definition, width, 3)


def value(
    title: str,
    queries: Queries,
    formula: str,
    *,
    precision: int = 0,
    width: int = 2,
    unit: str = "",
    aggregator: str | None = None,
) -> Widget:
    """Return a widget with one number for the selected time range.

    `.as_count()`, `count:`, `min:`, `max:` and `p95:` apply to the whole time range, and so does the `sum:` of an
    amount or a duration. Other queries are averaged. `aggregator` overrides that: avg, sum, min, max, last or
    percentile. `unit` is shown after the number.
    """
    request = {
        "response_format": "scalar",
        "queries": _aggregate(queries, aggregator),
        "formulas": [{"formula": formula}],
    }
    definition = {
        "type": "query_value",
        "title": title,
        "precision": precision,
        "autoscale": True,
        "requests": [request],
    }
    if unit:
        definition["custom_unit"] = unit
    return Widget(definition, width, 2)


def toplist(
    title: str, queries: Queries, formula: str, *, width: int = 4, unit: str = "", aggregator: str | None = None
) -> Widget:
    """Return a list of the ten groups with the highest values; `aggregator` is as in `value`."""
    request = {
        "response_format": "scalar",
        "queries": _aggregate(queries, aggregator),
        "formulas": [{"formula": formula, "limit": {"count": 10, "order": "desc"}, **_format_unit(unit)}],
    }
    return Widget({"type": "toplist", "title": title, "requests": [request]}, width, 3)


def table(
    title: str, queries: Queries, columns: Sequence[tuple[str, str, str]], *, rows: int = 10, width: int = 6
) -> Widget:
    """Return a table with a row for each group; the queries are reduced to numbers as in `value`.

    Args:
        title: the title.
        queries: the queries by the names that formulas use, all with the same `by`.
        columns: the formula, the label and the unit of each column. The unit may be empty.
        rows: how many groups are shown, of those with the highest values in the first column.
        width: in columns of the dashboard.
    """
    request = {
        "response_format": "scalar",
        "queries": _aggregate(queries, None),
        "formulas": [{"formula": formula, "alias": label, **_format_unit(unit)} for formula, label, unit in columns],
        "sort": {"count": rows, "order_by": [{"type": "formula", "index": 0, "order": "desc"}]},
    }
    return Widget({"type": "query_table", "title": title, "requests": [request]}, width, 3)


def heatmap(title: str, query: str, *, width: int = 4) -> Widget:
    """Return a heat map of a distribution's values over time.

    Raises:
        ValueError: the query does not have the form `histogram:metric{tags}`.
    """
    if not re.fullmatch(r"histogram:[\w.]+\{.*\}", query) or re.search(r"\}\s*by\s*\{", query):
        message = f"the query of a heat map must have the form `histogram:metric{{tags}}`, not `{query}`"
        raise ValueError(message)
    request = {"request_type": "histogram", "query": _queries({"values": query})[0]}
    return Widget({"type": "heatmap", "title": title, "requests": [request]}, width, 3)


def log_stream(title: str, search: str, *, width: int = 12) -> Widget:
    """Return a list of the newest logs that match a search, such as `service:web status:error`."""
    widths = {"timestamp": "auto", "status_line": "auto", "service": "auto", "content": "full"}
    request = {
        "response_format": "event_list",
        "query": {
            "data_source": "logs_stream",
            "query_string": search,
            "sort": {"column": "timestamp", "order": "desc"},
        },
        "columns": [{"field": field, "width": size} for field, size in widths.items()],
    }
    return Widget({"type": "list_stream", "title": title, "requests": [request]}, width, 3)


def deployments(scope: str) -> str:
    """Return the search for the events of deployments and other changes; `scope` is such as `service:web env:prod`."""
    # Datadog reports a new `version` of a traced service with the first source. The local backend does so too, and
    # gives DORA deployments the second: https://docs.datadoghq.com/change_tracking/.
    return f"(source:change_tracking OR source:deployment OR @evt.category:change) {scope}"


def mark_events(widget: Widget, search: str) -> Widget:
    """Return a `timeseries` with a vertical line at each event that matches a search; other widgets as they are."""
    if widget.definition.get("type") != "timeseries":
        return widget
    events = {"data_source": "events", "search": {"query": search}, "compute": {"aggregation": "count"}}
    overlay = {
        "response_format": "timeseries",
        "queries": _queries({"events": events}),
        "formulas": [{"formula": "events"}],
        "display_type": "overlay",
    }
    return replace(widget, definition={**widget.definition, "requests": [*widget.definition["requests"], overlay]})


def slo(title: str, key: str, *, timeframe: str = "30d", width: int = 3) -> Widget:
    """Return a widget with an SLO's status and error budget; `key` is its key in the specs."""
    definition = {
        "type": "slo",
        "title": title,
        "view_type": "detail",
        "view_mode": "overall",
        "time_windows": [timeframe],
        "show_error_budget": True,
        "slo_id": f"${{slo:{key}}}",
    }
    return Widget(definition, width, 2)


def note(text: str, *, width: int = 12, height: int = 1) -> Widget:
    """Return a note; `text` is Markdown."""
    definition = {"type": "note", "content": text, "background_color": "white", "show_tick": False}
    return Widget(definition, width, height)


def _queries(queries: Queries) -> list[dict[str, Any]]:
    return [
        {"data_source": "metrics", "name": name, **({"query": query} if isinstance(query, str) else query)}
        for name, query in queries.items()
    ]


def _aggregate(queries: Queries, aggregator: str | None) -> list[dict[str, Any]]:
    """Return the queries, those of metrics with the function that reduces their points to one number."""
    named = _queries(queries)
    for query in named:
        if query["data_source"] == "metrics":
            # The project's variables, such as `${env}`, only get their values later.
            expression, _ = parse_metric_query(VARIABLE.sub("value", query.get("query", "")))
            query.setdefault("aggregator", aggregator or _choose_aggregator(expression))
    return named


def _choose_aggregator(expression: tree.Expression | None) -> str:
    if expression is None:
        return "avg"
    if _is_percentile(expression):
        return "percentile"
    if _is_count(expression):
        return "sum"
    if isinstance(expression, tree.MetricQuery) and expression.aggregator in {"min", "max"}:
        return expression.aggregator
    return "avg"


def _is_percentile(expression: tree.Expression) -> bool:
    """Whether it reads only percentiles. The average of those of all intervals would hide a short, busy outage."""
    queries = tree.queries(expression)
    return bool(queries) and all(_PERCENTILE.fullmatch(query.aggregator) for query in queries)


def _is_count(expression: tree.Expression) -> bool:
    """Whether the points add up over time."""
    match expression:
        case tree.MetricQuery():
            return expression.has("as_count") or (_counts_events(expression) and not expression.has("as_rate"))
        case tree.Arithmetic(operator="/", right=divisor) if tree.queries(divisor):
            return False
        case tree.Arithmetic(left=left, right=right):
            return _is_count(left) or _is_count(right)
        case tree.Function(name=name, arguments=arguments) if not name.startswith("per_"):
            return any(map(_is_count, arguments))
        case _:
            return False


def _counts_events(query: tree.MetricQuery) -> bool:
    if query.aggregator == "sum":
        return not query.has("rollup") and bool(_MEASURE_OF_EVENTS.search(query.metric))
    return query.aggregator == "count"


def _format_unit(unit: str) -> dict[str, Any]:
    """Return the fields that give a formula its unit."""
    if unit in _CANONICAL_UNITS:
        return {"number_format": {"unit": {"type": "canonical_unit", "unit_name": _CANONICAL_UNITS[unit]}}}
    return {"number_format": {"unit": {"type": "custom_unit_label", "label": unit}}} if unit else {}


def _default_formulas(queries: Queries) -> list[tuple[str, str]]:
    return [(name, name) for name in queries]
