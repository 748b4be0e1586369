"""Decodes JSON from outside with msgspec, within a limit of depth. It needs an extra that brings msgspec.

msgspec itself stops only at the end of the stack, and whatever reads such a value afterwards would overflow it.
"""

from typing import Any

import msgspec

MAX_DEPTH = 1024


def loads(text: bytes | bytearray, max_depth: int = MAX_DEPTH) -> Any:
    """Return the value of a JSON text.

    Raises:
        ValueError: it is not JSON, or it is nested more than `max_depth` levels deep.
    """
    try:
        value = msgspec.json.decode(text)
    except RecursionError:
        pass
    else:
        if len(text) <= max_depth or not is_too_deep(value, text, max_depth):
            return value
    raise ValueError(f"it is nested more than {max_depth} levels deep")


def is_too_deep(value: Any, text: bytes | bytearray, max_depth: int) -> bool:
    """Return whether a value has more than `max_depth` levels of objects and lists; `text` is its JSON."""
    if text.count(b"{") + text.count(b"[") <= max_depth:
        return False
    level = [value]
    for _ in range(max_depth + 1):
        containers = [item for item in level if isinstance(item, dict | list)]
        if not containers:
            return False
        level = [item for parent in containers for item in (parent.values() if isinstance(parent, dict) else parent)]
    return True
