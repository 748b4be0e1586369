"""The problems that the validator finds, and their messages."""

from collections.abc import Collection, Iterable
from dataclasses import dataclass, replace
from difflib import SequenceMatcher
from enum import StrEnum
from typing import TYPE_CHECKING, Any

from sightline_core.suggestions import did_you_mean, suggestion

if TYPE_CHECKING:
    from sightline_core.yaml_document import Path


class ProblemType(StrEnum):
    """The types of problems. Each has its own code."""

    UNKNOWN = "unknown"
    WORD = "word"
    MISSING = "missing"
    TYPE = "type"
    BOUND = "bound"


@dataclass(frozen=True, slots=True)
class SchemaProblem:
    """One problem.

    Args:
        wrong: its type.
        message: what is wrong.
        help: how to fix it.
        path: the field.
        at_key: whether the key is wrong, not the value.
        soft: whether it is only a warning, because the specification is incomplete there.
        expected: the right type in words, if the type is wrong.
    """

    wrong: ProblemType
    message: str
    help: str = ""
    path: Path = ()
    at_key: bool = False
    soft: bool = False
    expected: str = ""


Problems = list[SchemaProblem]
_MAX_LISTED_VALUES = 12
"""The most allowed values that a message lists."""


def prefix_paths(step: str | int, problems: Problems) -> Problems:
    """Return the problems of an inner value with the key or index of that value before their paths."""
    return [replace(problem, path=(step, *problem.path)) for problem in problems]


def unknown_value(word: str, among: Collection[str], *, soft: bool) -> SchemaProblem:
    """Return the problem that a string is none of the allowed values."""
    near = did_you_mean(word, sorted(among))
    few = (
        ", ".join(sorted(among))
        if len(among) <= _MAX_LISTED_VALUES
        else ", ".join(sorted(among)[:_MAX_LISTED_VALUES]) + ", …"
    )
    return SchemaProblem(
        ProblemType.WORD, f"unknown value `{word}`", f"did you mean `{near}`?" if near else few, soft=soft
    )


def unknown_field(key: str, has: Iterable[str], *, soft: bool) -> SchemaProblem:
    """Return the problem that a field does not exist."""
    help_text = suggestion(key, has, "remove it")
    return SchemaProblem(ProblemType.UNKNOWN, f"unknown field `{key}`", help_text, (key,), at_key=True, soft=soft)


def is_misspelt(word: str, known: Iterable[str]) -> bool:
    """Whether a word is a known one with a typing error, rather than one that the specification does not list yet."""
    near = did_you_mean(word, known)
    return near is not None and SequenceMatcher(None, word.casefold(), near.casefold()).ratio() >= _MIN_TYPO_SIMILARITY


_MIN_TYPO_SIMILARITY = 0.75


def wrong_type(wanted: str, value: object) -> Problems:
    """Return the problem that a value has the wrong type."""
    return [
        SchemaProblem(ProblemType.TYPE, f"must be {wanted}, not {_type_name(value)}", f"use {wanted}", expected=wanted)
    ]


def _type_name(value: object) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    names = {str: "a string", int: "a number", float: "a number", list: "a list", dict: "a mapping", type(None): "null"}
    return names.get(type(value), "something else")


def describe_range(least: Any, most: Any) -> str:
    """Return a range in words; either limit may be None."""
    if most is None:
        return f"use at least {least}"
    return f"use at most {most}" if least is None else f"use {least} to {most}"
