"""Shortens two versions of a long text to what differs, so that a plan never shows two equal halves of a change."""

from __future__ import annotations

import re
from difflib import SequenceMatcher

CONTEXT = 40
"""How many equal characters are kept before and after each difference."""

_WORDS = re.compile(r"\s+|\w+|[^\w\s]")
_MOST_WORDS = 4000
"""Comparing longer texts word by word takes too long. The parts between their first and last difference are kept."""


def shorten_pair(before: str, after: str, width: int) -> tuple[str, str]:
    """Return both texts, with `…` for equal parts if one of them is longer than `width`."""
    if max(len(before), len(after)) <= width or before == after:
        return before, after
    start = _common(before, after)
    end = _common(before[start:][::-1], after[start:][::-1])
    head, tail = before[:start], before[len(before) - end :]
    left, right = _shorten_middle(
        _WORDS.findall(before[start : len(before) - end]), _WORDS.findall(after[start : len(after) - end])
    )
    head = head if len(head) <= CONTEXT else f"…{head[-CONTEXT:]}"
    tail = tail if len(tail) <= CONTEXT else f"{tail[:CONTEXT]}…"
    return f"{head}{left}{tail}", f"{head}{right}{tail}"


def _common(old: str, new: str) -> int:
    """Return how many characters at the beginning are equal."""
    pairs = enumerate(zip(old, new, strict=False))
    return next((index for index, (one, other) in pairs if one != other), min(len(old), len(new)))


def _shorten_middle(old: list[str], new: list[str]) -> tuple[str, str]:
    if len(old) + len(new) > _MOST_WORDS:
        return "".join(old), "".join(new)
    left, right = "", ""
    for tag, one, one_end, other, other_end in SequenceMatcher(None, old, new, autojunk=False).get_opcodes():
        gone, come = "".join(old[one:one_end]), "".join(new[other:other_end])
        if tag == "equal" and len(gone) > 2 * CONTEXT:
            gone = come = f"{gone[:CONTEXT]}…{gone[-CONTEXT:]}"
        left, right = left + gone, right + come
    return left, right
