"""Routes of the console's API for one trace, services, endpoints and counters."""

from typing import TYPE_CHECKING

import msgspec
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_core.errors import SightlineError
from sightline_investigation.spans.endpoints.analysis import EndpointQuestion
from sightline_local import reads
from sightline_local.api.dora import DEPLOYMENT
from sightline_local.api.responses import ApiError, respond
from sightline_local.web import PREFIX
from sightline_local.web.monitors import count_states
from sightline_local.web.parameters import read_end_s, read_window
from sightline_local.web.slos import SloPages

if TYPE_CHECKING:
    from sightline_local.backend import Backend


def routes(backend: Backend, *, has_demo: bool = False) -> list[Route]:
    """Return the routes."""
    pages = TelemetryPages(backend, has_demo=has_demo)
    return [
        Route(f"{PREFIX}/overview", pages.overview),
        Route(f"{PREFIX}/contents", pages.contents),
        Route(f"{PREFIX}/counters", pages.counters),
        Route(f"{PREFIX}/flush", pages.flush),
        Route(f"{PREFIX}/traces/{{id}}", pages.trace),
        Route(f"{PREFIX}/service", pages.service),
        Route(f"{PREFIX}/neighbours", pages.neighbours),
        Route(f"{PREFIX}/endpoint", pages.endpoint),
        Route(f"{PREFIX}/service-map", pages.service_map),
    ]


class TelemetryPages:
    """The request handlers. Starlette runs those that are not `async` in threads."""

    def __init__(self, backend: Backend, *, has_demo: bool = False) -> None:
        self._backend = backend
        self._has_demo = has_demo
        self._pages = SloPages(backend)

    def overview(self, request: Request) -> Response:
        """Return rate, errors and duration of each service; the SLOs; the number of monitors by state."""
        window = read_window(request)
        store, end_ms = self._backend.store, read_end_s(request, self._backend) * 1000
        page = reads.find_overview(store, end_ms, window)
        slos = self._pages.rows()
        states = count_states(self._backend)
        return respond({**page, "slos": slos, "monitors": states})

    def contents(self, _request: Request) -> Response:
        """Return the time of the newest data, all services, and whether data has arrived since the start."""
        page = reads.find_contents(self._backend.store, self._backend.now_s() * 1000)
        received = any(row["received"] for row in self._backend.intake.counters().values())
        return respond({**page, "received": received, "has_demo": self._has_demo})

    async def counters(self, _request: Request) -> Response:
        """Return what was received, stored and dropped by protocol, and statistics of the store and the evaluator."""
        store = self._backend.store
        failures, last_failure = store.write_failures
        kept = {"lost": store.lost, "failed_writes": failures, "last_failure": last_failure}
        runs = self._backend.runs.as_data()
        intake = self._backend.intake
        warnings = {
            "agent_differences": intake.agent_counts.differences(),
            "rejections": intake.rejections(),
            "hidden_levels": store.hidden_levels.as_data(),
        }
        return respond({"protocols": intake.counters(), "store": kept, "evaluator": runs, **warnings})

    def flush(self, _request: Request) -> Response:
        """Wait until a search finds what has arrived."""
        self._backend.store.flush()
        return respond({})

    def trace(self, request: Request) -> Response:
        """Return one trace with its logs, by full ID or by its low 64 bits in hexadecimal or decimal."""
        text = request.path_params["id"]
        page = reads.find_trace(self._backend.store, text)
        if page is None:
            raise ApiError(404, f"Trace not found: {text[:64]}")
        return respond(page)

    def service(self, request: Request) -> Response:
        """Return one service over time. Its name is a query parameter, since it may contain a slash."""
        name = request.query_params.get("name", "")
        end_ms = read_end_s(request, self._backend) * 1000
        store, window, env = self._backend.store, read_window(request), request.query_params.get("env") or None
        deployments = self._backend.objects.all(DEPLOYMENT)
        return respond(reads.find_service(store, name, end_ms, window, env=env, deployments=deployments))

    def neighbours(self, request: Request) -> Response:
        """Return the calls to and from the service, store or host `name`."""
        name, env = request.query_params.get("name", ""), request.query_params.get("env") or None
        end_ms = read_end_s(request, self._backend) * 1000
        return respond(reads.find_neighbours(self._backend.store, name, end_ms, read_window(request), env))

    def endpoint(self, request: Request) -> Response:
        """Return the `analysis` of the endpoint `name` of a `service`; None if it has no requests."""
        query = request.query_params
        end_ms = read_end_s(request, self._backend) * 1000
        question = EndpointQuestion(
            query.get("service", ""),
            query.get("name", ""),
            end_ms - read_window(request) * 1000,
            end_ms,
            env=query.get("env") or None,
            version=query.get("version") or None,
            baseline=query.get("baseline") or None,
        )
        try:
            analysis = reads.find_endpoint(self._backend.store, question)
        except SightlineError as error:
            raise ApiError(400, f"{error.message}; {error.help}") from None
        return respond({"analysis": msgspec.to_builtins(analysis)})

    def service_map(self, request: Request) -> Response:
        """Return the calls between services."""
        end_ms, env = read_end_s(request, self._backend) * 1000, request.query_params.get("env") or None
        return respond(reads.find_service_map(self._backend.store, end_ms, read_window(request), env))
