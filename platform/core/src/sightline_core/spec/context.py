"""The state of the reader, which collects the findings about a document."""

from collections.abc import Iterable, Sequence
from dataclasses import dataclass, field
from typing import Any

from sightline_core.diagnostics import Diagnostic, Severity, Span, page
from sightline_core.spec.markers import WRONG, Codes
from sightline_core.suggestions import suggestion
from sightline_core.variables import parse_value
from sightline_core.yaml_document import Located, Path

_NAMES = {dict: "a mapping", list: "a list", str: "a string", type(None): "null"}


@dataclass(frozen=True, slots=True)
class ReadContext:
    """The state while a document is read. The methods that report a mistake return `WRONG` or False."""

    document: Located
    findings: list[Diagnostic]
    codes: Codes
    nulls: bool = False
    paths: dict[int, Path] = field(default_factory=dict)

    def keep(self, value: Any, path: Path) -> Any:
        """Record the path of an object."""
        self.paths[id(value)] = path
        return value

    def parse_filled(self, value: Any, path: Path) -> Any:
        """Return the number or the boolean that a variable gave as text; any other value as it is."""
        return parse_value(value) if isinstance(value, str) and path in self.document.filled else value

    def report(self, code: str, message: str, span: Span, *, label: str = "", help: str = "") -> Any:  # noqa: A002 - as in `Diagnostic`
        """Add an error."""
        self.findings.append(Diagnostic(code, Severity.ERROR, message, span, label, help=help, url=page(code)))
        return WRONG

    def version(self, supported: str) -> None:
        """Report a missing or unsupported version."""
        given = self.document.value.get("version")
        if given is None:
            self.missing((), "version", supported)
            return
        span = self.document.span_of(("version",))
        self.report(
            self.codes.version or self.codes.value,
            f"unsupported version `{given}`",
            span,
            help=f"use `version: {supported}`",
        )

    def wrong_type(self, path: Path, value: object, wanted: str, fix: str = "") -> Any:
        """Report a value of the wrong type."""
        if value is None:
            fix = "leave it out, or give it a value"
        elif path in self.document.filled:
            fix = f"with its variables, it is `{value}`; correct their values"
        message = f"{_name(path)} must be {wanted}, not {_describe_type(value)}"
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

    def alternatives(self, path: Path, names: Sequence[str], given: Sequence[str] | None) -> bool:
        """Report that exactly one of some fields is required, or at least one if `given` is None."""
        listed = ", ".join(f"`{name}`" for name in names)
        message = f"{'at least' if given is None else 'exactly'} one of {listed} is required"
        if given:
            message += f", not {' and '.join(f'`{name}`' for name in given)}"
        self.report(self.codes.choice or self.codes.value, message, self.document.span_of(path))
        return False


def _describe_type(value: object) -> str:
    """Return the type of a value, for messages."""
    if isinstance(value, bool):
        return str(value).lower()
    return _NAMES.get(type(value), f"the number {value}")


def _name(path: Path) -> str:
    last = next((step for step in reversed(path) if isinstance(step, str)), None)
    return "the document" if last is None else f"`{last}`"
