"""Checks of SLOs: one module for each topic.

Each rule gets an SLO, and for each key the first SLO that has it, to find duplicates.
"""

from collections.abc import Iterator, Mapping, Sequence
from functools import cache
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic
from sightline_core.rules import Finding, Rule, rules_in

if TYPE_CHECKING:
    from sightline_slo.model import Slo


@cache
def rules() -> Sequence[Rule[[Slo, Mapping[str, Slo]], Finding]]:
    """Return all rules, sorted by code."""
    return rules_in(__name__)


def run(slos: Sequence[Slo]) -> Iterator[Diagnostic]:
    """Yield the findings of all rules in all SLOs."""
    firsts: dict[str, Slo] = {}
    for slo in slos:
        firsts.setdefault(slo.key, slo)
    # One SLO after the other, because the rules share a cache of parsed queries.
    for slo in slos:
        for rule in rules():
            for finding in rule.check(slo, firsts):
                yield rule.report(finding)
