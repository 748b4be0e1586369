"""Finds the end of a JSON value, and loads one, within limits of size and depth."""

import re
from itertools import islice
from typing import Any

from sightline_core import fast_json
from sightline_core.quantities import format_size

MAX_RECORD_BYTES = 12 << 20
"""The most bytes of one record. Lists of records may have any size."""
TOO_LONG = f"the record is longer than {format_size(MAX_RECORD_BYTES)}"
MAX_VALUES = 300_000

STRING = rb'"(?:[^"\\\n]++|\\.)*+"'
# A brace in the first column begins the next record, so a line that was cut does not swallow those after it.
_FLAT = rb'[^"\[\]{}\n]++|' + STRING + rb"|\n(?!\{)"


def _nest(depth: int) -> bytes:
    return rb"(?:%b)*+" % (_FLAT + (rb"|[\[{]%b[\]}]" % _nest(depth - 1) if depth else b""))


NESTED = rb"[\[{]%b[\]}]" % _nest(4)
_BALANCED = re.compile(_nest(6))
TRUNCATED = b"[Truncated...]"
"""EKS ends an event with this if it is too long for CloudWatch Logs."""
_TOKENS = re.compile(STRING + rb'|".*|[\[\]{},]', re.DOTALL)
_STRINGS = re.compile(STRING)
_ESCAPE = re.compile(r"\\(?:u[dD][89abAB]\w\w\\u[dD][c-fC-F]\w\w|(u[dD][89a-fA-F]\w\w)|\\)")


def find_end(text: bytearray, start: int, limit: int) -> int | None:
    """Return the end of the object or list at `start`; None if it does not end before `limit`.

    Raises:
        ValueError: It cannot end.
    """
    depth, at = 1, start + 1
    while depth:
        between = _BALANCED.match(text, at, limit)
        at = between.end() if between else at
        if at == limit:
            return None
        if text[at] in b'"\n':
            if text.find(b"\n", at, limit) < 0:
                return None
            raise ValueError("not JSON: the record is cut off")
        depth += 1 if text[at] in b"[{" else -1
        if depth > fast_json.MAX_DEPTH:
            raise ValueError(f"the record is nested more than {fast_json.MAX_DEPTH} levels deep")
        at += 1
    return at


def load(text: bytes | bytearray) -> tuple[Any, bool]:
    """Return a value, and whether invalid Unicode in it was replaced. Else one odd character could hide an event.

    Raises:
        ValueError: It is not JSON, or would take too much memory.
    """
    if len(text) > MAX_VALUES and _has_too_many_values(text):
        raise ValueError(f"the record has more than {MAX_VALUES:,} values")
    try:
        return fast_json.loads(text), False
    except ValueError as error:
        reason = f"not JSON: {error}"
    repaired = _ESCAPE.sub(lambda match: "\\ufffd" if match[1] else match[0], text.decode(errors="replace")).encode()
    if repaired == text:
        raise ValueError(reason)
    try:
        return fast_json.loads(repaired), True
    except ValueError as error:
        raise ValueError(f"not JSON: {error}") from None


def close_truncated(text: bytes) -> dict[str, Any] | None:
    """Return the whole values of an audit event that EKS cut off in a body; None for any other text.

    Who did what, and the outcome, come before the bodies.
    """
    closers, end = bytearray(), 0
    for token in islice(_TOKENS.finditer(text, 0, max(0, text.rfind(TRUNCATED))), MAX_VALUES):
        if token[0] in {b"{", b"["}:
            closers += b"}" if token[0] == b"{" else b"]"
        elif token[0] in {b"}", b"]"}:
            del closers[-1:]
        elif token[0] != b",":
            continue
        end = token.start() if token[0] == b"," else token.end()
    try:
        event: dict[str, Any] = load(text[:end] + closers[::-1])[0]
    except ValueError:
        return None
    return event if "auditID" in event and ("requestObject" in event or "responseObject" in event) else None


def _has_too_many_values(text: bytes | bytearray) -> bool:
    if sum(map(text.count, b",[{")) <= MAX_VALUES:
        return False
    return sum(map(_STRINGS.sub(b"", text, count=MAX_VALUES).count, b",[{")) > MAX_VALUES
