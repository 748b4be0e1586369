"""The issues that the validator finds, and their messages."""

from __future__ import annotations

from dataclasses import dataclass, replace
from difflib import SequenceMatcher
from enum import StrEnum
from typing import TYPE_CHECKING, Any

from sightline_core.suggestions import did_you_mean, suggestion

if TYPE_CHECKING:
    from collections.abc import Collection, Iterable

    from sightline_core.yaml_document import Path


class Wrong(StrEnum):
    """The types of issues. Each has its own code."""

    UNKNOWN = "unknown"
    WORD = "word"
    MISSING = "missing"
    TYPE = "type"
    BOUND = "bound"


@dataclass(frozen=True, slots=True)
class Issue:
    """One issue.

    Args:
        wrong: its type.
        message: what is wrong.
        help: how to fix it.
        path: the field.
        at_key: whether the key is wrong, not the value.
        soft: whether it is only a warning, because the specification is incomplete there.
        expected: the right type in words, if the type is wrong.
    """

    wrong: Wrong
    message: str
    help: str = ""
    path: Path = ()
    at_key: bool = False
    soft: bool = False
    expected: str = ""


Issues = list[Issue]
_FEW = 12
"""The most allowed values that a message lists."""


def below(step: str | int, issues: Issues) -> Issues:
    """Return the issues of an inner value with the key or index of that value before their paths."""
    return [replace(issue, path=(step, *issue.path)) for issue in issues]


def word_issue(word: str, among: Collection[str], *, soft: bool) -> Issue:
    """Return the issue that a string is none of the allowed values."""
    near = did_you_mean(word, sorted(among))
    few = ", ".join(sorted(among)) if len(among) <= _FEW else ", ".join(sorted(among)[:_FEW]) + ", …"
    return Issue(Wrong.WORD, f"unknown value `{word}`", f"did you mean `{near}`?" if near else few, soft=soft)


def unknown_issue(key: str, has: Iterable[str], *, soft: bool) -> Issue:
    """Return the issue that a field does not exist."""
    help_text = suggestion(key, has, "remove it")
    return Issue(Wrong.UNKNOWN, f"unknown field `{key}`", help_text, (key,), at_key=True, soft=soft)


def is_misspelt(word: str, known: Iterable[str]) -> bool:
    """Whether a word is a known one with a typing error, rather than one that the specification does not list yet."""
    near = did_you_mean(word, known)
    return near is not None and SequenceMatcher(None, word.casefold(), near.casefold()).ratio() >= _TYPO


_TYPO = 0.75


def type_issue(wanted: str, value: object) -> Issues:
    """Return the issue that a value has the wrong type."""
    return [Issue(Wrong.TYPE, f"must be {wanted}, not {_type_name(value)}", f"use {wanted}", expected=wanted)]


def _type_name(value: object) -> str:
    if isinstance(value, bool):
        return "true" if value else "false"
    names = {str: "a string", int: "a number", float: "a number", list: "a list", dict: "a mapping", type(None): "null"}
    return names.get(type(value), "something else")


def bounds(least: Any, most: Any) -> str:
    """Return a range in words; either limit may be None."""
    if most is None:
        return f"use at least {least}"
    return f"use at most {most}" if least is None else f"use {least} to {most}"
