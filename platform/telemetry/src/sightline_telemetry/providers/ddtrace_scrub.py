"""Scrubs ddtrace's spans before they are encoded, and drops those of health checks, polling and doubled queries."""

from functools import cache, lru_cache
from typing import Any

from ddtrace.trace import Span, TraceFilter

from sightline_telemetry import _uwsgi, request_scope, scrub, statements
from sightline_telemetry._compatibility import tolerate, warn_once
from sightline_telemetry.frameworks.patches import around
from sightline_telemetry.providers import _ddtrace_clients as clients
from sightline_telemetry.providers.call_names import CallNames
from sightline_telemetry.routes import from_template
from sightline_telemetry.span_values import HEALTH_CHECK, scrub_attributes, scrub_statement, scrub_text, to_text

_OWN_ROOTS = frozenset({"wsgi.request", "asgi.request"})
_QUERY_TYPES = frozenset({"sql", "cassandra"})
# Tags set by ddtrace that never contain user input.
_SAFE_TAGS = frozenset(
    {
        "component",
        "flask.endpoint",
        "flask.url_rule",
        "flask.version",
        "http.method",
        "http.route",
        "http.status_code",
        "language",
        "process_id",
        "runtime-id",
        "span.kind",
    }
)


class ScrubbingFilter(TraceFilter):  # type: ignore[misc]  # ddtrace ships no types that mypy strict accepts
    """Scrubs all spans. It is for a tracer that the program runs beside Sightline's mode."""

    def __init__(self) -> None:
        super().__init__()
        self._lost_filters = False

    def install(self, tracer: Any, *, keep_others: bool) -> None:
        """Become the tracer's last filter, and stay it: each `configure` replaces all filters."""
        with tolerate("ddtrace", "events and links of spans are not scrubbed"):
            _scrub_events_and_links()

        @around(tracer, "configure")
        def configure(original: Any, *args: Any, **options: Any) -> None:
            if (filters := options.get("trace_processors")) is not None:
                options["trace_processors"] = [*(other for other in filters if other is not self), self]
                self._lost_filters = False
            original(*args, **options)

        try:
            others = tracer._span_aggregator.user_processors if keep_others else []  # noqa: SLF001 - no public way
        except AttributeError as error:
            tracer.configure(trace_processors=[])
            self._lost_filters = True  # they may have removed secrets
            effect = "no traces are sent until `tracer.configure(trace_processors=[...])` sets your filters again"
            warn_once("ddtrace", effect, error)
        else:
            tracer.configure(trace_processors=others)

    def process_trace(self, trace: list[Any]) -> list[Any] | None:
        """Scrub the spans in place and return those to keep.

        They may be of several requests: ddtrace holds a trace back until all of its spans in this process have ended.
        """
        if self._lost_filters:
            return None
        try:
            return self._process(trace)
        except Exception as error:  # noqa: BLE001 - ddtrace would send the spans as they are
            warn_once("ddtrace", "traces that cannot be scrubbed are not sent", error)
            return None

    def _process(self, trace: list[Any]) -> list[Any] | None:
        for span in trace:
            _scrub_span(span)
        return trace


class ShapingFilter(ScrubbingFilter):
    """Also drops unwanted spans, and names calls, and routes as in the metrics."""

    def __init__(self) -> None:
        super().__init__()
        self._calls = CallNames()

    def _process(self, trace: list[Any]) -> list[Any] | None:
        if clients.suppressed.get() or _uwsgi.is_master():  # sending would start a thread there
            return None
        kept = []
        last_root = None
        is_wanted = is_own = False
        engine_queries = set()
        for span in trace:
            if (root := _find_root(span, trace)) is not last_root:
                last_root = root
                is_wanted = _is_wanted(root)
                is_own = root.name in _OWN_ROOTS
            if not is_wanted:
                continue
            if (span_type := span.span_type) == "sql":
                if span.get_tag("component") == "sqlalchemy":
                    engine_queries.add(span.span_id)
                elif span.parent_id in engine_queries:
                    continue  # the driver's span of the same query
                _set_database_system(span)
                _untype_connection(span)
            elif span_type == "http" and span.resource == span.name and clients.is_named(span.get_tag("component")):
                span.resource = self._calls.name(span.get_tag("http.method") or "", span.get_tag("http.url") or "")
            _scrub_span(span)
            _name_by_flask_rule(span, root)
            if is_own and span is not root and span.get_tag("span.kind") == "server":
                span.set_tag("span.kind", "internal")  # `wsgi.start_response` or a mounted app: not a second request
            kept.append(span)
        return kept or None


@cache
def _scrub_events_and_links() -> None:
    """Scrub them as they are added, because a trace filter cannot change them."""

    @around(Span, "_add_event")
    def add_event(original: Any, span: Any, name: str, attributes: Any = None, *args: Any, **options: Any) -> None:
        original(span, scrub.text(to_text(name)), scrub_attributes(attributes), *args, **options)

    @around(Span, "set_link")
    def set_link(original: Any, span: Any, *args: Any, **options: Any) -> None:
        options.update(zip(("trace_id", "span_id", "tracestate", "flags", "attributes"), args, strict=False))
        original(span, **options | {"attributes": scrub_attributes(options.get("attributes"))})


def _find_root(span: Any, trace: list[Any]) -> Any:
    try:
        return span._local_root  # noqa: SLF001 - no public way
    except AttributeError as error:
        warn_once("ddtrace", "health checks may be traced", error)
        return trace[0]


def _is_wanted(root: Any) -> bool:
    """False for the local root span of a health check, of polling, or of a template outside of a trace."""
    if root.span_type == "web":
        return root.get_tag(HEALTH_CHECK) is None
    if request_scope.in_health_check():
        return False
    if root.span_type == "template" and root.get_tag("component") == "flask":
        return bool(root.parent_id)
    return bool(root.parent_id) or not clients.is_added_store(root.get_tag("component"))


def _name_by_flask_rule(span: Any, root: Any) -> None:
    if rule := span.get_tag("flask.url_rule"):
        route = from_template(rule)
        span.set_tag("http.route", route)
        span.resource = f"{span.get_tag('http.method') or root.get_tag('http.method')} {route}"


def _set_database_system(span: Any) -> None:
    if span.name.endswith(".query") and not span.get_tag("db.system"):
        system = span.name.removesuffix(".query")  # the SQLAlchemy integration has it only there
        span.set_tag("db.system", "postgresql" if system == "postgres" else system)


def _untype_connection(span: Any) -> None:
    if clients.is_connection(span) and clients.is_added_store(span.get_tag("component")):
        span.span_type = None  # the Agent would take the name of asyncpg's span for a statement


@lru_cache(maxsize=256)
def _list_unsafe_tags(*keys: str) -> list[str]:
    return [key for key in keys if key not in _SAFE_TAGS and not key.startswith(("_dd.", "_sampling"))]


def _is_statement(resource: str, tags: dict[str, str]) -> bool:
    return any(resource in tags.get(key, "") for key in statements.STATEMENT_KEYS)


def _scrub_span(span: Any) -> None:
    tags = span.get_tags()
    span_type = span.span_type
    system = span_type if span_type in statements.CACHES else tags.get("db.system") or tags.get("db.system.name")
    resource = span.resource
    cleaned = resource if type(resource) is str else to_text(resource)  # drivers also take statements as bytes
    if span_type in _QUERY_TYPES or span_type in statements.CACHES or (system and _is_statement(cleaned, tags)):
        cleaned = scrub_statement(cleaned, system)
    else:
        cleaned = scrub.text(cleaned)
    if cleaned != resource:
        span.resource = cleaned
    name = span.name
    if (cleaned := scrub.text(name)) != name:
        span.name = cleaned
    for key in _list_unsafe_tags(*tags):
        value = tags[key]
        cleaned = scrub_text(key, value, system)
        if cleaned != value:
            span.set_tag(key, cleaned)
    numbers = span.get_metrics()  # numeric tags, which can be card numbers or one-time codes
    for key in _list_unsafe_tags(*numbers):
        number = numbers[key]
        if isinstance(cleaned_number := scrub.number(key, int(number) if number % 1 == 0 else number), str):
            span.set_tag(key, cleaned_number)  # set_tag also removes the metric of this name
