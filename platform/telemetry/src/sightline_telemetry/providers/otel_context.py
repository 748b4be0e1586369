"""The context of the OpenTelemetry API, which the modes `otel` and `none` share."""

from collections.abc import Iterator, Mapping
from contextlib import contextmanager

from opentelemetry import trace
from opentelemetry.context import Context, attach, detach, get_current

from sightline_telemetry.ids import SpanIds
from sightline_telemetry.propagation import create_propagator
from sightline_telemetry.tracing import RemoteContext


class OtelContext:
    """The context methods that the tracers of the modes `otel` and `none` share."""

    def __init__(self) -> None:
        self._propagator = create_propagator()

    def inject(self, carrier: dict[str, str]) -> None:
        """Write W3C and Datadog headers."""
        self._propagator.inject(carrier)

    def extract(self, carrier: Mapping[str, str]) -> RemoteContext:
        """Read W3C or Datadog headers."""
        native = self._propagator.extract(dict(carrier), Context())
        context = trace.get_current_span(native).get_span_context()
        return RemoteContext(SpanIds.of(context.trace_id, context.span_id), dict(carrier), native)

    def context(self) -> Context:
        """Return the current context."""
        return get_current()

    @contextmanager
    def use_context(self, context: Context | None) -> Iterator[None]:
        """Run the block in `context`."""
        token = attach(context or Context())
        try:
            yield
        finally:
            detach(token)
