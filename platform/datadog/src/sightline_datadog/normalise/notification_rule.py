"""Normalises monitor notification rules."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_datadog.normalise.common import without, without_null

if TYPE_CHECKING:
    from collections.abc import Mapping

SERVER_FIELDS = ("id", "created", "created_at", "modified", "modified_at")
"""Fields that only the server sets, as recorded in its responses."""


def normalise(body: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the server's fields."""
    return without_null(without(body, SERVER_FIELDS))
