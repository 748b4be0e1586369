"""A board."""

from typing import Any

NAME = "payments"


def build() -> dict[str, Any]:
    """Return the dashboard's body."""
    return {"title": "Payments", "layout_type": "ordered", "widgets": []}
