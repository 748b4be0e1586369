"""Read the text formats in which tracers write the IDs of a log line.

ddtrace documents `… [dd.service=… dd.env=… dd.version=… dd.trace_id=… dd.span_id=…] - message` for Python's `logging`,
and OpenTelemetry's instrumentation writes `… [trace_id=… span_id=… resource.service.name=… trace_sampled=…] - message`.
"""

from __future__ import annotations

import re
from contextlib import suppress
from datetime import datetime

_IDS = re.compile(r"\[((?:dd\.[a-z_]+=|trace_id=)[^\]]*)\]\s*(?:-\s+)?")
_PAIR = re.compile(r"([A-Za-z_.]+)=([^\s,]+)")
_LOOSE = re.compile(r"\b(dd\.(?:service|env|version|trace_id|span_id))=([^\s,;\])]+)")
_TIME = re.compile(r"\d{4}-\d\d-\d\d[ T]\d\d:\d\d:\d\d(?:[.,]\d{1,6})?(?:Z|[+-]\d\d:?\d\d)?")
_LEVEL = re.compile(r"\b(TRACE|DEBUG|INFO|NOTICE|WARN|WARNING|ERROR|CRITICAL|FATAL)\b")
_LOGGER = re.compile(r"\[([^\]\s]+)\]")
_NAMES = {"resource.service.name": "service"}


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
    if match := _TIME.search(head):
        with suppress(ValueError, OverflowError):  # 30 February
            moment = datetime.fromisoformat(match[0].replace(",", "."))
            fields["timestamp"] = (moment if moment.tzinfo else moment.astimezone()).isoformat()
    if match := _LEVEL.search(head):
        fields["level"] = match[0].lower()
    if match := _LOGGER.search(head):
        fields["logger"] = match[1]
    return {**fields, "message": text[ids.end() :]}
