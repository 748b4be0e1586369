"""Drops fields that Datadog returns but does not accept, and converts values to the types that it expects."""

import re
from collections.abc import Mapping
from copy import deepcopy
from typing import Any

from sightline_datadog.checks import find_schema_problems
from sightline_datadog.documents import Document, Kind
from sightline_datadog.importer.terraform_blocks import parse_number
from sightline_datadog.schema.loader import root, schema
from sightline_datadog.schema.problems import ProblemType
from sightline_datadog.sync.endpoints import ENDPOINTS

_UNFILTERED = frozenset({"widgets", "group_widget"})
"""Widgets are kept as they are, because Datadog's specification of them is incomplete."""


def convert_types(kind: Kind, body: Mapping[str, Any]) -> dict[str, Any]:
    """Return a body without quotes around its numbers and booleans, and with quotes where a string is expected."""
    converted = deepcopy(dict(body))
    for problem in find_schema_problems(Document(kind, "", body)):
        if problem.wrong is ProblemType.TYPE:
            parent: Any = converted
            for step in problem.path[:-1]:
                parent = parent[step]
            parent[problem.path[-1]] = _convert(parent[problem.path[-1]], problem.expected)
    return converted


def _convert(value: Any, expected: str) -> Any:
    if not isinstance(value, str):
        return str(value) if expected == "a string" and type(value) in {int, float} else value
    if expected == "true or false":
        return {"true": True, "false": False, "": None}.get(value.lower(), value)
    return parse_number(value, expected.rsplit(maxsplit=1)[-1]) if value else None


def drop_read_only(kind: Kind, body: Mapping[str, Any]) -> tuple[dict[str, Any], list[str]]:
    """Return the writable fields of a body, and the paths of the dropped ones."""
    name = root(kind, body)
    if name is None:
        return dict(body), []
    within = set(re.findall(r"{(\w+)}", ENDPOINTS[kind].path))
    dropped: list[str] = []
    kept = _drop_unknown(name, {key: value for key, value in body.items() if key not in within}, "", dropped)
    return {**kept, **{key: body[key] for key in within if key in body}}, dropped


def _drop_unknown(given: Any, value: Any, path: str, dropped: list[str]) -> Any:
    shape = schema().walker.shape(given, value) if given is not None else None
    if shape is None:
        return value
    if isinstance(value, list):
        return [_drop_unknown(shape.get("of"), item, f"{path}[]", dropped) for item in value]
    if not isinstance(value, dict):
        return value
    fields, rest, kept = shape.get("has", {}), shape.get("rest"), {}
    for key, item in value.items():
        where = f"{path}.{key}" if path else key
        if key not in fields and rest is None:
            dropped.append(where)
        else:
            kept[key] = item if key in _UNFILTERED else _drop_unknown(fields.get(key), item, where, dropped)
    return kept
