"""Convert OTLP spans, with operation names, resources and types like Datadog's."""

import struct
from typing import TYPE_CHECKING, Any, NamedTuple

import msgspec

from sightline_datadog.names import normalize_service
from sightline_local.intake.chunks import SAMPLE_RATE, fill_gaps, find_top_level, read_sample_rate, weigh_spans
from sightline_local.intake.ddtrace import ENTRY_KINDS, MEASURED_KINDS
from sightline_local.intake.ids import MAX_TIME_NS, read_status_code
from sightline_local.intake.obfuscation import obfuscate_span
from sightline_local.intake.otlp_common import check_shared_text, read_attributes
from sightline_local.intake.otlp_names import name_span, read_text
from sightline_local.store.arrow_batches import IDS_AND_TIMES, SpanColumns

if TYPE_CHECKING:
    from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
    from opentelemetry.proto.trace.v1.trace_pb2 import ResourceSpans, Span

_KINDS = {2: "server", 3: "client", 4: "producer", 5: "consumer"}
_ENV_KEYS = ("deployment.environment.name", "deployment.environment")
_NO_SERVICE = "otlpresourcenoservicename"
_REMOTE_PARENT = 0x300  # flags: HAS_IS_REMOTE and IS_REMOTE
_IDS = struct.Struct(">QQQ")
# A span whose IDs (fields 1, 2, 4) and times (7, 8) are explicitly empty: merging it clears all five in one call.
_NO_IDS_OR_TIMES = b"\x0a\x00\x12\x00\x22\x00" + b"\x39" + bytes(8) + b"\x41" + bytes(8)


class _Description(NamedTuple):
    """The columns of a span other than its IDs and times."""

    service: str
    env: str | None
    version: str | None
    name: str
    resource: str
    type: str
    kind: str
    error: bool
    entry: bool
    status_code: int | None
    route: str | None
    traffic: str | None
    fault: str | None
    tags: str
    source: str = "otlp"


class _Counting(NamedTuple):
    """What else the trace metrics of a span depend on."""

    kind: str
    is_measured: bool
    is_counted_elsewhere: bool
    rate: object


def decode_traces(request: ExportTraceServiceRequest) -> tuple[SpanColumns, int]:
    """Return the spans and the number of those with invalid IDs or times. The request loses its IDs and times."""
    check_shared_text(
        (group.resource, scope.scope, len(scope.spans))
        for group in request.resource_spans
        for scope in group.scope_spans
    )
    columns = SpanColumns()
    countings: list[_Counting] = []
    chunks: list[int] = []
    refused = 0
    for position, group in enumerate(request.resource_spans):
        refused += _append_spans(columns, countings, group)
        chunks += [position << 64 | trace for trace in columns.trace_lo[len(chunks) :]]
    _measure(columns, chunks, [countings[position] for position in columns.shared])
    return columns, refused


def _measure(columns: SpanColumns, chunks: list[int], countings: list[_Counting]) -> None:
    """Say how often each span counts. As in the Agent, an inner span counts if its parent is in another export."""
    top_level = find_top_level(columns, chunks, [columns.service[position] for position in columns.shared])
    columns.measured = [
        (is_top or counting.is_measured) and not counting.is_counted_elsewhere
        for is_top, counting in zip(top_level, countings, strict=True)
    ]
    columns.counted_as["kind"] = [counting.kind for counting in countings]
    weigh_spans(columns, chunks, [counting.rate for counting in countings])


def _append_spans(columns: SpanColumns, countings: list[_Counting], group: ResourceSpans) -> int:
    """Append the spans of a resource. Return the number of invalid ones."""
    resource = read_attributes(group.resource.attributes)
    ids_and_times = []
    descriptions: list[_Description] = []
    for scope in group.scope_spans:
        # Reading attributes takes most of the time, and many spans differ only in IDs and times: those are read once.
        known: dict[tuple[bytes, bool], int] = {}
        for span in scope.spans:
            trace_id, span_id, parent = span.trace_id, span.span_id, span.parent_span_id
            start, end = span.start_time_unix_nano, span.end_time_unix_nano
            if len(trace_id) != 16 or len(span_id) != 8 or not 0 < start < MAX_TIME_NS or end >= MAX_TIME_NS:
                continue
            high, low, number = _IDS.unpack(trace_id + span_id)
            if not (high or low) or not number:
                continue
            ids_and_times.append(
                (high, low, number, int.from_bytes(parent[:8]), start, end - start if end > start else 0)
            )
            span.MergeFromString(_NO_IDS_OR_TIMES)
            key = (span.SerializeToString(), not parent)
            position = known.get(key)
            if position is None:
                position = len(countings)
                description, counting = _describe(span, resource, scope.scope.name, start, is_root=not parent)
                descriptions.append(description)
                countings.append(counting)
                if not span.events:  # their offsets depend on the start
                    known[key] = position
            columns.shared.append(position)
    first = len(columns.env)
    columns.extend(IDS_AND_TIMES, ids_and_times)
    columns.extend(_Description._fields, descriptions)
    columns.env[first:] = fill_gaps(columns.env[first:])
    columns.version[first:] = fill_gaps(columns.version[first:])
    return sum(len(scope.spans) for scope in group.scope_spans) - len(ids_and_times)


def _describe(
    span: Span, owner: dict[str, Any], library: str, start_ns: int, *, is_root: bool
) -> tuple[_Description, _Counting]:
    """`owner` has the attributes of the span's resource."""
    own = read_attributes(span.attributes)
    kind = _KINDS.get(span.kind, "internal")
    if kind == "client" and library:  # two libraries may each have a span for one call
        own["otel.scope.name"] = library
    if span.events:
        _add_events(own, span, start_ns)
    if span.links:
        own["links"] = [_read_link(link) for link in span.links]
    failed = span.status.code == 2
    if failed and span.status.message:
        own.setdefault("error.message", span.status.message)
    get = own.get
    if isinstance(tables := get("aws.dynamodb.table_names"), list) and len(tables) == 1:
        own.setdefault("tablename", tables[0])
    both = owner | own
    operation, resource, span_type = name_span(span.name, kind, both)
    resource = obfuscate_span(span_type, resource, both)
    description = _Description(
        normalize_service(read_text(both, "service.name") or _NO_SERVICE),
        read_text(owner, *_ENV_KEYS) or read_text(both, "env", *_ENV_KEYS) or None,
        _text(owner.get("service.version")) or read_text(both, "version", "service.version") or None,
        operation,
        resource,
        span_type,
        kind,
        failed,
        kind in ENTRY_KINDS or is_root or span.flags & _REMOTE_PARENT == _REMOTE_PARENT,
        read_status_code(own),
        _text(get("http.route")),
        _text(get("sightline.traffic")),
        _text(get("sightline.fault")),
        msgspec.json.encode(both).decode(),
    )
    return description, _Counting(
        kind if span.kind else "unspecified",
        kind in MEASURED_KINDS or get("_dd.measured") == 1,
        bool(computed := owner.get("_dd.stats_computed")) and computed != "false",
        get(SAMPLE_RATE) or read_sample_rate(span.trace_state),
    )


def _read_link(link: Span.Link) -> dict[str, Any]:
    fields: dict[str, Any] = {"trace_id": link.trace_id.hex(), "span_id": link.span_id.hex()}
    if link.attributes:
        fields["attributes"] = read_attributes(link.attributes)
    return fields | ({"tracestate": link.trace_state} if link.trace_state else {})


def _add_events(own: dict[str, Any], span: Span, start_ns: int) -> None:
    """Add the events as one tag, and the last exception as the tags of an error."""
    own["events"] = []
    for event in span.events:
        details = read_attributes(event.attributes)
        offset = event.time_unix_nano - start_ns
        own["events"].append({"name": event.name, "offset_ns": offset, "attributes": details})
        if event.name == "exception":
            own["error.type"] = details.get("exception.type")
            own["error.message"] = details.get("exception.message")
            own["error.stack"] = details.get("exception.stacktrace")


def _text(value: Any) -> str | None:
    return None if value is None else str(value)
