"""Convert OTLP log records."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

import orjson

from sightline_core.log_status import STATUS_FIELDS
from sightline_local.intake.ids import MAX_TIME_NS
from sightline_local.intake.log_records import choose_status
from sightline_local.intake.otlp_common import check_shared_text, read_attributes, read_identity, to_json
from sightline_local.store.arrow_batches import LogColumns

if TYPE_CHECKING:
    from opentelemetry.proto.collector.logs.v1.logs_service_pb2 import ExportLogsServiceRequest

_LEVELS = ("trace", "debug", "info", "warn", "error", "fatal")
_NUMBERS_PER_LEVEL = 4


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
                body = to_json(record.body)
                columns.at_ns.append(at)
                columns.service.append(service)
                levels = _find_levels(own, record.severity_text, record.severity_number)
                columns.level.append(choose_status(columns, service, levels))
                columns.message.append(body if isinstance(body, str) else orjson.dumps(body).decode())
                columns.trace_lo.append(int.from_bytes(record.trace_id[8:16], "big") or None)
                columns.trace_hi.append(int.from_bytes(record.trace_id[:8], "big") or None)
                columns.span_id.append(int.from_bytes(record.span_id[:8], "big") or None)
                columns.env.append(env)
                columns.attributes.append(orjson.dumps({**resource, **own}, option=orjson.OPT_NON_STR_KEYS).decode())
    return columns, refused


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
