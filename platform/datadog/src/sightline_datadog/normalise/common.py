"""Functions that the modules of several kinds use."""

from collections.abc import Iterable, Mapping
from typing import Any


def without(body: Mapping[str, Any], keys: Iterable[str]) -> dict[str, Any]:
    """Return a copy without some keys."""
    dropped = set(keys)
    return {key: value for key, value in body.items() if key not in dropped}


def without_empty(body: Mapping[str, Any], keys: Iterable[str]) -> dict[str, Any]:
    """Return a copy without those of the keys whose value is null, "", [] or {}."""
    empty = set(keys)
    return {key: value for key, value in body.items() if key not in empty or value not in (None, "", [], {})}


def sort_texts(value: object) -> list[str]:
    """Return a list of texts sorted, each once."""
    return sorted({str(item) for item in value}) if isinstance(value, list) else []


def sort_rule(value: object) -> object:
    """Return an iCalendar rule such as `FREQ=DAILY;INTERVAL=1` in one form: sorted, without defaults."""
    if not isinstance(value, str):
        return value
    parts = {part.strip() for part in value.upper().removeprefix("RRULE:").split(";")}
    return ";".join(sorted(parts - {"", "INTERVAL=1"}))


def to_floats(value: Mapping[str, Any]) -> dict[str, Any]:
    """Return numbers as floats, and drop nulls: Datadog returns an integer threshold as a float."""
    return {
        key: float(item) if isinstance(item, int | float) and not isinstance(item, bool) else item
        for key, item in value.items()
        if item is not None
    }


def without_null(body: Mapping[str, Any]) -> dict[str, Any]:
    """Return a copy without null values."""
    return {key: value for key, value in body.items() if value is not None}
