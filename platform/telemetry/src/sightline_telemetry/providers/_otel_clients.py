"""OpenTelemetry's instrumentations for queries and outgoing calls. Each starts once its library is imported."""

import sys
from functools import partial
from importlib import import_module
from typing import Any

from opentelemetry import trace
from opentelemetry.instrumentation.utils import is_http_instrumentation_enabled, is_instrumentation_enabled
from opentelemetry.metrics import NoOpMeterProvider
from opentelemetry.util.http import get_excluded_urls
from wrapt import register_post_import_hook

from sightline_telemetry._compatibility import get_instrumentor, tolerate
from sightline_telemetry.frameworks.patches import around
from sightline_telemetry.providers import _otel_drivers
from sightline_telemetry.providers._otel_api import TracerWrapper
from sightline_telemetry.providers.call_names import CallNames

_PACKAGE = "opentelemetry.instrumentation"
# For each library: the module of its instrumentation, and the class.
_INSTRUMENTORS = {
    "httpx": ("httpx", "HTTPXClientInstrumentor"),
    "httpx2": ("httpx", "HTTPX2ClientInstrumentor"),
    "aiohttp": ("aiohttp_client", "AioHttpClientInstrumentor"),
    "psycopg": ("psycopg", "PsycopgInstrumentor"),
    "psycopg2": ("psycopg2", "Psycopg2Instrumentor"),
    "asyncpg": ("asyncpg", "AsyncPGInstrumentor"),
    "MySQLdb": ("mysqlclient", "MySQLClientInstrumentor"),
    "pymysql": ("pymysql", "PyMySQLInstrumentor"),
    "pymongo": ("pymongo", "PymongoInstrumentor"),
    "redis": ("redis", "RedisInstrumentor"),
}


class _ClientTracer(TracerWrapper):
    """Names HTTP calls, and leaves out queries outside of a trace and what another instrumentation traces."""

    def __init__(self, inner: trace.Tracer, scope: str, calls: CallNames) -> None:
        super().__init__(inner)
        self._scope = scope
        self._calls = calls

    def _start(self, name: str, options: dict[str, Any]) -> trace.Span:
        parent = trace.get_current_span(options.get("context"))
        if not is_instrumentation_enabled():  # older instrumentations, such as that of Redis, do not check this
            return trace.NonRecordingSpan(parent.get_span_context())
        scope = getattr(parent, "instrumentation_scope", None)
        if scope is not None and scope.name == self._scope:  # the program has instrumented this client, too
            return trace.NonRecordingSpan(parent.get_span_context())
        attributes = options.get("attributes") or {}
        if url := attributes.get("url.full") or attributes.get("http.url"):
            options["attributes"] = {**attributes, "resource.name": self._calls.name(name, url)}
        elif not parent.get_span_context().is_valid:  # such as polling, which would send traces all day
            return trace.INVALID_SPAN
        return super()._start(name, options)


class _ClientProvider(trace.TracerProvider):
    def __init__(self, inner: trace.TracerProvider, calls: CallNames) -> None:
        self._inner = inner
        self._calls = calls

    def get_tracer(self, instrumenting_module_name: str, *args: Any, **options: Any) -> trace.Tracer:
        tracer = self._inner.get_tracer(instrumenting_module_name, *args, **options)
        return _ClientTracer(tracer, instrumenting_module_name, self._calls)


def install(inner: trace.TracerProvider, calls: CallNames, disabled: set[str]) -> None:
    """Trace the clients that are or will be imported, except those whose instrumentations are `disabled`."""
    provider = _ClientProvider(inner, calls)
    register_post_import_hook(_otel_drivers.patch_engines, "sqlalchemy.engine")
    for name in ("dbapi", "psycopg", "psycopg2"):
        register_post_import_hook(_otel_drivers.patch_dbapi, f"{_PACKAGE}.{name}")
    if disabled.isdisjoint({"*", "sqlite3"}):
        register_post_import_hook(partial(_otel_drivers.patch_sqlite, provider), "sqlite3")
    if disabled.isdisjoint({"*", "urllib"}):
        register_post_import_hook(
            partial(_patch_urllib, provider.get_tracer("sightline_telemetry.urllib")), "urllib.request"
        )
    for library, (name, _) in _INSTRUMENTORS.items():
        if disabled.isdisjoint({"*", name, library}):
            # Either module may be the first, and import the other.
            for module in (library, f"{_PACKAGE}.{name}"):
                register_post_import_hook(partial(_instrument, provider, library), module)


def _patch_urllib(tracer: trace.Tracer, module: Any) -> None:
    """Trace urllib without its instrumentation, which fails uploads of files and ignores the default timeout."""
    excluded = get_excluded_urls("URLLIB")

    @around(module.AbstractHTTPHandler, "do_open")
    def send(original: Any, handler: Any, http_class: Any, req: Any, **options: Any) -> Any:
        if not is_http_instrumentation_enabled() or excluded.url_disabled(req.full_url):
            return original(handler, http_class, req, **options)
        method = req.get_method()
        attributes = {"http.request.method": method, "url.full": req.full_url}
        with tracer.start_as_current_span(method, kind=trace.SpanKind.CLIENT, attributes=attributes) as span:
            response = original(handler, http_class, req, **options)
            span.set_attribute("http.response.status_code", response.status)
            if response.status >= 400:
                span.set_status(trace.StatusCode.ERROR)
            return response


def _instrument(provider: trace.TracerProvider, library: str, _module: Any) -> None:
    name, class_name = _INSTRUMENTORS[library]
    if getattr(sys.modules.get(library), "__name__", "") != library:  # PyMySQL can pose as MySQLdb
        return
    with tolerate(library):
        instrumentor = getattr(import_module(f"{_PACKAGE}.{name}"), class_name, None)
        if instrumentor is None:
            return  # it is still being imported
        instance = get_instrumentor(instrumentor)
        if instance.is_instrumented_by_opentelemetry:
            return
        instance.instrument(
            tracer_provider=provider, meter_provider=NoOpMeterProvider(), raise_exception_on_conflict=True
        )

        # Otherwise, the program's later call would be refused, and its provider and hooks not be used.
        @around(instance, "instrument")
        def replace(original: Any, **options: Any) -> Any:
            del instance.instrument
            if instance.is_instrumented_by_opentelemetry:
                instance.uninstrument()
            vars(instance).pop("_commandtracer_instance", None)  # pymongo's would keep our provider
            return original(**options)
