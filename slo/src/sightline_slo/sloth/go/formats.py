"""Formats numbers, strings and durations exactly as Go does in Sloth's rule files."""

import re
import struct
from functools import lru_cache
from typing import TYPE_CHECKING

from sightline_core.durations import NANOSECONDS, format_duration

if TYPE_CHECKING:
    from sightline_slo.sloth.go.scalars import Scalar

MS_PER = {unit: NANOSECONDS[unit] // 10**6 for unit in ("y", "w", "d", "h", "m", "s", "ms")}
_MAX_NS = (1 << 63) - 1
_MIN_EXPONENT = -4
_MAX_EXPONENT = 6
_ORDER = tuple(MS_PER)
_ESCAPES = {
    '"': '\\"',
    "\\": "\\\\",
    "\a": "\\a",
    "\b": "\\b",
    "\f": "\\f",
    "\n": "\\n",
    "\r": "\\r",
    "\t": "\\t",
    "\v": "\\v",
}
_NO_ESCAPES = re.compile(r"[ !#-\[\]-~]*")
_PART = re.compile(r"([0-9]+)([^0-9]+)")


class DurationError(ValueError):
    """A string is not a Prometheus duration."""


def as_text(value: Scalar) -> str:
    """Convert a number or a boolean to a string."""
    if isinstance(value, bool):
        return "true" if value else "false"
    return format_float32(value) if isinstance(value, float) else str(value)


@lru_cache(maxsize=4096)
def format_float(value: float) -> str:
    """Format a float as `%g` and `%v` do in Go: with an exponent from 1e6 and below 1e-4."""
    if value in (float("inf"), float("-inf")):
        return "+Inf" if value > 0 else "-Inf"
    if value != value:  # noqa: PLR0124 - only NaN is not equal to itself
        return "NaN"
    return _general(repr(value))


def format_float32(value: float) -> str:
    """Format a float with 32 bits, as sigs.k8s.io/yaml does for a number in a string field."""
    narrow = struct.unpack("f", struct.pack("f", value))[0] if abs(value) < 3.4e38 else value
    for digits in range(1, 10):
        text = f"{narrow:.{digits}g}"
        if abs(float(text)) < 3.4028235e38 and struct.pack("f", float(text)) == struct.pack("f", narrow):
            return _general(text)
    return format_float(narrow)


def format_decimal(value: float) -> str:
    """Format a float without an exponent, as `FormatFloat(x, 'f', -1)` does."""
    return _place_point(*_digits(repr(value)))


def _digits(text: str) -> tuple[str, str, int]:
    """Return the sign, the digits without leading and trailing zeros, and the position of the decimal point."""
    sign, text = ("-", text[1:]) if text.startswith("-") else ("", text)
    mantissa, _, exponent = text.partition("e")
    whole, _, fraction = mantissa.partition(".")
    digits = (whole + fraction).lstrip("0")
    point = len(whole) - (len(whole + fraction) - len(digits)) + int(exponent or 0)
    digits = digits.rstrip("0")
    return (sign, digits, point) if digits else (sign, "0", 1)


def _general(text: str) -> str:
    sign, digits, point = _digits(text)
    exponent = point - 1
    if exponent < _MIN_EXPONENT or exponent >= _MAX_EXPONENT:
        tail = f".{digits[1:]}" if len(digits) > 1 else ""
        return f"{sign}{digits[0]}{tail}e{'-' if exponent < 0 else '+'}{abs(exponent):02}"
    return _place_point(sign, digits, point)


def _place_point(sign: str, digits: str, point: int) -> str:
    if point <= 0:
        return f"{sign}0.{'0' * -point}{digits}"
    if point >= len(digits):
        return f"{sign}{digits}{'0' * (point - len(digits))}"
    return f"{sign}{digits[:point]}.{digits[point:]}"


def parse_duration(text: str) -> int:
    """Return the milliseconds of a Prometheus duration such as `1h30m`.

    Raises:
        DurationError: the duration is invalid.
    """
    if text == "0":
        return 0
    if not text:
        raise DurationError("empty duration string")
    total, last, rest = 0, -1, text
    while rest:
        part = _PART.match(rest)
        if part is None:
            raise DurationError(f'not a valid duration string: "{text}"')
        unit = part[2]
        if unit not in MS_PER:
            raise DurationError(f'unknown unit "{unit}" in duration "{text}"')
        position = _ORDER.index(unit)
        if position <= last:
            raise DurationError(f'not a valid duration string: "{text}"')
        last = position
        total += int(part[1]) * MS_PER[unit]
        if total * 1_000_000 > _MAX_NS:
            raise DurationError("duration out of range")
        rest = rest[part.end() :]
    return total


@lru_cache(maxsize=1024)
def format_ms(ms: int) -> str:
    """Format milliseconds as Prometheus does: `4w` for 28 days, `1h30m`, `30d`."""
    return ("-" if ms < 0 else "") + format_duration(abs(ms) / 1000, _ORDER, several=True)


@lru_cache(maxsize=4096)
def quote(text: str) -> str:
    """Quote a string as `%q` does in Go."""
    if _NO_ESCAPES.fullmatch(text) is not None:
        return f'"{text}"'
    return '"' + "".join(_quoted_char(char) for char in text) + '"'


def _quoted_char(char: str) -> str:
    if char in _ESCAPES:
        return _ESCAPES[char]
    if char.isprintable():
        return char
    code = ord(char)
    if code < 0x80:
        return f"\\x{code:02x}"
    return f"\\u{code:04x}" if code < 0x10000 else f"\\U{code:08x}"
