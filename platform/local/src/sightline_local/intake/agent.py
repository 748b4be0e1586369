"""The HTTP endpoints of the Datadog Agent that tracers use."""

from collections.abc import Callable
from typing import TYPE_CHECKING

from starlette.requests import Request
from starlette.responses import JSONResponse, PlainTextResponse, Response
from starlette.routing import Route

from sightline_local.intake.bodies import FullError, IntakeError, read_body, run_decoder, wait_for_room
from sightline_local.intake.ddtrace import MEASURED_KINDS, decode_v04, decode_v05
from sightline_local.intake.ddtrace_v1 import decode_v1
from sightline_local.intake.trace_stats import decode_stats
from sightline_local.store import Store
from sightline_local.store.arrow_batches import SpanColumns
from sightline_local.store.peer_tags import PEER_ATTRIBUTES

if TYPE_CHECKING:
    from sightline_local.intake.counters import Counter, Counters

_ANY = ["GET", "HEAD", "POST", "PUT", "DELETE", "PATCH", "OPTIONS"]
DISCARDED = (
    "/telemetry/proxy/",
    "/evp_proxy/v1/",
    "/evp_proxy/v2/",
    "/evp_proxy/v3/",
    "/evp_proxy/v4/",
    "/debugger/v1/input",
    "/debugger/v1/diagnostics",
    "/debugger/v2/input",
    "/symdb/v1/input",
    "/profiling/v1/input",
    "/tracer_flare/v1",
    "/v0.1/pipeline_stats",
)
"""Endpoints whose data is accepted and not stored. Tracers warn, or send to Datadog itself, if they are missing."""
_TRACES = ("/v0.3/traces", "/v0.4/traces", "/v0.5/traces")
_ENDPOINTS = [*_TRACES, "/v0.6/stats", "/v0.7/config", *DISCARDED]
_EVP_HEADERS = [
    "Content-Type",
    "Accept-Encoding",
    "Content-Encoding",
    "User-Agent",
    "DD-CI-PROVIDER-NAME",
    "DD-EVP-ORIGIN",
    "DD-EVP-ORIGIN-VERSION",
]
_FALSE = frozenset({"", "0", "f", "false"})


class Agent:
    """The routes of the trace agent's port."""

    def __init__(self, store: Store, counters: Counters, statsd_port: Callable[[], int]) -> None:
        self._store = store
        self._counters = counters
        self._statsd_port = statsd_port

    def routes(self) -> list[Route]:
        """Return the routes."""
        return [
            Route("/info", self._info, methods=["GET"]),
            Route("/v0.3/traces", self._traces("ddtrace.v0.4", decode_v04), methods=["POST", "PUT"]),
            Route("/v0.4/traces", self._traces("ddtrace.v0.4", decode_v04), methods=["POST", "PUT"]),
            Route("/v0.5/traces", self._traces("ddtrace.v0.5", decode_v05), methods=["POST", "PUT"]),
            Route("/v1.0/traces", self._traces("ddtrace.v1.0", decode_v1), methods=["POST", "PUT"]),
            Route("/v0.6/stats", self._stats, methods=["POST", "PUT"]),
            Route("/v0.7/config", _respond_empty, methods=_ANY),
            *(
                Route(path + "{rest:path}" if path.endswith("/") else path, _respond_accepted, methods=_ANY)
                for path in DISCARDED
            ),
        ]

    async def _info(self, request: Request) -> Response:
        """Describe this agent. https://github.com/DataDog/datadog-agent, `pkg/trace/api/info.go`."""
        return JSONResponse(
            {
                "version": "7.70.0",
                "endpoints": _ENDPOINTS,
                # If true, tracers would drop traces whose log records are kept.
                "client_drop_p0s": False,
                "span_meta_structs": True,
                "long_running_spans": True,
                "span_events": True,
                "evp_proxy_allowed_headers": _EVP_HEADERS,
                "peer_tags": sorted(PEER_ATTRIBUTES),
                "span_kinds_stats_computed": sorted(MEASURED_KINDS),
                "config": {
                    "default_env": "none",
                    "receiver_port": request.scope["server"][1],
                    "statsd_port": self._statsd_port(),
                },
            }
        )

    def _traces(self, protocol: str, decode: Callable[..., SpanColumns]) -> Callable[[Request], object]:
        counter = self._counters[protocol]

        async def traces(request: Request) -> Response:
            try:
                body = await read_body(request)
                is_marked = _has_computed(request, "top-level")
                columns = await run_decoder(lambda: decode(body, is_marked=is_marked), len(body))
                if _has_computed(request, "stats"):
                    columns.measured = [0] * len(columns)
                if len(columns):
                    await wait_for_room(self._store, len(columns))
                    taken = self._store.offer_spans(columns)
                    counter.count(len(columns), taken=taken)
                    if not taken:
                        raise FullError
            except IntakeError as error:
                return _reject(error, counter)
            # Tell the tracer to keep all traces.
            return JSONResponse({"rate_by_service": {"service:,env:": 1.0}})

        return traces

    async def _stats(self, request: Request) -> Response:
        counter = self._counters["ddtrace.stats"]
        try:
            body = await read_body(request)
            groups = await run_decoder(lambda: decode_stats(body), len(body))
            taken = not self._store.metrics.full
            if taken:
                for group in groups:
                    group.add_to(self._store)
            counter.count(len(groups), taken=taken)
            if not taken:
                raise FullError
        except IntakeError as error:
            return _reject(error, counter)
        return JSONResponse({})


def _has_computed(request: Request, what: str) -> bool:
    """Return whether the tracer says that it has done this part of the Agent's work."""
    return request.headers.get(f"datadog-client-computed-{what}", "").lower() not in _FALSE


async def _respond_empty(_: Request) -> Response:
    return JSONResponse({})


async def _respond_accepted(request: Request) -> Response:
    async for _ in request.stream():
        pass  # the client's connection fails if the body is not read
    return JSONResponse({}, status_code=202)


def _reject(error: IntakeError, counter: Counter) -> Response:
    headers = {}
    if isinstance(error, FullError):
        headers["retry-after"] = "1"
    else:
        counter.reject(error.reason)
    return PlainTextResponse(error.reason + "\n", status_code=error.status, headers=headers)
