"""Reads a document as a dataclass, by the annotations of its fields, and reports all mistakes."""

import re
from collections.abc import Mapping, Sequence
from dataclasses import MISSING, dataclass, fields, is_dataclass, replace
from functools import cache
from types import NoneType
from typing import Annotated, Any, Literal, Union, cast, get_args, get_origin, get_type_hints

from sightline_core.diagnostics import Diagnostic, Severity, Span, has_errors, page
from sightline_core.spec.context import ReadContext
from sightline_core.spec.markers import WRONG, Codes, Doc, Each, Named, Parsed, Pattern, Range, Scalar
from sightline_core.spec.scalars import Anything, Choice, Flag, Number, Shape, Spelled, Text
from sightline_core.spec.structures import Either, Field, Fields, Items, Names
from sightline_core.yaml_document import Located, Path, load_all

_SCALARS: Mapping[Any, Shape] = {
    str: Text(),
    Scalar: Spelled(),
    bool: Flag(),
    int: Number(whole=True),
    float: Number(whole=False),
    Any: Anything(),
}


@dataclass(frozen=True, slots=True)
class Spec[T]:
    """A dataclass that was read, with the positions of its parts and the findings, for further checks."""

    value: T
    document: Located
    findings: list[Diagnostic]
    _paths: dict[int, Path]

    def path(self, part: object) -> Path:
        """Return the path of a dataclass object in the value."""
        return self._paths[id(part)]

    def span(self, part: object, *steps: str | int) -> Span:
        """Return the position of an object, or of a value in it; `steps` are names in the document."""
        return self.document.span_of((*self.path(part), *steps))

    def key_span(self, part: object, *steps: str | int) -> Span:
        """Return the position of the key of an object, or of a value in it."""
        return self.document.key_span((*self.path(part), *steps))

    def report(self, code: str, message: str, span: Span, *, label: str = "", help: str = "") -> None:  # noqa: A002 - as in `Diagnostic`
        """Add an error."""
        self.findings.append(Diagnostic(code, Severity.ERROR, message, span, label, help=help, url=page(code)))


def read_spec_text[T](
    kind: type[T], text: str, file: str, codes: Codes, *, version: str, nulls: bool = False
) -> tuple[Spec[T] | None, list[Diagnostic]]:
    """Read a text with one document, which has a `version` and the fields of a dataclass; see `read_spec`.

    Returns:
        The spec, None if there are errors, and all findings.
    """
    documents, findings = load_all(text, file)
    if len(documents) != 1:
        if not has_errors(findings):
            span = documents[1].span if documents else Span(file, 1, 1, 1, 1)
            message = "only one document is allowed" if documents else "the file is empty"
            fix = "remove the others" if documents else f"begin with `version: {version}`"
            code = codes.version or codes.value
            findings.append(Diagnostic.error(code, message, span, fix))
        return None, findings
    spec = read_spec(kind, documents[0], findings, codes, version=version, nulls=nulls)
    return (None if has_errors(findings) else spec), findings


def read_spec[T](
    kind: type[T],
    document: Located,
    findings: list[Diagnostic],
    codes: Codes,
    *,
    version: str = "",
    camel: bool = False,
    nulls: bool = False,
) -> Spec[T] | None:
    """Read a document as a dataclass; return None if that is not possible.

    Args:
        kind: the dataclass.
        document: the document.
        findings: the list to which findings are added.
        codes: the codes of the findings.
        version: the required value of the field `version`; empty = there is no such field.
        camel: whether fields are in camelCase in the document.
        nulls: whether a field with null counts as missing, as in Kubernetes.
    """
    context = ReadContext(document, findings, codes, nulls=nulls)
    value = document.value
    if version and isinstance(value, dict):
        if value.get("version") != version:
            context.version(version)
        value = {name: entry for name, entry in value.items() if name != "version"}
    value = shape_of(cast("Any", kind), camel=camel).read(value, (), context)
    return None if value is WRONG else Spec(cast("T", value), document, findings, context.paths)


def json_schema(kind: Any, title: str, *, version: str = "") -> dict[str, Any]:
    """Return the JSON Schema of a dataclass."""
    schema = shape_of(kind).schema()
    if version:
        schema["properties"] = {"version": {"enum": [version]}, **schema["properties"]}
        schema["required"] = ["version", *schema.get("required", ())]
    return {"$schema": "https://json-schema.org/draft/2020-12/schema", "title": title, **schema}


@cache
def shape_of(kind: Any, *, camel: bool = False) -> Shape:
    """Return the shape that reads a type. With `camel`, fields are in camelCase in the document.

    Raises:
        TypeError: the type is not supported.
    """
    if get_origin(kind) is Annotated:
        base, *markers = get_args(kind)
        parsed = next((marker for marker in markers if isinstance(marker, Parsed)), None)
        return _apply_markers(Text(parsed=parsed) if parsed else shape_of(base, camel=camel), markers)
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
    if origin is Union:
        # `None` is the value of a field that the document does not have.
        shapes = tuple(shape_of(argument, camel=camel) for argument in arguments if argument is not NoneType)
        return shapes[0] if len(shapes) == 1 else Either(shapes)
    raise TypeError(f"unsupported type {kind}")


def _fields_of(kind: Any, *, camel: bool) -> Fields:
    hints = get_type_hints(kind, include_extras=True)
    by_name = {}
    for declared in fields(kind):
        markers = getattr(hints[declared.name], "__metadata__", ())
        spelled = re.sub("_([a-z])", lambda match: match[1].upper(), declared.name) if camel else declared.name
        name = next((marker.name for marker in markers if isinstance(marker, Named)), spelled)
        doc = next((marker.text for marker in markers if isinstance(marker, Doc)), "")
        required = declared.default is MISSING and declared.default_factory is MISSING
        by_name[name] = Field(name, declared.name, shape_of(hints[declared.name], camel=camel), required, doc)
    return Fields(kind, by_name, getattr(kind, "ONE_OF", ()), getattr(kind, "ANY_OF", ()), getattr(kind, "KEY", ""))


def _apply_markers(shape: Shape, markers: Sequence[object]) -> Shape:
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
