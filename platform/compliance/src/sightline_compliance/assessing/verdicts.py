"""Decides the status of a control."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_compliance.assessing.model import ADVERSE, State, Status, Verdict, spell

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence
    from datetime import date

    from sightline_compliance.assessing.model import Evidence
    from sightline_compliance.evidence.model import Declared, Scope
    from sightline_compliance.frameworks import Control


def judge(
    control: Control, evidence: Iterable[Evidence], scope: Scope, day: date, present: Mapping[str, str]
) -> Verdict:
    """Return the verdict on a day, from the evidence of all checks and the `present` digests of documents."""
    own = tuple(each for each in evidence if control.id in each.check.controls)
    stated = [each for each in scope.declarations if control.id in each.controls]
    in_force = tuple(each for each in stated if each.is_in_force(day, present))
    adverse = _describe(each for each in own if each.state in ADVERSE)
    states = {each.state for each in own}
    if control.id in scope.exclusions:
        status, reasons = Status.NOT_APPLICABLE, [f"excluded, although {adverse}" if adverse else "excluded"]
    elif adverse:
        status, reasons = Status.NOT_SATISFIED, [adverse]
    elif State.PASSED in states:
        # A check that is not configured or never ran might fail.
        status = Status.PROVEN if states <= {State.PASSED, State.SWITCHED_OFF} else Status.PARTLY_PROVEN
        reasons = ["only for the parts that checks show", _describe(own)]
    elif in_force:
        status, reasons = (
            Status.DECLARED,
            [*(f"by {each.owner} until {each.expires}" for each in in_force), _describe(own)],
        )
    else:
        status, reasons = Status.NO_EVIDENCE, [_describe(own), _explain_lapse(stated, day, present)]
    justification = scope.exclusions.get(control.id) or scope.inclusions.get(control.id, "")
    return Verdict(control, status, "; ".join(filter(None, reasons)), own, in_force, justification)


def _describe(evidence: Iterable[Evidence]) -> str:
    names: dict[State, list[str]] = {}
    for each in evidence:
        name = f"{each.check.id} (failed before)" if each.withdrawn else each.check.id
        names.setdefault(each.state, []).append(name)
    return "; ".join(f"{spell(state)}: {', '.join(found)}" for state, found in names.items())


def _explain_lapse(stated: Sequence[Declared], day: date, present: Mapping[str, str]) -> str:
    if not stated:
        return "no declaration"
    for each in stated:
        if each.date <= day <= each.expires:
            return f"the declaration is about another version of {', '.join(each.list_changed(present))}"
    last = max(stated, key=lambda each: each.expires)
    return f"the declaration expired on {last.expires}" if last.expires < day else f"declared only from {last.date}"
