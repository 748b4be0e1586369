"""Strict validation of request bodies and headers."""

import re
from collections.abc import Mapping
from typing import Any

from flask import request
from werkzeug.routing import BaseConverter

from sightline_service.problems import Problem, invalid

_ID = re.compile(r"[A-Za-z0-9_-]{1,64}")
# JSON may contain NUL, which PostgreSQL cannot store, and lone surrogates, which UTF-8 cannot encode.
_UNSUPPORTED_CHARACTERS = re.compile(r"[\x00\ud800-\udfff]")
_KEY = re.compile(r"[A-Za-z0-9_.:-]{1,64}")


class IdConverter(BaseConverter):
    """Matches `<id:name>` in a route; anything that is not an ID gives a 404."""

    regex = _ID.pattern


def idempotency_key() -> str:
    """Return the request's idempotency key.

    Raises:
        Problem: 400 if it is missing or invalid.
    """
    key = request.headers.get("Idempotency-Key", "")
    if not _KEY.fullmatch(key):
        detail = "Send the header Idempotency-Key with 1 to 64 letters, digits or any of _ . : -"
        raise Problem(400, "no-key", "An idempotency key is needed", detail)
    return key


def json_object(*known: str) -> dict[str, Any]:
    """Return the request's JSON object.

    Raises:
        Problem: 415 if it is not JSON, 400 if the JSON is malformed, 422 if it is not an object or has an unknown key.
    """
    if not request.is_json:
        raise Problem(415, "unsupported-media-type", "Unsupported media type", "Send application/json.")
    try:
        value = request.get_json(cache=False)
    except RecursionError:
        raise Problem(400, "bad-json", "Bad JSON", "It is nested too deep.") from None
    if not isinstance(value, dict):
        raise invalid("Expected a JSON object.")
    for key in value:
        if key not in known:
            raise invalid(f"Unknown member `{str(key)[:80]}`.", allowed=sorted(known))
    return value


def text(value: Mapping[str, Any], key: str, *, longest: int = 200, shortest: int = 1) -> str:
    """Return a string.

    Raises:
        Problem: 422 if it is not a string, too short or too long.
    """
    member = value.get(key)
    if not isinstance(member, str) or not shortest <= len(member) <= longest or _UNSUPPORTED_CHARACTERS.search(member):
        raise invalid(f"`{key}` must be a text of {shortest} to {longest} characters.", member=key)
    return member


def is_id(found: str) -> bool:
    """Whether a string is a valid ID."""
    return _ID.fullmatch(found) is not None


def identifier(value: Mapping[str, Any], key: str) -> str:
    """Return an ID.

    Raises:
        Problem: 422 if it is not a valid ID.
    """
    member = text(value, key, longest=64)
    if not is_id(member):
        raise invalid(f"`{key}` must be made of letters, digits, `-` and `_`.", member=key)
    return member


def integer(value: Mapping[str, Any], key: str, *, lowest: int, highest: int) -> int:
    """Return an integer.

    Raises:
        Problem: 422 if it is not an integer or out of range.
    """
    member = value.get(key)
    if isinstance(member, bool) or not isinstance(member, int) or not lowest <= member <= highest:
        raise invalid(f"`{key}` must be a whole number from {lowest} to {highest}.", member=key)
    return member
