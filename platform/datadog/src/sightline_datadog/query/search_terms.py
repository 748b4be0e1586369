"""The meaning of one term of a search: its key, and a pattern or a range of numbers.

https://docs.datadoghq.com/logs/explorer/search_syntax/
"""

import re
from dataclasses import dataclass
from functools import lru_cache
from typing import cast

from sightline_core.durations import NANOSECONDS
from sightline_datadog.query import tree
from sightline_datadog.query.search import PHRASE
from sightline_datadog.query.tree import Comparator

FREE_TEXT, FULL_TEXT = "", "*"
"""The keys of `word` and of `*:word`."""
FREE_TEXT_KEYS = ("message", "@title", "@error.message", "@error.stack")
"""Where Datadog looks for a word without a key."""

_KEY = re.compile(r'((?:\\.|[^\\":])+):')
_PIECE = re.compile(rf"({PHRASE})|\\?.", re.DOTALL)
_ESCAPE = re.compile(r"\\(.)", re.DOTALL)
_RANGE = re.compile(r"([\[{])\s*(\S+)\s+TO\s+(\S+)\s*([\]}])")
_BROKEN_RANGE = re.compile(r"\[[^\]]*$|[\[{][^\s\\]*\s")
_COMPARED = re.compile(r"([<>]=?)(.*)")
_NUMBER = re.compile(r"(-?(?:[0-9]{1,30}(?:\.[0-9]*)?|\.[0-9]+)(?:[eE][+-]?[0-9]{1,2})?)(ns|us|µs|ms|s|min|m|h)?")


class TermError(ValueError):
    """A term is invalid, or uses syntax that is not supported."""


@dataclass(frozen=True, slots=True)
class Pattern:
    """A text. `parts` are regular expressions for what is between its stars; `literal` is None with wildcards."""

    key: str
    parts: tuple[str, ...]
    literal: str | None

    @property
    def ignores_case(self) -> bool:
        """Only attributes are case-sensitive."""
        return not self.key.startswith("@")


@dataclass(frozen=True, slots=True)
class Bounds:
    """Comparisons that a number must all pass. Durations are in nanoseconds."""

    key: str
    limits: tuple[tuple[Comparator, float], ...]


@lru_cache(maxsize=4096)
def read_term(term: tree.Term | tree.Membership) -> tuple[Pattern | Bounds, ...]:
    """Return the alternatives of a term, without its negation.

    Raises:
        TermError: it is invalid or unsupported.
    """
    if isinstance(term, tree.Membership):
        if any(re.match(r"[-!]\D", value) for value in term.values):
            raise TermError("negation in a list of values is not supported: write `-key:(a OR b)`")
        return tuple(_read_value(term.key, value) for value in term.values)
    key = _KEY.match(term.text)
    return (_read_value(key[1], term.text[key.end() :]) if key else _read_pattern(FREE_TEXT, term.text),)


def list_terms(where: tree.Filter) -> list[tree.Term | tree.Membership]:
    """Return the terms of a search, left to right."""
    return [node for node in tree.walk_filter(where) if isinstance(node, tree.Term | tree.Membership)]


def _read_value(key: str, value: str) -> Pattern | Bounds:
    if key.startswith("#"):
        raise TermError("calculated fields are not supported")
    if not value:
        raise TermError("expected a value directly after `:`")
    if value.startswith("("):
        raise TermError("a list of values supports only OR: write `key:(a OR b)`")
    key = _ESCAPE.sub(r"\1", key)
    if key == FULL_TEXT:
        return _read_pattern(key, value)
    if compared := _COMPARED.fullmatch(value):
        limits = [(compared[1], compared[2])]
    elif between := _RANGE.fullmatch(value):
        limits = [(">=" if between[1] == "[" else ">", between[2]), ("<=" if between[4] == "]" else "<", between[3])]
    elif _BROKEN_RANGE.match(value):
        raise TermError("expected a range such as `[400 TO 499]`")
    else:
        pattern = _read_pattern(key, value)
        # Datadog's status is `warn`; loggers and the local backend call it `warning`.
        return (
            _read_pattern(key, "warn") if (key, (pattern.literal or "").lower()) == ("status", "warning") else pattern
        )
    return Bounds(key, tuple((cast("Comparator", sign), _read_number(key, end)) for sign, end in limits if end != "*"))


def _read_number(key: str, text: str) -> float:
    match, is_duration = _NUMBER.fullmatch(text), key.endswith("duration")
    if not match or (match[2] and not is_duration):
        raise TermError("expected a duration such as `250ms` or `1.5s`" if is_duration else "expected a number")
    return round(float(match[1]) * NANOSECONDS[match[2].replace("min", "m")]) if match[2] else float(match[1])


def _read_pattern(key: str, value: str) -> Pattern:
    parts, literal, has_wildcard = [""], "", False
    for piece in _PIECE.finditer(value):
        has_wildcard |= piece[0] in {"*", "?"}
        text = _ESCAPE.sub(r"\1", piece[0])
        text = text[1:-1] if piece[1] else text
        literal += text
        if piece[0] == "*":
            parts.append("")
        else:
            parts[-1] += "[^a-zA-Z0-9]" if piece[0] == "?" else re.escape(text)
    if key in {FREE_TEXT, FULL_TEXT}:
        parts = ["", *parts, ""]
    return Pattern(key, tuple(parts), None if has_wildcard else literal)
