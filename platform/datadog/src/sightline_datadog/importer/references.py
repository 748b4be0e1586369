"""Replaces the IDs of objects that are imported together by references such as `${slo:key}`."""

from __future__ import annotations

import re
from typing import TYPE_CHECKING, Any

from sightline_datadog.documents import Kind

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_datadog.references import Address

_MONITORS = frozenset({"monitor_ids", "monitor_id", "alert_id"})
"""Fields whose numbers are IDs of monitors."""
_QUOTED = re.compile(r'"([0-9a-zA-Z-]+)"')
_NUMBER = re.compile(r"(?<![\w.])\d+(?![\w.])")
_KENNEL = re.compile(r"%\{([^}]+)\}")


def insert_references(kind: Kind, body: Mapping[str, Any], known: Mapping[str, Address]) -> dict[str, Any]:
    """Return a body with references instead of IDs.

    An ID is replaced if it is a whole string, or quoted in a query (`burn_rate("…")`). Numbers are only replaced in the
    query of a composite monitor and in fields for monitors, because elsewhere they may not be IDs.

    Args:
        kind: the kind of the object.
        body: its fields.
        known: the kind and key of each imported object, by its ID and by its names in the source.
    """
    composite = kind is Kind.MONITOR and body.get("type") == "composite"
    return {key: _replace(value, known, key, composite=composite and key == "query") for key, value in body.items()}


def _replace(value: Any, known: Mapping[str, Address], key: str, *, composite: bool = False) -> Any:
    if isinstance(value, dict):
        return {inner: _replace(each, known, inner) for inner, each in value.items()}
    if isinstance(value, list):
        return [_replace(each, known, key) for each in value]
    if isinstance(value, int) and not isinstance(value, bool):
        address = known.get(str(value)) if key in _MONITORS else None
        return _reference(address) if address and address[0] is Kind.MONITOR else value
    if not isinstance(value, str):
        return value
    whole = known.get(value)
    if whole is not None and (not value.isdigit() or (key in _MONITORS and whole[0] is Kind.MONITOR)):
        return _reference(whole)
    text = _KENNEL.sub(lambda found: _reference(known[found[1]]) if found[1] in known else found[0], value)
    if key == "query":
        text = _QUOTED.sub(lambda found: f'"{_reference(known[found[1]])}"' if found[1] in known else found[0], text)
    if composite:
        text = _NUMBER.sub(lambda found: _reference(known[found[0]]) if found[0] in known else found[0], text)
    return text


def _reference(address: Address) -> str:
    return f"${{{address[0]}:{address[1]}}}"
