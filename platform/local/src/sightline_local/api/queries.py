"""`/api/v1/query`, `/api/v2/query/timeseries` and `/api/v2/query/scalar`."""

from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.series_arithmetic import Lines
from sightline_datadog.query import canonical, tree
from sightline_local.api import fields
from sightline_local.api.query_series import (
    SCALAR_GRID,
    QueryWindow,
    compute_formula,
    default_interval,
    metric_lines,
    query_lines,
    query_values,
)
from sightline_local.api.responses import ApiError, Handlers, invalid_parameter, read_int, read_json, respond
from sightline_local.api.slo_measures import PERCENTAGES
from sightline_local.evaluation_sources import open_sources
from sightline_local.metric_metadata import Metadata

if TYPE_CHECKING:
    from sightline_local.backend import Backend

RETENTION_S = 450 * 86_400
MAX_QUERIES = 50
_MIN_INTERVAL_S = 1
_PERCENT = {
    "family": "percentage", "name": "percent", "plural": "percent", "scale_factor": 1.0, "short_name": "%", "id": 17,
}  # fmt: skip
_SHARE_UNITS = {"percent": [_PERCENT, None], "fraction": [{"family": "percentage", "name": "fraction"}, None]}


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""
    handlers = Queries(backend)
    return [
        Route("/api/v1/query", handlers.query, methods=["GET"]),
        Route("/api/v2/query/timeseries", handlers.timeseries, methods=["POST"]),
        Route("/api/v2/query/scalar", handlers.scalar, methods=["POST"]),
    ]


class Queries(Handlers):
    """The handlers. `missing` is as in `open_sources`."""

    def __init__(self, backend: Backend, missing: str | None = None) -> None:
        super().__init__(backend)
        self._missing = missing

    async def query(self, request: Request) -> Response:
        """Return the points of metric queries from `from` up to `to` (Unix seconds; the last hour)."""
        text = request.query_params.get("query", "")
        if not text:
            raise ApiError(400, "Required parameter 'query' is missing")
        now = self._backend.now_s()
        end = read_int(request, "to", now, maximum=fields.MAX_EPOCH)
        start = read_int(request, "from", max(end - 3600, 0), maximum=fields.MAX_EPOCH)
        if start >= end:
            raise invalid_parameter("from", "it is not before 'to'")
        window = QueryWindow(start, end, default_interval(end - start), now)
        try:
            results = await run_in_threadpool(self._compute_lines, text, window)
        except NotEvaluatedError as error:
            raise invalid_parameter("query", f"{error}") from None
        units = await run_in_threadpool(self._list_units, [expression for expression, _ in results])
        series = [
            _format_series(expression, group, line, window) | {"query_index": index, "unit": units[index]}
            for index, (expression, lines) in enumerate(results)
            for group, line in sorted(lines.items())
            if line
        ]
        return respond(
            {
                "status": "ok",
                "resp_version": 1,
                "res_type": "time_series",
                "query": text,
                "from_date": start * 1000,
                "to_date": end * 1000,
                "series": series,
                "group_by": _list_group_keys(tree.Listing(tuple(expression for expression, _ in results))),
                "times": [],
                "values": [],
                "message": "",
            }
        )

    def _list_units(self, expressions: Sequence[tree.Expression]) -> list[Any]:
        """Return the unit of each plain query that is a percentage or a fraction, and None for the others."""
        metadata = Metadata(self._backend)
        names = [
            metadata.describe(node.metric)["unit"] if isinstance(node, tree.MetricQuery) else "" for node in expressions
        ]
        return [_SHARE_UNITS.get(name) for name in names]

    def _compute_lines(self, text: str, window: QueryWindow) -> list[tuple[tree.Expression, Lines]]:
        with open_sources(self._backend, self._missing) as sources:
            return metric_lines(text, window, sources)

    async def timeseries(self, request: Request) -> Response:
        """Return the series of each formula, on one list of timestamps."""
        given = _read_attributes(await read_json(request), "timeseries_request")
        window = self._parse_window(given)
        results = await run_in_threadpool(_run_query, self._timeseries, given, window)
        times = sorted({moment for _, _, line, _ in results for moment in line})
        series = [{"group_tags": list(group), "query_index": index, "unit": unit} for index, group, _, unit in results]
        values = [[line.get(moment) for moment in times] for _, _, line, _ in results]
        attributes = {"series": series, "times": [time * 1000 for time in times], "values": values}
        return respond({"data": {"id": "0", "type": "timeseries_response", "attributes": attributes}})

    def _timeseries(
        self, given: Mapping[str, Any], window: QueryWindow
    ) -> list[tuple[int, Group, dict[int, float], Any]]:
        queries = _read_queries(given)
        with open_sources(self._backend, self._missing) as sources:
            lines = {name: query_lines(query, window, sources) for name, query in queries.items()}
        grid = sorted({moment for by_group in lines.values() for line in by_group.values() for moment in line})
        results = []
        for index, (formula, limit) in enumerate(_read_formulas(given, queries)):
            result = compute_formula(formula, lines, grid)
            kept = _apply_limit({group: sum(line.values()) for group, line in result.items() if line}, limit)
            results += [(index, group, result[group], _unit(queries, formula)) for group in kept]
        return results

    async def scalar(self, request: Request) -> Response:
        """Return a column of values for each formula, and one for each tag that they are grouped by."""
        given = _read_attributes(await read_json(request), "scalar_request")
        window = self._parse_window(given)
        columns = await run_in_threadpool(_run_query, self._scalar, given, window)
        return respond({"data": {"id": "0", "type": "scalar_response", "attributes": {"columns": columns}}})

    def _scalar(self, given: Mapping[str, Any], window: QueryWindow) -> list[dict[str, Any]]:
        queries = _read_queries(given)
        with open_sources(self._backend, self._missing) as sources:
            values = {name: query_values(query, window, sources) for name, query in queries.items()}
        lines: dict[str, Lines] = {
            name: {group: {0: value} for group, value in by_group.items()} for name, by_group in values.items()
        }
        rows: list[Group] | None = None
        is_limited = False
        columns = []
        for formula, limit in _read_formulas(given, queries):
            result = {
                group: line[0] for group, line in compute_formula(formula, lines, SCALAR_GRID).items() if 0 in line
            }
            if rows is None:
                rows, is_limited = _apply_limit(result, limit), bool(limit)
            elif not is_limited:
                rows = sorted({*rows, *result})
            columns.append((formula, result))
        groups = rows or []
        keys = sorted({tag.partition(":")[0] for group in groups for tag in group})
        shown: list[dict[str, Any]] = [
            {"name": key, "type": "group", "values": [_tag_values(group, key) for group in groups]} for key in keys
        ]
        return shown + [
            {
                "name": formula,
                "type": "number",
                "values": [result.get(group) for group in groups],
                "meta": {"unit": _unit(queries, formula)},
            }
            for formula, result in columns
        ]

    def _parse_window(self, given: Mapping[str, Any]) -> QueryWindow:
        start, end = (fields.epoch(fields.number(given.get(key), key) / 1000, key) for key in ("from", "to"))
        now = self._backend.now_s()
        if start >= end:
            raise invalid_parameter("from", "it is not before 'to'")
        if end < now - RETENTION_S:
            raise ApiError(400, "Queries ending outside the retention date are invalid")
        interval = given.get("interval")
        wanted = default_interval(end - start) if interval is None else fields.number(interval, "interval") / 1000
        if not _MIN_INTERVAL_S <= wanted <= fields.MAX_EPOCH:
            raise invalid_parameter("interval", "expected 1000 or more")
        return QueryWindow(start, end, int(wanted), now)


def _format_series(
    expression: tree.Expression, group: Group, line: Mapping[int, float], window: QueryWindow
) -> dict[str, Any]:
    query = expression if isinstance(expression, tree.MetricQuery) else None
    points = sorted(line.items())
    name = query.metric if query else canonical(expression)
    return {
        "metric": name,
        "display_name": name,
        "scope": ",".join(group) or _scope(expression),
        "tag_set": list(group),
        "aggr": query.aggregator if query else None,
        "expression": canonical(expression),
        "attributes": {},
        "interval": window.interval,
        "length": len(points),
        "start": points[0][0] * 1000,
        "end": (points[-1][0] + window.interval) * 1000 - 1000,
        "pointlist": [[moment * 1000, value] for moment, value in points],
    }


def _scope(expression: tree.Expression) -> str:
    text = canonical(expression)
    return text[text.find("{") + 1 : text.find("}")] if isinstance(expression, tree.MetricQuery) else "*"


def _list_group_keys(expression: tree.Expression) -> list[str]:
    return list(dict.fromkeys(key for query in tree.queries(expression) for key in query.by))


def _run_query(compute: Any, given: Mapping[str, Any], window: QueryWindow) -> Any:
    try:
        return compute(given, window)
    except NotEvaluatedError as error:
        raise ApiError(400, f"Invalid or unsupported query: {error}") from None


def _read_attributes(body: Mapping[str, Any], kind: str) -> dict[str, Any]:
    data = fields.mapping(body, "data")
    if data.get("type") != kind:
        raise ApiError(400, f'API input validation failed: Invalid type. Expected "{kind}".')
    return fields.mapping(data, "attributes")


def _read_queries(given: Mapping[str, Any]) -> dict[str, Mapping[str, Any]]:
    """Return the queries by name. Unnamed ones are `query1`, `query2`, … by position."""
    queries = fields.items(given, "queries", dict)
    if not 0 < len(queries) <= MAX_QUERIES:
        raise invalid_parameter("queries", f"expected 1 to {MAX_QUERIES}")
    return {str(query.get("name") or f"query{number}"): query for number, query in enumerate(queries, 1)}


def _read_formulas(given: Mapping[str, Any], queries: Mapping[str, Any]) -> list[tuple[str, Mapping[str, Any]]]:
    """Return the formulas with their limits; by default, one for each query."""
    if not given.get("formulas"):
        return [(name, {}) for name in queries]
    formulas = fields.items(given, "formulas", dict)
    if len(formulas) > MAX_QUERIES:
        raise ApiError(400, f"more than {MAX_QUERIES} formulas")
    return [(str(fields.text(formula, "formula")), fields.mapping(formula, "limit")) for formula in formulas]


def _apply_limit(values: Mapping[Group, float], limit: Mapping[str, Any]) -> list[Group]:
    """Return the groups, sorted and truncated by a formula's `limit`."""
    descending = limit.get("order", "desc") == "desc"
    groups = sorted(values, key=lambda group: values[group], reverse=descending) if limit else sorted(values)
    count = limit.get("count")
    return groups if count is None else groups[: fields.epoch(count, "count")]


def _tag_values(group: Group, key: str) -> Sequence[str]:
    return [tag.partition(":")[2] for tag in group if tag.partition(":")[0] == key]


def _unit(queries: Mapping[str, Mapping[str, Any]], formula: str) -> list[Any] | None:
    measure = queries.get(formula, {}).get("measure")
    return [_PERCENT, None] if isinstance(measure, str) and measure in PERCENTAGES else None
