"""Matches searches against the attributes of logs and other events.

https://docs.datadoghq.com/logs/explorer/search_syntax/
"""

import math
import re
from collections.abc import Mapping, Sequence
from functools import lru_cache
from itertools import product
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.thresholds import passes
from sightline_datadog.query import tree
from sightline_datadog.query.search_terms import (
    FREE_TEXT,
    FREE_TEXT_KEYS,
    FULL_TEXT,
    Bounds,
    Pattern,
    TermError,
    read_term,
)

if TYPE_CHECKING:
    from sightline_datadog.evaluate.interface import Group


def matches_event(where: tree.Filter, event: Mapping[str, Any]) -> bool:
    """Whether a search matches an event.

    Args:
        where: the search.
        event: its attributes, named as in searches: `service`, `status`, `message`, `@http.status_code`, or a tag.

    Raises:
        NotEvaluatedError: the search uses unsupported syntax.
    """
    match where:
        case tree.Term() | tree.Membership():
            try:
                return any(_holds(wanted, event) for wanted in read_term(where)) != where.negated
            except TermError as error:
                text = where.text if isinstance(where, tree.Term) else f"{where.key}:(…)"
                raise NotEvaluatedError(f"unsupported search `{text}`: {error}") from None
        case tree.All(parts=parts):
            return all(matches_event(part, event) for part in parts)
        case tree.Any(parts=parts):
            return any(matches_event(part, event) for part in parts)
        case tree.Not(part=part):
            return not matches_event(part, event)


def groups_of(event: Mapping[str, Any], by: Sequence[str]) -> list[Group]:
    """Return a group for each combination of an event's values of the attributes `by`; none if it lacks one."""
    values = [attribute_of(key, event) for key in by]
    if any(value is None for value in values):
        return []
    lists = [value if isinstance(value, list) else [value] for value in values]
    return [
        tuple(sorted(f"{key}:{value}" for key, value in zip(by, chosen, strict=True))) for chosen in product(*lists)
    ]


def attribute_of(name: str, event: Mapping[str, Any]) -> Any:
    """Return the value of an attribute, with or without its `@`; None if the event does not have it."""
    bare = name.removeprefix("@")
    return event.get(name, event.get(bare, event.get(f"@{bare}")))


def list_texts(value: Any) -> list[str]:
    """Return an attribute's value, or the elements of an array, as searches spell them."""
    values = value if isinstance(value, list) else [value]
    return [
        str(element).lower() if isinstance(element, bool) else str(element) for element in values if element is not None
    ]


def _holds(wanted: Pattern | Bounds, event: Mapping[str, Any]) -> bool:
    if wanted.key in {FREE_TEXT, FULL_TEXT}:
        keys = FREE_TEXT_KEYS if wanted.key == FREE_TEXT else event
        # With the empty text, `*` matches an event without a message.
        texts = ["", *(text for key in keys for text in list_texts(attribute_of(key, event)))]
    else:
        texts = list_texts(attribute_of(wanted.key, event))
    if isinstance(wanted, Bounds):
        return any(_is_within(wanted, text) for text in texts)
    if wanted.key == "status":
        texts = ["warn" if text.lower() == "warning" else text for text in texts]
    return any(map(_compile(wanted).fullmatch, texts))


def _is_within(bounds: Bounds, text: str) -> bool:
    try:
        number = float(text)
    except ValueError:
        return False
    return math.isfinite(number) and all(passes(number, sign, end) for sign, end in bounds.limits)


@lru_cache(maxsize=4096)
def _compile(pattern: Pattern) -> re.Pattern[str]:
    first, *others = pattern.parts
    # Atomic groups do not backtrack, which would take exponential time with many stars.
    rest = "".join(f"(?>.*?{part})" for part in others[:-1]) + (f".*{others[-1]}" if others else "")
    return re.compile(first + rest, re.DOTALL | (re.IGNORECASE if pattern.ignores_case else 0))
