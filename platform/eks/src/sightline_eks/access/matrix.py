"""The matrix of who may do what, computed from access entries and RBAC objects."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from sightline_eks.access.api_resources import VERBS, Right, split
from sightline_eks.access.entries import CLUSTER_ADMIN, Entry, find_persona
from sightline_eks.access.escalations import ESCALATIONS, find_escalations
from sightline_eks.access.evaluator import ADMIN_ROLE, Evaluator

if TYPE_CHECKING:
    from sightline_eks.model.spec import Waiver

Verbs = dict[str, tuple[str, ...]]
"""The allowed verbs by resource."""


@dataclass(frozen=True, slots=True)
class Column:
    """What a group may do.

    Args:
        group: the Kubernetes group.
        persona: its persona.
        roles: the IAM roles that have it.
        escalations: its ways to gain further rights, each with the names of its waivers.
        cluster: its rights in the cluster and in all namespaces.
        namespaces: its further rights by namespace.
        administrator: whether it may do everything; then no rights are listed.
    """

    group: str
    persona: str
    roles: tuple[str, ...]
    escalations: dict[str, tuple[str, ...]]
    cluster: Verbs = field(default_factory=dict)
    namespaces: dict[str, Verbs] = field(default_factory=dict)
    administrator: bool = False

    def allows(self, verb: str, resource: str, namespace: str = "") -> bool:
        """Whether the group may use a verb on a resource, in a namespace or in all."""
        scopes = (self.cluster, self.namespaces.get(namespace, {}))
        return self.administrator or any(verb in scope.get(resource, ()) for scope in scopes)


def compute_matrix(
    entries: Sequence[Entry], objects: Iterable[Mapping[str, Any]], waivers: Sequence[Waiver]
) -> tuple[Column, ...]:
    """Return a column for each group of the entries, ordered by name."""
    evaluator = Evaluator(objects)
    groups = sorted({group for entry in entries for group in entry.groups})
    return tuple(
        _compute_column(group, [entry for entry in entries if group in entry.groups], evaluator, waivers)
        for group in groups
    )


def _compute_column(group: str, entries: Sequence[Entry], evaluator: Evaluator, waivers: Sequence[Waiver]) -> Column:
    persona, roles = find_persona(group), tuple(entry.principal for entry in entries)
    bindings = [binding for binding in evaluator.bindings if (binding.kind, binding.name) == ("Group", group)]
    if all(CLUSTER_ADMIN in entry.policies for entry in entries) or any(
        binding.role == ADMIN_ROLE and not binding.namespace for binding in bindings
    ):
        return Column(group, persona, roles, dict.fromkeys(ESCALATIONS, ()), administrator=True)
    rights = evaluator.list_rights(group)
    everywhere = rights.get("", set())
    further = {name: _list_verbs(own - everywhere) for name, own in sorted(rights.items()) if own - everywhere}
    possible = find_escalations(
        {right for binding in bindings for rule in binding.rules or () for right in rule.rights}
    )
    escalations = {
        name: tuple(waiver.name for waiver in waivers if waiver.persona == persona and name in waiver.escalations)
        for name in possible
    }
    return Column(group, persona, roles, escalations, _list_verbs(everywhere), further)


def _list_verbs(rights: set[Right]) -> Verbs:
    resources = sorted({resource for resource, _ in rights}, key=split)
    return {resource: tuple(verb for verb in VERBS if (resource, verb) in rights) for resource in resources}
