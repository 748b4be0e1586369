"""Places widgets in groups, from left to right and then in the next row, without overlaps."""

from __future__ import annotations

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from sightline_dashboards.widgets import COLUMNS, Widget


@dataclass(frozen=True, slots=True)
class Group:
    """A group of widgets with a title, as wide as the dashboard."""

    title: str
    color: str
    widgets: tuple[Widget, ...]


def place(groups: Sequence[Group]) -> list[dict[str, Any]]:
    """Return the groups as Datadog's widgets, with their positions."""
    placed = []
    top = 0
    for group in groups:
        inner, height = _place_in_rows(group.widgets)
        definition = {
            "type": "group",
            "title": group.title,
            "layout_type": "ordered",
            "background_color": group.color,
            "show_title": True,
            "widgets": inner,
        }
        # The title bar of a group is one row high.
        layout = {"x": 0, "y": top, "width": COLUMNS, "height": height + 1}
        placed.append({"definition": definition, "layout": layout})
        top += height + 1
    return placed


def _place_in_rows(widgets: Sequence[Widget]) -> tuple[list[dict[str, Any]], int]:
    placed: list[dict[str, Any]] = []
    left = top = tallest = 0
    for widget in widgets:
        if left + widget.width > COLUMNS:
            left, top, tallest = 0, top + tallest, 0
        layout = {"x": left, "y": top, "width": widget.width, "height": widget.height}
        placed.append({"definition": dict(widget.definition), "layout": layout})
        left += widget.width
        tallest = max(tallest, widget.height)
    return placed, top + tallest
