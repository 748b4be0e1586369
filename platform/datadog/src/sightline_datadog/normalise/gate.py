"""Normalises deployment gates and their rules."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from sightline_datadog.normalise.common import with_defaults, without, without_null

SERVER_FIELDS = ("id", "created_at", "created_by", "updated_at", "updated_by")
"""Fields that only the server sets, as recorded in its responses."""

DEFAULTS = {"dry_run": False}
IDENTIFIER = {"identifier": "default"}


def normalise(body: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the server's fields of a gate, and fill in defaults."""
    return with_defaults(without_null(without(body, SERVER_FIELDS)), DEFAULTS | IDENTIFIER)


def normalise_rule(body: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the server's fields of a rule, and fill in defaults."""
    kept = with_defaults(without_null(without(body, SERVER_FIELDS)), DEFAULTS)
    return kept | {"options": without_null(kept.get("options") or {})}
