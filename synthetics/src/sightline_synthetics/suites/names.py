"""The names of tests as journeys. Slots, metrics and monitors go by them, so they must not change."""

from __future__ import annotations

import hashlib
import re
import unicodedata

_MAX_LENGTH = 40
_WORD_START = re.compile(r"(?<=[a-z0-9])(?=[A-Z])")
_ESCAPE = re.compile(r"\\(?:x[0-9a-f]{2}|u[0-9a-f]{4}|U000[0-9a-f]{5})")
"""How pytest writes the characters of an ID that are not ASCII."""


def name_test(function: str, classes: list[str], parameters: str, node_id: str) -> str:
    """Return `log-in` for `test_log_in`, and `cart-add-mug` for `TestCart::test_add[mug]`."""
    name = re.sub(r"[^a-z0-9]", "-", function.removeprefix("test_").lower())
    if classes or parameters:
        words = [
            *(_WORD_START.sub("-", part.removeprefix("Test")) for part in classes),
            name,
            _ESCAPE.sub(_spell, parameters),
        ]
        name = "-".join(re.findall(r"[a-z0-9]+", " ".join(words).lower()))
    if not name[:_MAX_LENGTH].lstrip("-")[:1].isalpha():
        name = f"test-{name.lstrip('-')}"
    if len(name) > _MAX_LENGTH and (classes or parameters):
        return make_unique(name, node_id)
    return name[:_MAX_LENGTH].strip("-")


def make_unique(name: str, node_id: str) -> str:
    """Return a name that ends in a hash of the test's ID."""
    return f"{name[: _MAX_LENGTH - 7].rstrip('-')}-{hashlib.sha256(node_id.encode()).hexdigest()[:6]}"


def _spell(escape: re.Match[str]) -> str:
    """Return a letter without its accent; any other character stays escaped, which keeps names apart."""
    letters = unicodedata.normalize("NFKD", escape[0].encode().decode("unicode_escape").casefold())
    return letters.encode("ascii", "ignore").decode() or escape[0]
