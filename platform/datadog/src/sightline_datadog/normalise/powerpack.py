"""Normalises powerpacks, which are named groups of widgets."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from sightline_datadog.normalise.common import without, without_empty
from sightline_datadog.normalise.dashboard import widget


def normalise(body: Mapping[str, Any]) -> dict[str, Any]:
    """Drop the IDs of the powerpack and of its widgets. The order of tags is kept."""
    kept = without_empty(without(body, ("id",)), ("description", "tags", "template_variables"))
    if isinstance(kept.get("group_widget"), dict):
        kept["group_widget"] = widget(kept["group_widget"])
    return kept


def reconcile(before: dict[str, Any], after: dict[str, Any]) -> None:
    """Ignore the layout that the server chose, where the document has none."""
    there, wanted = before.get("group_widget"), after.get("group_widget")
    if isinstance(there, dict) and isinstance(wanted, dict) and "layout" not in wanted:
        there.pop("layout", None)
