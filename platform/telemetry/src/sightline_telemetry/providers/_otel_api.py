"""Records the spans that a program opens by OpenTelemetry's API, for as long as it has no provider of its own.

The global provider is left unset. It can be set only once, so the program's later call would be refused. And FastAPI
would start its built-in telemetry, which renames the spans of requests.
"""

from collections.abc import Callable, Iterator
from contextlib import AbstractContextManager, nullcontext
from typing import Any

from opentelemetry import trace
from opentelemetry.trace import Span, SpanKind, Tracer
from opentelemetry.util._decorator import _agnosticcontextmanager

from sightline_telemetry import request_scope
from sightline_telemetry.request import current_request

_POSITIONAL = ("context", "kind", "attributes", "links", "start_time", "record_exception", "set_status_on_exception")


class TracerWrapper(Tracer):
    """Starts spans by another tracer, but none in a health check, and no second server span in a request."""

    def __init__(self, inner: Tracer) -> None:
        self._inner = inner

    def start_span(self, name: str, *args: Any, **options: Any) -> Span:
        """Start a span."""
        options.update(zip(_POSITIONAL, args, strict=False))
        if request_scope.in_health_check():
            return trace.INVALID_SPAN
        if options.get("kind") is SpanKind.SERVER and (request := current_request()) and request.entry is not None:
            options |= {"kind": SpanKind.INTERNAL, "context": None}
        return self._start(name, options)

    @_agnosticcontextmanager
    def start_as_current_span(self, name: str, *args: Any, **options: Any) -> Iterator[Span]:
        """Run the block in a span."""
        options.update(zip((*_POSITIONAL, "end_on_exit"), args, strict=False))
        end_on_exit = options.pop("end_on_exit", True)
        span = self.start_span(name, **options)
        on_errors = {key: options[key] for key in ("record_exception", "set_status_on_exception") if key in options}
        with self._activate(span), trace.use_span(span, end_on_exit=end_on_exit, **on_errors):
            yield span

    def _start(self, name: str, options: dict[str, Any]) -> Span:
        return self._inner.start_span(name, **options)

    def _activate(self, span: Span) -> AbstractContextManager[None]:
        del span
        return nullcontext()


def set_default_tracer(get_tracer: Callable[[str, str | None], Tracer]) -> None:
    """Use `get_tracer(name, version)` where the API would discard spans, also for tracers that exist already."""
    current = vars(trace.ProxyTracer)["_tracer"].fget
    original = getattr(current, "original", current)

    def choose(proxy: Any) -> Any:
        if not isinstance(trace.get_tracer_provider(), trace.ProxyTracerProvider):
            return original(proxy)
        fields = vars(proxy)
        return get_tracer(fields.get("_instrumenting_module_name", ""), fields.get("_instrumenting_library_version"))

    vars(choose)["original"] = original
    trace.ProxyTracer._tracer = property(choose)  # type: ignore[assignment,method-assign]  # noqa: SLF001 - no public way
