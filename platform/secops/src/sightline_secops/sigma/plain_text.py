"""Keeps the texts of logs and rules from acting in Datadog's messages."""

from __future__ import annotations

_LOOK_ALIKES = str.maketrans({"@": "\uff20", "{": "\uff5b", "[": "\uff3b", "<": "\uff1c", "%": "\uff05"})


def to_plain_text(text: str) -> str:
    """Return a text without mentions, template variables, Markdown's links and HTML, by full-width characters."""
    return text.translate(_LOOK_ALIKES)
