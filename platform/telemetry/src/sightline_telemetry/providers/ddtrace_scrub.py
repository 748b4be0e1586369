"""Scrubs ddtrace's spans before they are encoded, and drops those of health checks, polling and doubled queries."""

from functools import lru_cache
from typing import Any

from ddtrace.trace import TraceFilter

from sightline_telemetry import _uwsgi, request_scope, scrub
from sightline_telemetry._compatibility import warn_once
from sightline_telemetry.frameworks.patches import around
from sightline_telemetry.providers import _ddtrace_clients as clients
from sightline_telemetry.providers.call_names import CallNames
from sightline_telemetry.routes import from_template, is_health_check

_OWN_ROOTS = frozenset({"wsgi.request", "asgi.request"})
# Tags set by ddtrace that never contain user input.
_SAFE_TAGS = frozenset(
    {
        "component",
        "env",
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
        "version",
    }
)


class ScrubbingFilter(TraceFilter):  # type: ignore[misc]  # ddtrace ships no types that mypy strict accepts
    """Drops unwanted spans, scrubs all others, and names calls, and routes as in the metrics."""

    def __init__(self) -> None:
        super().__init__()
        self._calls = CallNames()
        self._lost_filters = False

    def install(self, tracer: Any, *, keep_others: bool) -> None:
        """Become the tracer's last filter, and stay it: each `configure` replaces all filters."""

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
        if self._lost_filters or clients.suppressed.get() or _uwsgi.is_master():  # sending would start a thread there
            return None
        try:
            return self._process(trace)
        except Exception as error:  # noqa: BLE001 - ddtrace would send the spans as they are
            warn_once("ddtrace", "traces that cannot be scrubbed are not sent", error)
            return None

    def _process(self, trace: list[Any]) -> list[Any] | None:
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
            elif span_type == "http" and span.resource == span.name and clients.is_named(span.get_tag("component")):
                span.resource = self._calls.name(span.get_tag("http.method") or "", span.get_tag("http.url") or "")
            _scrub_span(span)
            if rule := span.get_tag("flask.url_rule"):
                route = from_template(rule)
                span.set_tag("http.route", route)
                span.resource = f"{span.get_tag('http.method') or root.get_tag('http.method')} {route}"
            if is_own and span is not root and span.get_tag("span.kind") == "server":
                span.set_tag("span.kind", "internal")  # `wsgi.start_response` or a mounted app: not a second request
            kept.append(span)
        return kept or None


def _find_root(span: Any, trace: list[Any]) -> Any:
    try:
        return span._local_root  # noqa: SLF001 - no public way
    except AttributeError as error:
        warn_once("ddtrace", "health checks may be traced", error)
        return trace[0]


def _is_wanted(root: Any) -> bool:
    """False for the local root span of a health check or of polling."""
    if root.span_type == "web":
        return not is_health_check(root.get_tag("flask.url_rule"))
    if request_scope.in_health_check():
        return False
    return bool(root.parent_id) or not clients.is_added_store(root.get_tag("component"))


def _set_database_system(span: Any) -> None:
    if span.name.endswith(".query") and not span.get_tag("db.system"):
        system = span.name.removesuffix(".query")  # the SQLAlchemy integration has it only there
        span.set_tag("db.system", "postgresql" if system == "postgres" else system)


@lru_cache(maxsize=256)
def _list_unsafe_tags(*keys: str) -> list[str]:
    return [key for key in keys if key not in _SAFE_TAGS and not key.startswith("_dd.")]


def _scrub_span(span: Any) -> None:
    resource = span.resource
    if not isinstance(resource, str):  # drivers also take statements as bytes
        resource = scrub.as_text(resource)
    name = span.name
    if (cleaned := scrub.text(resource)) != resource:
        span.resource = cleaned
    if (cleaned := scrub.text(name)) != name:
        span.name = cleaned
    tags = span.get_tags()
    for key in _list_unsafe_tags(*tags):
        value = tags[key]
        cleaned = scrub.attribute(key, value)
        if cleaned != value:
            span.set_tag(key, cleaned)
    for key, number in span.get_metrics().items():
        # Numeric tags are sent as metrics of the span and may contain a card number, too.
        if number > scrub.MIN_CARD_NUMBER and isinstance(cleaned_number := scrub.number(key, number), str):
            span.set_tag(key, cleaned_number)  # set_tag also removes the metric of this name
