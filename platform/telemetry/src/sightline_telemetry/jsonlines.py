"""JSON encoding for logs: compact, and never raises."""

import json
import math
from typing import Any

_encoder = json.JSONEncoder(separators=(",", ":"), ensure_ascii=False, default=str, allow_nan=False)


def dumps(value: Any) -> str:
    """Return `value` as one line of JSON; values that JSON does not support are converted to strings."""
    try:
        return _encoder.encode(value)
    except (ValueError, TypeError, RecursionError):  # NaN, a key that is not a string, a cycle
        return _encoder.encode(_make_encodable(value, 8))


def _make_encodable(value: Any, depth: int) -> Any:
    if depth == 0:
        return "..."
    if isinstance(value, dict):
        return {str(key): _make_encodable(item, depth - 1) for key, item in value.items()}
    if isinstance(value, (list, tuple)):
        return [_make_encodable(item, depth - 1) for item in value]
    if isinstance(value, float) and not math.isfinite(value):
        return str(value)
    return value
