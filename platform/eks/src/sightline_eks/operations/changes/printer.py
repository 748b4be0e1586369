"""Prints the changes of stacks and files, as text and as JSON."""

from collections.abc import Mapping
from typing import TYPE_CHECKING

from sightline_core.plan.changes import Action, Plan
from sightline_core.plan.diff import to_data
from sightline_core.plan.printer import print_plan
from sightline_core.quantities import count_of

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_eks.model.component import Json
    from sightline_eks.operations.changes.template_diff import ObjectChange

CHANGES = {
    Action.CREATE: "to create",
    Action.UPDATE: "to update",
    Action.REPLACE: "to replace",
    Action.DELETE: "to delete",
}


def print_changes(title: str, plan: Plan[ObjectChange], console: Console, labels: Mapping[Action, str]) -> None:
    """Print a plan under a title, and repeat what is stateful below it, where it cannot be overlooked."""
    console.out(console.paint(title, "bold", product=True))
    print_plan(plan, console, labels)
    if stateful := [change.key for change in plan.changes if change.stateful]:
        text = f"{count_of(len(stateful), 'stateful resource')} replaced or deleted: {', '.join(stateful)}"
        console.out(console.paint(text, "red", product=True))


def summarise(plan: Plan[ObjectChange]) -> Json:
    """Return the counts and the changes of a plan, for JSON."""
    changes = [
        {
            "action": str(change.action),
            "kind": change.kind,
            "key": change.key,
            "reason": change.reason,
            "stateful": change.stateful,
            "fields": list(map(to_data, change.fields)),
        }
        for change in plan.pending
    ]
    return {"counts": {str(action): len(plan.of(action)) for action in (*CHANGES, Action.KEEP)}, "changes": changes}
