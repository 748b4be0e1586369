"""`/api/v2/apm/services`: the services that have trace metrics."""

from __future__ import annotations

from typing import TYPE_CHECKING

from starlette.routing import Route

from sightline_local.api.answers import Refusal, answer

if TYPE_CHECKING:
    from starlette.requests import Request
    from starlette.responses import Response

    from sightline_local.backend import Backend


def routes(backend: Backend) -> list[Route]:
    """Return the family's routes."""

    def list_services(request: Request) -> Response:
        env, index = request.query_params.get("filter[env]"), backend.store.index
        if not env:
            raise Refusal(400, "Required parameter 'filter[env]' is missing")
        services = {
            service
            for name in index.names()
            if name.startswith("trace.") and name.endswith(".hits")
            for series in index.find(name)
            if env == "*" or env in series.values.get("env", ())
            for service in series.values.get("service", ())
        }
        attributes = {"services": sorted(services), "metadata": [{"isTraced": True, "isUsm": False}] * len(services)}
        return answer({"data": {"id": "0", "type": "services_list", "attributes": attributes}})

    return [Route("/api/v2/apm/services", list_services, methods=["GET"])]
