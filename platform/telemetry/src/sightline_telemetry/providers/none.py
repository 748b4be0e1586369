"""Mode `none`: no spans are recorded, but trace context is propagated and logged.

Requests keep the caller's IDs, so that no parent is missing in the caller's trace; without a caller new IDs are
generated. Uses non-recording spans of the OpenTelemetry API, without the SDK.
"""

from collections.abc import Iterator, Sequence
from contextlib import AbstractContextManager, ExitStack, contextmanager, nullcontext
from typing import TYPE_CHECKING, Any

from opentelemetry import context as otel_context
from opentelemetry import trace
from opentelemetry.trace import NonRecordingSpan, SpanContext, TraceFlags

from sightline_telemetry.ids import SpanIds, new_span_id, new_trace_id
from sightline_telemetry.propagation import CONTEXT_KEYS, OtelContext
from sightline_telemetry.tracing import Attributes, AttributeValue, Kind, RemoteContext, Step
from sightline_telemetry.wsgi import Body

if TYPE_CHECKING:
    from flask import Flask
    from sqlalchemy import Engine


class _Handle:
    __slots__ = ("ids",)

    def __init__(self, ids: SpanIds | None) -> None:
        self.ids = ids

    def set_attribute(self, key: str, value: AttributeValue) -> None:
        """Do nothing."""

    def record_error(self, error: BaseException) -> None:
        """Do nothing."""


class NoTracing(OtelContext):
    """Propagates IDs without recording spans."""

    library = ""

    @contextmanager
    def span(
        self,
        name: str,
        *,
        kind: Kind = "internal",
        attributes: Attributes | None = None,
        parent: RemoteContext | None = None,
        links: Sequence[RemoteContext] = (),
    ) -> Iterator[_Handle]:
        """Run the block with the IDs of the parent, or new ones if there is none."""
        del name, kind, attributes, links
        base = parent.native if parent is not None and parent.ids is not None else None
        context = trace.get_current_span(base).get_span_context()
        if not context.is_valid:
            context = SpanContext(
                trace_id=new_trace_id(),
                span_id=new_span_id(),
                is_remote=False,
                # Services that we call should still record their spans.
                trace_flags=TraceFlags(TraceFlags.SAMPLED),
            )
        token = otel_context.attach(trace.set_span_in_context(NonRecordingSpan(context), base))
        try:
            yield _Handle(SpanIds.of(context.trace_id, context.span_id))
        finally:
            otel_context.detach(token)

    def wants_step(self, library: str) -> bool:
        """Return False."""
        del library
        return False

    def step(self, step: Step) -> AbstractContextManager[None]:
        """Do nothing."""
        del step
        return nullcontext()

    def current(self) -> _Handle | None:
        """Return the current IDs, if any."""
        context = trace.get_current_span().get_span_context()
        ids = SpanIds.of(context.trace_id, context.span_id)
        return _Handle(ids) if ids else None

    def entry(self) -> _Handle | None:
        """Return the current IDs; called at the start of a request, when there is only one span."""
        return self.current()

    def suppress_tracing(self) -> AbstractContextManager[None]:
        """Do nothing."""
        return nullcontext()

    def instrument_flask(self, app: Flask) -> None:
        """Set the IDs of every request."""
        app.wsgi_app = self.wrap_wsgi(app.wsgi_app)  # type: ignore[method-assign]  # as Flask documents it

    def wrap_wsgi(self, app: Any) -> Any:
        """Set the IDs of every request until its response is closed."""
        keys = {f"HTTP_{key.upper().replace('-', '_')}": key for key in {*CONTEXT_KEYS, *self._propagator.fields}}

        def traced(environ: Any, start_response: Any) -> Body:
            carrier = {key: environ[wsgi] for wsgi, key in keys.items() if wsgi in environ}
            with ExitStack() as stack:
                stack.enter_context(self.span("request", parent=self.extract(carrier)))
                return Body(app(environ, start_response), stack.pop_all().close)

        return traced

    def wrap_asgi(self, app: Any) -> Any:
        """Set the IDs of every request."""

        async def traced(scope: Any, receive: Any, send: Any) -> None:
            carrier = {key.decode("latin-1"): value.decode("latin-1") for key, value in scope.get("headers", ())}
            with self.span("request", parent=self.extract(carrier)):
                await app(scope, receive, send)

        return traced

    def server_span(self) -> None:
        """Return None."""

    def rename(self, span: Any, name: str) -> None:
        """Do nothing."""

    def instrument_celery(self) -> None:
        """Do nothing."""

    def instrument_engine(self, engine: Engine) -> None:
        """Do nothing."""

    def add_propagation_headers(self, headers: dict[str, str]) -> None:
        """Write the headers, which no instrumentation adds in this mode."""
        self.inject(headers)

    def flush(self, timeout_s: float) -> None:
        """Do nothing."""

    def shutdown(self, timeout_s: float) -> None:
        """Do nothing."""
