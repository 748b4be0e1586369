"""A board."""

from typing import Any

KEY = "overview"


def build() -> dict[str, Any]:
    """Return the dashboard's body."""
    return {"title": "Payments", "layout_type": "ordered", "widgets": []}
