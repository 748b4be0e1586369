"""The types of structures: lists, mappings, dataclasses and unions."""

from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from sightline_core.spec.markers import WRONG, Range

if TYPE_CHECKING:
    from sightline_core.spec.context import ReadContext
    from sightline_core.spec.scalars import Shape
    from sightline_core.yaml_document import Path


@dataclass(frozen=True, slots=True)
class Items:
    """A list."""

    item: Shape
    bounds: Range = field(default_factory=Range)
    each: bool = False

    @property
    def wanted(self) -> str:
        """The description for messages."""
        return "a list with at least one entry" if self.bounds.least else "a list"

    def takes(self, value: object) -> bool:
        """Whether it is a list."""
        return isinstance(value, list)

    def read(self, value: Any, path: Path, context: ReadContext) -> Any:
        """Return a tuple."""
        if not isinstance(value, list) or not self.bounds.holds(len(value)):
            return context.wrong_type(path, value, self.wanted)
        entries = [self.item.read(entry, (*path, index), context) for index, entry in enumerate(value)]
        if self.each:
            return tuple(entry for entry in entries if entry is not WRONG)
        return WRONG if any(entry is WRONG for entry in entries) else tuple(entries)

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        least = {"minItems": int(self.bounds.least)} if self.bounds.least else {}
        return {"type": "array", "items": self.item.schema(), **least}


@dataclass(frozen=True, slots=True)
class Names:
    """A mapping with any keys."""

    item: Shape
    wanted = "a mapping"

    def takes(self, value: object) -> bool:
        """Whether it is a mapping."""
        return isinstance(value, dict)

    def read(self, value: Any, path: Path, context: ReadContext) -> Any:
        """Return a mapping."""
        if not isinstance(value, dict):
            return context.wrong_type(path, value, self.wanted)
        entries = {name: self.item.read(entry, (*path, name), context) for name, entry in value.items()}
        return WRONG if any(entry is WRONG for entry in entries.values()) else entries

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        return {"type": "object", "additionalProperties": self.item.schema()}


@dataclass(frozen=True, slots=True)
class Either:
    """A union of types."""

    shapes: tuple[Shape, ...]

    @property
    def wanted(self) -> str:
        """The description for messages."""
        return " or ".join(shape.wanted for shape in self.shapes)

    def takes(self, value: object) -> bool:
        """Whether it has one of the types."""
        return any(shape.takes(value) for shape in self.shapes)

    def read(self, value: Any, path: Path, context: ReadContext) -> Any:
        """Read it as the first matching type."""
        if self.takes(parsed := context.parse_filled(value, path)):
            value = parsed
        shape = next((shape for shape in self.shapes if shape.takes(value)), None)
        return context.wrong_type(path, value, self.wanted) if shape is None else shape.read(value, path, context)

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        return {"anyOf": [shape.schema() for shape in self.shapes]}


@dataclass(frozen=True, slots=True)
class Field:
    """A field of a mapping, with its name in the document and in Python."""

    name: str
    attribute: str
    shape: Shape
    required: bool
    doc: str = ""


@dataclass(frozen=True, slots=True)
class Fields:
    """A mapping with known fields: a dataclass.

    A class can have `ONE_OF: ClassVar`, fields of which exactly one is required, and `ANY_OF: ClassVar`, groups of
    which at least one field is required. In a union, `KEY: ClassVar` is the field that identifies the class.
    """

    kind: type
    fields: Mapping[str, Field]
    one_of: tuple[str, ...] = ()
    any_of: tuple[tuple[str, ...], ...] = ()
    key: str = ""

    @property
    def wanted(self) -> str:
        """The description for messages."""
        return f"a mapping with `{self.key}`" if self.key else "a mapping"

    def takes(self, value: object) -> bool:
        """Whether it is a mapping for this class."""
        return isinstance(value, dict) and (not self.key or self.key in value)

    def read(self, value: Any, path: Path, context: ReadContext) -> Any:
        """Return an object of the dataclass."""
        if not isinstance(value, dict):
            return context.wrong_type(path, value, f"a mapping with {', '.join(self.fields)}")
        given = {name: entry for name, entry in value.items() if entry is not None} if context.nulls else value
        made: dict[str, Any] = {}
        valid = True
        for name, known in self.fields.items():
            if name in given:
                made[known.attribute] = parsed = known.shape.read(given[name], (*path, name), context)
                valid = valid and parsed is not WRONG
            elif known.required:
                valid = context.missing(path, name)
        for name in value:
            if name not in self.fields:
                valid = context.unknown(path, name, self.fields)
        valid = self._has_alternatives(given, path, context) and valid
        return context.keep(self.kind(**made), path) if valid else WRONG

    def _has_alternatives(self, value: Mapping[str, Any], path: Path, context: ReadContext) -> bool:
        there = [name for name in self.one_of if name in value]
        valid = not self.one_of or len(there) == 1 or context.alternatives(path, self.one_of, there)
        for names in self.any_of:
            valid = (any(name in value for name in names) or context.alternatives(path, names, None)) and valid
        return valid

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        described = {
            name: field.shape.schema() | ({"description": field.doc} if field.doc else {})
            for name, field in self.fields.items()
        }
        made: dict[str, Any] = {"type": "object", "additionalProperties": False, "properties": described}
        if required := [name for name, field in self.fields.items() if field.required]:
            made["required"] = required
        if self.one_of:
            made["oneOf"] = [{"required": [name]} for name in self.one_of]
        if self.any_of:
            made["allOf"] = [{"anyOf": [{"required": [name]} for name in names]} for names in self.any_of]
        return made
