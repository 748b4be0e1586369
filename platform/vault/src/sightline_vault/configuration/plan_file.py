"""Plans as JSON and in files. `apply --plan` plans again, and stops if the new plan differs from the saved one.

The file contains no object bodies, and so no secrets.
"""

import hashlib
from collections.abc import Mapping
from dataclasses import asdict, dataclass
from typing import TYPE_CHECKING, Any

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.plan.changes import Action, Plan
from sightline_core.plan.diff import ABSENT, FieldChange
from sightline_core.plan.plan_file import find_outdated, parse
from sightline_core.typed_values import mapping, pick_list

if TYPE_CHECKING:
    from sightline_vault.configuration.plan import Change

STALE = Code(
    "VLT203",
    "stale plan",
    "The spec, the cluster, the options or Vault's configuration have changed since the plan was saved.",
    fix="Plan again with `--out`, and review the new plan.",
)
VERSION = "sightline/vault-plan/v1"

PLANNED = {
    Action.CREATE: "to create",
    Action.UPDATE: "to update",
    Action.DELETE: "to delete",
    Action.UNMANAGED: "unmanaged",
    Action.KEEP: "unchanged",
}
"""The labels of the counts in a plan."""
DRIFTED = {
    Action.CREATE: "missing",
    Action.UPDATE: "changed",
    Action.DELETE: "to delete",
    Action.UNMANAGED: "not in the spec",
    Action.KEEP: "unchanged",
}
"""The labels of the counts in a drift report."""


@dataclass(frozen=True, slots=True)
class PlanInputs:
    """The inputs of a plan: the text of the spec, the cluster ID, and the options for deletions."""

    text: str
    cluster_id: str
    prune: bool
    destroy: tuple[str, ...]

    def data(self, plan: Plan[Change]) -> dict[str, Any]:
        """Return the content of the file."""
        return {
            "version": VERSION,
            "model": hashlib.sha256(self.text.encode()).hexdigest(),
            "cluster": self.cluster_id,
            "prune": self.prune,
            "destroy": sorted(self.destroy),
            "plan": as_data(plan),
        }


def find_stale(saved: str, inputs: PlanInputs, plan: Plan[Change]) -> list[Diagnostic]:
    """Return a finding if a saved plan differs from the current one."""
    recorded = parse(saved)
    if recorded.get("version") != VERSION:
        return [_refuse("not a saved plan", "use a file written by `sightline vault plan --out`")]
    reason = find_outdated(
        _drop_effects(recorded),
        _drop_effects(inputs.data(plan)),
        {
            "model": "the spec has changed",
            "cluster": "it is for another cluster",
            "prune": "it was created with another --prune",
            "destroy": "it was created with another --allow-destroy",
            "plan": "the configuration of Vault has changed",
        },
    )
    return [_refuse(f"the plan is stale: {reason}", "plan again")] if reason else []


def _drop_effects(content: Mapping[str, Any]) -> dict[str, Any]:
    """Effects follow from the changes, and another release may describe them otherwise or not at all."""
    changes = [{**mapping(change), "effects": None} for change in pick_list(content, "plan", "changes")]
    return {**content, "plan": {**mapping(content.get("plan")), "changes": changes}}


def _refuse(message: str, help_text: str) -> Diagnostic:
    return Diagnostic.error(STALE, message, fix=help_text)


def as_data(plan: Plan[Change]) -> dict[str, Any]:
    """Return the plan as JSON values: `changes` (without unchanged objects) and `counts` by action."""
    changes = [
        {
            "action": change.action,
            "kind": change.kind,
            "key": change.key,
            "reason": change.reason,
            "fields": [_field_data(field) for field in change.fields],
            **({"effects": [asdict(effect) for effect in change.effects]} if change.effects else {}),
        }
        for change in plan.changes
        if change.action is not Action.KEEP
    ]
    counts = {str(action): len(plan.of(action)) for action in PLANNED}
    return {"empty": plan.empty, "counts": counts, "changes": changes}


def _field_data(field: FieldChange) -> dict[str, Any]:
    before, after = (repr(value) if value is ABSENT else value for value in (field.before, field.after))
    return {"path": field.path, "before": before, "after": after}
