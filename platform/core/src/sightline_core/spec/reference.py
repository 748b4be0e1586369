"""Describes the fields of a spec or of a JSON result, for `sightline schema` and the manual's site."""

import inspect
import json
import re
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import MISSING, asdict, dataclass, fields, is_dataclass
from enum import Enum
from types import NoneType
from typing import Any, Literal, Union, get_args, get_origin, get_type_hints

from sightline_core.durations import format_duration
from sightline_core.spec.markers import Parsed
from sightline_core.spec.reader import shape_of
from sightline_core.spec.scalars import Flag, Shape, Spelled, Text
from sightline_core.spec.structures import Either, Field, Fields, Items, Names

_SHORT_NAMES: dict[type, str] = {Flag: "boolean", Spelled: "scalar"}
_JSON_TYPES = {str: "string", int: "integer", float: "number", bool: "boolean", NoneType: "null"}
_ATTRIBUTE = re.compile(r"^ {4}(\w+(?:, \w+)*): (.*(?:\n {8}.*)*)", re.MULTILINE)


@dataclass(frozen=True, slots=True)
class FieldHelp:
    """What a user needs to know of a field. In its path, `[]` is an entry of a list, and `*` any key of a mapping."""

    path: str
    type: str
    description: str
    required: bool = False
    default: str = ""

    @property
    def facts(self) -> str:
        """The type, and whether the field is required or what its default is."""
        if self.required:
            return f"{self.type}; required"
        return f"{self.type}; default: {self.default}" if self.default else self.type


def is_within(path: str, section: str) -> bool:
    """Whether a field is a section or lies in it. `[]` and `.*` may be left out; every field is in the section ""."""
    names, wanted = (re.findall(r"[^].*[]+", text) for text in (path, section))
    return names[: len(wanted)] == wanted


def describe_spec(kind: Any, section: str = "") -> list[FieldHelp]:
    """Return the fields of a spec class within a section. A repeated mapping refers to where it stood first."""
    first_paths: dict[type, str] = {}

    def describe(mapping: Fields, prefix: str) -> Iterator[FieldHelp]:
        for field in mapping.fields.values():
            path = prefix + field.name
            shown = is_within(path, section)
            example = "" if "such as" in field.doc.lower() else _describe_format(field.shape)
            notes = [field.doc, example, *_describe_alternatives(mapping, field.name)]
            children: list[FieldHelp] = []
            for inner, inner_path in _find_mappings(field.shape, path):
                first = first_paths.setdefault(inner.kind, inner_path) if shown else inner_path
                if first == inner_path:
                    children += describe(inner, f"{inner_path}.")
                elif not is_within(first, path):
                    notes.append(f"It has the fields of `{first}`.")
            if mapping.key and field.name != mapping.key:
                notes.insert(0, f"With `{mapping.key}`:" if field.doc else f"With `{mapping.key}`.")
            if shown:
                default = "" if "default: " in field.doc.lower() else _format_default(mapping.kind, field)
                description = " ".join(dict.fromkeys(filter(None, notes)))
                yield FieldHelp(path, _name_type(field.shape), description, field.required, default)
            yield from children

    return [field for root, _ in _find_mappings(shape_of(kind), "") for field in describe(root, "")]


def _find_mappings(shape: Shape, path: str) -> Iterator[tuple[Fields, str]]:
    match shape:
        case Fields():
            yield shape, path
        case Items():
            yield from _find_mappings(shape.item, f"{path}[]")
        case Names():
            yield from _find_mappings(shape.item, f"{path}.*")
        case Either():
            for option in shape.shapes:
                yield from _find_mappings(option, path)


def _name_type(shape: Shape) -> str:
    match shape:
        case Items():
            return f"{'non-empty ' if shape.bounds.least else ''}list[{_name_type(shape.item)}]"
        case Names():
            return f"mapping[{_name_type(shape.item)}]"
        case Either():
            return " or ".join(map(_name_type, shape.shapes))
        case Text(parsed=Parsed(scalars=scalars)) if scalars:
            return "string or number"
    return _SHORT_NAMES.get(type(shape)) or re.sub("^an? ", "", shape.wanted)


def _describe_format(shape: Shape) -> str:
    """Return the help that a string in a wrong format gets, as a sentence."""
    if isinstance(shape, Items | Names):
        return _describe_format(shape.item)
    if not isinstance(shape, Text):
        return ""
    advice = next((marker.help for marker in (shape.pattern, shape.parsed) if marker and marker.help), "")
    return _as_sentence(advice)


def _describe_alternatives(mapping: Fields, name: str) -> Iterator[str]:
    groups = [("exactly", mapping.one_of), *(("at least", names) for names in mapping.any_of)]
    for amount, names in groups:
        if name in names:
            yield f"Give {amount} one of {', '.join(f'`{option}`' for option in names)}."


def _format_default(kind: type, field: Field) -> str:
    """Return a default as it is written in YAML; "" if it is empty, or if no text is read as it."""
    declared = next(declared for declared in fields(kind) if declared.name == field.attribute)
    value = declared.default if declared.default_factory is MISSING else declared.default_factory()
    if value in (MISSING, None, "", (), {}) or is_dataclass(value):
        return ""
    if isinstance(field.shape, Text) and field.shape.parsed:
        return _unparse(value, field.shape.parsed)
    return value if isinstance(value, str) else json.dumps(value, default=asdict)


def _unparse(value: object, parsed: Parsed) -> str:
    texts = [format_duration(value, ("d", "h", "m", "s", "ms"))] if value and isinstance(value, int | float) else []
    for text in (*texts, str(value)):
        with suppress(ValueError):
            if parsed.parse(text) == value:
                return text
    return ""


def describe_result(kind: Any, prefix: str = "") -> Iterator[FieldHelp]:
    """Yield the fields that `asdict` gives a dataclass, described by `Attributes:` in its docstring."""
    entries = _ATTRIBUTE.findall((inspect.getdoc(kind) or "").partition("Attributes:")[2])
    texts = {name: " ".join(text.split()) for names, text in entries for name in names.split(", ")}
    hints = get_type_hints(kind)
    for field in fields(kind):
        path = prefix + field.name
        hint = hints[field.name]
        yield FieldHelp(path, _name_json_type(hint), _as_sentence(texts.get(field.name, "")))
        for inner in filter(is_dataclass, (hint, *get_args(hint))):
            yield from describe_result(inner, f"{path}[]." if get_origin(hint) is tuple else f"{path}.")


def _name_json_type(hint: Any) -> str:
    origin = get_origin(hint)
    if origin is tuple:
        return f"list[{_name_json_type(get_args(hint)[0])}]"
    if origin is Union:
        return " or ".join(map(_name_json_type, get_args(hint)))
    if origin is Literal:
        return f"one of {', '.join(get_args(hint))}"
    if isinstance(hint, type) and issubclass(hint, Enum):
        return f"one of {', '.join(member.value for member in hint)}"
    return _JSON_TYPES.get(hint, "mapping")


def _as_sentence(text: str) -> str:
    return f"{text[0].upper()}{text[1:].removesuffix('.')}." if text else ""
