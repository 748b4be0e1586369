"""Scrubs the spans of the OpenTelemetry SDK before their export.

Done by an exporter, because span processors cannot change finished spans, and the export thread does not slow down
requests.
"""

from collections.abc import Mapping, Sequence

from opentelemetry.sdk.trace import Event, ReadableSpan
from opentelemetry.sdk.trace.export import SpanExporter, SpanExportResult
from opentelemetry.trace import Link, Status
from opentelemetry.util.types import AttributeValue

from sightline_telemetry import scrub


class ScrubbingExporter(SpanExporter):
    """Exports scrubbed copies of the spans by `inner`."""

    def __init__(self, inner: SpanExporter) -> None:
        self._inner = inner

    def export(self, spans: Sequence[ReadableSpan]) -> SpanExportResult:
        """Export scrubbed copies of the spans."""
        return self._inner.export([scrub_span(span) for span in spans])

    def shutdown(self) -> None:
        """Stop the wrapped exporter."""
        self._inner.shutdown()

    def force_flush(self, timeout_millis: int = 30_000) -> bool:
        """Flush the wrapped exporter."""
        return self._inner.force_flush(timeout_millis)


def scrub_span(span: ReadableSpan) -> ReadableSpan:
    """Return a copy of the span with scrubbed name, attributes, events, links and status."""
    return ReadableSpan(
        name=scrub.text(span.name),
        context=span.context,
        parent=span.parent,
        resource=span.resource,
        attributes=_attributes(span.attributes),
        events=[Event(scrub.text(event.name), _attributes(event.attributes), event.timestamp) for event in span.events],
        links=[Link(link.context, _attributes(link.attributes)) for link in span.links],
        kind=span.kind,
        status=Status(span.status.status_code, scrub.text(span.status.description))
        if span.status.description
        else span.status,
        start_time=span.start_time,
        end_time=span.end_time,
        instrumentation_scope=span.instrumentation_scope,
    )


def _attributes(attributes: Mapping[str, AttributeValue] | None) -> dict[str, AttributeValue]:
    if not attributes:
        return {}
    plain = getattr(attributes, "copy", lambda: attributes)()  # the SDK's mapping is slow to iterate
    return {
        key: scrub.attribute(key, value) if type(value) is str else _value(key, value) for key, value in plain.items()
    }


def _value(key: str, value: AttributeValue) -> AttributeValue:
    if isinstance(value, str):
        return scrub.attribute(key, value)
    if isinstance(value, (int, float)):
        return scrub.number(key, value) if value > scrub.MIN_CARD_NUMBER else value
    if isinstance(value, (list, tuple)):
        return [item if isinstance(item, (int, float)) else _value(key, item) for item in value]
    if isinstance(value, bytes):  # such as a statement of psycopg2
        return scrub.attribute(key, scrub.as_text(value))
    if isinstance(value, dict):
        return _attributes(value)
    return value
