"""Receive OTLP: the requests of both transports, and the endpoints over HTTP.

https://opentelemetry.io/docs/specs/otlp/#otlphttp
"""

import time
from collections.abc import Awaitable, Callable
from typing import TYPE_CHECKING

from google.protobuf.message import Message
from opentelemetry.proto.collector.logs.v1.logs_service_pb2 import (
    ExportLogsPartialSuccess,
    ExportLogsServiceRequest,
    ExportLogsServiceResponse,
)
from opentelemetry.proto.collector.metrics.v1.metrics_service_pb2 import (
    ExportMetricsPartialSuccess,
    ExportMetricsServiceRequest,
    ExportMetricsServiceResponse,
)
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import (
    ExportTracePartialSuccess,
    ExportTraceServiceRequest,
    ExportTraceServiceResponse,
)
from starlette.requests import Request
from starlette.responses import Response
from starlette.routing import Route

from sightline_local.intake.agent_differences import AgentCounts
from sightline_local.intake.bodies import FullError, IntakeError, read_body, run_decoder, wait_for_room
from sightline_local.intake.otlp_common import PROTOBUF, parse, respond, respond_error
from sightline_local.intake.otlp_logs import decode_logs
from sightline_local.intake.otlp_metrics import MetricIntake
from sightline_local.intake.otlp_points import count_points
from sightline_local.intake.otlp_traces import decode_traces
from sightline_local.store import Store

if TYPE_CHECKING:
    from sightline_local.intake.counters import Counter, Counters

type Take = Callable[[bytes, str, Counter], Awaitable[Message]]

_BAD_SPAN = "spans with invalid IDs or timestamps"
_BAD_RECORD = "records with invalid timestamps"


class Otlp:
    """Stores the requests for traces, metrics and logs."""

    def __init__(self, store: Store, counters: Counters) -> None:
        self._store = store
        self._counters = counters
        self.agent_counts = AgentCounts(store.clock)
        self._takes: dict[str, Take] = {"traces": self._traces, "metrics": self._metrics, "logs": self._logs}

    def routes(self) -> list[Route]:
        """Return the routes of the HTTP port."""
        return [Route(f"/v1/{signal}", self._handler(signal), methods=["POST"]) for signal in self._takes]

    async def receive(self, signal: str, body: bytes, content_type: str) -> Message:
        """Store a request and return the response. `signal` is `traces`, `metrics` or `logs`.

        Raises:
            IntakeError: the request is invalid, or the store is full.
        """
        counter = self._counters[f"otlp.{signal}"]
        try:
            return await self._takes[signal](body, content_type, counter)
        except IntakeError as error:
            if not isinstance(error, FullError):
                counter.reject(error.reason)
            raise

    def _handler(self, signal: str) -> Callable[[Request], Awaitable[Response]]:
        async def handle(request: Request) -> Response:
            content_type = request.headers.get("content-type", PROTOBUF).partition(";")[0].strip().lower()
            try:
                body = await read_body(request)
            except IntakeError as error:
                self._counters[f"otlp.{signal}"].reject(error.reason)
                return respond_error(content_type, error)
            try:
                return respond(content_type, await self.receive(signal, body, content_type))
            except IntakeError as error:
                return respond_error(content_type, error)

        return handle

    async def _traces(self, body: bytes, content_type: str, counter: Counter) -> Message:
        columns, refused = await run_decoder(
            lambda: decode_traces(parse(ExportTraceServiceRequest, body, content_type)), len(body)
        )
        await wait_for_room(self._store, len(columns))
        _count(counter, len(columns), taken=self._store.offer_spans(columns))
        counter.reject(_BAD_SPAN, refused)
        if refused:
            return ExportTraceServiceResponse(
                partial_success=ExportTracePartialSuccess(rejected_spans=refused, error_message=_BAD_SPAN)
            )
        return ExportTraceServiceResponse()

    async def _metrics(self, body: bytes, content_type: str, counter: Counter) -> Message:
        request = await run_decoder(lambda: parse(ExportMetricsServiceRequest, body, content_type), len(body))
        if self._store.metrics.full:
            _count(counter, count_points(request), taken=False)
        intake = MetricIntake(self._store, self.agent_counts)
        await run_decoder(lambda: intake.take(request), len(body))
        refused = sum(intake.refused.values())
        _count(counter, intake.stored, taken=True)
        for reason, points in intake.refused.items():
            counter.reject(reason, points)
        if refused:
            return ExportMetricsServiceResponse(
                partial_success=ExportMetricsPartialSuccess(
                    rejected_data_points=refused, error_message="; ".join(intake.refused)
                )
            )
        return ExportMetricsServiceResponse()

    async def _logs(self, body: bytes, content_type: str, counter: Counter) -> Message:
        now = time.time_ns()
        columns, refused = await run_decoder(
            lambda: decode_logs(parse(ExportLogsServiceRequest, body, content_type), now), len(body)
        )
        await wait_for_room(self._store, len(columns))
        _count(counter, len(columns), taken=self._store.offer_logs(columns))
        counter.reject(_BAD_RECORD, refused)
        if refused:
            return ExportLogsServiceResponse(
                partial_success=ExportLogsPartialSuccess(rejected_log_records=refused, error_message=_BAD_RECORD)
            )
        return ExportLogsServiceResponse()


def _count(counter: Counter, items: int, *, taken: bool) -> None:
    counter.count(items, taken=taken)
    if not taken:
        raise FullError
