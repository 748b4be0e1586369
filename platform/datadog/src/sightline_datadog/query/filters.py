"""Parses metric filters: `service:web,!env:dev`, or with AND, OR, NOT and IN."""

import re
from collections.abc import Sequence
from typing import TYPE_CHECKING

from sightline_datadog.query import tree
from sightline_datadog.query.boolean import Dialect, add_brackets, parse_or
from sightline_datadog.query.problems import SYNTAX, Problem

if TYPE_CHECKING:
    from sightline_datadog.query.scanner import Scanner

# In quotes, a value may also contain the characters that otherwise end it.
_TERM = re.compile(r"(?:\"[^\"]*\"|[^\s,(){}\"!])(?:\"[^\"]*\"|[^\s,(){}\"])*")
_VALUE = re.compile(rf"(?!(?:AND|OR|NOT|IN)\b){_TERM.pattern}", re.IGNORECASE)
_SIGN = re.compile(r"!|-|NOT\b(?!\s+IN\b)", re.IGNORECASE)
_IN = re.compile(r"(?:NOT\s+)?IN(?=\s*\()", re.IGNORECASE)
_COMMAS = re.compile(r",(?:\s*,)*")
_BETWEEN = re.compile(r",|OR\b", re.IGNORECASE)


def parse_filter(scanner: Scanner) -> tree.All:
    """Parse a filter up to its closing brace. A comma means AND, with the lowest precedence."""
    parts: list[tree.Filter] = []
    words: list[str] = []
    while not scanner.peek("}"):
        parts.append(parse_or(scanner, DIALECT))
        # Datadog accepts stray commas (`{a,,b}`, `{a,}`), and dashboards contain them.
        commas = scanner.match(_COMMAS)
        if not commas:
            break
        words.append("".join(commas.group().split()))
    return tree.All(tuple(parts), tuple(words) if parts else ("",))


def _parse_operand(scanner: Scanner) -> tree.Filter:
    start = scanner.skip()
    negation = scanner.match(_SIGN)
    sign = negation.group() if negation else ""
    if scanner.take("("):
        inner = _parse_brackets(scanner)
        return tree.Not(inner, sign) if sign else inner
    term = scanner.match(_TERM) or scanner.fail(
        "expected a tag such as `service:web`", help="write `{*}` for no filter"
    )
    text = term.group()
    if text.endswith(":") and (value := scanner.match(_VALUE)):
        text += value.group()  # Datadog accepts a space after the colon.
    word = scanner.match(_IN)
    if word or (text.endswith(":") and scanner.peek("(")):
        negated = bool(sign) != (word is not None and word.group()[0] in "nN")
        key, spelled = (text, " ".join(word.group().split())) if word else (text[:-1], ":")
        values, words = parse_values(scanner, _TERM)
        return tree.Membership(key, values, negated, (start, scanner.position), sign, spelled, words)
    return tree.Term(text, bool(sign), (start, scanner.position), sign or "!")


def _parse_brackets(scanner: Scanner) -> tree.Filter:
    scanner.enter_level()
    parts, words = [parse_or(scanner, DIALECT)], []
    while scanner.take(","):
        words.append(",")
        parts.append(parse_or(scanner, DIALECT))
    scanner.depth -= 1
    scanner.expect(")", "to close the bracket")
    return add_brackets(parts[0] if len(parts) == 1 else tree.All(tuple(parts), tuple(words)))


def parse_values(scanner: Scanner, term: re.Pattern[str]) -> tuple[tuple[str, ...], tuple[str, ...]]:
    """Parse `(a, b)` or `(a OR b)`; return the values and the separators between them."""
    scanner.expect("(", "lists of values require brackets")
    values: list[str] = []
    words: list[str] = []
    while True:
        value = scanner.match(term) or scanner.fail("expected a value")
        values.append(value.group())
        between = scanner.match(_BETWEEN)
        if not between:
            break
        words.append(between.group())
    scanner.expect(")", "to close the list of values")
    return tuple(values), tuple(words)


MIXED_ANSWER = "Error parsing query: 'AND' and 'OR' cannot be mixed with ','"
"""What Datadog answers, also for `!`: DataDog/documentation#23070."""
_SYMBOLS = frozenset(",!")
_WORDS = frozenset({"AND", "OR", "NOT", "IN"})


def find_mixed_filters(expression: tree.Expression | None) -> tuple[Problem, ...]:
    """Return a problem for each query whose filter has `,` or `!` beside AND, OR, NOT or IN, which Datadog refuses.

    The parser accepts them, so that stored monitors are still evaluated.
    https://docs.datadoghq.com/metrics/advanced-filtering/
    """
    problems = []
    for query in tree.queries(expression) if expression else ():
        used = {operator.upper() for node in tree.walk_filter(query.where) for operator in _list_operators(node)}
        if used & _SYMBOLS and used & _WORDS:
            message = f"a filter cannot mix `{min(used & _SYMBOLS)}` with `{min(used & _WORDS)}`"
            problems.append(Problem(SYNTAX, message, *query.at, help="write `AND` for `,`, and `NOT` for `!`"))
    return tuple(problems)


def join_filters(parts: Sequence[tree.Filter]) -> tree.All:
    """Return the filter that requires all parts, with `,` or AND as the parts allow."""
    kept = tuple(part for part in parts if part != tree.Term("*")) or (tree.Term("*"),)
    used = {word.upper() for part in kept for node in tree.walk_filter(part) for word in _list_operators(node)}
    # The outermost parts are always printed with commas.
    return tree.All((tree.All(kept),) if used & _WORDS and len(kept) > 1 else kept)


def split_filter(where: tree.Filter) -> list[tree.Filter]:
    """Return the parts that a filter requires, whether `,` or AND joins them."""
    return [inner for part in where.parts for inner in split_filter(part)] if isinstance(where, tree.All) else [where]


def _list_operators(node: tree.Filter) -> list[str]:
    if isinstance(node, tree.Term):
        return [node.sign] if node.negated else []
    if isinstance(node, tree.Not):
        return [node.sign]
    if isinstance(node, tree.Membership):
        # The commas between its values are no operators.
        return [node.sign, *node.word.split(), *(word for word in node.words if word != ",")]
    return ["," if word.startswith(",") else word for word in node.words]


DIALECT = Dialect(re.compile(r"OR\b", re.IGNORECASE), re.compile(r"AND\b", re.IGNORECASE), _parse_operand)
