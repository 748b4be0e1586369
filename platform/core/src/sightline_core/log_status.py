"""Datadog's rules for the status of a log record.

https://docs.datadoghq.com/logs/log_configuration/pipelines/#preprocessing
https://docs.datadoghq.com/logs/log_configuration/processors/log_status_remapper/
"""

from typing import Any

STATUS_FIELDS = ("status", "severity", "level", "syslog.severity")
"""The first of these fields that a record has decides its status."""
CRITICAL_STATUSES = ("emergency", "alert", "critical")
ERROR_STATUSES = (*CRITICAL_STATUSES, "error")

_BEFORE_LEVEL = STATUS_FIELDS[: STATUS_FIELDS.index("level")]
_SYSLOG = dict(zip("01234567", (*ERROR_STATUSES, "warning", "notice", "info", "debug"), strict=True))
_PREFIXES = {
    "info": ("i",),
    "emergency": ("emerg", "f"),
    "alert": ("a",),
    "critical": ("c",),
    "error": ("err",),
    "warning": ("w",),
    "notice": ("n",),
    "debug": ("d", "t", "v"),
    "ok": ("o", "s"),
}


def to_status(value: object) -> str:
    """Return the status that Datadog gives a field's value; `info` if it knows none, as for 503."""
    if isinstance(value, int) and not isinstance(value, bool):
        return _SYSLOG.get(str(int(value)), "info")
    if not isinstance(value, str):
        return "info"
    text = value.lower()
    for status, prefixes in _PREFIXES.items():
        if text.startswith(prefixes):
            return status
    return _SYSLOG.get(text, "info")


def protect_level(record: dict[str, Any]) -> None:
    """Add `_` to the name of each field that would give the record another status than its `level`."""
    for name in _BEFORE_LEVEL:
        if name not in record:
            continue
        if to_status(record[name]) != to_status(record["level"]):
            free_name = name
            while free_name in record:
                free_name += "_"
            record[free_name] = record.pop(name)
        elif record[name] not in (None, ""):
            return  # Datadog reads no further field
