"""Places widgets in groups, from left to right and then in the next row, without overlaps."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from sightline_dashboards.widgets import COLUMNS, Widget, mark_events


@dataclass(frozen=True, slots=True)
class Group:
    """A group of widgets with a title, as wide as the dashboard."""

    title: str
    color: str
    widgets: tuple[Widget, ...]


def place(groups: Sequence[Group], *, events: str = "", stretch: bool = False) -> list[dict[str, Any]]:
    """Return the groups as Datadog's widgets, with their positions.

    `events` is a search whose events all charts mark. With `stretch`, the widgets of a row share its spare columns.
    """
    placed = []
    top = 0
    for group in groups:
        widgets = [mark_events(widget, events) if events else widget for widget in group.widgets]
        inner, height = _place_in_rows(widgets, stretch=stretch)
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


def _place_in_rows(widgets: Sequence[Widget], *, stretch: bool) -> tuple[list[dict[str, Any]], int]:
    placed: list[dict[str, Any]] = []
    top = 0
    for row in _split_rows(widgets):
        spare = max(COLUMNS - sum(widget.width for widget in row), 0) if stretch else 0
        left = 0
        for position, widget in enumerate(row):
            width = widget.width + (spare + position) // len(row)
            layout = {"x": left, "y": top, "width": width, "height": widget.height}
            placed.append({"definition": dict(widget.definition), "layout": layout})
            left += width
        top += max(widget.height for widget in row)
    return placed, top


def _split_rows(widgets: Sequence[Widget]) -> list[list[Widget]]:
    rows: list[list[Widget]] = []
    for widget in widgets:
        if not rows or sum(other.width for other in rows[-1]) + widget.width > COLUMNS:
            rows.append([])
        rows[-1].append(widget)
    return rows
