"""Sets every field of a body that Datadog's specification has, and an unknown one in each object."""

import json
from typing import Any

from sightline_datadog.schema.loader import FILE, schema

UNKNOWN = "field_of_tomorrow"
TYPES = json.loads(FILE.read_text(encoding="utf-8"))["types"]


def fill(reference: Any, value: Any, *, zero: bool, parents: tuple[str, ...] = ()) -> Any:
    """Return a value with all that it lacks. New numbers and flags are 0 and false with `zero`, and never defaults."""
    if isinstance(reference, str):
        recursive = value is None and reference in parents
        return None if recursive else fill(TYPES[reference], value, zero=zero, parents=(*parents, reference))
    match reference["is"]:
        case "either":
            member = schema().walker.shape(reference, value) if value else None
            return fill(member or reference["members"][0], value, zero=zero, parents=parents)
        case "object":
            given = value or {}
            fields = reference["has"].items()
            filled = {name: fill(inner, given.get(name), zero=zero, parents=parents) for name, inner in fields}
            return {**given, **filled, UNKNOWN: 7}
        case "list":
            return [fill(reference["of"], element, zero=zero, parents=parents) for element in value or [None]]
        case _:
            return _scalar(reference, zero=zero) if value in (None, "") else value


def _scalar(shape: dict[str, Any], *, zero: bool) -> Any:
    by_type: dict[str, list[Any]] = {"flag": [not zero, zero], "text": ["team:other"], "mapping": [{"key": "value"}]}
    choices = shape.get("among") or by_type.get(shape["is"], [0 if zero else 2, 3])
    return next((choice for choice in choices if choice != shape.get("unless")), choices[0])
