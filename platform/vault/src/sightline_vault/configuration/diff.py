"""Compares a desired object with the one in Vault, field by field."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator, Mapping
from typing import Any

from sightline_core.outputs.log import visible
from sightline_core.plan.diff import ABSENT, HIDDEN, MAX_TEXT_WIDTH, Differ, FieldChange
from sightline_core.plan.excerpts import shorten_pair
from sightline_vault.client.secret import Secret

_DIFFER = Differ(whole_lists=True)
_WIDTH = 100


class VaultField(FieldChange):
    """A changed field, printed with both values and without quotes, as most values are strings."""

    __slots__ = ()

    def __str__(self) -> str:
        before, after = shorten_pair(show(self.before, sys.maxsize), show(self.after, sys.maxsize), _WIDTH)
        return visible(f"{self.path}: {show(before, MAX_TEXT_WIDTH)} → {show(after, MAX_TEXT_WIDTH)}")


def show(value: Any, width: int = _WIDTH) -> str:
    """Return a value as one line of text, truncated to `width`."""
    if value is ABSENT:
        return repr(value)
    text = value if isinstance(value, str) and value else json.dumps(value, ensure_ascii=False)
    text = text.replace("\n", "⏎")
    return text if len(text) <= width else text[: width - 1] + "…"


def differences(wanted: Mapping[str, Any], actual: Mapping[str, Any]) -> tuple[VaultField, ...]:
    """Return the fields of `wanted` that are missing or different in `actual`.

    A secret always counts as changed, as Vault does not return it. Values of secret fields are hidden.
    """
    return tuple(VaultField(each.path, each.before, each.after) for each in _differences(wanted, actual))


def _differences(wanted: Mapping[str, Any], actual: Mapping[str, Any]) -> Iterator[FieldChange]:
    for name, value in wanted.items():
        there = actual.get(name, ABSENT)
        if isinstance(value, Secret):
            yield FieldChange(name, HIDDEN, HIDDEN)
        elif there != value:
            yield from _DIFFER.diff(there, value, name)
