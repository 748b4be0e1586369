"""Parses AND, OR, NOT and brackets for metric filters, log searches and composite monitors."""

import re
from collections.abc import Callable
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sightline_datadog.query import tree

if TYPE_CHECKING:
    from sightline_datadog.query.scanner import Scanner


@dataclass(frozen=True, slots=True)
class Dialect:
    """The operators of one language, and the function that parses an operand.

    `implicit_and_ends`: white space between operands means AND, except before these characters. None: it never does.
    """

    or_operator: re.Pattern[str]
    and_operator: re.Pattern[str]
    parse_operand: Callable[[Scanner], tree.Filter]
    implicit_and_ends: str | None = None


def parse_or(scanner: Scanner, dialect: Dialect) -> tree.Filter:
    """Parse `a OR b OR c`, where each part may contain AND."""
    parts, words = [parse_and(scanner, dialect)], []
    while operator := scanner.match(dialect.or_operator):
        words.append(operator.group())
        parts.append(parse_and(scanner, dialect))
    return parts[0] if len(parts) == 1 else tree.Any(tuple(parts), tuple(words))


def parse_and(scanner: Scanner, dialect: Dialect) -> tree.Filter:
    """Parse `a AND b`, or `a b` in languages where that means the same."""
    parts, words = [dialect.parse_operand(scanner)], []
    while True:
        operator = scanner.match(dialect.and_operator)
        if operator is None and not _at_implicit_and(scanner, dialect):
            break
        words.append(operator.group() if operator else "")
        parts.append(dialect.parse_operand(scanner))
    return parts[0] if len(parts) == 1 else tree.All(tuple(parts), tuple(words))


def _at_implicit_and(scanner: Scanner, dialect: Dialect) -> bool:
    if dialect.implicit_and_ends is None or scanner.at_end():
        return False
    here = scanner.position
    return scanner.text[here] not in dialect.implicit_and_ends and not dialect.or_operator.match(scanner.text, here)


def add_brackets(node: tree.Filter) -> tree.Filter:
    """Return the node with one more pair of brackets around it."""
    return replace(node, brackets=node.brackets + 1)


def negate(node: tree.Filter, sign: str) -> tree.Filter:
    """Return the negated node. A plain term keeps the NOT in a field, others are wrapped in `tree.Not`."""
    if isinstance(node, tree.Term) and not node.negated and not node.brackets:
        return replace(node, negated=True, sign=sign)
    return tree.Not(node, sign)
