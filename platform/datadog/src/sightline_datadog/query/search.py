r"""Parses searches of logs, RUM, CI, audit and other events: `service:web -status:ok @http.status_code:[400 TO 499]`.

Terms are kept as written. In a search, `\"` is a literal quote. A monitor's query has its search in a string, which
adds one level of escapes, so there `\"` begins a phrase.
https://docs.datadoghq.com/logs/explorer/search_syntax/
"""

import re
from collections.abc import Sequence
from dataclasses import replace

from sightline_datadog.query import tree
from sightline_datadog.query.boolean import Dialect, add_brackets, negate, parse_or
from sightline_datadog.query.filters import parse_values
from sightline_datadog.query.problems import QuerySyntaxError
from sightline_datadog.query.scanner import Scanner

PHRASE = r"\"(?:[^\"\\]|\\.)*\""
_TERM = re.compile(rf"(?:{PHRASE}|\\.|\[[^\]\[()]*\]|\{{[^}}{{()]*\}}|[^\s()\"])+", re.DOTALL)
_SPECIAL = r"""[\\"']"""
_ESCAPE = re.compile(rf"\\({_SPECIAL})")
_SIGN = re.compile(r"NOT\b|[-!](?![-!\s]|$)")
_OPERATOR = re.compile(r"(?:AND|OR)(?![^\s()])")


def parse_search(scanner: Scanner) -> tree.Filter:
    """Parse a whole search. An empty one matches everything."""
    if scanner.at_end():
        return tree.All((), ("",))
    search = parse_or(scanner, DIALECT)
    if not scanner.at_end():
        scanner.fail("unexpected text after the search", help="`)` without `(`")
    return search


def parse_quoted_search(scanner: Scanner) -> tree.Filter:
    """Parse the inside of a string in a monitor's query, which ends with the scanner's text.

    A problem has its position in that text. The terms after an escape have theirs in the text without escapes.
    """
    start = scanner.position
    try:
        return parse_search(Scanner(scanner.text[:start] + _ESCAPE.sub(r"\1", scanner.text[start:]), start))
    except QuerySyntaxError as error:
        removed = {match.start() for match in _ESCAPE.finditer(scanner.text, start)}
        kept = [position for position in range(len(scanner.text) + 1) if position not in removed]
        problem = error.problem
        raise QuerySyntaxError(replace(problem, start=kept[problem.start], end=kept[problem.end])) from None


def list_escapes(written: str) -> tuple[str, ...]:
    """Return how each backslash and quote of a search is written inside a monitor's string."""
    return tuple(re.findall(rf"\\?{_SPECIAL}", written))


def escape_search(text: str, escapes: Sequence[str]) -> str:
    """Return a search for the inside of a monitor's string; with the escapes that it had, if they still fit."""
    signs = re.findall(_SPECIAL, text)
    fits = signs == [escape[-1] for escape in escapes]
    spellings = iter(escapes if fits else [f"\\{sign}" for sign in signs])
    return re.sub(_SPECIAL, lambda _match: next(spellings), text)


def _parse_operand(scanner: Scanner) -> tree.Filter:
    start = scanner.skip()
    sign = scanner.match(_SIGN)
    if sign:
        scanner.enter_level()
        inner = _parse_operand(scanner)
        scanner.depth -= 1
        return negate(inner, sign.group())
    if scanner.take("("):
        scanner.enter_level()
        inner = parse_or(scanner, DIALECT)
        scanner.depth -= 1
        scanner.expect(")", "to close the bracket")
        return add_brackets(inner)
    if _OPERATOR.match(scanner.text, start):
        scanner.fail("expected a search term", label="an operator requires a term on both sides")
    term = scanner.match(_TERM) or scanner.fail("expected a search term")
    text = term.group()
    if text.endswith(":") and scanner.text.startswith("(", scanner.position):
        return _parse_values_of(scanner, text, start)
    return tree.Term(text, at=(start, scanner.position))


def _parse_values_of(scanner: Scanner, head: str, start: int) -> tree.Filter:
    opening = scanner.position
    try:
        values, words = parse_values(scanner, _TERM)
    except QuerySyntaxError:
        # `key:(a AND NOT b)` and more complex values are kept as text, up to the closing bracket.
        end = _find_closing_bracket(scanner.text, opening)
        if end is None:
            scanner.fail("expected `)`", start=opening, label="bracket is not closed")
        scanner.position = end
        return tree.Term(scanner.text[start:end], at=(start, end))
    return tree.Membership(head[:-1], values, at=(start, scanner.position), word=":", words=words)


def _find_closing_bracket(text: str, opening: int) -> int | None:
    depth = 0
    for match in re.finditer(r"\\.|[()]", text[opening:]):
        depth += {"(": 1, ")": -1}.get(match.group(), 0)
        if depth == 0 and match.group() == ")":
            return opening + match.end()
    return None


DIALECT = Dialect(re.compile(r"OR(?![^\s()])|\|\|"), re.compile(r"AND(?![^\s()])|&&"), _parse_operand, ")")
