"""Convert JSON log records of Datadog, Sightline and common logging libraries, and text lines with trace IDs.

ddtrace documents `… [dd.service=… dd.env=… dd.version=… dd.trace_id=… dd.span_id=…] - message` for Python's `logging`,
and OpenTelemetry's instrumentation writes `… [trace_id=… span_id=… resource.service.name=… trace_sampled=…] - message`.
"""

from __future__ import annotations

import re
from collections.abc import Iterable
from contextlib import suppress
from datetime import UTC, datetime
from typing import Any

import orjson

from sightline_core.log_status import STATUS_FIELDS, to_status
from sightline_local.intake.ids import MAX_TIME_NS, parse_decimal_id, parse_span_id, parse_trace_id
from sightline_local.store.arrow_batches import LogColumns
from sightline_local.store.hidden_levels import HiddenLevel
from sightline_local.store.schema import LOG_COLUMNS

_TIME = ("timestamp", "@timestamp", "time", "date", "ts")
_LEVEL = (*STATUS_FIELDS, "levelname")  # at Datadog, the last needs a pipeline
_MESSAGE = ("message", "msg", "event", "log")
_MORE_PRECISE = {("emergency", "critical"), ("emergency", "alert"), ("info", "notice")}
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


def append(columns: LogColumns, record: dict[str, Any], *, service: str, now_ns: int, tags: Iterable[str] = ()) -> None:
    """Append a record; `service` and `now_ns` are the defaults for its service and time.

    Fields that have a column are removed from the attributes, except for IDs. `tags` (`key:value`) become
    attributes too, but never decide the status.
    """
    levels = find_levels(record)
    record = dict(record)
    for tag in tags:
        key, colon, value = tag.partition(":")
        if colon:
            record.setdefault(key, value)
    has_level = "level" in record
    record = _with_fields_of_text(record)
    if not has_level and "level" in record:
        levels = {"level": record["level"]}  # a pipeline's parser overrides the status that the shipper gave the text
    rest = dict(record)
    at = _parse_time(_pop_first(rest, _TIME), now_ns)
    message = _pop_first(rest, _MESSAGE)
    own = rest.pop("service", None)
    dd = rest.get("dd")
    nested: dict[str, Any] = dd if isinstance(dd, dict) else {}
    trace = parse_trace_id(record.get("trace_id")) or _parse_datadog_trace_id(
        record.get("dd.trace_id") or nested.get("trace_id")
    )
    span = parse_span_id(record.get("span_id")) or parse_decimal_id(record.get("dd.span_id") or nested.get("span_id"))
    env = record.get("env") or record.get("dd.env") or nested.get("env")
    service = _text(own or record.get("dd.service") or nested.get("service") or service)
    status = choose_status(columns, service, levels)
    _pop_first(rest, tuple(name for name in reversed(levels) if _repeats(levels[name], status)))
    values = (
        at,
        service,
        status,
        _text(message)[:_MAX_MESSAGE],
        trace[0] if trace else None,
        trace[1] if trace else None,
        span,
        None if env is None else _text(env),
        _json(rest) or _TOO_NESTED,
    )
    for name, cell in zip(LOG_COLUMNS, values, strict=True):
        getattr(columns, name).append(cell)


def find_levels(record: dict[str, Any]) -> dict[str, Any]:
    """Return the fields that can give a record its status, in the order in which Datadog reads them."""
    if isinstance(syslog := record.get("syslog"), dict):
        record = {"syslog.severity": syslog.get("severity"), **record}
    return {name: record[name] for name in _LEVEL if record.get(name) not in (None, "")}


def choose_status(columns: LogColumns, service: str, levels: dict[str, Any]) -> str:
    """Return the status by the first of `levels`, and note in `columns` if the last, the logger's own, differs."""
    if not levels:
        return "info"
    field, *others = levels
    status = to_status(levels[field])
    level = to_status(levels[others[-1]]) if others else status
    # OTLP has one number for several statuses: Python's CRITICAL is its FATAL, and syslog's NOTICE an INFO.
    if level != status and not (field == "severity_text" and (level, status) in _MORE_PRECISE):
        columns.hidden_levels.append(HiddenLevel(service, field, level, status))
    return status


def _repeats(value: object, status: str) -> bool:
    """Whether a value says no more than the status, as `WARN` does, but not `200` or `cancelled`."""
    return isinstance(value, str) and status.startswith(value.lower())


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
