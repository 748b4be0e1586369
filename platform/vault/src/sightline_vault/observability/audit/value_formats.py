"""Validates values that the server generates, such as times, UUIDs and hashes, and which contain no secret.

A form is a function that returns its argument if it is valid, else None.
"""

import ipaddress
import re
from collections.abc import Callable

_TIME = re.compile(r"[0-9]{4}-[0-9]{2}-[0-9]{2}T[0-9]{2}:[0-9]{2}:[0-9]{2}(?:\.[0-9]{1,9})?Z")
_UUID = re.compile(r"[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}")
_HMAC = re.compile(r"hmac-sha256:[0-9a-f]{64}")
_TRACE = re.compile(r"00-(?P<trace>[0-9a-f]{32})-(?P<span>[0-9a-f]{16})-[0-9a-f]{2}")
_MAX_DURATION_S = 100 * 366 * 86400


def _matching(form: re.Pattern[str]) -> Callable[[object], object]:
    return lambda value: value if isinstance(value, str) and form.fullmatch(value) else None


time = _matching(_TIME)
uuid = _matching(_UUID)
hashed = _matching(_HMAC)
"""A value that the audit device has hashed with its salt."""


def flag(value: object) -> object:
    """Accept booleans."""
    return value if isinstance(value, bool) else None


def seconds(value: object) -> object:
    """Accept durations of up to 100 years."""
    return value if type(value) is int and 0 <= value <= _MAX_DURATION_S else None


def port(value: object) -> object:
    """Accept ports."""
    return value if type(value) is int and 0 <= value < 65536 else None


def address(value: object) -> object:
    """Accept IP addresses, and return them in normalised form."""
    try:
        return str(ipaddress.ip_address(value)) if isinstance(value, str) and "%" not in value else None
    except ValueError:
        return None


def one_of(*choices: str) -> Callable[[object], object]:
    """Return a form that accepts the given strings."""
    known = frozenset(choices)
    return lambda value: value if isinstance(value, str) and value in known else None


def traced(value: object) -> tuple[str, str] | None:
    """Return the trace ID and span ID of a `traceparent` header: https://www.w3.org/TR/trace-context/."""
    match = _TRACE.fullmatch(value) if isinstance(value, str) else None
    return (match["trace"], match["span"]) if match else None
