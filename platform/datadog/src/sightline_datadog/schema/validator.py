"""The validator: one node for each type of schema, which returns the problems of a value.

The member of a union is chosen by one field, such as `type`. Trying all 43 types of widgets would take seconds for a
dashboard.
"""

import re
from collections.abc import Callable, Sequence
from enum import IntEnum
from typing import Any, Protocol

from sightline_core.quantities import count_of
from sightline_core.suggestions import did_you_mean
from sightline_datadog.schema.overrides import UNLISTED
from sightline_datadog.schema.problems import (
    Problems,
    ProblemType,
    SchemaProblem,
    describe_range,
    is_misspelt,
    prefix_paths,
    unknown_field,
    unknown_value,
    wrong_type,
)


class Mode(IntEnum):
    """Whether the specification is complete (`STRICT`), or unknown fields and values are only warnings."""

    STRICT = 0
    LENIENT = 1


_VALID: Problems = []
_MAX_CLOSED_ENUM_SIZE = 8
"""Datadog adds values to longer enums without updating its specification."""
REFERENCE = re.compile(r"\$\{[a-z_]+:[^}]+\}\Z")


class Node(Protocol):
    """A schema that values are checked against."""

    def check(self, value: Any, mode: Mode) -> Problems:
        """Return what is wrong with a value."""


class LazyRef:
    """A reference to a schema. It is resolved when it is first needed, because schemas can reference each other."""

    __slots__ = ("_find", "_name", "_node")

    def __init__(self, name: str, find: Callable[[str], Node]) -> None:
        self._name, self._find = name, find
        self._node: Node | None = None

    def check(self, value: Any, mode: Mode) -> Problems:
        """Return what is wrong with a value."""
        if self._node is None:
            self._node = self._find(self._name)
        return self._node.check(value, mode)


class Anything:
    """Any value."""

    def check(self, _value: Any, _mode: Mode) -> Problems:
        """Return what is wrong with a value."""
        return _VALID


class Mapping:
    """A mapping with any content."""

    def check(self, value: Any, _mode: Mode) -> Problems:
        """Return what is wrong with a value."""
        return _VALID if isinstance(value, dict) else wrong_type("a mapping", value)


class Text:
    """A string, possibly with allowed values, a pattern or a length."""

    def __init__(self, given: dict[str, Any]) -> None:
        self._among = frozenset(map(str, given["among"])) if "among" in given else None
        self._like = re.compile(given["like"]) if "like" in given else None
        self._min_length, self._max_length = given.get("shortest"), given.get("longest")
        self._grows = bool(given.get("grows"))

    def check(self, value: Any, mode: Mode) -> Problems:
        """Return what is wrong with a value."""
        if not isinstance(value, str):
            return wrong_type("a string", value)
        if self._among is not None and value not in self._among and "${" not in value:
            # Long lists, such as that of data sources, grow faster than the specification.
            grown = (
                (mode or self._grows)
                and len(self._among) > _MAX_CLOSED_ENUM_SIZE
                and not is_misspelt(value, self._among)
            )
            return _VALID if grown else [unknown_value(value, self._among, soft=bool(mode))]
        if self._min_length and len(value) < self._min_length:
            least = f"use at least {count_of(self._min_length, 'character')}"
            return [SchemaProblem(ProblemType.BOUND, "string is too short" if value else "string is empty", least)]
        if self._max_length is not None and len(value) > self._max_length:
            return [
                SchemaProblem(
                    ProblemType.BOUND, f"string has {len(value)} characters", f"use at most {self._max_length}"
                )
            ]
        if self._like and not self._like.search(value) and "${" not in value:
            return [
                SchemaProblem(ProblemType.BOUND, f"invalid format `{value}`", f"it must match {self._like.pattern}")
            ]
        return _VALID


class Number:
    """A number or an integer. Where an integer is expected, so is a reference to another document."""

    def __init__(self, given: dict[str, Any]) -> None:
        self._is_integer = given["is"] == "integer"
        self._minimum, self._maximum = given.get("least"), given.get("most")

    def check(self, value: Any, mode: Mode) -> Problems:
        """Return what is wrong with a value."""
        kind = type(value)
        if kind is not int and kind is not float:
            if self._is_integer and kind is str and REFERENCE.match(value):
                return _VALID
            return wrong_type("an integer" if self._is_integer else "a number", value)
        if self._is_integer and value != value // 1:
            return wrong_type("an integer", value)
        if (self._minimum is not None and value < self._minimum) or (
            self._maximum is not None and value > self._maximum
        ):
            return [
                SchemaProblem(
                    ProblemType.BOUND,
                    f"{value} is out of range",
                    describe_range(self._minimum, self._maximum),
                    soft=bool(mode),
                )
            ]
        return _VALID


class Boolean:
    """True or false."""

    def check(self, value: Any, _mode: Mode) -> Problems:
        """Return what is wrong with a value."""
        return _VALID if value is True or value is False else wrong_type("true or false", value)


class Array:
    """A list."""

    def __init__(self, given: dict[str, Any], inner: Node) -> None:
        self._inner = inner
        self._min_length, self._max_length = given.get("fewest"), given.get("longest")

    def check(self, value: Any, mode: Mode) -> Problems:
        """Return what is wrong with a value."""
        if not isinstance(value, list):
            return wrong_type("a list", value)
        problems: Problems = []
        if (self._min_length and len(value) < self._min_length) or (
            self._max_length is not None and len(value) > self._max_length
        ):
            wanted = describe_range(self._min_length, self._max_length)
            problems.append(SchemaProblem(ProblemType.BOUND, f"list has {len(value)} entries", wanted, soft=bool(mode)))
        check = self._inner.check
        for index, item in enumerate(value):
            if nested := check(item, mode):
                problems += prefix_paths(index, nested)
        return problems


class Object:
    """A mapping with known fields; null is the same as a missing field.

    In a `firm` one, missing required fields are errors even where the specification is incomplete.
    """

    def __init__(
        self, given: dict[str, Any], has: dict[str, Node], rest: Node | None, *, lenient: bool, firm: bool
    ) -> None:
        self.has, self._rest, self._lenient, self._firm = has, rest, lenient, firm
        self._needs: Sequence[str] = given.get("needs", ())

    def check(self, value: Any, mode: Mode) -> Problems:
        """Return what is wrong with a value."""
        if not isinstance(value, dict):
            return wrong_type("a mapping", value)
        mode = Mode.LENIENT if self._lenient else mode
        problems: Problems = []
        for key, inner in value.items():
            node = self.has.get(key) or self._rest
            if node is None:
                if not mode or _is_typo(key, value, self.has):
                    problems.append(unknown_field(key, self.has, soft=bool(mode)))
            elif inner is not None and (nested := node.check(inner, mode)):
                problems += prefix_paths(key, nested)
        for key in self._needs:
            if value.get(key) is None:
                near = did_you_mean(key, [name for name in value if name not in self.has])
                help_text = f"rename `{near}`" if near else f"add `{key}`"
                problems.append(
                    SchemaProblem(
                        ProblemType.MISSING, f"missing field `{key}`", help_text, soft=bool(mode) and not self._firm
                    )
                )
        return problems


def _is_typo(key: str, value: dict[str, Any], known: dict[str, Node]) -> bool:
    """Whether an unknown field of a widget is a misspelt one: then the right one is missing."""
    return key not in UNLISTED and is_misspelt(key, [name for name in known if name not in value])


class OneOf:
    """A union. The member is chosen by the value of one field if possible, else by trying all."""

    def __init__(self, given: dict[str, Any], members: list[Node]) -> None:
        self._members = members
        self._by: str | None = given.get("by")
        self._members_by_value: dict[str, list[int]] = given.get("told", {})
        self._others: list[int] = given.get("others", [])
        self._open: list[str] = given.get("open", [])
        self._firm = bool(given.get("firm"))

    def check(self, value: Any, mode: Mode) -> Problems:
        """Return what is wrong with a value."""
        candidates: Sequence[int] = range(len(self._members))
        if self._by is not None and isinstance(value, dict):
            word = value.get(self._by)
            matching = self._members_by_value.get(word) if isinstance(word, str) else None
            if matching is None and not self._others:
                known = word in self._open or any(not member.check(value, mode) for member in self._members)
                return _VALID if known else self._check_discriminator(word, soft=bool(mode) and not self._firm)
            # With an unknown word, it is the member with the fewest mistakes.
            candidates = candidates if matching is None else [*matching, *self._others]
        best: Problems | None = None
        for index in candidates:
            problems = self._members[index].check(value, mode)
            if not problems:
                return _VALID
            if best is None or _weight(problems) < _weight(best):
                best = problems
        return best or _VALID

    def _check_discriminator(self, word: object, *, soft: bool) -> Problems:
        by = str(self._by)
        if word is None:
            return [
                SchemaProblem(
                    ProblemType.MISSING,
                    f"missing field `{by}`",
                    f"use one of {', '.join(self._members_by_value)}",
                    soft=soft,
                )
            ]
        if not isinstance(word, str):
            return prefix_paths(by, wrong_type("a string", word))
        if (
            soft
            and len(self._members_by_value) > _MAX_CLOSED_ENUM_SIZE
            and not is_misspelt(word, self._members_by_value)
        ):
            return _VALID
        return prefix_paths(by, [unknown_value(word, self._members_by_value, soft=soft)])


def make(given: Any, find: Callable[[str], Node], *, lenient: bool = False, firm: bool = False) -> Node:
    """Create the node of a compiled schema, which is a name or a mapping."""
    if isinstance(given, str):
        return LazyRef(given, find)
    kind = given["is"]
    if kind == "object":
        has = {name: make(inner, find) for name, inner in given["has"].items()}
        rest = make(given["rest"], find) if "rest" in given else None
        return Object(given, has, rest, lenient=lenient, firm=firm)
    if kind == "list":
        return Array(given, make(given["of"], find))
    if kind == "either":
        return OneOf(given, [make(member, find) for member in given["members"]])
    if kind in {"number", "integer"}:
        return Number(given)
    plain: dict[str, Node] = {"flag": Boolean(), "mapping": Mapping()}
    return Text(given) if kind == "text" else plain.get(kind, Anything())


def _weight(problems: Problems) -> tuple[int, int]:
    """Return a sort key for the members of a union: the fewest errors come first, then the fewest problems.

    A wrong word counts twice, because a word such as the operator tells the members apart.
    """
    return sum(2 if problem.wrong is ProblemType.WORD else 1 for problem in problems if not problem.soft), len(problems)
