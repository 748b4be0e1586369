"""Links, events and structured tags of v0.4 spans. Version 0.5 has no fields for them: tracers send tags instead.

All versions are stored with the tags of version 0.5: `_dd.span_links` and `events`, in JSON.
"""

from collections.abc import Mapping, Sequence
from typing import Any

import msgspec

from sightline_core import fast_json
from sightline_local.intake.item_limits import MAX_OBJECTS, MAX_STORED_DEPTH, check_counts, count_msgpack

LINKS = "_dd.span_links"
EVENTS = "events"


class Link(msgspec.Struct):
    """A link to another span."""

    trace_id: int
    span_id: int
    trace_id_high: int | None = 0
    attributes: dict[str, str] | None = None
    tracestate: str | None = None
    flags: int | None = None


class _Values(msgspec.Struct):
    values: list[_Value] | None = None


class _Value(msgspec.Struct):
    """A value; `type` says which field holds it: text, boolean, integer, number or array."""

    type: int = 0
    string_value: str = ""
    bool_value: bool = False
    int_value: int = 0
    double_value: float = 0.0
    array_value: _Values | None = None


class Event(msgspec.Struct):
    """Something that happened during a span, such as an exception."""

    name: str = ""
    time_unix_nano: int = 0
    attributes: dict[str, _Value] | None = None


def write_links(links: Sequence[Link]) -> str:
    """Return the value of the tag `_dd.span_links`."""
    return msgspec.json.encode(
        [
            {
                "trace_id": f"{link.trace_id_high or 0:016x}{link.trace_id:016x}",
                "span_id": f"{link.span_id:016x}",
                **({"attributes": link.attributes} if link.attributes else {}),
                **({"tracestate": link.tracestate} if link.tracestate else {}),
                **({"flags": link.flags & 0x7FFF_FFFF} if link.flags else {}),
            }
            for link in links
        ]
    ).decode()


def write_events(events: Sequence[Event]) -> str:
    """Return the value of the tag `events`."""
    return msgspec.json.encode(
        [
            {
                "name": event.name,
                "time_unix_nano": event.time_unix_nano,
                **({"attributes": _read_attributes(event.attributes)} if event.attributes else {}),
            }
            for event in events
        ]
    ).decode()


def read_structs(structs: Mapping[str, bytes]) -> dict[str, Any]:
    """Return structured tags as JSON values. What is no valid msgpack is left out."""
    if sum(map(len, structs.values())) > MAX_OBJECTS:
        # Each value is decoded twice, so it takes as much memory as an object.
        check_counts(objects=sum(count_msgpack(packed)[1] for packed in structs.values()))
    tags = {}
    for key, packed in structs.items():
        try:
            value = msgspec.msgpack.decode(packed)
            tags[key] = fast_json.loads(msgspec.json.encode(value, enc_hook=str), MAX_STORED_DEPTH)
        except msgspec.DecodeError, TypeError, ValueError, RecursionError:
            continue
    return tags


def _read_attributes(attributes: Mapping[str, _Value]) -> dict[str, Any]:
    return {key: _read_value(value) for key, value in attributes.items()}


def _read_value(value: _Value, depth: int = 0) -> Any:
    if value.type == 4:
        inner = value.array_value.values if value.array_value else None
        return [_read_value(item, depth + 1) for item in inner or ()] if depth < 4 else []
    return (value.string_value, value.bool_value, value.int_value, value.double_value)[value.type & 3]
