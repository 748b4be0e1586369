"""The markers for fields, in `Annotated[…]`."""

import re
from collections.abc import Callable
from dataclasses import dataclass, field
from functools import cached_property
from typing import Any, NewType, dataclass_transform

WRONG: Any = object()
"""Replaces a value that was reported as wrong."""


@dataclass_transform(frozen_default=True, field_specifiers=(field,))
def spec_class[T](kind: type[T]) -> type[T]:
    """Declare a class as a frozen dataclass that documents can be read as."""
    return dataclass(frozen=True, slots=True)(kind)


@dataclass(frozen=True, slots=True)
class Codes:
    """The codes of the findings for a type of document; the default of each is `value`."""

    value: str
    type: str = ""
    missing: str = ""
    unknown: str = ""
    choice: str = ""
    version: str = ""


@dataclass(frozen=True, slots=True)
class Doc:
    """The description of a field, which editors show."""

    text: str


@dataclass(frozen=True, slots=True)
class Named:
    """The name of a field in the document, if it differs from the attribute."""

    name: str


@dataclass(frozen=True)
class Pattern:
    """A regular expression for the whole string; `why`, `help` and `code` are those of the finding.

    With `words`, a variable may give any number of such strings, separated by spaces.
    """

    pattern: str
    why: str = ""
    help: str = ""
    code: str = ""
    words: bool = False

    @cached_property
    def compiled(self) -> re.Pattern[str]:
        """The compiled expression."""
        return re.compile(self.pattern)


@dataclass(frozen=True, slots=True)
class Range:
    """The bounds of a number, or of the length of a list."""

    least: float | None = None
    above: float | None = None

    def holds(self, value: float) -> bool:
        """Whether a number is within the bounds."""
        return (self.least is None or value >= self.least) and (self.above is None or value > self.above)

    def __str__(self) -> str:
        """Return the bounds as text that can follow "a number"."""
        return (f" above {self.above:g}" if self.above is not None else "") + (
            f" of {self.least:g} or more" if self.least is not None else ""
        )


class ParseError(ValueError):
    """A string cannot be parsed; `start` and `end` are the invalid part, or 0 for the whole string."""

    def __init__(self, message: str, start: int = 0, end: int = 0, *, help: str = "") -> None:  # noqa: A002 - as in `Diagnostic`
        super().__init__(message)
        self.start, self.end, self.help = start, end, help


@dataclass(frozen=True, slots=True)
class Parsed:
    """The field is a string, which `parse` converts to its value, or raises a `ParseError`.

    `help` is also the help for an unquoted number. With `scalars`, the field can be a number or a boolean, which this
    function converts to a string.
    """

    parse: Callable[[str], Any]
    code: str = ""
    help: str = ""
    scalars: Callable[[Any], str] | None = None


Scalar = NewType("Scalar", str)
"""The type of a field that takes a string, a number or a boolean, and holds its text."""


@dataclass(frozen=True, slots=True)
class Each:
    """Wrong entries of the list are left out; without this marker, the whole list is wrong."""
