"""Findings: what is wrong, where, why, and how to fix it.

Mistakes of users are findings, which are collected and reported together. Errors of the environment are exceptions
(`sightline_core.errors`).
"""

from collections.abc import Iterable
from dataclasses import dataclass, field
from enum import StrEnum
from functools import lru_cache

__all__ = ["Diagnostic", "Related", "Severity", "Span"]


class Severity(StrEnum):
    """The severity of a finding; the members are sorted from the most severe."""

    ERROR = "error"
    WARNING = "warning"
    INFO = "info"


@dataclass(frozen=True, slots=True, order=True)
class Span:
    """A range in a text file. Lines and columns start at 1; the end is exclusive."""

    file: str
    line: int
    column: int
    end_line: int
    end_column: int

    def __post_init__(self) -> None:
        """Check the range."""
        if self.line < 1 or self.column < 1:
            raise ValueError(f"invalid start of a span: {self}")
        if (self.end_line, self.end_column) < (self.line, self.column):
            raise ValueError(f"invalid end of a span: {self}")

    def __str__(self) -> str:
        """Return the start as `file:line:column`."""
        return f"{self.file}:{self.line}:{self.column}"

    def narrowed(self, start: int, end: int) -> Span:
        """Return the part from `start` to `end`, as offsets in a span of one line."""
        return Span(self.file, self.line, self.column + start, self.line, self.column + end)


@dataclass(frozen=True, slots=True)
class Related:
    """Another position of a finding, such as the first of two duplicates."""

    span: Span
    label: str


@dataclass(frozen=True, slots=True)
class Diagnostic:
    """A finding.

    `message` says what is wrong, `label` is printed at the position and says why, `help` says how to fix it, `note` has
    background, and `url` says where the code is explained.
    """

    code: str
    severity: Severity
    message: str
    span: Span | None = None
    label: str = ""
    help: str = ""
    note: str = ""
    url: str = ""
    related: tuple[Related, ...] = field(default=())

    @staticmethod
    def error(code: str, message: str, span: Span | None = None, fix: str = "", *, note: str = "") -> Diagnostic:
        """Return an error that names the explanation of its code."""
        return Diagnostic(code, Severity.ERROR, message, span, help=fix, note=note, url=page(code))

    @staticmethod
    def warning(code: str, message: str, span: Span | None = None, fix: str = "", *, note: str = "") -> Diagnostic:
        """Return a warning that names the explanation of its code."""
        return Diagnostic(code, Severity.WARNING, message, span, help=fix, note=note, url=page(code))

    @property
    def is_error(self) -> bool:
        """Whether the severity is error."""
        return self.severity is Severity.ERROR


def page(code: str) -> str:
    """Return the command that explains a code. Reports replace it by a link if they can: see `origin.link_code`."""
    return f"sightline rule {code}"


_RANK = {severity: rank for rank, severity in enumerate(Severity)}


def ordered(diagnostics: Iterable[Diagnostic]) -> list[Diagnostic]:
    """Return the findings without duplicates, sorted by position; those without a position come last."""

    def key(item: Diagnostic) -> tuple[object, ...]:
        span = item.span
        where = (span.file, span.line, span.column) if span else ("", 0, 0)
        return (span is None, *where, _RANK[item.severity], item.code, item.message)

    return sorted(dict.fromkeys(diagnostics), key=key)


def has_errors(diagnostics: Iterable[Diagnostic]) -> bool:
    """Whether any finding is an error."""
    return any(item.is_error for item in diagnostics)


@lru_cache(maxsize=64)
def split_lines(text: str) -> tuple[str, ...]:
    """Return the lines of a file as spans count them. Cached, because each of its findings needs them."""
    # Not splitlines(), which also splits at form feeds and other characters.
    return tuple(text.replace("\r\n", "\n").split("\n"))
