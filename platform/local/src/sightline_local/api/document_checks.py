"""Refuses what `sightline datadog check` refuses, so that both give one answer."""

from __future__ import annotations

from collections.abc import Mapping
from typing import Any

from sightline_datadog.checks import check
from sightline_datadog.documents import Document, Kind
from sightline_local.api.responses import Refusal

_TAKEN = frozenset({"DDC006", "DDC014"})
"""The vendor ignores unknown fields and rewrites tags. Both are mistakes in a file, so `check` refuses them."""


def refuse_invalid(kind: Kind, body: Mapping[str, Any]) -> None:
    """Check a body by the rules for documents, after the checks whose errors are recorded.

    Raises:
        Refusal: a rule finds an error.
    """
    for each in check([Document(kind, "body", body)]):
        if each.is_error and each.code not in _TAKEN:
            raise Refusal(400, f"Invalid payload: {each.message.removeprefix(f'{kind} body: ')}")
