"""Reads records of the standard `logging` as structlog events, with all their fields.

Fields come from `extra=`, from a dictionary logged as the message, and from structlog chains that render to `logging`.
"""

import logging
from dataclasses import dataclass
from typing import Any

from sightline_core.log_status import CRITICAL_STATUSES, to_status
from sightline_telemetry import scrub
from sightline_telemetry.ids import SpanIds

ORIGIN = "_sightline_origin"
"""The key of an event's `Origin`."""

_STANDARD = frozenset({*vars(logging.makeLogRecord({})), "message", "asctime", "taskName", "sightline_ids"})
# What `ddtrace` adds to records if `DD_LOGS_INJECTION` is set: each line has these fields already.
_INJECTED = frozenset({"dd.service", "dd.env", "dd.version", "dd.trace_id", "dd.span_id"})
_RENDERED = frozenset({"event", "exc_info", "exception", "stack_info", "stack"})
# The lowest number of each standard level, its name, and the statuses that a program's own name for it may have.
_LEVELS = (
    (logging.CRITICAL, "critical", CRITICAL_STATUSES),
    (logging.ERROR, "error", ("error",)),
    (logging.WARNING, "warning", ("warning",)),
    (logging.INFO, "info", ("info", "notice", "ok")),
    (logging.NOTSET, "debug", ("debug",)),
)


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
    level = _choose_level(record)
    if level != record.levelname.lower():
        event.setdefault("level_name", record.levelname)
    event[ORIGIN] = Origin(record.created, level, record.name, ids if isinstance(ids, SpanIds) else None)
    if record.exc_info:
        if record.exc_info != (None, None, None):  # older structlog writes this as "NoneType: None"
            event["exc_info"] = record.exc_info
    elif record.exc_text:  # a record that was pickled, such as by a SocketHandler
        event["exception"] = record.exc_text
    if record.stack_info:
        event["stack"] = record.stack_info
    return event


def _choose_level(record: logging.LogRecord) -> str:
    """Return the level's name, or the standard one for its number if Datadog would misread it: `SEVERE` as `ok`."""
    name = record.levelname.lower()
    if isinstance(record.levelno, int):  # `makeLogRecord` leaves it None
        for number, standard_name, statuses in _LEVELS:
            if record.levelno >= number:
                return name if to_status(name) in statuses else standard_name
    return name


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
