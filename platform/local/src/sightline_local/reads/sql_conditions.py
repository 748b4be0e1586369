"""Building of SQL conditions."""

from typing import Any

ROUTE_TAG = r"lower(regexp_replace(route, '<(?:[^:<>]*:)?([^<>]*)>', ':\1', 'g'))"
"""SQL for the route of a span as metrics are tagged with it: `/orders/<int:id>` is `/orders/:id`."""


class Where:
    """The conditions of a `WHERE` clause with their parameters; without conditions, every row matches."""

    def __init__(self) -> None:
        self._parts: list[str] = []
        self.parameters: list[Any] = []

    def add(self, condition: str, *parameters: Any) -> None:
        """Add a condition; conditions are joined by AND."""
        self._parts.append(f"({condition})")
        self.parameters += parameters

    def __str__(self) -> str:
        return " AND ".join(self._parts) or "true"


def hex_id(high: int | None, low: int) -> str:
    """Return a trace ID as 32 hexadecimal digits."""
    return f"{high or 0:016x}{low:016x}"
