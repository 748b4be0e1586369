"""Validates request bodies and their fields, with Datadog's error messages."""

import math
from collections.abc import Collection, Iterable, Mapping
from typing import Any

from sightline_datadog.checks import find_refusal
from sightline_datadog.documents import Document, Kind
from sightline_datadog.sync.endpoints import ENDPOINTS
from sightline_datadog.sync.managed_objects import list_fixed_changes
from sightline_local.api.responses import ApiError, invalid_parameter
from sightline_local.intake.ids import parse_decimal_id

MAX_TAGS = 80
MAX_ITEMS = 1000
MAX_TAG_LENGTH = 200
MAX_NAME_LENGTH = 2000
MAX_TEXT_LENGTH = 100_000
MAX_EPOCH = 10**11


def text(body: Mapping[str, Any], key: str, *, required: bool = True, max_length: int = MAX_TEXT_LENGTH) -> str | None:
    """Read a string.

    Raises:
        ApiError: it is missing, not a string, blank or too long.
    """
    value = body.get(key)
    if value is None and not required:
        return None
    if value is None or value == "":
        raise ApiError(400, f"Required parameter '{key}' is missing")
    if not isinstance(value, str):
        raise invalid_parameter(key, "expected a string")
    if len(value) > max_length:
        raise invalid_parameter(key, f"longer than {max_length} characters")
    return value


def required_text(body: Mapping[str, Any], key: str) -> str:
    """Read a required string, with the error messages of Datadog's v1 API.

    Raises:
        ApiError: it is not a string, or empty, or too long.
    """
    value = body.get(key)
    if not isinstance(value, str):
        raise ApiError(400, f"'{key}' should be string")
    if not value:
        raise ApiError(400, f"Minimum length of parameter '{key}' should be 1")
    return str(text(body, key, max_length=MAX_NAME_LENGTH))


def free_text(body: Mapping[str, Any], key: str) -> str | None:
    """Read a string that may be empty or null.

    Raises:
        ApiError: it is not a string, or too long.
    """
    return body.get(key) if body.get(key) in (None, "") else text(body, key)


def epoch(value: Any, key: str) -> int:
    """Read a time in seconds.

    Raises:
        ApiError: it is not a number, or out of range.
    """
    result = number(value, key)
    if not 0 <= result < MAX_EPOCH:
        raise invalid_parameter(key, "expected a whole number in range")
    return int(result)


def read_digits(value: Any) -> Any:
    """Return a string of digits as a number, and any other value as it is. Datadog accepts both from dogshell."""
    return (isinstance(value, str) and parse_decimal_id(value)) or value


def tags(body: Mapping[str, Any]) -> list[str]:
    """Read tags as Datadog stores them: lower case, unique and sorted.

    Raises:
        ApiError: they are not a list of strings, or too many.
    """
    value = body.get("tags")
    if value is None:
        return []
    if not isinstance(value, list) or not all(isinstance(tag, str) for tag in value):
        raise invalid_parameter("tags", "expected a list of strings")
    if len(value) > MAX_TAGS:
        raise invalid_parameter("tags", f"more than {MAX_TAGS} tags")
    return sorted({tag.lower()[:MAX_TAG_LENGTH] for tag in value})


def mapping(body: Mapping[str, Any], key: str) -> dict[str, Any]:
    """Read an object; empty if it is missing.

    Raises:
        ApiError: it is not an object.
    """
    value = body.get(key)
    if value is None:
        return {}
    if not isinstance(value, dict):
        raise invalid_parameter(key, "expected an object")
    return dict(value)


def number(value: Any, key: str) -> float:
    """Read a number.

    Raises:
        ApiError: it is not a finite number.
    """
    if isinstance(value, bool) or not isinstance(value, int | float):
        raise invalid_parameter(key, "expected a number")
    try:
        result = float(value)
    except OverflowError:
        result = math.inf
    if not math.isfinite(result):
        raise invalid_parameter(key, "too large a number")
    return result


def items(body: Mapping[str, Any], key: str, kind: type) -> list[Any]:
    """Read a list whose items have one type.

    Raises:
        ApiError: it is not such a list, or too long.
    """
    value = body.get(key)
    if not isinstance(value, list) or not all(isinstance(item, kind) for item in value) or len(value) > MAX_ITEMS:
        word = {int: "numbers", str: "strings", dict: "objects"}[kind]
        raise invalid_parameter(key, f"expected a list of {word}")
    return list(value)


def one_of(body: Mapping[str, Any], key: str, known: Collection[str]) -> str:
    """Read one of the allowed strings.

    Raises:
        ApiError: it is missing or none of them.
    """
    value = body.get(key)
    if not isinstance(value, str) or value not in known:
        raise invalid_parameter(key, f"{str(value)[:100]!r}")
    return value


def check_fixed(kind: Kind, given: Mapping[str, Any], old: Mapping[str, Any]) -> None:
    """Compare the fields that Datadog cannot change, for which a plan replaces the object.

    Raises:
        ApiError: the update changes one. For a monitor's type, the words are Datadog's.
    """
    # Only these fields, because the rest is not validated yet.
    fixed = {field: str(given[field]) for field in ENDPOINTS[kind].fixed if field in given}
    if changed := list_fixed_changes(kind, fixed, old):
        raise ApiError(400, f"{kind.capitalize()} {changed[0]} change not allowed")


def check_document(kind: Kind, body: Mapping[str, Any], stored: Iterable[Document] = ()) -> None:
    """Apply the rules of `sightline datadog check`. `stored` are the objects that the body refers to.

    Raises:
        ApiError: Datadog would refuse it.
    """
    refusal = find_refusal(Document(kind, "body", body), {(other.kind, f"#{other.key}"): other for other in stored})
    if refusal is not None:
        raise ApiError(400, refusal)
