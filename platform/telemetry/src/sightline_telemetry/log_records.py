"""Reads records of the standard `logging` as structlog events, with all their fields.

Fields come from `extra=`, from a dictionary logged as the message, and from structlog chains that render to `logging`.
"""

import logging
from dataclasses import dataclass
from typing import Any

from sightline_telemetry import scrub
from sightline_telemetry.ids import SpanIds

ORIGIN = "_sightline_origin"
"""The key of an event's `Origin`."""

_STANDARD = frozenset({*vars(logging.makeLogRecord({})), "message", "asctime", "taskName", "sightline_ids"})
# What `ddtrace` adds to records if `DD_LOGS_INJECTION` is set: each line has these fields already.
_INJECTED = frozenset({"dd.service", "dd.env", "dd.version", "dd.trace_id", "dd.span_id"})
_RENDERED = frozenset({"event", "exc_info", "exception", "stack_info", "stack"})


@dataclass(frozen=True, slots=True)
class Origin:
    """Where an event comes from: its Unix time, level and logger, and the IDs of a span that has ended."""

    created: float
    level: str
    logger: str
    ids: SpanIds | None = None


def to_event(record: logging.LogRecord) -> dict[str, Any]:
    """Return the structlog event of a record; a field whose name is taken gets the suffix `_`."""
    ids = getattr(record, "sightline_ids", None)
    if ids is None and isinstance(record.exc_info, tuple):
        ids = getattr(record.exc_info[1], "sightline_ids", None)
    message, fields = _read_message(record)
    fields |= {
        key: value
        for key, value in vars(record).items()
        if key not in _STANDARD and key not in _INJECTED and not key.startswith("_")
    }
    event = {f"{key}_" if key in _RENDERED else key: value for key, value in fields.items()}
    event["event"] = message
    event[ORIGIN] = Origin(
        record.created, record.levelname.lower(), record.name, ids if isinstance(ids, SpanIds) else None
    )
    if record.exc_info:
        event["exc_info"] = record.exc_info
    elif record.exc_text:  # a record that was pickled, such as by a SocketHandler
        event["exception"] = record.exc_text
    if record.stack_info:
        event["stack"] = record.stack_info
    return event


def _read_message(record: logging.LogRecord) -> tuple[str, dict[str, Any]]:
    """Return the message and the fields of a record that logs a dictionary."""
    if isinstance(record.msg, dict) and not record.args:
        fields = {scrub.as_text(key): value for key, value in record.msg.items()}
        message_key = next((key for key in ("event", "message", "msg") if key in fields), None)
        return (scrub.as_text(fields.pop(message_key)) if message_key else ""), fields
    try:
        return record.getMessage(), {}
    except Exception:  # noqa: BLE001 - wrong arguments, such as `%d` for a text: the line is worth more than its form
        return scrub.as_text(record.msg), {"args": record.args}
