"""Reads values out of JSON or YAML of any shape. A value of another type counts as missing."""

from collections.abc import Mapping, Sequence
from typing import Any

Path = tuple[str | int, ...]


def mapping(value: Any) -> Mapping[str, Any]:
    """Return the value if it is a mapping, else {}."""
    return value if isinstance(value, dict) else {}


def items(value: Any) -> Sequence[Any]:
    """Return the value if it is a list, else []."""
    return value if isinstance(value, list) else []


def words(value: Any) -> Mapping[str, str]:
    """Return the entries of a mapping whose values are strings, such as labels."""
    return {key: item for key, item in mapping(value).items() if isinstance(item, str)}


def dig(value: Any, path: Path) -> Any:
    """Return the value at a path of keys and indexes, or None."""
    for step in path:
        if isinstance(step, int):
            value = value[step] if isinstance(value, list) and 0 <= step < len(value) else None
        else:
            value = mapping(value).get(step)
        if value is None:
            return None
    return value


def pick(value: Any, *path: str) -> Any:
    """Return the value at a path of keys; None if something on the way is missing or is not an object."""
    for key in path:
        value = value.get(key) if isinstance(value, dict) else None
    return value


def pick_text(value: Any, *path: str) -> str:
    """Return the string at a path; empty if there is none."""
    text = pick(value, *path)
    return text if isinstance(text, str) else ""


def pick_list(value: Any, *path: str) -> list[Any]:
    """Return the list at a path; empty if there is none."""
    items = pick(value, *path)
    return items if isinstance(items, list) else []
