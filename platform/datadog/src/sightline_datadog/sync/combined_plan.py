"""One plan for several project names."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.plan.apply import Outcome
from sightline_core.plan.changes import Action
from sightline_datadog.sync.apply import apply
from sightline_datadog.sync.plan import Change, Plan

if TYPE_CHECKING:
    from collections.abc import Callable, Sequence

    from sightline_datadog.transport_protocol import Transport


def combine(plans: Sequence[Plan], title: str) -> Plan:
    """Return a plan with the changes and problems of all; a single plan as it is."""
    if len(plans) == 1:
        return plans[0]
    parts = tuple(
        replace(plan, changes=tuple(replace(change, project=plan.project) for change in plan.changes)) for plan in plans
    )
    changes = tuple(change for part in parts for change in part.changes)
    return Plan(changes, title, parts=parts, problems=tuple(problem for part in parts for problem in part.problems))


def apply_parts(plan: Plan, transport: Transport, observe: Callable[[Outcome[Change]], None]) -> None:
    """Apply a combined plan, as `apply` does. Deletions come last, because another part may have the replacement."""
    outcomes: list[Outcome[Change]] = []
    for part in plan.parts:
        outcomes += apply(replace(part, changes=part.of(Action.CREATE, Action.UPDATE)), transport, observe)
    for part in plan.parts:
        if any(outcome.error for outcome in outcomes):
            for change in part.of(Action.DELETE):
                observe(Outcome(change, "not deleted, because an earlier change failed", change.id))
        else:
            outcomes += apply(replace(part, changes=part.of(Action.DELETE)), transport, observe)
