"""Reads a document as a dataclass, and reports all mistakes."""

from __future__ import annotations

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any, Generic, TypeVar, cast

from sightline_core.diagnostics import Diagnostic, Severity, Span, has_errors, page
from sightline_core.spec.annotations import shape_of
from sightline_core.spec.markers import WRONG, Codes
from sightline_core.suggestions import suggestion
from sightline_core.yaml_document import Located, Path, load_all

T = TypeVar("T")
_NAMES = {dict: "a mapping", list: "a list", str: "a string", type(None): "null"}


@dataclass(frozen=True, slots=True)
class Spec(Generic[T]):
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


def read_spec_text(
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
            findings.append(Diagnostic(code, Severity.ERROR, message, span, help=fix, url=page(code)))
        return None, findings
    spec = read_spec(kind, documents[0], findings, codes, version=version, nulls=nulls)
    return (None if has_errors(findings) else spec), findings


def read_spec(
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
    reading = Reading(document, findings, codes, nulls=nulls)
    value = document.value
    if version and isinstance(value, dict):
        if value.get("version") != version:
            reading.version(version)
        value = {name: entry for name, entry in value.items() if name != "version"}
    value = shape_of(cast("Any", kind), camel=camel).read(value, (), reading)
    return None if value is WRONG else Spec(cast("T", value), document, findings, reading.paths)


def json_schema(kind: Any, title: str, *, version: str = "") -> dict[str, Any]:
    """Return the JSON Schema of a dataclass."""
    schema = shape_of(kind).schema()
    if version:
        schema["properties"] = {"version": {"enum": [version]}, **schema["properties"]}
        schema["required"] = ["version", *schema.get("required", ())]
    return {"$schema": "https://json-schema.org/draft/2020-12/schema", "title": title, **schema}


@dataclass(frozen=True, slots=True)
class Reading:
    """The state while a document is read. The methods that report a mistake return `WRONG` or False."""

    document: Located
    findings: list[Diagnostic]
    codes: Codes
    nulls: bool = False
    paths: dict[int, Path] = field(default_factory=dict)

    def keep(self, made: Any, path: Path) -> Any:
        """Record the path of an object."""
        self.paths[id(made)] = path
        return made

    def report(self, code: str, message: str, span: Span, *, label: str = "", help: str = "") -> Any:  # noqa: A002 - as in `Diagnostic`
        """Add an error."""
        self.findings.append(Diagnostic(code, Severity.ERROR, message, span, label, help=help, url=page(code)))
        return WRONG

    def version(self, supported: str) -> None:
        """Report a missing or unsupported version."""
        found = self.document.value.get("version")
        if found is None:
            self.missing((), "version", supported)
            return
        span = self.document.span_of(("version",))
        self.report(
            self.codes.version or self.codes.value,
            f"unsupported version `{found}`",
            span,
            help=f"use `version: {supported}`",
        )

    def wrong_type(self, path: Path, value: object, wanted: str, fix: str = "") -> Any:
        """Report a value of the wrong type."""
        if value is None:
            fix = "leave it out, or give it a value"
        message = f"{_name(path)} must be {wanted}, not {kind_of(value)}"
        return self.report(self.codes.type or self.codes.value, message, self.document.span_of(path), help=fix)

    def invalid(self, path: Path, value: object, why: str, fix: str, *, code: str = "") -> Any:
        """Report an invalid value."""
        message = f"invalid value `{value}` for {_name(path)}"
        return self.report(code or self.codes.value, message, self.document.span_of(path), label=why, help=fix)

    def missing(self, path: Path, name: str, value: str = "") -> bool:
        """Report a missing field."""
        code = self.codes.missing or self.codes.value
        fix = f"add `{name}: {value}`" if value else f"add `{name}:`"
        self.report(code, f"missing field `{name}`", self.document.span_of(path), help=fix)
        return False

    def unknown(self, path: Path, name: str, known: Iterable[str]) -> bool:
        """Report an unknown field."""
        fix = suggestion(str(name), known, f"known fields: {', '.join(known)}")
        code = self.codes.unknown or self.codes.value
        self.report(code, f"unknown field `{name}`", self.document.key_span((*path, name)), help=fix)
        return False

    def alternatives(self, path: Path, names: Sequence[str], there: Sequence[str] | None) -> bool:
        """Report that exactly one of some fields is required, or at least one if `there` is None."""
        listed = ", ".join(f"`{name}`" for name in names)
        message = f"{'at least' if there is None else 'exactly'} one of {listed} is required"
        if there:
            message += f", not {' and '.join(f'`{name}`' for name in there)}"
        self.report(self.codes.choice or self.codes.value, message, self.document.span_of(path))
        return False


def kind_of(value: object) -> str:
    """Return the type of a value, for messages."""
    if isinstance(value, bool):
        return str(value).lower()
    return _NAMES.get(type(value), f"the number {value}")


def _name(path: Path) -> str:
    last = next((step for step in reversed(path) if isinstance(step, str)), None)
    return "the document" if last is None else f"`{last}`"
