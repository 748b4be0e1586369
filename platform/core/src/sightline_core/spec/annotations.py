"""Finds the reader for the annotations of a dataclass."""

from __future__ import annotations

import re
from collections.abc import Mapping, Sequence
from dataclasses import MISSING, fields, is_dataclass, replace
from functools import cache
from types import NoneType, UnionType
from typing import Annotated, Any, Literal, Union, get_args, get_origin, get_type_hints

from sightline_core.spec.markers import Doc, Each, Named, Parsed, Pattern, Range
from sightline_core.spec.scalars import Anything, Choice, Flag, Number, Shape, Text
from sightline_core.spec.structures import Either, Field, Fields, Items, Names

_SCALARS: Mapping[Any, Shape] = {
    str: Text(),
    bool: Flag(),
    int: Number(whole=True),
    float: Number(whole=False),
    Any: Anything(),
}


@cache
def shape_of(kind: Any, *, camel: bool = False) -> Shape:
    """Return the shape that reads a type. With `camel`, fields are in camelCase in the document.

    Raises:
        TypeError: the type is not supported.
    """
    if get_origin(kind) is Annotated:
        base, *markers = get_args(kind)
        parsed = next((marker for marker in markers if isinstance(marker, Parsed)), None)
        return _marked(Text(parsed=parsed) if parsed else shape_of(base, camel=camel), markers)
    if kind in _SCALARS:
        return _SCALARS[kind]
    if is_dataclass(kind):
        return _fields_of(kind, camel=camel)
    return _generic(kind, camel=camel)


def field_names(kind: Any, *, camel: bool = False) -> tuple[str, ...]:
    """Return the names that the fields of a dataclass have in documents."""
    return tuple(_fields_of(kind, camel=camel).fields)


def _generic(kind: Any, *, camel: bool) -> Shape:
    origin, arguments = get_origin(kind), get_args(kind)
    if origin is Literal:
        return Choice(arguments)
    if origin is tuple:
        return Items(shape_of(arguments[0], camel=camel))
    if origin is Mapping:
        return Names(shape_of(arguments[1], camel=camel))
    if origin in {Union, UnionType}:
        # `None` is the value of a field that the document does not have.
        shapes = tuple(shape_of(argument, camel=camel) for argument in arguments if argument is not NoneType)
        return shapes[0] if len(shapes) == 1 else Either(shapes)
    raise TypeError(f"unsupported type {kind}")


def _fields_of(kind: Any, *, camel: bool) -> Fields:
    hints = get_type_hints(kind, include_extras=True)
    found = {}
    for each in fields(kind):
        markers = getattr(hints[each.name], "__metadata__", ())
        spelled = re.sub("_([a-z])", lambda found: found[1].upper(), each.name) if camel else each.name
        name = next((marker.name for marker in markers if isinstance(marker, Named)), spelled)
        doc = next((marker.text for marker in markers if isinstance(marker, Doc)), "")
        required = each.default is MISSING and each.default_factory is MISSING
        found[name] = Field(name, each.name, shape_of(hints[each.name], camel=camel), required, doc)
    return Fields(kind, found, getattr(kind, "ONE_OF", ()), getattr(kind, "ANY_OF", ()), getattr(kind, "KEY", ""))


def _marked(shape: Shape, markers: Sequence[object]) -> Shape:
    for marker in markers:
        if isinstance(marker, Pattern) and isinstance(shape, Text):
            shape = replace(shape, pattern=marker)
        elif isinstance(marker, Range) and isinstance(shape, Number | Items):
            shape = replace(shape, bounds=marker)
        elif isinstance(marker, Each) and isinstance(shape, Items):
            shape = replace(shape, each=True)
        elif not isinstance(marker, Doc | Named | Parsed):
            raise TypeError(f"{marker} does not apply to {shape.wanted}")
    return shape
