"""Builds the searches for spans, logs and events."""

import re
from typing import Any

SPANS_PATH = "/api/v2/spans/events/search"


def escape_value(value: str) -> str:
    """Return the value of a tag so that a search takes it as text."""
    return re.sub(r"[^\w.-]", r"\\\g<0>", value)


def build_request(query: str, start_ms: int, end_ms: int, limit: int) -> dict[str, Any]:
    """Return the request for the newest matches between two times in Unix milliseconds."""
    where = {"query": query, "from": str(start_ms), "to": str(end_ms)}
    return {"filter": where, "page": {"limit": limit}, "sort": "-timestamp"}
