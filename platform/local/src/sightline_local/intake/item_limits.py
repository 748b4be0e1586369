"""Limit the number of items in a request: two bytes of a body can take hundreds once they are decoded."""

import re

from sightline_local.intake.bodies import IntakeError

MAX_RECORDS = 200_000
"""Spans, log records, series and points; in OTLP also resources, scopes, metrics, events and links."""
MAX_OBJECTS = 1_000_000
"""Maps and lists; in protobuf, messages in lists."""
MAX_VALUES = 3_000_000
"""Entries of maps and lists; in JSON, also keys."""
MAX_STORED_DEPTH = 254
"""The most levels of stored attributes. Those who read them use recursion."""
MAX_SHARED_TEXT = 64 * 1024 * 1024
"""Text that is sent once and stored with many records, counted for each of them."""
_JSON_CHUNK = 256 * 1024

# https://github.com/msgpack/msgpack/blob/master/spec.md#formats
_FIXED_SCALARS = re.compile(
    rb"(?s)(?:[\x00-\x7f\xc0-\xc3\xe0-\xff]+|[\xcc\xd0].|[\xcd\xd1\xd4]..|[\xca\xce\xd2]....|[\xcb\xcf\xd3].{8}|"
    + b"".join(b"%c.{%d}|" % (0xA0 + size, size) for size in range(32))
    + rb"\xd5...|\xd6.{5}|\xd7.{9}|\xd8.{17}){1,256}"
)
_CONTAINERS = dict.fromkeys(range(0x80, 0xA0), 0) | {0xDC: 2, 0xDD: 4, 0xDE: 2, 0xDF: 4}
_EXTENSIONS = {0xC7: 1, 0xC8: 2, 0xC9: 4}
_LENGTH_BYTES = {0xC4: 1, 0xC5: 2, 0xC6: 4, 0xD9: 1, 0xDA: 2, 0xDB: 4} | _EXTENSIONS | _CONTAINERS


def check_counts(*, records: int = 0, objects: int = 0, values: int = 0, shared_text: int = 0) -> None:
    """Raise a `IntakeError` (413) if a count is above its limit."""
    for count, limit, name in (
        (records, MAX_RECORDS, "records, such as spans, events, logs or points"),
        (objects, MAX_OBJECTS, "objects, such as spans or attributes"),
        (values, MAX_VALUES, "values"),
        (shared_text, MAX_SHARED_TEXT, "bytes of shared text, counted for each record that uses it"),
    ):
        if count > limit:
            raise IntakeError(413, f"the request has more than {limit:,} {name}; send smaller batches")


def check_json(body: bytes) -> None:
    """Raise a `IntakeError` if JSON has too many objects or values, without decoding it."""
    objects, values = _count_punctuation(body)
    if objects <= MAX_OBJECTS and values <= MAX_VALUES:
        return
    # Count again, without the punctuation in strings.
    body = body.replace(b"\\\\", b"").replace(b'\\"', b"")
    objects = values = quotes = 0
    for start in range(0, len(body), _JSON_CHUNK):
        parts = body[start : start + _JSON_CHUNK].split(b'"')
        more_objects, more_values = _count_punctuation(b"".join(parts[quotes % 2 :: 2]))
        objects, values, quotes = objects + more_objects, values + more_values, quotes + len(parts) - 1
        check_counts(objects=objects, values=values)


def _count_punctuation(text: bytes) -> tuple[int, int]:
    objects = text.count(b"{") + text.count(b"[")
    return objects, objects + text.count(b",") + text.count(b":")


def check_msgpack(body: bytes) -> None:
    """Raise a `IntakeError` if msgpack has too many objects or values, without decoding it."""
    if len(body) > MAX_VALUES or len(body) - len(body.translate(None, bytes(_CONTAINERS))) > MAX_OBJECTS:
        objects, values = count_msgpack(body)
        check_counts(objects=objects, values=values)


def count_msgpack(body: bytes) -> tuple[int, int]:
    """Return the numbers of objects and values, by the headers of maps and lists. Counting ends above a limit."""
    size = len(body)
    at = objects = values = steps = 0
    # More steps than keys and values mean trailing data, which the decoder refuses.
    while at < size and steps <= 2 * values and objects <= MAX_OBJECTS and values <= MAX_VALUES:
        steps += 1
        first = body[at]
        width = _LENGTH_BYTES.get(first)
        if width is None:
            scalars = _FIXED_SCALARS.match(body, at)
            at = scalars.end() if scalars else size
            continue
        at += 1 + width
        length = int.from_bytes(body[at - width : at]) if width else first & 0x0F
        if first in _CONTAINERS:
            objects += 1
            values += length
        else:
            at += length + (first in _EXTENSIONS)
    return objects, values
