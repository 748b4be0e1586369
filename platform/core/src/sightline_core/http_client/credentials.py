"""Checks keys and tokens that are sent in headers.

A header's value is ASCII (RFC 9110, 5.5), and HTTP libraries would print an invalid one in their errors.
"""

from __future__ import annotations

from collections.abc import Mapping

from sightline_core.errors import SightlineError


def secret_variable(environ: Mapping[str, str], *names: str) -> str:
    """Return the key or token in the first of these environment variables that is set; empty if none is.

    Raises:
        SightlineError: it cannot be sent in a header.
    """
    for name in names:
        if text := environ.get(name, "").strip():
            return secret_text(text, "invalid key or token in the variable", name)
    return ""


def secret_text(text: str, message: str, where: str) -> str:
    """Return a key or token if it can be sent in a header.

    Raises:
        SightlineError: it cannot; the error has `message` and `where`, but not the secret.
    """
    way_out = "copy it again; it must be a single word in ASCII"
    if not text:
        raise SightlineError(message, where=where, why="empty", help=way_out)
    for position, char in enumerate(text, 1):
        if not "!" <= char <= "~":
            why = f"character {position} of {len(text)} is U+{ord(char):04X}"
            raise SightlineError(message, where=where, why=why, help=way_out)
    return text
