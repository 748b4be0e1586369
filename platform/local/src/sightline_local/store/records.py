"""Stored logs, events and service checks, with their attributes as searches name them."""

from collections.abc import Iterable, Iterator
from typing import TYPE_CHECKING, Any

import msgspec

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.search_matcher import attribute_of, list_texts
from sightline_datadog.query import tree
from sightline_local.tag_index import TagIndex

if TYPE_CHECKING:
    from sightline_local.store.metric_scans import Rows

Record = dict[str, Any]
SERVICE_CHECK = "service check"
MAX_RECORDS = 200_000
"""A window with more records is not evaluated: it would delay all other monitors."""
ALIASES = {
    "ddsource": "source",
    "hostname": "host",
    "event.source_type_name": "source",
    "event.host": "host",
    "event.priority": "priority",
    "event.tags": "tags",
    "host.name": "host",
    "dd.version": "version",
    "service.version": "version",
}
"""Fields of the intake that have another name in searches."""


class Records:
    """Reads the records for each search."""

    def __init__(self, rows: Rows) -> None:
        self._rows = rows

    def find_candidates(self, window: tuple[int, int], kind: str | None, _where: tree.Filter, /) -> Iterable[Record]:
        """Return the records of a window that a filter may match, oldest first.

        `kind` is `event`, `service check`, or None for logs.

        Raises:
            NotEvaluatedError: the window has more than `MAX_RECORDS`.
        """
        return _read(self._rows, window, kind)

    def cached(self) -> Records:
        """Return a reader for many searches at one time, in one thread, which reads each window once."""
        return _CachedRecords(self._rows)


class _CachedRecords(Records):
    def __init__(self, rows: Rows) -> None:
        super().__init__(rows)
        self._windows: dict[tuple[tuple[int, int], str | None], TagIndex[Record]] = {}

    def find_candidates(self, window: tuple[int, int], kind: str | None, where: tree.Filter, /) -> Iterable[Record]:
        if (window, kind) not in self._windows:
            if sum(len(index.items) for index in self._windows.values()) > MAX_RECORDS // 2:
                self._windows.clear()
            read_values = _read_tag if kind == SERVICE_CHECK else _read_attribute
            self._windows[window, kind] = TagIndex(read_values, _read(self._rows, window, kind))
        return self._windows[window, kind].find_candidates(where)


def _read_attribute(record: Record, key: str) -> list[str]:
    value = attribute_of(key, record)
    if key == "status" and value in {"warn", "warning"}:
        return ["warn", "warning"]
    return [text.lower() for text in list_texts(value)]


def _read_tag(record: Record, key: str) -> list[str]:
    return [str(value).lower() for name, value in record.items() if name.lower() == key.lower()]


def _read(rows: Rows, window: tuple[int, int], kind: str | None) -> Iterator[Record]:
    # Events and checks are few among the logs, which must not count against their limit.
    marker = f'"dogstatsd":"{kind}"' if kind else ""
    stored = rows(
        "SELECT at_ns, service, level, message, env, attributes FROM logs WHERE at_ns >= ? AND at_ns < ? "
        "AND contains(coalesce(attributes, ''), ?) ORDER BY at_ns LIMIT ?",
        (window[0] * 10**9, window[1] * 10**9, marker, MAX_RECORDS + 1),
    )
    if len(stored) > MAX_RECORDS:
        raise NotEvaluatedError(f"more than {MAX_RECORDS} records in the window")
    for at_ns, service, level, message, env, attributes in stored:
        event = read_attributes(attributes)
        if event.get("dogstatsd") != kind:
            continue
        # `@status` is an attribute, such as an HTTP status, and `status` the level.
        event |= {f"@{name}": event[name] for name in ("service", "status", "message") if name in event}
        event |= {"service": service, "status": level, "message": message, "at": at_ns // 10**9}
        for field, name in ALIASES.items():
            if field in event:
                event.setdefault(name, event[field])
        if env is not None:
            event["env"] = env
        yield event


def read_attributes(stored: str | None) -> Record:
    """Return stored attributes by their names with dots."""
    attributes: Record = {}
    _flatten(msgspec.json.decode(stored or "{}"), "", attributes)
    return attributes


def _flatten(value: Any, name: str, into: dict[str, Any]) -> None:
    if isinstance(value, dict):
        for key, inner in value.items():
            _flatten(inner, f"{name}.{key}" if name else str(key), into)
    elif value is not None:
        into[name] = value
