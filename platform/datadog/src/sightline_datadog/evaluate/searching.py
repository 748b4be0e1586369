"""Matches searches against the attributes of logs and other events.

https://docs.datadoghq.com/logs/explorer/search_syntax/
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any, cast

from sightline_datadog.evaluate.compare import passes
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.matching import fits
from sightline_datadog.query import tree

if TYPE_CHECKING:
    from collections.abc import Mapping

_RANGE = re.compile(r"\[(\S+) TO (\S+)\]$")
_COMPARED = re.compile(r"(>=|<=|>|<)(-?[0-9]+(?:\.[0-9]+)?)$")


def matches_event(where: tree.Filter, event: Mapping[str, Any]) -> bool:
    """Whether a search matches an event.

    Args:
        where: the search.
        event: its attributes, named as in searches: `service`, `status`, `message`, `@http.status_code`, or a tag.

    Raises:
        NotEvaluatedError: the search uses unsupported syntax.
    """
    match where:
        case tree.Term(text=text, negated=negated):
            return _term(text, event) != negated
        case tree.Membership(key=key, values=values, negated=negated):
            return any(_holds(key, value, event) for value in values) != negated
        case tree.All(parts=parts):
            return all(matches_event(part, event) for part in parts)
        case tree.Any(parts=parts):
            return any(matches_event(part, event) for part in parts)
        case tree.Not(part=part):
            return not matches_event(part, event)


def attribute_of(name: str, event: Mapping[str, Any]) -> Any:
    """Return the value of an attribute, with or without its `@`; None if the event does not have it."""
    bare = name.removeprefix("@")
    return event.get(name, event.get(bare, event.get(f"@{bare}")))


def _term(text: str, event: Mapping[str, Any]) -> bool:
    if text == "*":
        return True
    key, colon, value = text.partition(":")
    if text.startswith(('"', '\\"')) or not colon:
        return _plain(text).lower() in str(event.get("message", "")).lower()
    if "(" in value:
        raise NotEvaluatedError(f"unsupported search `{text}`")
    return _holds(key, value, event)


def _holds(key: str, value: str, event: Mapping[str, Any]) -> bool:
    found = attribute_of(key, event)
    if found is None:
        return False
    # The local backend stores Datadog's status `warn` as `warning`.
    if value == "*" or (key, value.lower(), found) == ("status", "warn", "warning"):
        return True
    between, compared = _RANGE.match(value), _COMPARED.match(value)
    if not between and not compared:
        return fits(_plain(value).lower(), str(found).lower())
    number = _number(found)
    if number is None:
        return False
    if compared:
        return passes(number, cast("tree.Comparator", compared[1]), float(compared[2]))
    low, high = (None if each == "*" else _number(each) for each in between.groups()) if between else (None, None)
    return (low is None or number >= low) and (high is None or number <= high)


def _number(value: Any) -> float | None:
    try:
        return float(value)
    except (TypeError, ValueError):
        return None


def _plain(text: str) -> str:
    return text.replace('\\"', "").replace('"', "")
