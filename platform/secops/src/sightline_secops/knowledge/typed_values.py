"""Reads values out of records of any shape. What is missing or has another type is empty."""

from collections.abc import Iterator
from typing import Any

_MAX_VALUES = 20_000


def as_list(value: object) -> list[Any]:
    """Return a list as it is, and a single value as a list of one: policies and XML have both forms."""
    if isinstance(value, list):
        return value
    return [] if value is None else [value]


def as_texts(value: object) -> list[str]:
    """Return the texts of a list, or of a single value."""
    return [item for item in as_list(value) if isinstance(item, str)]


def as_number(value: object) -> float | None:
    """Return a number, also one that is written in digits, or None."""
    if isinstance(value, str):
        return int(value) if len(value) < 20 and value.isascii() and value.isdigit() else None
    return value if isinstance(value, int | float) and not isinstance(value, bool) else None


def as_flag(value: object) -> bool | None:
    """Return a boolean, also one that is written as a word or wrapped as EC2's `{"value": …}`, or None."""
    if isinstance(value, dict):
        value = value.get("value", value.get("Value"))
    if isinstance(value, str):
        return {"true": True, "false": False}.get(value[:6].lower())
    return value if isinstance(value, bool) else None


def find(value: object, *names: str) -> Iterator[Any]:
    """Yield the values of these keys at any depth. Give the names in lower case: AWS's services differ in case."""
    waiting = [value]
    for _ in range(_MAX_VALUES):
        if not waiting:
            return
        item = waiting.pop()
        if isinstance(item, list):
            waiting.extend(reversed(item))
        elif isinstance(item, dict):
            for key, inner in item.items():
                if isinstance(key, str) and key.lower() in names:
                    yield inner
                elif isinstance(inner, dict | list):
                    waiting.append(inner)


def find_texts(value: object, *names: str) -> list[str]:
    """Return the texts under these keys at any depth."""
    return [text for item in find(value, *names) for text in as_texts(item)]


def find_numbers(value: object, *names: str) -> list[float]:
    """Return the numbers under these keys at any depth."""
    return [number for item in find(value, *names) if (number := as_number(item)) is not None]


def is_on(value: object, *names: str) -> bool:
    """Whether one of these keys is true, at any depth."""
    return any(as_flag(item) is True for item in find(value, *names))


def is_off(value: object, *names: str) -> bool:
    """Whether one of these keys is false, at any depth."""
    return any(as_flag(item) is False for item in find(value, *names))
