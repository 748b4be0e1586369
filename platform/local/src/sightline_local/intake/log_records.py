"""Convert log records: the default attributes of Datadog's preprocessing, and those of common logging libraries.

https://docs.datadoghq.com/logs/log_configuration/pipelines/#preprocessing
"""

import re
from collections.abc import Iterable
from datetime import UTC, datetime
from typing import Any

import msgspec

from sightline_core import fast_json
from sightline_core.log_status import STATUS_FIELDS, to_status
from sightline_local.intake.ids import MAX_TIME_NS, parse_decimal_id, parse_span_id, parse_trace_id
from sightline_local.intake.item_limits import MAX_STORED_DEPTH, check_json
from sightline_local.intake.log_text import read_fields
from sightline_local.store.arrow_batches import LogColumns
from sightline_local.store.hidden_levels import HiddenLevel
from sightline_local.store.schema import LOG_COLUMNS

_TIME = (
    *("@timestamp", "timestamp", "_timestamp", "Timestamp", "eventTime", "date", "published_date", "syslog.timestamp"),
    *("time", "ts", "timeMillis", "instant"),  # at Datadog, these need a pipeline
)
_LEVEL = (*STATUS_FIELDS, "levelname")  # at Datadog, the last needs a pipeline
_MESSAGE = ("message", "msg", "event", "log")
_CONTEXTS = ("dd.", "contextMap.dd.", "named_tags.dd.", "mdc.dd.")
"""Where loggers put the fields of a Datadog tracer. At Datadog, the last needs a remapper."""
_TRACER_FIELDS = {
    prefix + name: name for prefix in reversed(_CONTEXTS) for name in ("trace_id", "span_id", "service", "env")
}
_NESTED = ("dd", "contextMap", "contextMap.dd", "named_tags", "named_tags.dd", "mdc", "mdc.dd", "syslog", "thrown")
_ERROR_FIELDS = {
    "thrown.name": "error.kind",
    "thrown.message": "error.message",
    "thrown.extendedStackTrace": "error.stack",
    "stack_trace": "error.stack",
}
"""Of Log4j 2 and Logback, with Datadog's standard attributes for them."""
_NUMBERED_LEVELS = {"10": "debug", "20": "debug", "40": "warning", "50": "error", "60": "emergency"}
_MISREAD_LEVELS = _NUMBERED_LEVELS | {"dpanic": "critical", "panic": "emergency", "severe": "error"}
"""What the `level` of pino, bunyan, zap, logrus and java.util.logging means, where Datadog reads something else."""
_MORE_PRECISE = {("emergency", "critical"), ("emergency", "alert"), ("info", "notice")}
_MAX_MESSAGE = 256 * 1024
_DECIMAL = re.compile(r"[0-9]{1,30}(?:\.[0-9]{0,30})?")
_DAY = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}")
_TOO_NESTED = '{"sightline.left_out":"attributes nested too deep"}'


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
    flat = _flatten(record)
    tracer = _rename(flat, _TRACER_FIELDS)
    rest = _rename(flat, _ERROR_FIELDS) | record
    at = now_ns
    for name in _TIME:
        if name in flat and (parsed := _parse_time(flat[name])):
            at = parsed
            rest.pop(name, None)
            break
    message = pop_message(rest)
    own = rest.pop("service", None) or flat.get("syslog.appname")
    service = _text(own or tracer.get("service") or service)
    env = record.get("env") or tracer.get("env")
    status = choose_status(columns, service, levels)
    _pop_first(rest, tuple(name for name in reversed(levels) if _repeats(levels[name], status)))
    values = (
        at,
        service,
        status,
        message,
        *_choose_ids(tracer, record),
        None if env is None else _text(env),
        write_attributes(rest),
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
    last = others[-1] if others else field
    level = to_status(levels[last])
    if last == "level":
        level = _MISREAD_LEVELS.get(str(levels[last]).lower(), level)
    # OTLP has one number for several statuses: Python's CRITICAL is its FATAL, and syslog's NOTICE an INFO.
    if level != status and not (field == "severity_text" and (level, status) in _MORE_PRECISE):
        numbered = field == "level" and str(levels[field]) in _NUMBERED_LEVELS
        columns.hidden_levels.append(HiddenLevel(service, field, level, status, numbered))
    return status


def read_json_message(message: object) -> dict[str, Any] | None:
    """Return the fields of a message that is a JSON object, which Datadog makes attributes; else None.

    Raises:
        IntakeError: it has too many values.
    """
    if not isinstance(message, str) or not message.startswith("{"):
        return None
    text = message.encode()
    check_json(text)
    try:
        return dict(fast_json.loads(text))
    except ValueError:
        return None


def write_attributes(attributes: dict[str, Any]) -> str:
    """Return attributes as they are stored."""
    return _json(attributes) or _TOO_NESTED


def pop_message(record: dict[str, Any]) -> str:
    """Remove the message from a record, and return it."""
    return _text(_pop_first(record, _MESSAGE))[:_MAX_MESSAGE]


def find_ids(record: dict[str, Any]) -> tuple[int | None, int | None, int | None]:
    """Return the low and high half of a record's trace ID, and its span ID."""
    return _choose_ids(_rename(_flatten(record), _TRACER_FIELDS), record)


def _choose_ids(tracer: dict[str, Any], record: dict[str, Any]) -> tuple[int | None, int | None, int | None]:
    trace = _parse_datadog_trace_id(tracer.get("trace_id"))
    plain = parse_trace_id(record.get("trace_id"))
    if trace is None or (plain and trace == (plain[0], None)):  # the same ID, perhaps with its high half
        trace = plain
    low, high = trace or (None, None)
    return low, high, parse_decimal_id(tracer.get("span_id")) or parse_span_id(record.get("span_id"))


def _flatten(record: dict[str, Any]) -> dict[str, Any]:
    """Return a record that also has the fields of `_NESTED` under dotted names. Datadog treats the two alike."""
    flat = record
    for name in _NESTED:
        if name in flat and isinstance(inner := flat[name], dict):
            flat = {f"{name}.{key}": value for key, value in inner.items()} | flat
    return flat


def _rename(flat: dict[str, Any], names: dict[str, str]) -> dict[str, Any]:
    """Return the fields of `names` that have a value, under their new names. If two get one name, the last wins."""
    if flat.keys().isdisjoint(names):
        return {}
    return {new: flat[old] for old, new in names.items() if flat.get(old)}


def _repeats(value: object, status: str) -> bool:
    """Whether a value says no more than the status, as `WARN` does, but not `200` or `cancelled`."""
    return isinstance(value, str) and status.startswith(value.lower())


def _with_fields_of_text(record: dict[str, Any]) -> dict[str, Any]:
    """Add the fields that a logger wrote into the text of the message; the record's own are kept."""
    name = next((field for field in _MESSAGE if record.get(field) is not None), "")
    text = record.get(name)
    fields = read_fields(text) if isinstance(text, str) else None
    if not fields:
        return record
    own = {key: value for key, value in record.items() if key != name}
    flat = _flatten(own)
    if any(_parse_time(flat.get(key)) for key in _TIME):
        fields = {key: value for key, value in fields.items() if key not in _TIME}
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


def _parse_time(value: Any) -> int | None:
    """Return a time in Unix nanoseconds, from RFC 3339 or a number of seconds, milli-, micro- or nanoseconds."""
    at_ns = 0
    if isinstance(value, dict):  # the `instant` of Log4j 2
        seconds = parse_decimal_id(value.get("epochSecond")) or 0
        at_ns = seconds and seconds * 1_000_000_000 + (parse_decimal_id(value.get("nanoOfSecond")) or 0)
    elif isinstance(value, str) and not _DAY.fullmatch(value):  # a day is the application's, as that of a booking
        try:
            moment = datetime.fromisoformat(value)
        except ValueError:
            return _parse_time(float(value)) if _DECIMAL.fullmatch(value) else None
        if moment.tzinfo is None:
            moment = moment.replace(tzinfo=UTC)
        elapsed = moment - datetime(1970, 1, 1, tzinfo=UTC)
        # Integers, since a double is not precise enough for nanoseconds.
        at_ns = ((elapsed.days * 86400 + elapsed.seconds) * 1_000_000 + elapsed.microseconds) * 1000
    elif isinstance(value, int | float) and not isinstance(value, bool) and value > 0:
        scale = next((scale for limit, scale in ((1e11, 1e9), (1e14, 1e6), (1e17, 1e3)) if value < limit), 1)
        at_ns = int(value * scale) if value * scale < MAX_TIME_NS else 0
    return at_ns if 0 < at_ns < MAX_TIME_NS else None


def _text(value: Any) -> str:
    return value if isinstance(value, str) else _json(value)


def _json(value: Any) -> str:
    if value is None:
        return ""
    text = msgspec.json.encode(value)
    return "" if fast_json.is_too_deep(value, text, MAX_STORED_DEPTH) else text.decode()
