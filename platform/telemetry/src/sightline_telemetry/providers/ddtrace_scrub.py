"""Scrubs ddtrace's spans before they are encoded, and drops those of health checks, polling and doubled queries."""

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
        held = request_scope.current()
        in_health_check = held is not None and not held.traced
        kept = []
        for span in _drop_doubled_queries(trace) if len(trace) > 1 else trace:
            root = _find_root(span, trace)
            if root.span_type == "web":
                if is_health_check(root.get_tag("flask.url_rule")):
                    continue
            elif in_health_check or (not root.parent_id and clients.is_added_store(root.get_tag("component"))):
                continue
            if span.span_type == "http" and span.resource == span.name and clients.is_named(span.get_tag("component")):
                span.resource = self._calls.name(span.get_tag("http.method") or "", span.get_tag("http.url") or "")
            _scrub_span(span)
            if span.span_type == "sql" and span.name.endswith(".query") and not span.get_tag("db.system"):
                system = span.name.removesuffix(".query")  # the SQLAlchemy integration has it only there
                span.set_tag("db.system", "postgresql" if system == "postgres" else system)
            if rule := span.get_tag("flask.url_rule"):
                route = from_template(rule)
                span.set_tag("http.route", route)
                span.resource = f"{span.get_tag('http.method') or root.get_tag('http.method')} {route}"
            if span is not root and root.name in _OWN_ROOTS and span.get_tag("span.kind") == "server":
                span.set_tag("span.kind", "internal")  # `wsgi.start_response` or a mounted app: not a second request
            kept.append(span)
        return kept or None


def _find_root(span: Any, trace: list[Any]) -> Any:
    try:
        return span._local_root  # noqa: SLF001 - no public way
    except AttributeError as error:
        warn_once("ddtrace", "health checks may be traced", error)
        return trace[0]


def _drop_doubled_queries(trace: list[Any]) -> list[Any]:
    """Leave out the driver's span of a statement that has the span of SQLAlchemy's integration."""
    queries = {span.span_id for span in trace if span.span_type == "sql" and span.get_tag("component") == "sqlalchemy"}
    if not queries:
        return trace
    return [
        span for span in trace if span.parent_id not in queries or span.span_type != "sql" or span.span_id in queries
    ]


def _scrub_span(span: Any) -> None:
    resource = scrub.as_text(span.resource)  # drivers also take statements as bytes
    name = span.name
    if (cleaned := scrub.text(resource)) != resource:
        span.resource = cleaned
    if (cleaned := scrub.text(name)) != name:
        span.name = cleaned
    for key, value in span.get_tags().items():
        if key in _SAFE_TAGS or key.startswith("_dd."):
            continue
        cleaned = scrub.attribute(key, value)
        if cleaned != value:
            span.set_tag(key, cleaned)
    for key, number in span.get_metrics().items():
        # Numeric tags are sent as metrics of the span and may contain a card number, too.
        if number > scrub.MIN_CARD_NUMBER and isinstance(cleaned_number := scrub.number(key, number), str):
            span.set_tag(key, cleaned_number)  # set_tag also removes the metric of this name
