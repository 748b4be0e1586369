"""Read the fields of a log line that is not JSON. At Datadog, the pipeline of the line's `source` does that.

| written by | format |
|---|---|
| ddtrace for Python | `… [dd.service=… dd.env=… dd.version=… dd.trace_id=… dd.span_id=…] - message` |
| OpenTelemetry for Python | `… [trace_id=… span_id=… resource.service.name=… trace_sampled=…] - message` |
| Log4j and Logback, as Datadog documents them | `TIME [THREAD] LEVEL LOGGER:LINE - TRACE SPAN - message` |
| slog and logrus | `time=… level=… msg="…" dd.trace_id=…` |
| others, such as Go's `log` with a span | `dd.trace_id="…"` anywhere |
"""

import re
from contextlib import suppress
from datetime import datetime

import msgspec

_TIME = re.compile(r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(?:[.,]\d{1,9})?(?:Z|[+-]\d\d:?\d\d)?")
_LEVEL = re.compile(r"\b(?:TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|CRITICAL|FATAL)\b")
_LOGGER = re.compile(r"\[([^\[\]\s]+)\]")
_IDS = re.compile(r"\[((?:dd\.[a-z_]+=|trace_id=)[^\[\]]*)\]\s*(?:-\s+)?")
_ID_PAIR = re.compile(r"(?<![A-Za-z_.])([A-Za-z_.]+)=([^\s,]+)")
_LOOSE_ID = re.compile(r'\b(dd\.(?:service|env|version|trace_id|span_id))(?:=|(?<=_id)": ?)"?([^\s,;\])}"]+)')
_THREAD = r"(?:\[[^\]]*\] +)?"
_JAVA = re.compile(
    rf'"?{_TIME.pattern} +{_THREAD}(?P<level>{_LEVEL.pattern}) +{_THREAD}(?P<logger>[^\s:]+)(?::[\d?]+)? +- '
    r"(?:(?P<trace>[0-9a-f]{32}|\d{0,20}) (?P<span>\d{0,20}) - )?"  # outside of a trace, the IDs are empty or 0
)
_PAIRS_START = re.compile(r'(?:(?:time|ts)=(?:"[^"]*"|\S+) )?level=')
_PAIR = re.compile(r'(?<!\S)([\w.-]+)=("(?:[^"\\]|\\.)*+"|\S*)')
_NAMES = {"resource.service.name": "service", "msg": "message"}


def read_fields(text: str) -> dict[str, str]:
    """Return the fields of a line in such a format, as a JSON line would have them; nothing for other text.

    A time without a zone is local, as loggers write it.
    """
    if _PAIRS_START.match(text) and " msg=" in text:
        return _read_pairs(text)
    has_ids = "trace_id" in text
    if has_ids and (ids := _IDS.search(text)):
        fields = {_NAMES.get(key, key): value for key, value in _ID_PAIR.findall(ids[1])}
        head = text[: ids.start()]
        if level := _LEVEL.search(head):
            fields["level"] = level[0].lower()
        if logger := _LOGGER.search(head):
            fields["logger"] = logger[1]
        return {**fields, **_read_time(head), "message": text[ids.end() :]}
    fields = dict(_LOOSE_ID.findall(text)) if has_ids else {}
    if java := _JAVA.match(text):
        if java["trace"]:
            fields |= {"dd.trace_id": java["trace"], "dd.span_id": java["span"]}
        message = text[java.end() :]
        if text.startswith('"'):  # Datadog's pattern for Logback has quotes, which Logback writes too
            message = message.removesuffix('"')
        fields |= {"level": java["level"].lower(), "logger": java["logger"], **_read_time(java[0]), "message": message}
    return fields


def _read_pairs(text: str) -> dict[str, str]:
    """The logger writes its own pairs first. An attribute of the same name gets the suffix `_`."""
    fields: dict[str, str] = {}
    for number, (key, value) in enumerate(_PAIR.findall(text)):
        name = "@timestamp" if number == 0 and key != "level" else _NAMES.get(key, key)
        fields[f"{name}_" if name in fields else name] = _unquote(value)
    if _PAIR.sub("", text).strip():  # such as a stack trace, which must not be lost
        fields["message"] = text
    return fields


def _read_time(head: str) -> dict[str, str]:
    if match := _TIME.search(head):
        with suppress(ValueError, OverflowError):  # 30 February
            moment = datetime.fromisoformat(match[0])
            return {"timestamp": (moment if moment.tzinfo else moment.astimezone()).isoformat()}
    return {}


def _unquote(value: str) -> str:
    if not value.startswith('"'):
        return value
    try:
        return str(msgspec.json.decode(value))
    except ValueError:  # Go has more escapes than JSON
        return value.strip('"')
