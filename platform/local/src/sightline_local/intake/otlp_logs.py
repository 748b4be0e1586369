"""Convert OTLP log records."""

from typing import TYPE_CHECKING, Any

import msgspec

from sightline_core.log_status import STATUS_FIELDS
from sightline_local.intake import log_records
from sightline_local.intake.ids import MAX_TIME_NS
from sightline_local.intake.log_text import read_fields
from sightline_local.intake.otlp_common import check_shared_text, read_attributes, read_identity, to_json
from sightline_local.store.arrow_batches import LogColumns

if TYPE_CHECKING:
    from opentelemetry.proto.collector.logs.v1.logs_service_pb2 import ExportLogsServiceRequest
    from opentelemetry.proto.logs.v1.logs_pb2 import LogRecord

_LEVELS = ("trace", "debug", "info", "warn", "error", "fatal")
_NUMBERS_PER_LEVEL = 4
_ID_NAMES = {
    form.format(kind): f"{kind}_id" for kind in ("trace", "span") for form in ("{}id", "otel{}id", "contextmap.{}id")
}
"""Further names of IDs that the Agent knows, in lower case."""


def decode_logs(request: ExportLogsServiceRequest, now_ns: int) -> tuple[LogColumns, int]:
    """Return the records and the number of those with an invalid time. `now_ns` is the default time."""
    check_shared_text(
        (group.resource, scope.scope, len(scope.log_records))
        for group in request.resource_logs
        for scope in group.scope_logs
    )
    columns = LogColumns()
    refused = 0
    for group in request.resource_logs:
        resource = read_attributes(group.resource.attributes)
        service, env, _ = read_identity(resource)
        for scope in group.scope_logs:
            for record in scope.log_records:
                at = record.time_unix_nano or record.observed_time_unix_nano or now_ns
                if at >= MAX_TIME_NS:
                    refused += 1
                    continue
                own = read_attributes(record.attributes)
                if scope.scope.name:
                    own.setdefault("logger", scope.scope.name)
                message, inner, inner_levels = _read_body(to_json(record.body))
                levels = _find_levels(own, record.severity_text, record.severity_number)
                attributes = resource | inner | own
                low, high, span = _find_ids(record, attributes)
                columns.at_ns.append(at)
                columns.service.append(service)
                columns.level.append(log_records.choose_status(columns, service, levels or inner_levels))
                columns.message.append(message)
                columns.trace_lo.append(low)
                columns.trace_hi.append(high)
                columns.span_id.append(span)
                columns.env.append(env)
                columns.attributes.append(log_records.write_attributes(attributes))
    return columns, refused


def _read_body(body: Any) -> tuple[str, dict[str, Any], dict[str, Any]]:
    """Return the message, fields and levels of a body, which may be a line that a collector has read from a file."""
    if not isinstance(body, str):
        return msgspec.json.encode(body).decode(), {}, {}
    if fields := log_records.read_json_message(body):
        levels = log_records.find_levels(fields)
    else:
        fields = read_fields(body)
        levels = log_records.find_levels({"level": fields.get("level")})
    return log_records.pop_message(fields) or body, fields, levels


def _find_ids(record: LogRecord, attributes: dict[str, Any]) -> tuple[int | None, int | None, int | None]:
    """Return the low and high half of the trace ID, and the span ID: the record's own, else those of its attributes."""
    if not any(record.trace_id):
        return log_records.find_ids({_ID_NAMES.get(key.lower(), key): value for key, value in attributes.items()})
    parts = (record.trace_id[8:16], record.trace_id[:8], record.span_id[:8])
    low, high, span = (int.from_bytes(part) or None for part in parts)
    return low, high, span


def _find_levels(attributes: dict[str, Any], text: str, number: int) -> dict[str, Any]:
    """Return what can give a record its status, in the order of the Agent's `opentelemetry-mapping-go/otlp/logs`.

    Unlike in JSON, the last such attribute wins, and its name may have capitals.
    """
    levels = {
        name: value
        for name, value in reversed(attributes.items())
        if name.lower() in STATUS_FIELDS and value not in (None, "")
    }
    if text:
        levels["severity_text"] = text
    if number:
        index = max(number - 1, 0) // _NUMBERS_PER_LEVEL
        levels["severity_number"] = _LEVELS[index] if index < len(_LEVELS) else "error"
    return levels
