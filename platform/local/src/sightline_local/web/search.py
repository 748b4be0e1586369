"""Routes of the console's API that search traces and logs."""

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_local.api.responses import invalid_parameter, read_int, respond
from sightline_local.intake.ids import parse_trace_id
from sightline_local.reads.logs import LogFilter, find_log_facets, find_logs
from sightline_local.reads.traces import TraceFilter, find_spans, find_trace_facets, find_traces
from sightline_local.search.conditions import SearchError, read_search
from sightline_local.web import PREFIX
from sightline_local.web.parameters import match_cursor, read_cursor, read_duration, read_flag, read_ms, read_sort

if TYPE_CHECKING:
    from sightline_local.backend import Backend


def routes(backend: Backend) -> list[Route]:
    """Return the routes. An invalid search is refused, unless its text is found: then the answer has `invalid`."""

    def route(path: str, read: Callable[[Request], Any], find: Callable[..., dict[str, Any]], rows: str) -> Route:
        def search(request: Request) -> Response:
            wanted = read(request)
            result = find(backend.store, wanted)
            try:
                read_search(wanted.q or "")
            except SearchError as error:
                result["invalid"] = {"message": str(error), "start": error.start, "end": error.end}
                if not result[rows]:
                    return respond({"errors": [str(error)], "invalid": result["invalid"]}, 400)
            return respond(result)

        return Route(PREFIX + path, search)

    return [
        route("/traces", _read_trace_filter, find_traces, "traces"),
        route("/spans", _read_trace_filter, find_spans, "spans"),
        route("/logs", _read_log_filter, find_logs, "logs"),
        route("/facets/traces", _read_trace_filter, find_trace_facets, "facets"),
        route("/facets/logs", _read_log_filter, find_log_facets, "facets"),
    ]


def _read_trace_filter(request: Request) -> TraceFilter:
    query = request.query_params
    return TraceFilter(
        env=query.get("env") or None,
        service=query.get("service") or None,
        error=read_flag(request, "error"),
        status=query.get("status") or None,
        route=query.get("route") or None,
        q=query.get("q") or None,
        from_ms=read_ms(request, "from"),
        to_ms=read_ms(request, "to"),
        min_ms=read_duration(request, "min_ms"),
        traffic=query.get("traffic") or None,
        sort=read_sort(request),
        after=read_cursor(request),
        limit=read_int(request, "limit", 50, maximum=1000),
    )


def _read_log_filter(request: Request) -> LogFilter:
    query = request.query_params
    trace_id = query.get("trace_id") or None
    if trace_id is not None and parse_trace_id(trace_id) is None:
        raise invalid_parameter("trace_id")
    before = match_cursor(request, r"([0-9]{1,19})(?:_([0-9]{1,18}))?", "before")
    return LogFilter(
        q=query.get("q") or None,
        env=query.get("env") or None,
        service=query.get("service") or None,
        level=query.get("level") or None,
        trace_id=trace_id,
        from_ms=read_ms(request, "from"),
        to_ms=read_ms(request, "to"),
        before_ns=min(int(before[1]), 2**63 - 1) if before else None,
        before_row=int(before[2] or 0) if before else 0,
        limit=read_int(request, "limit", 100, maximum=1000),
    )
