"""Mode `otel`: the OpenTelemetry SDK and its instrumentations, with stable semantic conventions and OTLP/HTTP."""

import os
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from contextvars import ContextVar
from functools import cache, partial
from typing import TYPE_CHECKING, Any

from opentelemetry import context as otel_context
from opentelemetry import trace
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.instrumentation.utils import is_instrumentation_enabled, suppress_instrumentation
from opentelemetry.metrics import NoOpMeterProvider, get_meter_provider
from opentelemetry.sdk.resources import Resource
from opentelemetry.sdk.trace import ReadableSpan, SpanProcessor, TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor, SpanExporter, SpanExportResult
from opentelemetry.trace import Link, Span, SpanKind, Status, StatusCode

from sightline_telemetry import _uwsgi
from sightline_telemetry._compatibility import get_instrumentor, tolerate
from sightline_telemetry.frameworks.patches import around
from sightline_telemetry.ids import SpanIds
from sightline_telemetry.logs import get_logger
from sightline_telemetry.propagation import OtelContext, choose_global_propagator
from sightline_telemetry.providers.call_names import CallNames
from sightline_telemetry.providers.otel_scrub import OwnProcessors, ScrubbingExporter
from sightline_telemetry.request import current_request
from sightline_telemetry.routes import from_template
from sightline_telemetry.settings import Settings
from sightline_telemetry.shutdown import run_together
from sightline_telemetry.signals import METHODS
from sightline_telemetry.span_values import to_attribute, to_text
from sightline_telemetry.tracing import Attributes, AttributeValue, Kind, RemoteContext, Step

if TYPE_CHECKING:
    from flask import Flask
    from sqlalchemy import Engine

_KINDS: dict[Kind, SpanKind] = {
    "internal": SpanKind.INTERNAL,
    "server": SpanKind.SERVER,
    "client": SpanKind.CLIENT,
    "producer": SpanKind.PRODUCER,
    "consumer": SpanKind.CONSUMER,
}
_hides_only_pings = ContextVar("sightline_hides_only_pings", default=False)
"""Whether instrumentations are suppressed only because an engine takes a connection from its pool."""


def resource(settings: Settings, instance: str) -> Resource:
    """Return the resource; it has the environment under the old and the new attribute name, for older receivers."""
    attributes = {
        **dict(settings.tags),
        "service.name": settings.service,
        "service.version": settings.version,
        "deployment.environment": settings.env,
        "deployment.environment.name": settings.env,
    }
    if instance:
        attributes["service.instance.id"] = instance
    return Resource.create(attributes)


def _list_disabled_instrumentations() -> set[str]:
    listed = os.environ.get("OTEL_PYTHON_DISABLED_INSTRUMENTATIONS", "")
    return set(listed.replace("-", "_").replace(",", " ").split())


def _is_same_step(parent: Span, library: str) -> bool:
    """Whether an instrumentation that the program has started, such as SQLAlchemy's, has a span for the step."""
    scope = getattr(parent, "instrumentation_scope", None)
    if scope is None or not scope.name.startswith("opentelemetry.instrumentation."):
        return False
    return getattr(parent, "name", None) in {"connect", f"{library}.render"}


def _set_span_name(span: Span, environ: Mapping[str, object]) -> None:
    import flask

    # The instrumentation would name requests without a route by their path: unlimited names, set by the client.
    rule = flask.request.url_rule
    method = str(environ["REQUEST_METHOD"])
    known = method if method in METHODS else "HTTP"
    span.update_name(f"{known} {from_template(rule.rule)}" if rule is not None else known)


@contextmanager
def _without_excluded_urls(instrumentation: Any) -> Iterator[None]:
    """Give an app no list of excluded URLs, which our middleware has. Even an empty one costs a tenth of a request."""
    parse = instrumentation.parse_excluded_urls
    instrumentation.parse_excluded_urls = lambda _: None
    try:
        yield
    finally:
        instrumentation.parse_excluded_urls = parse


class _Handle:
    __slots__ = ("_span",)

    def __init__(self, span: Span) -> None:
        self._span = span

    @property
    def ids(self) -> SpanIds | None:
        context = self._span.get_span_context()
        return SpanIds.of(context.trace_id, context.span_id)

    def set_attribute(self, key: str, value: AttributeValue) -> None:
        key = to_text(key)
        self._span.set_attribute(key, to_attribute(key, value))

    def record_error(self, error: BaseException) -> None:
        try:
            self._span.record_exception(error)
        except Exception:  # noqa: BLE001 - its `__str__` has failed, which must not replace the program's error
            self._span.add_event("exception", {"exception.type": type(error).__qualname__})
        self._span.set_attribute("error.type", type(error).__qualname__)
        self._span.set_status(Status(StatusCode.ERROR, to_text(error)))


class _ProcessExporter(SpanExporter):
    """Gives each process its own exporter: a forked child would write into the open connection of its parent."""

    def __init__(self, create: Callable[[], SpanExporter]) -> None:
        self._create = create
        self._exporter = create()
        self._owner_pid = os.getpid()

    def export(self, spans: Sequence[ReadableSpan]) -> SpanExportResult:
        """Export the spans by the exporter of this process."""
        if self._owner_pid != os.getpid():
            self._exporter = self._create()
            self._owner_pid = os.getpid()
        return self._exporter.export(spans)

    def shutdown(self) -> None:
        """Stop the exporter."""
        self._exporter.shutdown()

    def force_flush(self, timeout_millis: int = 30_000) -> bool:
        """Flush the exporter."""
        return self._exporter.force_flush(timeout_millis)


class _Processor(BatchSpanProcessor):
    """The SDK's processor with a time limit for `shutdown`, which otherwise waits 30 s for an unavailable receiver."""

    timeout_s = 3.0

    def shutdown(self) -> None:
        """Export the spans within the time limit and stop."""
        self._batch_processor.shutdown(int(self.timeout_s * 1000))


@cache
def _warn_of_second_histogram() -> None:
    help_ = "filter queries by the tag `traffic`, which only Sightline's has"
    get_logger(__name__).warning("OpenTelemetry records http.server.request.duration, too", help=help_)


def _take_over(span: Span) -> _Handle:
    """Return a server span of the program's own setup, whose histogram has our name with the stable conventions."""
    if "http.request.method" in getattr(span, "attributes", ()) and hasattr(get_meter_provider(), "shutdown"):
        _warn_of_second_histogram()  # neither can be dropped: monitors may use the one, and SLOs need the other
    return _Handle(span)


class _Adopter(SpanProcessor):
    """Tells requests their spans, if the program's own provider opens them, as under `opentelemetry-instrument`."""

    def on_start(self, span: Any, parent_context: Any = None) -> None:
        """Hand a server span to the current request."""
        del parent_context
        if span.kind is SpanKind.SERVER and (request := current_request()):
            request.take_server_span(_take_over(span))

    def force_flush(self, timeout_millis: int = 0) -> bool:
        """Return True, or the provider would skip the processors after this one."""
        del timeout_millis
        return True


class OtelTracing(OtelContext):
    """Creates spans by the OpenTelemetry SDK and exports them over OTLP/HTTP."""

    library = "opentelemetry"

    def __init__(self, settings: Settings, instance: str) -> None:
        # The instrumentations read this variable once, when the first of them starts.
        os.environ.setdefault("OTEL_SEMCONV_STABILITY_OPT_IN", "http,database")
        processors = OwnProcessors()  # type: ignore[no-untyped-call]  # the SDK leaves its base untyped
        self._provider = TracerProvider(
            resource=resource(settings, instance), shutdown_on_exit=False, active_span_processor=processors
        )
        self._processor: _Processor | None = None
        _uwsgi.run_in_worker(partial(self._start_export, settings))
        self._tracer = self._provider.get_tracer("sightline_telemetry")
        self._propagator = choose_global_propagator()
        self._no_metrics = NoOpMeterProvider()
        self._providers: dict[str, Any] = {"tracer_provider": self._provider, "meter_provider": self._no_metrics}
        self._disabled = _list_disabled_instrumentations()
        self._instrument_libraries()
        if isinstance(theirs := trace.get_tracer_provider(), TracerProvider):
            theirs.add_span_processor(_Adopter())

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
        """Run the block in a span; an exception marks the span as failed."""
        base = parent.native if parent is not None and parent.ids is not None else None
        with self._tracer.start_as_current_span(
            to_text(name),
            context=base,
            kind=_KINDS[kind],
            attributes={to_text(key): to_attribute(to_text(key), value) for key, value in (attributes or {}).items()},
            links=[Link(trace.get_current_span(link.native).get_span_context()) for link in links if link.ids],
            record_exception=False,
            set_status_on_exception=False,
        ) as span:
            handle = _Handle(span)
            try:
                yield handle
            except Exception as error:
                handle.record_error(error)
                raise

    def wants_step(self, library: str) -> bool:
        """Whether a step needs a span."""
        parent = trace.get_current_span()
        if not parent.is_recording() or not self._disabled.isdisjoint({"*", library}):
            return False
        return (is_instrumentation_enabled() or _hides_only_pings.get()) and not _is_same_step(parent, library)

    @contextmanager
    def step(self, step: Step) -> Iterator[None]:
        """Run the block in a span. A template's has the attribute from which Datadog takes the resource."""
        span = self._tracer.start_span(step.name, kind=_KINDS[step.kind])
        token = otel_context.attach(trace.set_span_in_context(span))
        try:
            yield
        except Exception as error:
            if step.shows_errors:
                _Handle(span).record_error(error)
            else:
                span.set_attribute("error.type", type(error).__qualname__)
                span.set_status(StatusCode.ERROR)
            raise
        finally:
            otel_context.detach(token)
            if step.template:
                step.attributes["resource.name"] = step.template
            span.set_attributes(step.attributes)
            span.end()

    def current(self) -> _Handle | None:
        """Return the current span, local or remote."""
        span = trace.get_current_span()
        return _Handle(span) if span.get_span_context().is_valid else None

    def entry(self) -> _Handle | None:
        """Return the current span; called at the start of a request, when there is only one."""
        return self.current()

    @contextmanager
    def suppress_tracing(self) -> Iterator[None]:
        """Disable the instrumentations in the block, such as for the SQL of health checks."""
        with suppress_instrumentation():
            yield

    def instrument_flask(self, app: Flask) -> None:
        """Trace requests by the Flask instrumentation, without its metrics: `request` records our own."""
        from opentelemetry.instrumentation import flask

        with _without_excluded_urls(flask):
            flask.FlaskInstrumentor.instrument_app(  # type: ignore[no-untyped-call]  # contrib leaves it untyped
                app, request_hook=_set_span_name, excluded_urls="", enable_commenter=False, **self._providers
            )

    def wrap_wsgi(self, app: Any) -> Any:
        """Trace requests by the WSGI instrumentation."""
        from opentelemetry.instrumentation.wsgi import OpenTelemetryMiddleware

        return OpenTelemetryMiddleware(app, **self._providers)

    def wrap_asgi(self, app: Any) -> Any:
        """Trace requests by the ASGI instrumentation, without its span for each message."""
        from opentelemetry.instrumentation.asgi import OpenTelemetryMiddleware

        return OpenTelemetryMiddleware(app, exclude_spans=["receive", "send"], **self._providers)

    def server_span(self) -> _Handle | None:
        """Return the current span if it is a server's, or not sampled: then it has no kind."""
        span = trace.get_current_span()
        context, kind = span.get_span_context(), getattr(span, "kind", SpanKind.SERVER)
        return _take_over(span) if context.is_valid and not context.is_remote and kind is SpanKind.SERVER else None

    def rename(self, span: _Handle, name: str) -> None:
        """Set the name of the span."""
        span._span.update_name(name)  # noqa: SLF001 - a class of this module

    def instrument_celery(self) -> None:
        """Trace tasks by the Celery instrumentation."""
        from opentelemetry.instrumentation.celery import CeleryInstrumentor

        self._instrument(CeleryInstrumentor)

    def instrument_engine(self, engine: Engine) -> None:
        """Trace the statements of an engine by the tracer class of the SQLAlchemy instrumentation.

        Its `instrument()` refuses SQLAlchemy 2.1, although it works, and adds a span to every `connect()`.
        """
        from sightline_telemetry.providers.otel_sql import SummaryTracer

        usage = self._no_metrics.get_meter("sightline_telemetry").create_up_down_counter("db.client.connections.usage")
        tracer = self._provider.get_tracer("sightline_telemetry.sqlalchemy")
        SummaryTracer(tracer, engine, usage)  # type: ignore[no-untyped-call]  # contrib leaves its base untyped

        @around(engine, "raw_connection")
        def connect(original: Any) -> Any:
            # The pool's pings would have spans of the driver.
            with _hides_only_pings.set(is_instrumentation_enabled()), suppress_instrumentation():
                return original()

    def add_propagation_headers(self, headers: dict[str, str]) -> None:
        """Do nothing: the urllib3 instrumentation writes the headers."""

    def flush(self, timeout_s: float) -> None:
        """Export the buffered spans."""
        for provider in (self._provider, trace.get_tracer_provider()):
            if isinstance(provider, TracerProvider):
                provider.force_flush(int(timeout_s * 1000))

    def shutdown(self, timeout_s: float) -> None:
        """Export the buffered spans and stop."""
        # No flush before it: the SDK's has no time limit, and `shutdown` exports the remaining spans.
        if self._processor is not None:
            self._processor.timeout_s = timeout_s
        parts: list[Callable[[], object]] = [self._provider.shutdown]
        if isinstance(theirs := trace.get_tracer_provider(), TracerProvider):  # it has the parents of our spans
            parts.append(theirs.force_flush)
        run_together(parts, timeout_s)

    def _start_export(self, settings: Settings) -> None:
        exporter = _ProcessExporter(partial(OTLPSpanExporter, endpoint=settings.traces_endpoint, timeout=5))
        self._processor = _Processor(ScrubbingExporter(exporter))
        self._provider.add_span_processor(self._processor)

    def _instrument_libraries(self) -> None:
        from opentelemetry.instrumentation.urllib3 import URLLib3Instrumentor

        calls = CallNames()

        def name_call(span: Span, _pool: object, request: Any) -> None:
            # The span's name stays the method, as OpenTelemetry's conventions require; Datadog prefers this attribute.
            span.set_attribute("resource.name", calls.name(request.method, request.url))

        self._instrument(URLLib3Instrumentor, request_hook=name_call)
        with tolerate("opentelemetry-api", "spans of clients or of OpenTelemetry's API are not sent"):
            from sightline_telemetry.providers import _otel_api, _otel_clients

            _otel_clients.install(self._provider, calls, self._disabled)
            _otel_api.set_default_tracer(
                cache(lambda *scope: _otel_api.TracerWrapper(self._provider.get_tracer(*scope)))
            )

    def _instrument(self, instrumentor: Any, **options: Any) -> None:
        instance = get_instrumentor(instrumentor)
        if not instance.is_instrumented_by_opentelemetry:
            instance.instrument(**self._providers, **options)
