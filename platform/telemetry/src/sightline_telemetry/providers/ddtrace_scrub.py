"""Scrubs ddtrace's spans before they are encoded, and drops the traces of health checks."""

from typing import Any

from ddtrace.trace import TraceFilter

from sightline_telemetry import request_scope, scrub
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
    """Drops health checks, scrubs all other spans, and names calls, and routes as in the metrics."""

    def __init__(self) -> None:
        super().__init__()
        self._calls = CallNames()

    def process_trace(self, trace: list[Any]) -> list[Any] | None:
        """Scrub the spans in place and return those to keep.

        They may be of several requests: ddtrace holds a trace back until all of its spans in this process have ended.
        """
        held = request_scope.current()
        in_health_check = held is not None and not held.traced
        kept = []
        for span in trace:
            root = span._local_root  # noqa: SLF001 - no public way
            if is_health_check(root.get_tag("flask.url_rule")) or (in_health_check and root.span_type != "web"):
                continue
            if span.resource == span.name and span.get_tag("component") == "urllib3":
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


def _scrub_span(span: Any) -> None:
    resource, name = span.resource, span.name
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
