"""Takes records out of what AWS, Kubernetes, container runtimes and Datadog wrap them in."""

from __future__ import annotations

from collections.abc import Iterable
from typing import Any, NamedTuple

from sightline_secops.events.counts import Rejected
from sightline_secops.events.formats.json_text import load
from sightline_secops.events.parser import find_source

OWN_LISTS = ("Records", "Events", "logEvents")
"""Keys of lists of records: in CloudTrail's files, from `lookup-events`, in subscriptions of CloudWatch Logs."""
LISTS = ("items", "events", "data")
"""The same for an `EventList`, `filter-log-events` and Datadog's API. These words are common, so what else the object
has must be in `BESIDE_LISTS`."""
BESIDE_LISTS = frozenset(
    {"kind", "apiVersion", "metadata", "searchedLogStreams", "nextToken", "NextToken", "nextForwardToken"}
    | {"nextBackwardToken", "meta", "links"}
)
_LINES = ("message", "@message", "log")
_BESIDE_LINES = frozenset(
    {
        *_LINES,
        "id",
        "timestamp",
        "ingestionTime",
        "logStreamName",
        "logStream",
        "logGroup",
        "eventId",
        "extractedFields",
    }
    | {"@timestamp", "@logStream", "@log", "@ptr", "stream", "time", "date", "attrs", "kubernetes", "docker", "_p"}
)
"""What a shipper adds to a line. The message of a service's own record is never unwrapped: users may control it."""
_MAX_DEPTH = 6


class Record(NamedTuple):
    """A record as its source wrote it, and where it is."""

    value: dict[str, Any]
    origin: str


def are_bare(values: Iterable[tuple[object, str]]) -> bool:
    """Return whether all values are plainly records, so that `unwrap` would only copy them."""
    for value, _ in values:
        if type(value) is not dict:
            return False
        if not ("eventName" in value or "auditID" in value or "request" in value or "level" in value):
            return False
    return True


def unwrap(value: object, origin: str, records: list[Record | Rejected], depth: int = 0) -> None:
    """Append the records in a JSON value to `records`."""
    if isinstance(value, dict):
        inner = None if "eventName" in value or "auditID" in value or depth > _MAX_DEPTH else _open(value)
        if inner is None:
            records.append(Record(value, origin))
        elif isinstance(inner, ValueError):
            records.append(Rejected(origin, str(inner)))
        else:
            unwrap(inner, origin, records, depth + 1)
    elif (
        isinstance(value, list) and depth <= _MAX_DEPTH and (not value or any(isinstance(item, dict) for item in value))
    ):
        for index, item in enumerate(value):
            unwrap(item, f"{origin.removesuffix(':1')}#{index}", records, depth + 1)
    else:
        records.append(Rejected(origin, "the record is not a JSON object"))


def _open(value: dict[str, Any]) -> object:
    """Return the content of an envelope, or the error that it is broken; None if the value is no envelope."""
    if "request" in value or "level" in value:
        return None
    for key in (*OWN_LISTS, *LISTS):
        if isinstance(value.get(key), list) and (key in OWN_LISTS or value.keys() - {key} <= BESIDE_LISTS):
            return value[key]
    if isinstance(value.get("CloudTrailEvent"), str):
        return _load_line(value["CloudTrailEvent"])
    if "detail-type" in value and isinstance(detail := value.get("detail"), dict):
        return detail if "eventName" in detail else None
    if value.keys() <= _BESIDE_LINES:
        line = next((value[key] for key in _LINES if key in value), None)
        return _load_line(line) if isinstance(line, str) and line.startswith("{") else None
    return _open_datadog(value)


def _load_line(line: str) -> object:
    try:
        return load(line.encode())[0]
    except ValueError as error:
        return ValueError(f"the wrapped record is broken: {error}")


def _open_datadog(value: dict[str, Any]) -> dict[str, Any] | None:
    """Return the attributes of a log from Datadog's API or archives, with its time and service."""
    log = value.get("attributes") if value.get("type") == "log" else value if "_id" in value else None
    if not isinstance(log, dict):
        return None
    attributes = log.get("attributes")
    record = {"timestamp": log.get("timestamp") or log.get("date"), "service": log.get("service")}
    record |= attributes if isinstance(attributes, dict) else {}
    return record if find_source(record) else {"level": log.get("status"), **record}
