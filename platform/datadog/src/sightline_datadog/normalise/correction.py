"""Normalises SLO corrections."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from sightline_datadog.normalise.common import sort_rule, with_defaults, without, without_null

SERVER_FIELDS = ("id", "created_at", "modified_at", "creator", "modifier")
"""Fields that only the server sets, as recorded in its responses."""

DEFAULTS = {"timezone": "UTC", "description": ""}
"""The values of fields that are left out."""


def normalise(body: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the server's fields, and nulls: the server returns null for unused fields but does not accept it."""
    kept = with_defaults(without_null(without(body, SERVER_FIELDS)), DEFAULTS)
    return kept | ({"rrule": sort_rule(kept["rrule"])} if "rrule" in kept else {})


def needs_replacement(remote: Mapping[str, Any], wanted: Mapping[str, Any]) -> bool:
    """Whether a field must be removed. An update keeps the fields that it leaves out, and does not accept null."""
    return any(remote.get(field) and not wanted.get(field) for field in ("rrule", "slo_query"))
