"""Canonical JSON (RFC 8785): equal values have the same text."""

import json
import math
from typing import Any

MAX_SAFE_INTEGER = 2**53 - 1
"""The largest integer that all JSON parsers read exactly (RFC 7493)."""


def canonical(value: Any) -> bytes:
    """Return the canonical JSON of a value, in UTF-8.

    Raises:
        ValueError: the value has NaN, an integer above `MAX_SAFE_INTEGER`, a key that is not a string, a lone
            surrogate, or an object of another type.
    """
    try:
        return _text(value).encode()
    except UnicodeEncodeError as error:
        raise ValueError("a string has a lone surrogate") from error


def _text(value: Any) -> str:
    if value is None or isinstance(value, bool):
        return {None: "null", True: "true", False: "false"}[value]
    if isinstance(value, str):
        return json.dumps(value, ensure_ascii=False)
    if isinstance(value, int):
        if abs(value) > MAX_SAFE_INTEGER:
            raise ValueError(f"{value} is too large for JSON")
        return str(value)
    if isinstance(value, float):
        return number(value)
    if isinstance(value, list | tuple):
        return f"[{','.join(map(_text, value))}]"
    if isinstance(value, dict):
        for key in value:
            if not isinstance(key, str):
                raise ValueError(f"the key {key!r} is not a string")  # noqa: TRY004 - ValueError for every invalid value
        # RFC 8785 sorts by UTF-16 code units, a different order than code points above U+FFFF.
        pairs = sorted(value.items(), key=lambda pair: pair[0].encode("utf-16-be", "surrogatepass"))
        return "{" + ",".join(f"{_text(key)}:{_text(item)}" for key, item in pairs) + "}"
    raise ValueError(f"{type(value).__name__} cannot be written as JSON")


def number(value: float) -> str:
    """Format a float as ECMAScript does, which RFC 8785 requires.

    Python has the same digits, but places the point and the exponent differently.
    """
    if not math.isfinite(value):
        raise ValueError(f"{value} is not a JSON number")
    if value == 0:
        return "0"
    sign = "-" if value < 0 else ""
    mantissa, _, exponent = f"{abs(value)!r}".partition("e")
    whole, _, fraction = mantissa.partition(".")
    digits = (whole + fraction).lstrip("0")
    point = len(whole) + int(exponent or 0) - (len(whole + fraction) - len(digits))
    digits = digits.rstrip("0")
    if len(digits) <= point <= 21:
        return sign + digits + "0" * (point - len(digits))
    if 0 < point <= 21:
        return f"{sign}{digits[:point]}.{digits[point:]}"
    if -6 < point <= 0:
        return f"{sign}0.{'0' * -point}{digits}"
    tail = f".{digits[1:]}" if len(digits) > 1 else ""
    return f"{sign}{digits[0]}{tail}e{point - 1:+d}"
