"""Findings about the waivers of a spec or of a rendered declaration."""

import datetime as dt
from collections.abc import Callable, Iterable, Iterator
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Severity, Span
from sightline_core.rules import Finding, rule
from sightline_core.yaml_document import Path
from sightline_eks.access.api_resources import Right
from sightline_eks.access.entries import BREAK_GLASS
from sightline_eks.access.escalations import ESCALATIONS, find_escalations
from sightline_eks.access.personas import Personas, collect_rights, merge_personas
from sightline_eks.model.spec import Access, Waiver

if TYPE_CHECKING:
    from sightline_eks.access.declaration import Declaration

type Place = Callable[[Path], Span]
"""Returns the place of a path below `access`."""


def list_waived(waivers: Iterable[Waiver], persona: str) -> set[str]:
    """Return the escalations that a persona has waivers for, expired or not."""
    return {name for waiver in waivers if waiver.persona == persona for name in waiver.escalations}


def list_escalations(persona: str, personas: Personas) -> dict[str, list[Right]]:
    """Return the escalations of a persona, wherever it is granted."""
    cluster, namespaced = collect_rights(persona, personas, "cluster"), collect_rights(persona, personas, "namespaced")
    return find_escalations(cluster | namespaced)


@rule(
    "EKS022",
    "unused waiver",
    "A waiver names an escalation that its persona does not have, or a persona that nobody is granted. It would cover "
    "a later change without a review.",
    fix="Remove the escalation from the waiver, or the whole waiver.",
    severity=Severity.WARNING,
)
def check_unused(access: Access | Declaration, place: Place) -> Iterator[Finding]:
    """Report what waivers allow without need. Unknown names are left to EKS020."""
    personas, granted = merge_personas(access.personas), {grant.persona for grant in access.grants}
    for index, waiver in enumerate(access.waivers):
        start, at = f"unused waiver `{waiver.name}`", ("waivers", index)
        if waiver.persona not in personas:
            continue
        if waiver.persona == BREAK_GLASS or waiver.persona not in granted:
            why = "needs none" if waiver.persona == BREAK_GLASS else "is not granted to any role"
            yield Finding(f"{start}: `{waiver.persona}` {why}", place((*at, "persona")), help="remove it")
            continue
        escalations = list_escalations(waiver.persona, personas)
        for position, name in enumerate(waiver.escalations):
            if name in ESCALATIONS and name not in escalations:
                message = f"{start}: `{waiver.persona}` has no escalation `{name}`"
                yield Finding(message, place((*at, "escalations", position)), help="remove it")


@rule(
    "EKS023",
    "expired waiver",
    "The last day of a waiver has passed. The cluster does not know that date: the rights stay until they are removed.",
    fix="Remove the rights and the waiver from the spec, or set a later date after a review. Then render again.",
)
def check_expired(waivers: Iterable[Waiver], place: Place, today: dt.date) -> Iterator[Finding]:
    """Report waivers whose last day is before today."""
    for index, waiver in enumerate(waivers):
        if waiver.until < today:
            yield Finding(
                f"the waiver `{waiver.name}` expired on {waiver.until}",
                place(("waivers", index, "until")),
                f"`{waiver.persona}` still has {', '.join(waiver.escalations)}",
                "remove the rights and the waiver, or extend it",
            )
