"""The types of single values: strings, numbers, booleans, choices."""

import json
import math
import re
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any, Protocol

from sightline_core.spec.markers import Parsed, ParseError, Pattern, Range
from sightline_core.suggestions import suggestion

if TYPE_CHECKING:
    from sightline_core.spec.context import ReadContext
    from sightline_core.yaml_document import Path


class Shape(Protocol):
    """The type of a field, which checks and reads its values."""

    @property
    def wanted(self) -> str:
        """The description for messages."""

    def takes(self, value: object) -> bool:
        """Whether a value has this type, though it may be invalid; used to choose between types."""

    def read(self, value: Any, path: Path, context: ReadContext) -> Any:
        """Return the value; if it is wrong, report it and return `WRONG`."""

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""


@dataclass(frozen=True, slots=True)
class Text:
    """A string."""

    pattern: Pattern | None = None
    parsed: Parsed | None = None
    wanted = "a string"

    def takes(self, value: object) -> bool:
        """Whether it is a string."""
        bare = self.parsed is not None and self.parsed.scalars is not None and not isinstance(value, dict | list)
        return isinstance(value, str) or bare

    def read(self, value: Any, path: Path, context: ReadContext) -> Any:
        """Return the string or its parsed value."""
        if not self.takes(value):
            fix = self._help_for_number(json.dumps(value)) if isinstance(value, int | float) else ""
            return context.wrong_type(path, value, self.wanted, fix)
        if self.parsed is not None and self.parsed.scalars is not None and not isinstance(value, str):
            value = self.parsed.scalars(value)
        rule = self.pattern
        if rule is not None:
            parts = value.split() if rule.words and path in context.document.filled else [value]
            if not all(map(rule.compiled.fullmatch, parts)):
                return context.invalid(path, value, rule.why, rule.help, code=rule.code)
        if self.parsed is None:
            return value
        try:
            return self.parsed.parse(value)
        except ParseError as error:
            span = context.document.inside(path, error.start, error.end or len(value))
            return context.report(
                self.parsed.code or context.codes.value, str(error), span, help=error.help or self.parsed.help
            )

    def _help_for_number(self, text: str) -> str:
        """Return the help for an unquoted number: the required format, or to add quotes if that is enough."""
        if self.pattern is not None and not self.pattern.compiled.fullmatch(text):
            return self.pattern.help
        return (self.parsed.help if self.parsed else "") or f'put it in quotes: "{text}"'

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        # In Python, `$` also matches before a final line break.
        pattern = {"pattern": f"^(?:{self.pattern.pattern})$(?!\\n)"} if self.pattern else {}
        bare = self.parsed is not None and self.parsed.scalars is not None
        return {"type": ["string", "number", "boolean"] if bare else "string", **pattern}


@dataclass(frozen=True, slots=True)
class Spelled:
    """A string, or the text of a number or a boolean."""

    wanted = "a string, a number or a boolean"

    def takes(self, value: object) -> bool:
        """Whether it is one of these."""
        return isinstance(value, str | int | float)

    def read(self, value: Any, path: Path, context: ReadContext) -> Any:
        """Return the text. A value that YAML does not keep as it is written, such as the version 1.10, is wrong."""
        if not self.takes(value):
            return context.wrong_type(path, value, self.wanted)
        if isinstance(value, str):
            return value
        text = json.dumps(value)
        span = context.document.span_of(path)
        if span.end_column - span.column != len(text):
            return context.invalid(path, text, "not as it is written", f"put it in quotes, or write {text}")
        return text

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        return {"type": ["string", "number", "boolean"]}


@dataclass(frozen=True, slots=True)
class Number:
    """A finite number."""

    whole: bool
    bounds: Range = field(default_factory=Range)

    @property
    def wanted(self) -> str:
        """The description for messages."""
        return f"{'an integer' if self.whole else 'a number'}{self.bounds}"

    def takes(self, value: object) -> bool:
        """Whether it is a number."""
        return isinstance(value, int | float) and not isinstance(value, bool)

    def read(self, value: Any, path: Path, context: ReadContext) -> Any:
        """Return the number."""
        value = context.parse_filled(value, path)
        if self.takes(value) and _finite(value) and self.bounds.holds(value):
            if not self.whole:
                return value  # integers stay integers
            if value == int(value):
                return int(value)
        return context.wrong_type(path, value, self.wanted, _help_for_text(value))

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        schema: dict[str, Any] = {"type": "integer" if self.whole else "number"}
        if self.bounds.above is not None:
            schema["exclusiveMinimum"] = self.bounds.above
        if self.bounds.least is not None:
            schema["minimum"] = self.bounds.least
        return schema


_NUMBER_AS_TEXT = re.compile(r"\s*([+-]?\d+)(?:[.,](\d+))?\s*%?\s*")


def _help_for_text(value: object) -> str:
    """Return the help for a number that was written as text: in quotes, with a decimal comma or a percent sign."""
    if not isinstance(value, str) or not (match := _NUMBER_AS_TEXT.fullmatch(value)):
        return ""
    number = match[1] + (f".{match[2]}" if match[2] else "")
    return f"write {number}" + (", without quotes" if number == value else "")


def _finite(value: float) -> bool:
    try:
        return math.isfinite(value)
    except OverflowError:  # an integer of four hundred digits
        return False


@dataclass(frozen=True, slots=True)
class Flag:
    """A boolean."""

    wanted = "true or false"

    def takes(self, value: object) -> bool:
        """Whether it is a boolean."""
        return isinstance(value, bool)

    def read(self, value: Any, path: Path, context: ReadContext) -> Any:
        """Return the value."""
        value = context.parse_filled(value, path)
        if isinstance(value, bool):
            return value
        quoted = isinstance(value, str) and value.lower() in {"true", "false"}
        fix = f"write {str(value).lower()}, without quotes" if quoted else ""
        return context.wrong_type(path, value, self.wanted, fix)

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        return {"type": "boolean"}


@dataclass(frozen=True, slots=True)
class Anything:
    """Any value."""

    wanted = "anything"

    def takes(self, value: object) -> bool:
        """Return True."""
        del value
        return True

    def read(self, value: Any, _path: Path, _context: ReadContext) -> Any:
        """Return the value."""
        return value

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        return {}


@dataclass(frozen=True, slots=True)
class Choice:
    """One of several strings or integers."""

    values: tuple[str | int, ...]

    @property
    def wanted(self) -> str:
        """The description for messages."""
        return f"one of {', '.join(map(str, self.values))}"

    def takes(self, value: object) -> bool:
        """Whether it is a string."""
        return isinstance(value, str)

    def read(self, value: Any, path: Path, context: ReadContext) -> Any:
        """Return the value."""
        if value in self.values:
            return value
        words = [choice for choice in self.values if isinstance(choice, str)]
        if not isinstance(value, str) or not words:
            return context.wrong_type(path, value, self.wanted, "" if words else _help_for_text(value))
        return context.invalid(path, value, "", suggestion(value, words, f"use {self.wanted}"))

    def schema(self) -> dict[str, Any]:
        """Return the JSON Schema."""
        return {"enum": list(self.values)}
