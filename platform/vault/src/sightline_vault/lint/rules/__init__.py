"""The rules, one module for each topic. `points.POINTS` assigns them to the points of the checklist."""

from __future__ import annotations

from functools import cache
from typing import TYPE_CHECKING

from sightline_core.rules import rules_in

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_core.rules import Finding, Rule
    from sightline_vault.lint.lint_input import Estate


@cache
def rules() -> Sequence[Rule[[Estate], Finding]]:
    """Return all rules, in the order of their codes."""
    return rules_in(__name__)
