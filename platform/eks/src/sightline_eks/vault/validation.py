"""Checks the user's part of Vault's spec, together with the fleet's."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.components import declared_parts
from sightline_eks.vault.completion import complete

if TYPE_CHECKING:
    from sightline_core.diagnostics import Diagnostic
    from sightline_eks.model.fleet import Fleet


def validate(fleet: Fleet) -> list[Diagnostic]:
    """Return the findings of Vault's whole spec, at their places in the user's files."""
    return complete(fleet, declared_parts(fleet))[1]
