"""Mode `ddtrace`: Datadog's tracer with its integrations of Flask, databases and HTTP clients.

ddtrace reads its configuration from environment variables on import, so they are set before. Service, environment and
version are those of all other telemetry; other variables that are set already are kept.
"""

import logging
import os
import sys
from collections.abc import Callable, Iterator, Mapping, MutableMapping, Sequence
from contextlib import contextmanager
from typing import TYPE_CHECKING, Any

from wrapt import register_post_import_hook

from sightline_telemetry import _uwsgi, request_scope
from sightline_telemetry._compatibility import tolerate
from sightline_telemetry.ids import SpanIds
from sightline_telemetry.providers import _ddtrace_clients as clients
from sightline_telemetry.providers import ddtrace_cleanup
from sightline_telemetry.request import current_request
from sightline_telemetry.settings import Settings
from sightline_telemetry.shutdown import run_limited
from sightline_telemetry.span_values import to_attribute, to_text
from sightline_telemetry.tracing import TEMPLATE_LIBRARIES, Attributes, AttributeValue, Kind, RemoteContext, Step

if TYPE_CHECKING:
    from flask import Flask
    from sqlalchemy import Engine

# The tags of ddtrace's own client spans, by OpenTelemetry's attribute.
_CLIENT_TAGS = {
    "db.system.name": ("db.system",),
    "db.namespace": ("db.name",),
    "server.address": ("server.address", "out.host"),
    "server.port": ("server.port", "network.destination.port"),
}


def identity(settings: Settings) -> dict[str, str]:
    """Return the DD_* variables that must agree with metrics and logs: whose traces these are, and their receiver."""
    return {
        "DD_SERVICE": settings.service,
        "DD_ENV": settings.env,
        "DD_VERSION": settings.version,
        # The comma at the end makes commas the separators, so that values may have spaces.
        "DD_TAGS": "".join(f"{key}:{value.replace(',', '_')}," for key, value in settings.tags),
        "DD_TRACE_AGENT_URL": settings.agent_url,
    }


def environment(settings: Settings) -> dict[str, str]:
    """Return all DD_* variables, with the features off that the services do not use."""
    return {
        **identity(settings),
        "DD_TRACE_128_BIT_TRACEID_GENERATION_ENABLED": "true",
        # Client spans get the service's name, not "urllib3" or "sqlite".
        "DD_TRACE_REMOVE_INTEGRATION_SERVICE_NAMES_ENABLED": "true",
        # With client-side stats, an agent with `client_drop_p0s` makes the tracer drop unsampled traces, and their logs
        # have no trace: measured, only 4,240 of 12,000 lines had one.
        "DD_TRACE_STATS_COMPUTATION_ENABLED": "false",
        "DD_LOGS_INJECTION": "false",  # our own processor adds the IDs, in one format
        "DD_INSTRUMENTATION_TELEMETRY_ENABLED": "false",
        "DD_REMOTE_CONFIGURATION_ENABLED": "false",
        "DD_TRACE_STARTUP_LOGS": "false",
        "DD_TRACE_LOG_STREAM_HANDLER": "false",  # a second copy of its logs on stderr, not in JSON
        "DD_CODE_ORIGIN_FOR_SPANS_ENABLED": "false",
        "DD_APPSEC_ENABLED": "false",
        "DD_APPSEC_SCA_ENABLED": "false",
        "DD_IAST_ENABLED": "false",
        "DD_API_SECURITY_ENABLED": "false",
        "DD_PROFILING_ENABLED": "false",
        "DD_RUNTIME_METRICS_ENABLED": "false",
        "DD_DYNAMIC_INSTRUMENTATION_ENABLED": "false",
        "DD_CRASHTRACKING_ENABLED": "false",
        "DD_TRACE_OTEL_ENABLED": "false",
        "DD_EXPERIMENTAL_PROPAGATE_PROCESS_TAGS_ENABLED": "false",  # adds file system paths to root spans
    }


def prepare(settings: Settings, environ: MutableMapping[str, str] = os.environ) -> None:
    """Set the variables; call it before ddtrace is imported."""
    environ.update({**environment(settings), **environ, **identity(settings)})


def is_worth_logging(record: logging.LogRecord) -> bool:
    """False for ddtrace's warning when two threads end their first traces at once, and one has started the writer."""
    return record.msg != "failed to start writer service"


class _Handle:
    __slots__ = ("_span",)

    def __init__(self, span: Any) -> None:
        self._span = span

    @property
    def ids(self) -> SpanIds | None:
        return SpanIds.of(self._span.trace_id, self._span.span_id)

    def set_attribute(self, key: str, value: AttributeValue) -> None:
        key = to_text(key)
        tag = to_attribute(key, value)
        # ddtrace sends numbers as floats, in which a long ID would lose its last digits.
        if isinstance(tag, bool) or (isinstance(tag, int) and abs(tag) > 2**53):
            tag = str(tag).lower()
        self._span.set_tag(key, tag)

    def record_error(self, error: BaseException) -> None:
        if getattr(error, "__traceback__", None) is None:  # it was never raised, and ddtrace would ignore it
            self._span.error = 1
            name = f"{type(error).__module__}.{type(error).__name__}"
            self._span.set_tags({"error.type": name, "error.message": to_text(error)})
        else:
            self._span.set_exc_info(type(error), error, error.__traceback__)


def _adopt(span: Any) -> None:
    if span.span_type == "web" and (request := current_request()):
        request.take_server_span(_Handle(span))


def _find_ended_entry() -> Any:
    """Return the context of the request's span, which ddtrace forgets at its end although work may go on."""
    scope = request_scope.current()
    if scope is None or not isinstance(scope.entry, _Handle) or clients.suppressed.get():
        return None
    return scope.entry._span.context  # noqa: SLF001 - a class of this module


class DdTracing:
    """Creates spans by ddtrace."""

    library = "ddtrace"

    def __init__(self, settings: Settings) -> None:
        imported = "ddtrace" in sys.modules
        prepare(settings)
        import ddtrace
        from ddtrace.propagation.http import HTTPPropagator
        from ddtrace.trace import tracer

        from sightline_telemetry.providers.ddtrace_scrub import ShapingFilter

        with tolerate("ddtrace", "spans of a graceful shutdown may be lost"):
            ddtrace_cleanup.remove_exit_handlers()
        logging.getLogger("ddtrace.internal.writer.writer").addFilter(is_worth_logging)
        self._settings = settings
        self._was_imported = imported
        self._process = os.getpid()
        self._tracer = tracer
        self._http = HTTPPropagator
        if imported:  # such as by `ddtrace-run`: it has read other variables
            ddtrace.config.service = settings.service
            ddtrace.config.env = settings.env
            ddtrace.config.version = settings.version
            tracer.set_tags(dict(settings.tags))
        ShapingFilter().install(tracer, keep_others=imported)
        with tolerate("ddtrace", "health checks may be traced, and spans may lack the kind of traffic"):
            from ddtrace.internal import core

            core.on("trace.span_start", _adopt)
        ddtrace.patch(raise_errors=False, flask=True, urllib3=True)
        clients.enable()
        register_post_import_hook(ddtrace_cleanup.remove_unneeded_wrappers, "flask")  # runs after the hook of `patch`
        register_post_import_hook(self._bridge_otel, "opentelemetry.trace")
        if _uwsgi.is_master():
            _uwsgi.run_in_worker(self._start_in_worker)

    def _bridge_otel(self, _module: object) -> None:
        with tolerate("ddtrace", "spans of OpenTelemetry's API are not sent"):
            from sightline_telemetry.providers import _ddtrace_otel

            _ddtrace_otel.install(self)

    def _start_in_worker(self) -> None:
        """Run ddtrace's hooks of a fork, as its own support of uWSGI does."""
        if self._process == os.getpid():  # without a master, the first worker is not forked
            return
        self._process = os.getpid()
        with tolerate("ddtrace", "traces of uWSGI's workers may be lost or mixed up without `lazy-apps`"):
            from ddtrace.internal import forksafe

            if not forksafe.is_fork_child():
                forksafe.ddtrace_after_in_child()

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
        provider = self._tracer.context_provider
        before = provider.active()
        if parent is not None and parent.ids is not None:
            provider.activate(parent.native)
        elif parent is None and before is None:
            provider.activate(_find_ended_entry())
        name = to_text(name)
        try:
            with self._tracer.trace(name, service=self._settings.service, resource=name) as span:
                span.set_tag("span.kind", kind)
                handle = _Handle(span)
                for key, value in (attributes or {}).items():
                    handle.set_attribute(key, value)
                for link in links:
                    if link.ids is not None:
                        span.set_link(trace_id=int(link.ids.trace_id, 16), span_id=int(link.ids.span_id, 16))
                yield handle
        finally:
            if parent is not None or before is None:
                provider.activate(before)

    def wants_step(self, library: str) -> bool:
        """Whether a step needs a span. Below a mere context, it would be a local root, which counts as an entry."""
        parent = self._tracer.current_span()
        if parent is None or not clients.leaves_steps(library):
            return False
        if library in TEMPLATE_LIBRARIES:
            return bool(parent.span_type != "template")  # such as Flask's
        return not clients.is_connection(parent)

    @contextmanager
    def step(self, step: Step) -> Iterator[None]:
        """Run the block in a span of its parent's service."""
        span_type = "template" if step.template else None
        span = self._tracer.trace(step.name, resource=to_text(step.template or step.name), span_type=span_type)
        try:
            yield
        except Exception as error:
            if step.shows_errors:
                _Handle(span).record_error(error)
            span.error = 1
            span.set_tag("error.type", f"{type(error).__module__}.{type(error).__name__}")
            raise
        finally:
            span.set_tag("span.kind", step.kind)
            for key, value in step.attributes.items():
                for tag in _CLIENT_TAGS.get(key, (key,)):
                    span.set_tag(tag, to_attribute(tag, value))
            span.finish()

    def current(self) -> _Handle | None:
        """Return the active span; for the integration's WSGI span, that of the request."""
        span = self._tracer.current_span()
        if span is not None and span.name in {"flask.application", "wsgi.application"}:
            span = self._tracer.current_root_span()
        return _Handle(span) if span is not None else None

    def entry(self) -> _Handle | None:
        """Return the local root span, because the Flask integration opens several spans before a view runs."""
        span = self._tracer.current_root_span()
        return _Handle(span) if span is not None else None

    @contextmanager
    def suppress_tracing(self) -> Iterator[None]:
        """Give the spans of the block traces of their own, which the trace filter drops."""
        if request_scope.in_health_check():  # the filter recognises it
            yield
            return
        token = clients.suppressed.set(True)
        try:
            with self.use_context(None):
                yield
        finally:
            clients.suppressed.reset(token)

    def inject(self, carrier: dict[str, str]) -> None:
        """Write W3C and Datadog headers."""
        span = self.context()
        if span is not None:
            self._http.inject(span, carrier)

    def extract(self, carrier: Mapping[str, str]) -> RemoteContext:
        """Read W3C or Datadog headers."""
        context = self._http.extract(dict(carrier))
        ids = SpanIds.of(context.trace_id or 0, context.span_id or 0)
        return RemoteContext(ids, dict(carrier), context)

    def instrument_flask(self, app: Flask) -> None:
        """Record exceptions on the request's span, which the Flask integration does not do."""
        import flask

        def failed(_sender: Flask, exception: BaseException, **_: Any) -> None:
            entry = self.entry()
            if entry is not None:
                entry.record_error(exception)

        flask.got_request_exception.connect(failed, app, weak=False)

    def wrap_wsgi(self, app: Any) -> Any:
        """Trace requests by ddtrace's WSGI middleware."""
        from ddtrace.contrib.wsgi import DDWSGIMiddleware

        traced = DDWSGIMiddleware(app)

        def serve(environ: Any, start_response: Any) -> Any:
            self._tracer.context_provider.activate(None)  # the caller of this thread's last request
            return traced(environ, start_response)

        return serve

    def wrap_asgi(self, app: Any) -> Any:
        """Trace requests as ddtrace's ASGI middleware does."""
        from sightline_telemetry.providers._ddtrace_asgi import trace_requests

        return trace_requests(app, has_launcher=self._was_imported)

    def server_span(self) -> _Handle | None:
        """Return the local root span if it is that of a request."""
        span = self._tracer.current_root_span()
        return _Handle(span) if span is not None and span.span_type == "web" else None

    def rename(self, span: _Handle, name: str) -> None:
        """Set the resource of the span."""
        span._span.resource = name  # noqa: SLF001 - a class of this module

    def context(self) -> Any:
        """Return the active span or remote context."""
        return self._tracer.context_provider.active()

    def lend_context(self, is_valid: Callable[[], bool]) -> Any:
        """Return the active span, which ddtrace forgets by itself when the request ends."""
        del is_valid
        return self._tracer.current_span()

    @contextmanager
    def use_context(self, context: Any) -> Iterator[None]:
        """Run the block in `context`."""
        before = self.context()
        self._tracer.context_provider.activate(context)
        try:
            yield
        finally:
            self._tracer.context_provider.activate(before)

    def instrument_celery(self) -> None:
        """Trace tasks by the Celery integration, which by default starts a new trace for each."""
        import ddtrace

        ddtrace.patch(celery=True)
        if "DD_CELERY_DISTRIBUTED_TRACING" not in os.environ:
            ddtrace.config.celery["distributed_tracing"] = True

    def instrument_engine(self, engine: Engine) -> None:
        """Trace the statements of an engine by ddtrace's SQLAlchemy integration."""
        from ddtrace.contrib.sqlalchemy import trace_engine

        trace_engine(engine, service=self._settings.service)
        clients.unwrap_driver(engine)

    def add_propagation_headers(self, headers: dict[str, str]) -> None:
        """Do nothing: the urllib3 integration writes the headers."""

    def flush(self, timeout_s: float) -> None:
        """Send the buffered spans."""
        del timeout_s  # ddtrace takes none
        self._tracer.flush()

    def shutdown(self, timeout_s: float) -> None:
        """Send the buffered spans and stop."""
        # Once it has forked, `shutdown` drops what is not sent yet; `flush` has no time limit. Not in the child,
        # which would send spans of its parent again.
        if os.getpid() == self._process and not run_limited(self._tracer.flush, timeout_s):
            timeout_s = 0.1
        self._tracer.shutdown(timeout=timeout_s)
        if os.getpid() == self._process:
            with tolerate("ddtrace", "the exit may take longer while the Agent hangs"):
                ddtrace_cleanup.discard_further_traces(self._tracer)
