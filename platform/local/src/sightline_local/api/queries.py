"""`/api/v1/query`, `/api/v2/query/timeseries` and `/api/v2/query/scalar`: questions to the store of series."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from starlette.concurrency import run_in_threadpool
from starlette.routing import Route

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.query import canonical, tree
from sightline_local.api import fields
from sightline_local.api.query_series import (
    SCALAR_GRID,
    QueryWindow,
    computed,
    default_interval,
    metric_lines,
    query_lines,
    query_values,
)
from sightline_local.api.responses import Handlers, Refusal, answer, integer, invalid_parameter, json_body
from sightline_local.api.slo_measures import PERCENTAGES
from sightline_local.sources import open_sources

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from starlette.requests import Request
    from starlette.responses import Response

    from sightline_datadog.evaluate.interface import Group
    from sightline_datadog.evaluate.series_arithmetic import Lines
    from sightline_local.backend import Backend

RETENTION_S = 450 * 86_400
MOST_QUERIES = 50
_SHORTEST_S = 1
_PERCENT = {
    "family": "percentage", "name": "percent", "plural": "percent", "scale_factor": 1.0, "short_name": "%", "id": 17,
}  # fmt: skip


def routes(backend: Backend) -> list[Route]:
    """Return the family's routes."""
    family = Queries(backend)
    return [
        Route("/api/v1/query", family.query, methods=["GET"]),
        Route("/api/v2/query/timeseries", family.timeseries, methods=["POST"]),
        Route("/api/v2/query/scalar", family.scalar, methods=["POST"]),
    ]


class Queries(Handlers):
    """The handlers."""

    async def query(self, request: Request) -> Response:
        """Return the points of metric queries from `from` up to `to` (Unix seconds; the last hour)."""
        text = request.query_params.get("query", "")
        if not text:
            raise Refusal(400, "Required parameter 'query' is missing")
        now = self._backend.now_s()
        end = integer(request, "to", now, highest=fields.LAST_EPOCH)
        start = integer(request, "from", max(end - 3600, 0), highest=fields.LAST_EPOCH)
        if start >= end:
            raise invalid_parameter("from", "it is not before 'to'")
        window = QueryWindow(start, end, default_interval(end - start), now)
        try:
            found = await run_in_threadpool(self._compute_lines, text, window)
        except NotEvaluatedError as error:
            raise invalid_parameter("query", f"{error}") from None
        series = [
            _series(expression, group, line, window) | {"query_index": index}
            for index, (expression, lines) in enumerate(found)
            for group, line in sorted(lines.items())
            if line
        ]
        return answer(
            {
                "status": "ok",
                "resp_version": 1,
                "res_type": "time_series",
                "query": text,
                "from_date": start * 1000,
                "to_date": end * 1000,
                "series": series,
                "group_by": _by(tree.Listing(tuple(expression for expression, _ in found))),
                "times": [],
                "values": [],
                "message": "",
            }
        )

    def _compute_lines(self, text: str, window: QueryWindow) -> list[tuple[tree.Expression, Lines]]:
        with open_sources(self._backend) as sources:
            return metric_lines(text, window, sources)

    async def timeseries(self, request: Request) -> Response:
        """Return lines of values over the seconds at which any of them has one."""
        given = _attributes(await json_body(request), "timeseries_request")
        window = self._parse_window(given)
        found = await run_in_threadpool(_answered, self._timeseries, given, window)
        times = sorted({moment for _, _, line, _ in found for moment in line})
        series = [{"group_tags": list(group), "query_index": index, "unit": unit} for index, group, _, unit in found]
        values = [[line.get(moment) for moment in times] for _, _, line, _ in found]
        attributes = {"series": series, "times": [time * 1000 for time in times], "values": values}
        return answer({"data": {"id": "0", "type": "timeseries_response", "attributes": attributes}})

    def _timeseries(
        self, given: Mapping[str, Any], window: QueryWindow
    ) -> list[tuple[int, Group, dict[int, float], Any]]:
        queries = _queries(given)
        with open_sources(self._backend) as sources:
            lines = {name: query_lines(query, window, sources) for name, query in queries.items()}
        grid = sorted({moment for each in lines.values() for line in each.values() for moment in line})
        found = []
        for index, (formula, limit) in enumerate(_formulas(given, queries)):
            result = computed(formula, lines, grid)
            kept = _limited({group: sum(line.values()) for group, line in result.items() if line}, limit)
            found += [(index, group, result[group], _unit(queries, formula)) for group in kept]
        return found

    async def scalar(self, request: Request) -> Response:
        """Return a column of values for each formula, and one for each tag that they are grouped by."""
        given = _attributes(await json_body(request), "scalar_request")
        window = self._parse_window(given)
        columns = await run_in_threadpool(_answered, self._scalar, given, window)
        return answer({"data": {"id": "0", "type": "scalar_response", "attributes": {"columns": columns}}})

    def _scalar(self, given: Mapping[str, Any], window: QueryWindow) -> list[dict[str, Any]]:
        queries = _queries(given)
        with open_sources(self._backend) as sources:
            values = {name: query_values(query, window, sources) for name, query in queries.items()}
        lines: dict[str, Lines] = {
            name: {group: {0: value} for group, value in each.items()} for name, each in values.items()
        }
        rows: list[Group] | None = None
        is_limited = False
        columns = []
        for formula, limit in _formulas(given, queries):
            result = {group: line[0] for group, line in computed(formula, lines, SCALAR_GRID).items() if 0 in line}
            if rows is None:
                rows, is_limited = _limited(result, limit), bool(limit)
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
            raise Refusal(400, "Queries ending outside the retention date are invalid")
        interval = given.get("interval")
        wanted = default_interval(end - start) if interval is None else fields.number(interval, "interval") / 1000
        if not _SHORTEST_S <= wanted <= fields.LAST_EPOCH:
            raise invalid_parameter("interval", "expected 1000 or more")
        return QueryWindow(start, end, int(wanted), now)


def _series(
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
        "unit": None,
    }


def _scope(expression: tree.Expression) -> str:
    text = canonical(expression)
    return text[text.find("{") + 1 : text.find("}")] if isinstance(expression, tree.MetricQuery) else "*"


def _by(expression: tree.Expression) -> list[str]:
    return list(dict.fromkeys(key for each in tree.queries(expression) for key in each.by))


def _answered(ask: Any, given: Mapping[str, Any], window: QueryWindow) -> Any:
    try:
        return ask(given, window)
    except NotEvaluatedError as error:
        raise Refusal(400, f"Invalid or unsupported query: {error}") from None


def _attributes(body: Mapping[str, Any], kind: str) -> dict[str, Any]:
    data = fields.mapping(body, "data")
    if data.get("type") != kind:
        raise Refusal(400, f'API input validation failed: Invalid type. Expected "{kind}".')
    return fields.mapping(data, "attributes")


def _queries(given: Mapping[str, Any]) -> dict[str, Mapping[str, Any]]:
    """Return the queries by their names; one without a name is `query1`, `query2`, … by where it stands."""
    queries = fields.items(given, "queries", dict)
    if not 0 < len(queries) <= MOST_QUERIES:
        raise invalid_parameter("queries", f"expected 1 to {MOST_QUERIES}")
    return {str(query.get("name") or f"query{number}"): query for number, query in enumerate(queries, 1)}


def _formulas(given: Mapping[str, Any], queries: Mapping[str, Any]) -> list[tuple[str, Mapping[str, Any]]]:
    """Return the formulas with their limits; each query is one where there are none."""
    if not given.get("formulas"):
        return [(name, {}) for name in queries]
    formulas = fields.items(given, "formulas", dict)
    if len(formulas) > MOST_QUERIES:
        raise Refusal(400, f"more than {MOST_QUERIES} formulas")
    return [(str(fields.text(formula, "formula")), fields.mapping(formula, "limit")) for formula in formulas]


def _limited(values: Mapping[Group, float], limit: Mapping[str, Any]) -> list[Group]:
    """Return the groups in the order of a limit, and no more than it says."""
    descending = limit.get("order", "desc") == "desc"
    groups = sorted(values, key=lambda group: values[group], reverse=descending) if limit else sorted(values)
    count = limit.get("count")
    return groups if count is None else groups[: fields.epoch(count, "count")]


def _tag_values(group: Group, key: str) -> Sequence[str]:
    return [tag.partition(":")[2] for tag in group if tag.partition(":")[0] == key]


def _unit(queries: Mapping[str, Mapping[str, Any]], formula: str) -> list[Any] | None:
    measure = queries.get(formula, {}).get("measure")
    return [_PERCENT, None] if isinstance(measure, str) and measure in PERCENTAGES else None
