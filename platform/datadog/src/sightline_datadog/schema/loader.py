"""Loads the compiled specifications from `vendor.json`.

@@Finds the schema of each field of a value in the compiled specifications.
"""

from __future__ import annotations

import json
from collections.abc import Sequence
from functools import cache
from pathlib import Path
from typing import Any

from sightline_datadog.schema import validator
from sightline_datadog.schema.root_schemas import LENIENT

Shape = dict[str, Any] | None
"""The compiled schema of a value; None if the specification does not describe it."""

WIDGET = "v1.WidgetDefinition"
FILE = Path(__file__).with_name("vendor.json")


class Walker:
    """Resolves references and unions."""

    def __init__(self, types: dict[str, Any]) -> None:
        self._types = types

    def shape(self, given: Any, value: Any) -> Shape:
        """Return the schema that applies to a value; of a union, the member that matches it."""
        while isinstance(given, str):
            given = self._types[given]
        if given is None or given["is"] in {"anything", "mapping"}:
            return None
        if given["is"] != "either":
            return dict(given)
        return self._member(given, value)

    def _member(self, given: dict[str, Any], value: Any) -> Shape:
        candidates: Sequence[int] = range(len(given["members"]))
        if given.get("by") and isinstance(value, dict):
            told = given["told"].get(str(value.get(given["by"])))
            candidates = candidates if told is None else [*told, *given["others"]]
        shapes = [self.shape(given["members"][index], value) for index in candidates]
        fitting = [each for each in shapes if each is not None and fits(each, value)]
        if not isinstance(value, dict):
            return fitting[0] if fitting else None
        # The member that has most of the value's fields.
        return max(fitting, key=lambda each: len(value.keys() & each["has"].keys()), default=None)


def fits(shape: Shape, value: Any) -> bool:
    """Whether a value has the type of a shape, regardless of its content."""
    if shape is None:
        return False
    wanted = {dict: "object", list: "list", str: "text", bool: "flag"}.get(type(value))
    return shape["is"] == wanted or (wanted is None and shape["is"] in {"number", "integer"})


class Schema:
    """The compiled specifications. Nodes are created when they are first needed."""

    def __init__(self, text: str) -> None:
        content = json.loads(text)
        self.release: str = content["release"]
        self._types: dict[str, Any] = content["types"]
        self._widgets = {member for member in self._types[WIDGET]["members"] if isinstance(member, str)}
        self.walker = Walker(self._types)
        self._made: dict[str, validator.Node] = {}

    def node(self, name: str) -> validator.Node:
        """Return the node of a schema by name."""
        found = self._made.get(name)
        if found is None:
            found = validator.make(self._types[name], self.node, lenient=name in LENIENT, firm=name in self._widgets)
            self._made[name] = found
        return found


@cache
def schema() -> Schema:
    """Return the specifications that are part of this package."""
    return Schema(FILE.read_text(encoding="utf-8"))
