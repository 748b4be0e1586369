"""`/api/v2/apm/services` and `/api/v1/service_dependencies`: the traced services, and who calls whom.

The latter is not in Datadog's specification: https://docs.datadoghq.com/api/latest/service-dependencies/.
"""

from typing import TYPE_CHECKING

from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_datadog.names import normalize_tag_value
from sightline_local.api.fields import MAX_EPOCH
from sightline_local.api.responses import ApiError, read_int, respond

if TYPE_CHECKING:
    from sightline_local.backend import Backend

_CALLS = """
WITH seen AS NOT MATERIALIZED (
    SELECT trace_lo, span_id, parent_id, service, entry, coalesce(nullif(env, ''), 'none') AS env
    FROM spans WHERE start_ns >= ? AND start_ns < ?
)
SELECT DISTINCT callee.env, callee.service, caller.service FROM seen callee LEFT JOIN seen caller
ON caller.trace_lo = callee.trace_lo AND caller.span_id = callee.parent_id AND caller.env = callee.env
WHERE callee.entry OR callee.service <> caller.service ORDER BY ALL
"""


def routes(backend: Backend) -> list[Route]:
    """Return the routes."""

    def list_services(request: Request) -> Response:
        env, index = request.query_params.get("filter[env]"), backend.store.index
        if not env:
            raise ApiError(400, "Required parameter 'filter[env]' is missing")
        services = {
            service
            for name in index.names()
            if name.startswith("trace.") and name.endswith(".hits")
            for series in index.find(name)
            if env == "*" or env in series.values.get("env", ())
            for service in series.values.get("service", ())
        }
        attributes = {"services": sorted(services), "metadata": [{"isTraced": True, "isUsm": False}] * len(services)}
        return respond({"data": {"id": "0", "type": "services_list", "attributes": attributes}})

    def list_dependencies(request: Request) -> Response:
        if not (wanted := request.query_params.get("env")):
            raise ApiError(400, "Required parameter 'env' is missing")
        if request.query_params.get("primary_tag"):
            raise ApiError(400, "The parameter 'primary_tag' is not supported here")
        end = read_int(request, "end", backend.now_s(), maximum=MAX_EPOCH)
        start = read_int(request, "start", max(end - 3600, 0), maximum=MAX_EPOCH)
        found: dict[str, dict[str, list[str]]] = {}
        for env, callee, caller in backend.store.rows(_CALLS, (start * 10**9, end * 10**9)):
            if normalize_tag_value(env) == wanted:
                found.setdefault(callee, {"calls": []})
                if caller not in {None, callee}:
                    found.setdefault(caller, {"calls": []})["calls"].append(callee)
        return respond(found)

    return [
        Route("/api/v2/apm/services", list_services, methods=["GET"]),
        Route("/api/v1/service_dependencies", list_dependencies, methods=["GET"]),
    ]
