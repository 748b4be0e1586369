"""The access entries of a cluster: the Kubernetes groups of each IAM role."""

from collections.abc import Iterable
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.lookup_indexes import group_by

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment
    from sightline_eks.model.spec import Grant

BREAK_GLASS = "break-glass"
CLUSTER_ADMIN = "AmazonEKSClusterAdminPolicy"
"""Only break-glass has it. EKS evaluates it without RBAC, so it works in an empty cluster and when RBAC is broken."""
POLICY_ARN = "arn:aws:eks::aws:cluster-access-policy/"
"""What the ARN of an access policy has before its name."""
PREFIX = "sightline:"
"""What the names of our groups, roles and bindings start with."""


@dataclass(frozen=True, slots=True)
class Entry:
    """An access entry of the type STANDARD.

    Args:
        principal: the ARN of the IAM role.
        groups: its Kubernetes groups.
        policies: the names of its EKS access policies, each for the whole cluster.
    """

    principal: str
    groups: tuple[str, ...]
    policies: tuple[str, ...] = ()


def list_entries(env: Environment) -> tuple[Entry, ...]:
    """Return the entries of an environment's grants."""
    return make_entries(env.spec.access.grants)


def make_entries(grants: Iterable[Grant]) -> tuple[Entry, ...]:
    """Return one entry for each IAM role, ordered by ARN."""
    by_role = group_by(grants, lambda grant: grant.role)
    return tuple(
        Entry(
            role,
            tuple(sorted({group for grant in own for group in name_groups(grant)})),
            (CLUSTER_ADMIN,) if any(grant.persona == BREAK_GLASS for grant in own) else (),
        )
        for role, own in sorted(by_role.items())
    )


def name_groups(grant: Grant) -> tuple[str, ...]:
    """Return `sightline:PERSONA`, or `sightline:PERSONA:NAMESPACE` for each namespace that the grant names."""
    group = PREFIX + grant.persona
    return tuple(f"{group}:{namespace}" for namespace in grant.namespaces) or (group,)


def find_persona(group: str) -> str:
    """Return the persona of one of our groups; for any other group, an empty string."""
    return group.split(":")[1] if group.startswith(PREFIX) else ""
