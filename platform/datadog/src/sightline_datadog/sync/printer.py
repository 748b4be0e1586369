"""The JSON of a plan, and the labels of its counts."""

from collections import Counter
from typing import TYPE_CHECKING, Any

from sightline_core.plan.changes import Action
from sightline_core.plan.diff import to_data
from sightline_datadog.sync.risk import risk

if TYPE_CHECKING:
    from sightline_datadog.sync.plan import Plan

PLANNED = {
    Action.CREATE: "to create",
    Action.UPDATE: "to update",
    Action.DELETE: "to delete",
    Action.KEEP: "unchanged",
}
"""The labels of the counts of a plan."""
DRIFTED = {
    Action.CREATE: "missing in Datadog",
    Action.UPDATE: "changed",
    Action.DELETE: "not in the documents",
    Action.KEEP: "unchanged",
}
"""The labels of the counts of a drift report."""


def unknown_fields(plan: Plan) -> dict[str, list[str]]:
    """Return, by kind, the remote fields that are not in Datadog's specification."""
    by_kind: dict[str, list[str]] = {}
    for change in plan.changes:
        known = by_kind.setdefault(change.kind, [])
        known += [path for path in change.unknown if path not in known]
    return {kind: paths for kind, paths in by_kind.items() if paths}


def as_data(plan: Plan) -> dict[str, Any]:
    """Return the plan as JSON-ready data. `changes` does not include unchanged objects."""
    changes = [
        {
            "action": change.action,
            "kind": change.kind,
            "key": change.key,
            "title": change.title,
            "id": change.id,
            "reason": change.reason,
            "risk": risk(change),
            "fields": [to_data(field) for field in change.fields],
            **({"project": change.project} if change.project else {}),
        }
        for change in plan.pending
    ]
    left = [
        {"kind": change.kind, "key": change.key, "title": change.title, "id": change.id, "reason": change.reason}
        for change in plan.of(Action.UNMANAGED)
    ]
    counts = {str(action): len(plan.of(action)) for action in PLANNED}
    risks = dict(Counter(str(change["risk"]) for change in changes))
    return {
        "project": plan.project,
        "empty": plan.empty,
        "counts": counts,
        "risks": risks,
        "changes": changes,
        "left": left,
        "unknown": unknown_fields(plan),
    }
