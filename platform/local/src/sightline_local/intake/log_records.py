"""Convert JSON log records of Datadog, Sightline and common logging libraries, and text lines with trace IDs.

ddtrace documents `… [dd.service=… dd.env=… dd.version=… dd.trace_id=… dd.span_id=…] - message` for Python's `logging`,
and OpenTelemetry's instrumentation writes `… [trace_id=… span_id=… resource.service.name=… trace_sampled=…] - message`.
"""

from __future__ import annotations

import re
from contextlib import suppress
from datetime import UTC, datetime
from typing import Any

import orjson

from sightline_local.intake.ids import MAX_TIME_NS, parse_decimal_id, parse_span_id, parse_trace_id
from sightline_local.store.arrow_batches import LogColumns
from sightline_local.store.schema import LOG_COLUMNS

_TIME = ("timestamp", "@timestamp", "time", "date", "ts")
_LEVEL = ("level", "status", "severity", "levelname")
_MESSAGE = ("message", "msg", "event", "log")
_LEVELS = {
    "warn": "warning",
    "err": "error",
    "fatal": "critical",
    "crit": "critical",
    "emerg": "critical",
    "alert": "critical",
    "notice": "info",
    "ok": "info",
    "trace": "debug",
}
_MAX_MESSAGE = 256 * 1024
_DECIMAL = re.compile(r"[0-9]{1,30}(?:\.[0-9]{0,30})?")
_TOO_NESTED = '{"sightline.left_out":"attributes nested too deep"}'

_IDS = re.compile(r"\[((?:dd\.[a-z_]+=|trace_id=)[^\]]*)\]\s*(?:-\s+)?")
_PAIR = re.compile(r"([A-Za-z_.]+)=([^\s,]+)")
_LOOSE = re.compile(r"\b(dd\.(?:service|env|version|trace_id|span_id))=([^\s,;\])]+)")
_TIME_PATTERN = re.compile(r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(?:[.,]\d{1,6})?(?:Z|[+-]\d\d:?\d\d)?")
_LEVEL_PATTERN = re.compile(r"\b(TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|CRITICAL|FATAL)\b")
_LOGGER = re.compile(r"\[([^\]\s]+)\]")
_NAMES = {"resource.service.name": "service"}


def append(columns: LogColumns, record: dict[str, Any], *, service: str, now_ns: int) -> None:
    """Append a record; `service` and `now_ns` are the defaults for its service and time.

    Fields that have a column are removed from the attributes, except for IDs.
    """
    record = _with_fields_of_text(record)
    rest = dict(record)
    at = _parse_time(_pop_first(rest, _TIME), now_ns)
    level = _text(_pop_first(rest, _LEVEL) or "info").lower()
    message = _pop_first(rest, _MESSAGE)
    own = rest.pop("service", None)
    dd = rest.get("dd")
    nested: dict[str, Any] = dd if isinstance(dd, dict) else {}
    trace = parse_trace_id(record.get("trace_id")) or _parse_datadog_trace_id(
        record.get("dd.trace_id") or nested.get("trace_id")
    )
    span = parse_span_id(record.get("span_id")) or parse_decimal_id(record.get("dd.span_id") or nested.get("span_id"))
    env = record.get("env") or record.get("dd.env") or nested.get("env")
    values = (
        at,
        _text(own or record.get("dd.service") or nested.get("service") or service),
        _LEVELS.get(level, level)[:20],
        _text(message)[:_MAX_MESSAGE],
        trace[0] if trace else None,
        trace[1] if trace else None,
        span,
        None if env is None else _text(env),
        _json(rest) or _TOO_NESTED,
    )
    for name, value in zip(LOG_COLUMNS, values, strict=True):
        getattr(columns, name).append(value)


def _with_fields_of_text(record: dict[str, Any]) -> dict[str, Any]:
    """Add the fields that a tracer wrote into the text of the message; the record's own are kept."""
    name = next((field for field in _MESSAGE if record.get(field) is not None), "")
    text = record.get(name)
    fields = read_fields(text) if isinstance(text, str) else None
    if not fields:
        return record
    own = {key: value for key, value in record.items() if key != name}
    return {**fields, **own, "message": fields.get("message", text)}


def _pop_first(record: dict[str, Any], names: tuple[str, ...]) -> Any:
    for name in names:
        if record.get(name) is not None:
            return record.pop(name)
    return None


def _parse_datadog_trace_id(value: object) -> tuple[int, int | None] | None:
    if isinstance(value, str) and len(value) == 32:
        return parse_trace_id(value)
    number = parse_decimal_id(value)
    return (number, None) if number else None


def _parse_time(value: Any, now_ns: int) -> int:
    """Return a time in Unix nanoseconds, from RFC 3339 or a number of seconds, milli-, micro- or nanoseconds."""
    at_ns = 0
    if isinstance(value, str):
        try:
            moment = datetime.fromisoformat(value)
        except ValueError:
            return _parse_time(float(value), now_ns) if _DECIMAL.fullmatch(value) else now_ns
        if moment.tzinfo is None:
            moment = moment.replace(tzinfo=UTC)
        elapsed = moment - datetime(1970, 1, 1, tzinfo=UTC)
        # Integers, since a double is not precise enough for nanoseconds.
        at_ns = ((elapsed.days * 86400 + elapsed.seconds) * 1_000_000 + elapsed.microseconds) * 1000
    elif isinstance(value, int | float) and not isinstance(value, bool) and value > 0:
        scale = next((scale for limit, scale in ((1e11, 1e9), (1e14, 1e6), (1e17, 1e3)) if value < limit), 1)
        at_ns = int(value * scale) if value * scale < MAX_TIME_NS else 0
    return at_ns if 0 < at_ns < MAX_TIME_NS else now_ns


def _text(value: Any) -> str:
    return value if isinstance(value, str) else _json(value)


def _json(value: Any) -> str:
    if value is None:
        return ""
    try:
        return orjson.dumps(value).decode()
    except TypeError:
        return ""  # orjson parses deeper nesting than it can write


def read_fields(text: str) -> dict[str, str]:
    """Return the fields of a line in such a format, as a JSON line would have them; nothing for other text.

    The message is what follows the IDs. A time without a zone is local, as `logging` writes it.
    """
    if "trace_id=" not in text:
        return {}
    ids = _IDS.search(text)
    if ids is None:
        return dict(_LOOSE.findall(text))
    fields = {_NAMES.get(key, key): value for key, value in _PAIR.findall(ids[1])}
    head = text[: ids.start()]
    if match := _TIME_PATTERN.search(head):
        with suppress(ValueError, OverflowError):  # 30 February
            moment = datetime.fromisoformat(match[0].replace(",", "."))
            fields["timestamp"] = (moment if moment.tzinfo else moment.astimezone()).isoformat()
    if match := _LEVEL_PATTERN.search(head):
        fields["level"] = match[0].lower()
    if match := _LOGGER.search(head):
        fields["logger"] = match[1]
    return {**fields, "message": text[ids.end() :]}
