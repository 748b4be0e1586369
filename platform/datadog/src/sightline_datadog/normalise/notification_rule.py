"""Normalises monitor notification rules."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from sightline_datadog.normalise.common import without, without_null

SERVER_FIELDS = ("id", "created", "created_at", "modified", "modified_at")
"""Fields that only the server sets, as recorded in its responses."""


def normalise(body: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the server's fields."""
    return without_null(without(body, SERVER_FIELDS))
