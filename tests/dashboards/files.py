"""Dashboards and their files for the tests."""

from pathlib import Path
from typing import Any

from sightline_dashboards.layout import Group, place
from sightline_dashboards.widgets import Widget, note


def build_body(*widgets: Widget, variables: tuple[str, ...] = ()) -> dict[str, Any]:
    """Return a dashboard. All have one title, which tempts a push to take one for the renamed other."""
    return {
        "title": "Overview",
        "layout_type": "ordered",
        "template_variables": [{"name": name} for name in variables],
        "widgets": place([Group("g", "white", widgets)]),
    }


def format_board(key: str, *widgets: Widget) -> str:
    """Return the code of a dashboard."""
    return f"KEY = {key!r}\ndef build():\n    return {build_body(note(key), *widgets)!r}\n"


def write_boards(directory: Path, *keys: str, **texts: str) -> Path:
    """Write a valid dashboard for each key, and a module for each text; return the directory."""
    directory.mkdir(parents=True, exist_ok=True)
    for name, text in ({key: format_board(key) for key in keys} | texts).items():
        (directory / f"{name}.py").write_text(text)
    return directory
