"""Finds what an import leaves out, by comparing its source with its result."""

from collections.abc import Iterator
from typing import Any


def is_set(value: Any) -> bool:
    """Whether a value contains anything but null and empty texts."""
    if isinstance(value, dict | list):
        return any(map(is_set, value.values() if isinstance(value, dict) else value))
    return value not in (None, "")


def find_omitted(source: Any, result: Any) -> list[str]:
    """Return the fields that are set in `source` and missing in `result`, such as `widgets[].id`."""
    return list(dict.fromkeys(_walk(source, result, "")))


def _walk(source: Any, result: Any, path: str) -> Iterator[str]:
    if isinstance(source, dict) and isinstance(result, dict):
        for name, value in source.items():
            inner = f"{path}.{name}" if path else name
            if name in result:
                yield from _walk(value, result[name], inner)
            elif is_set(value):
                yield inner
    elif isinstance(source, list) and isinstance(result, list):
        for old, new in zip(source, result, strict=False):
            yield from _walk(old, new, f"{path}[]")
