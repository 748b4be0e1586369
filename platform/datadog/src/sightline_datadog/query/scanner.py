"""The scanner that all query parsers use."""

import math
import re
from typing import TYPE_CHECKING, NoReturn, cast

from sightline_datadog.query.problems import SYNTAX, Problem, QuerySyntaxError

if TYPE_CHECKING:
    from sightline_datadog.query.tree import Comparator

MAX_DEPTH = 60
"""More than any real dashboard nests. The limit prevents a stack overflow."""

MAX_OPERATORS = 250
"""More than any real dashboard uses. Each operator adds a level to the tree, so this also prevents a stack overflow."""

_NUMBER = re.compile(r"(?:[0-9]+\.?[0-9]*|\.[0-9]+)(?:[eE][+-]?[0-9]+)?")
_COMPARATOR = re.compile(r">=|<=|==|!=|>|<")


class Scanner:
    """A text and a position in it. White space between tokens is skipped."""

    def __init__(self, text: str, start: int = 0, *, variables: bool = False) -> None:
        self.text = text
        self.position = start
        self.depth = 0
        self.operators = 0
        self.variables = variables

    def skip(self) -> int:
        """Skip white space and return the position."""
        text, position = self.text, self.position
        while position < len(text) and text[position].isspace():
            self.position = position = position + 1
        return position

    def at_end(self) -> bool:
        """Whether nothing but white space is left."""
        return self.skip() >= len(self.text)

    def peek(self, literal: str) -> bool:
        """Whether `literal` comes next."""
        return self.text.startswith(literal, self.skip())

    def take(self, literal: str) -> bool:
        """Take `literal` if it comes next."""
        if not self.text.startswith(literal, self.skip()):
            return False
        self.position += len(literal)
        return True

    def match(self, pattern: re.Pattern[str]) -> re.Match[str] | None:
        """Take what `pattern` matches here, if anything."""
        match = pattern.match(self.text, self.skip())
        if match:
            self.position = match.end()
        return match

    def expect(self, literal: str, why: str) -> None:
        """Take `literal`, or fail with `why` as the label of the problem."""
        if not self.take(literal):
            self.fail(f"expected `{literal}`", label=why)

    def take_number(self) -> tuple[float, str] | None:
        """Take a number with an optional minus; return its value and its spelling, or None."""
        start = self.skip()
        sign = "-" if self.take("-") else ""
        digits = self.match(_NUMBER)
        if digits is None:
            self.position = start
            return None
        value = float(digits.group())
        if math.isinf(value):
            text, begin, end = digits.group()[:40], digits.start(), digits.end()
            self.fail(f"number `{text}` is too large", start=begin, end=end, label="use a smaller one")
        return (-value if sign else value), sign + digits.group()

    def take_comparator(self) -> Comparator | None:
        """Take one of `> >= < <= == !=`."""
        match = self.match(_COMPARATOR)
        return cast("Comparator", match.group()) if match else None

    def fail(
        self,
        message: str,
        *,
        start: int | None = None,
        end: int | None = None,
        label: str = "",
        help: str = "",  # noqa: A002 - named as in `Diagnostic`
        code: str = SYNTAX,
    ) -> NoReturn:
        """Raise a syntax error at `start`, by default at the current position."""
        begin = self.skip() if start is None else start
        said = label or (f"found `{self.text[begin]}`" if begin < len(self.text) else "the query ends here")
        # Past the end, the marker would point at whatever follows the query in its file.
        last = max(len(self.text.rstrip()) - 1, 0)
        begin = min(begin, last)
        stop = min(max(begin + 1, begin + 1 if end is None else end), len(self.text))
        raise QuerySyntaxError(Problem(code, message, begin, stop, said, help))

    def enter_level(self) -> None:
        """Enter a nested level; fail if there are too many."""
        self.depth += 1
        if self.depth > MAX_DEPTH:
            self.fail(f"more than {MAX_DEPTH} nested levels")

    def count_operator(self) -> None:
        """Count an operator; fail if there are too many."""
        self.operators += 1
        if self.operators > MAX_OPERATORS:
            self.fail(f"more than {MAX_OPERATORS} operators in one query")
