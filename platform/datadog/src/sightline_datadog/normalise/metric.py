"""Normalises metric configurations: percentiles, and the tags that can be queried."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any


def normalise(body: Mapping[str, Any]) -> dict[str, Any]:
    """Keep only the fields that can be set, with sorted tags."""
    kept = {key: body[key] for key in ("metric_type", "include_percentiles") if body.get(key) is not None}
    if body.get("exclude_tags_mode"):
        kept["exclude_tags_mode"] = True
    return kept | {"tags": sorted(map(str, body.get("tags") or []))}
