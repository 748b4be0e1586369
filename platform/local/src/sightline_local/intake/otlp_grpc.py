"""Receive OTLP over gRPC, the default transport of OpenTelemetry's distributions.

https://opentelemetry.io/docs/specs/otlp/#otlpgrpc
"""

import asyncio
from collections.abc import Callable
from concurrent.futures import ThreadPoolExecutor
from typing import TYPE_CHECKING, NoReturn

import grpc

from sightline_core.errors import SightlineError
from sightline_local.intake.bodies import MAX_BODY_BYTES, FullError, IntakeError
from sightline_local.intake.otlp_common import PROTOBUF

if TYPE_CHECKING:
    from sightline_local.intake.otlp import Otlp

_SERVICES = {
    "opentelemetry.proto.collector.trace.v1.TraceService": "traces",
    "opentelemetry.proto.collector.metrics.v1.MetricsService": "metrics",
    "opentelemetry.proto.collector.logs.v1.LogsService": "logs",
}
_THREADS = 4
_GRACE_S = 2.0
_OPTIONS = (
    ("grpc.so_reuseport", 0),  # else two backends could share a port, and each would get half of the data
    ("grpc.max_receive_message_length", MAX_BODY_BYTES),
)


def create_otlp_server(create_handler: Callable[[str], Callable[[bytes, grpc.ServicerContext], bytes]]) -> grpc.Server:
    """Return a server without a port, with a handler for each of `traces`, `metrics` and `logs`."""
    server = grpc.server(ThreadPoolExecutor(_THREADS, "otlp-grpc"), options=_OPTIONS)
    for service, signal in _SERVICES.items():
        method: grpc.RpcMethodHandler[bytes, bytes] = grpc.unary_unary_rpc_method_handler(create_handler(signal))
        server.add_generic_rpc_handlers((grpc.method_handlers_generic_handler(service, {"Export": method}),))
    return server


class OtlpGrpc:
    """The gRPC server. Requests are handled by the event loop in which it was created, as those over HTTP."""

    def __init__(self, otlp: Otlp, host: str, port: int) -> None:
        """Listen on a port; 0 selects a free one.

        Raises:
            SightlineError: the port cannot be used.
        """
        self._otlp = otlp
        self._loop = asyncio.get_running_loop()
        self._server = create_otlp_server(self._handler)
        where = f"[{host}]:{port}" if ":" in host else f"{host}:{port}"
        try:
            self.port = self._server.add_insecure_port(where)
        except RuntimeError as error:
            raise SightlineError(
                f"cannot listen on port {port}",
                where=where,
                why="gRPC cannot use it",
                help="use another port with --otlp-grpc-port, or 0 for any free one",
            ) from error
        self._server.start()

    async def stop(self) -> None:
        """Finish the current requests and close the port."""
        await asyncio.to_thread(self._server.stop(_GRACE_S).wait)

    def _handler(self, signal: str) -> Callable[[bytes, grpc.ServicerContext], bytes]:
        def handle(body: bytes, context: grpc.ServicerContext) -> bytes:
            work = asyncio.run_coroutine_threadsafe(self._otlp.receive(signal, body, PROTOBUF), self._loop)
            try:
                return work.result().SerializeToString()
            except IntakeError as error:
                _abort(context, error)

        return handle


def _abort(context: grpc.ServicerContext, error: IntakeError) -> NoReturn:
    # Clients send the data again after UNAVAILABLE, and throw it away after INVALID_ARGUMENT.
    code = grpc.StatusCode.UNAVAILABLE if isinstance(error, FullError) else grpc.StatusCode.INVALID_ARGUMENT
    context.abort(code, error.reason)
