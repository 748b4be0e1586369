"""The validator: one node for each type of schema, which returns the issues of a value.

The member of a union is chosen by one field, such as `type`. Trying all 43 types of widgets would take seconds for a
dashboard.
"""

from __future__ import annotations

import re
from collections.abc import Callable, Sequence
from enum import IntEnum
from typing import Any, Protocol

from sightline_core.quantities import count_of
from sightline_core.suggestions import did_you_mean
from sightline_datadog.schema.issues import (
    Issue,
    Issues,
    Wrong,
    below,
    bounds,
    is_misspelt,
    type_issue,
    unknown_issue,
    word_issue,
)
from sightline_datadog.schema.overrides import UNLISTED


class Zone(IntEnum):
    """Whether the specification is complete (`STRICT`), or unknown fields and values are only warnings."""

    STRICT = 0
    LENIENT = 1


_RIGHT: Issues = []
_SHORT = 8
REFERENCE = re.compile(r"\$\{[a-z_]+:[^}]+\}\Z")


class Node(Protocol):
    """A schema that values are checked against."""

    def check(self, value: Any, zone: Zone) -> Issues:
        """Return what is wrong with a value."""


class Later:
    """A reference to a schema. It is resolved when it is first needed, because schemas can reference each other."""

    __slots__ = ("_find", "_found", "_name")

    def __init__(self, name: str, find: Callable[[str], Node]) -> None:
        self._name, self._find = name, find
        self._found: Node | None = None

    def check(self, value: Any, zone: Zone) -> Issues:
        """Return what is wrong with a value."""
        if self._found is None:
            self._found = self._find(self._name)
        return self._found.check(value, zone)


class Anything:
    """Any value."""

    def check(self, _value: Any, _zone: Zone) -> Issues:
        """Return what is wrong with a value."""
        return _RIGHT


class Mapping:
    """A mapping with any content."""

    def check(self, value: Any, _zone: Zone) -> Issues:
        """Return what is wrong with a value."""
        return _RIGHT if isinstance(value, dict) else type_issue("a mapping", value)


class Text:
    """A string, possibly with allowed values, a pattern or a length."""

    def __init__(self, given: dict[str, Any]) -> None:
        self._among = frozenset(map(str, given["among"])) if "among" in given else None
        self._like = re.compile(given["like"]) if "like" in given else None
        self._shortest, self._longest = given.get("shortest"), given.get("longest")
        self._grows = bool(given.get("grows"))

    def check(self, value: Any, zone: Zone) -> Issues:
        """Return what is wrong with a value."""
        if not isinstance(value, str):
            return type_issue("a string", value)
        if self._among is not None and value not in self._among and "${" not in value:
            # Long lists, such as that of data sources, grow faster than the specification.
            grown = (zone or self._grows) and len(self._among) > _SHORT and not is_misspelt(value, self._among)
            return _RIGHT if grown else [word_issue(value, self._among, soft=bool(zone))]
        if self._shortest and len(value) < self._shortest:
            least = f"use at least {count_of(self._shortest, 'character')}"
            return [Issue(Wrong.BOUND, "string is too short" if value else "string is empty", least)]
        if self._longest is not None and len(value) > self._longest:
            return [Issue(Wrong.BOUND, f"string has {len(value)} characters", f"use at most {self._longest}")]
        if self._like and not self._like.search(value) and "${" not in value:
            return [Issue(Wrong.BOUND, f"invalid format `{value}`", f"it must match {self._like.pattern}")]
        return _RIGHT


class Number:
    """A number or an integer. Where an integer is expected, so is a reference to another document."""

    def __init__(self, given: dict[str, Any]) -> None:
        self._whole = given["is"] == "integer"
        self._least, self._most = given.get("least"), given.get("most")

    def check(self, value: Any, zone: Zone) -> Issues:
        """Return what is wrong with a value."""
        kind = type(value)
        if kind is not int and kind is not float:
            if self._whole and kind is str and REFERENCE.match(value):
                return _RIGHT
            return type_issue("an integer" if self._whole else "a number", value)
        if self._whole and value != value // 1:
            return type_issue("an integer", value)
        if (self._least is not None and value < self._least) or (self._most is not None and value > self._most):
            return [Issue(Wrong.BOUND, f"{value} is out of range", bounds(self._least, self._most), soft=bool(zone))]
        return _RIGHT


class Flag:
    """True or false."""

    def check(self, value: Any, _zone: Zone) -> Issues:
        """Return what is wrong with a value."""
        return _RIGHT if value is True or value is False else type_issue("true or false", value)


class Each:
    """A list."""

    def __init__(self, given: dict[str, Any], inner: Node) -> None:
        self._inner = inner
        self._fewest, self._longest = given.get("fewest"), given.get("longest")

    def check(self, value: Any, zone: Zone) -> Issues:
        """Return what is wrong with a value."""
        if not isinstance(value, list):
            return type_issue("a list", value)
        found: Issues = []
        if (self._fewest and len(value) < self._fewest) or (self._longest is not None and len(value) > self._longest):
            wanted = bounds(self._fewest, self._longest)
            found.append(Issue(Wrong.BOUND, f"list has {len(value)} entries", wanted, soft=bool(zone)))
        check = self._inner.check
        for index, each in enumerate(value):
            issues = check(each, zone)
            if issues:
                found += below(index, issues)
        return found


class Object:
    """A mapping with known fields; null is the same as a missing field.

    In a `firm` one, missing required fields are errors even where the specification is incomplete.
    """

    def __init__(
        self, given: dict[str, Any], has: dict[str, Node], rest: Node | None, *, lenient: bool, firm: bool
    ) -> None:
        self.has, self._rest, self._lenient, self._firm = has, rest, lenient, firm
        self._needs: Sequence[str] = given.get("needs", ())

    def check(self, value: Any, zone: Zone) -> Issues:
        """Return what is wrong with a value."""
        if not isinstance(value, dict):
            return type_issue("a mapping", value)
        zone = Zone.LENIENT if self._lenient else zone
        found: Issues = []
        for key, inner in value.items():
            node = self.has.get(key) or self._rest
            if node is None:
                if not zone or _is_typo(key, value, self.has):
                    found.append(unknown_issue(key, self.has, soft=bool(zone)))
            elif inner is not None:
                issues = node.check(inner, zone)
                if issues:
                    found += below(key, issues)
        for key in self._needs:
            if value.get(key) is None:
                near = did_you_mean(key, [each for each in value if each not in self.has])
                help_text = f"rename `{near}`" if near else f"add `{key}`"
                found.append(
                    Issue(Wrong.MISSING, f"missing field `{key}`", help_text, soft=bool(zone) and not self._firm)
                )
        return found


def _is_typo(key: str, value: dict[str, Any], known: dict[str, Node]) -> bool:
    """Whether an unknown field of a widget is a misspelt one: then the right one is missing."""
    return key not in UNLISTED and is_misspelt(key, [each for each in known if each not in value])


class Either:
    """A union. The member is chosen by the value of one field if possible, else by trying all."""

    def __init__(self, given: dict[str, Any], members: list[Node]) -> None:
        self._members = members
        self._by: str | None = given.get("by")
        self._told: dict[str, list[int]] = given.get("told", {})
        self._others: list[int] = given.get("others", [])
        self._open: list[str] = given.get("open", [])
        self._firm = bool(given.get("firm"))

    def check(self, value: Any, zone: Zone) -> Issues:
        """Return what is wrong with a value."""
        candidates: Sequence[int] = range(len(self._members))
        if self._by is not None and isinstance(value, dict):
            word = value.get(self._by)
            told = self._told.get(word) if isinstance(word, str) else None
            if told is None and not self._others:
                known = word in self._open or any(not member.check(value, zone) for member in self._members)
                return _RIGHT if known else self._not_told(word, soft=bool(zone) and not self._firm)
            # With an unknown word, it is the member with the fewest mistakes.
            candidates = candidates if told is None else [*told, *self._others]
        best: Issues | None = None
        for index in candidates:
            issues = self._members[index].check(value, zone)
            if not issues:
                return _RIGHT
            if best is None or _weight(issues) < _weight(best):
                best = issues
        return best or _RIGHT

    def _not_told(self, word: object, *, soft: bool) -> Issues:
        by = str(self._by)
        if word is None:
            return [Issue(Wrong.MISSING, f"missing field `{by}`", f"use one of {', '.join(self._told)}", soft=soft)]
        if not isinstance(word, str):
            return below(by, type_issue("a string", word))
        if soft and len(self._told) > _SHORT and not is_misspelt(word, self._told):
            return _RIGHT
        return below(by, [word_issue(word, self._told, soft=soft)])


def make(given: Any, find: Callable[[str], Node], *, lenient: bool = False, firm: bool = False) -> Node:
    """Create the node of a compiled schema, which is a name or a mapping."""
    if isinstance(given, str):
        return Later(given, find)
    kind = given["is"]
    if kind == "object":
        has = {name: make(each, find) for name, each in given["has"].items()}
        rest = make(given["rest"], find) if "rest" in given else None
        return Object(given, has, rest, lenient=lenient, firm=firm)
    if kind == "list":
        return Each(given, make(given["of"], find))
    if kind == "either":
        return Either(given, [make(member, find) for member in given["members"]])
    if kind in {"number", "integer"}:
        return Number(given)
    plain: dict[str, Node] = {"flag": Flag(), "mapping": Mapping()}
    return Text(given) if kind == "text" else plain.get(kind, Anything())


def _weight(issues: Issues) -> tuple[int, int]:
    """Return a sort key for the members of a union: the fewest errors come first, then the fewest issues.

    A wrong word counts twice, because a word such as the operator tells the members apart.
    """
    return sum(2 if issue.wrong is Wrong.WORD else 1 for issue in issues if not issue.soft), len(issues)
