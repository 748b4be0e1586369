"""Reads the fields of records. Errors name the field, never its value, which may be a secret."""

import hashlib
import math
from collections.abc import Mapping
from datetime import UTC, datetime
from typing import Any

import msgspec

from sightline_core.typed_values import pick
from sightline_secops.model.events import MAX_TEXT

_YEAR_5000_S = 1e11
_EPOCH = datetime(1970, 1, 1, tzinfo=UTC)


def convert[T](record: Mapping[str, Any], shape: type[T], what: str) -> T:
    """Return the fields of a record that `shape` lists.

    Raises:
        ValueError: One is missing or has another type.
    """
    try:
        return msgspec.convert(record, shape)
    except msgspec.ValidationError as error:
        raise ValueError(f"invalid {what} record: {error}") from None


def read_time(value: object, field: str) -> float:
    """Return the seconds since 1970 of an ISO 8601 time (UTC if it has no zone), or of a number of s, ms, µs or ns.

    Raises:
        ValueError: It is neither.
    """
    if isinstance(value, str):
        try:
            time = datetime.fromisoformat(value)
        except ValueError:
            value = _read_number(value)
        else:
            return ((time if time.tzinfo else time.replace(tzinfo=UTC)) - _EPOCH).total_seconds()
    if isinstance(value, int | float) and not isinstance(value, bool) and abs(value) < 1e20:
        while abs(value) > _YEAR_5000_S:
            value /= 1000
        return float(value)
    raise ValueError(f"`{field}` is not a time, such as 2026-01-31T12:00:00Z")


def _read_number(text: str) -> float:
    try:
        return float(text)
    except ValueError:
        return math.nan


def find_text(record: object, *path: str) -> str:
    """Return the text at a path of keys, cut to the length that an event allows; empty if there is none."""
    value = pick(record, *path)
    return value[:MAX_TEXT] if isinstance(value, str) else ""


def derive_id(record: Mapping[str, Any]) -> str:
    """Return an ID for a record that has none, from its content.

    Raises:
        ValueError: The record is not JSON, or is nested too deeply.
    """
    try:
        content = msgspec.json.encode(record, order="sorted")
    except TypeError, RecursionError, UnicodeError:
        raise ValueError("the record has no ID, and its content is nested too deeply or is not JSON") from None
    return hashlib.blake2b(content, digest_size=12).hexdigest()
