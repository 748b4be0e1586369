"""Converts blocks of a Terraform state by Datadog's specification.

Attributes are removed from their block as they are converted, so what remains was not imported.
"""

import math
from collections.abc import Iterator
from typing import Any

from sightline_datadog.importer.omissions import is_set
from sightline_datadog.schema.loader import schema

Block = dict[str, Any]

_API_NAMES = {
    "monitor_thresholds": "thresholds",
    "monitor_threshold_windows": "threshold_windows",
    "recurrence": "recurrences",
    "formula_expression": "formula",
    "base_event_query": "base_query",
    "base_metrics_query": "base_query",
    "augment_event_query": "augment_query",
    "augment_reference_table": "augment_query",
    "filter_event_query": "filter_query",
    "filter_reference_table": "filter_query",
}
"""The attributes whose names differ from the API's in more than case and underscores."""


def blocks(value: Any) -> list[Block]:
    """Return the blocks of an attribute."""
    return [block for block in value if isinstance(block, dict)] if isinstance(value, list) else []


def first_block(value: Any) -> Block:
    """Return a block that may occur once, which the state has as a list."""
    return next(iter(blocks(value)), {})


def take(block: Block, reference: Any, *, skip: tuple[str, ...] = ()) -> dict[str, Any]:
    """Remove the attributes that a schema has from a block, and return them as the API has them."""
    walker = schema().walker
    shape = walker.shape(reference, {_API_NAMES.get(name, name): value for name, value in block.items()}) or {}
    fields = {fold_name(field): field for field in shape.get("has", {})}
    taken: dict[str, Any] = {}
    for name, value in list(block.items()):
        field = fields.get(fold_name(name))
        if field is None or field in taken or name in skip or value is None:
            continue
        inner, required = shape["has"][field], field in shape.get("needs", ())
        expected = walker.shape(inner, value) or {}
        if blocks(value) and expected.get("is") == "list":
            taken[field] = [take(element, expected["of"]) for element in blocks(value)]
        elif blocks(value):
            if converted := take(first_block(value), inner):
                taken[field] = converted
        # A state has 0 and false for attributes that are not set.
        elif block.pop(name) or (required and value != []) or (value == 0 and expected.get("unless")):
            taken[field] = parse_number(value, expected.get("is"))
    return taken


def list_remaining(block: Block, prefix: str = "") -> Iterator[str]:
    """Yield the paths of the attributes that are set and were not taken."""
    for name, value in block.items():
        for inner in blocks(value):
            yield from list_remaining(inner, f"{prefix}{name}.")
        if not blocks(value) and is_set(value):
            yield f"{prefix}{name}"


def fold_name(name: str) -> str:
    """Return the form in which the name of an attribute equals that of its field in the API."""
    return _API_NAMES.get(name, name).replace("_", "").lower()


def parse_number(value: Any, expected: str | None) -> Any:
    """Convert a number that the state has as text. Invalid ones stay, for `check` to report."""
    if not isinstance(value, str) or expected not in {"number", "integer"}:
        return value
    try:
        number = int(value) if expected == "integer" and "." not in value else float(value)
    except ValueError:
        return value
    return number if abs(number) < math.inf else value
