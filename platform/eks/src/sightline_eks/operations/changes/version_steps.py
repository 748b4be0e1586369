"""Finds changes of Kubernetes' version that EKS refuses.

https://docs.aws.amazon.com/eks/latest/userguide/rollback-cluster.html
"""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.typed_values import mapping, pick, pick_text
from sightline_eks.infrastructure.names import name_resource
from sightline_eks.model.component import Json
from sightline_eks.operations.readiness.model import number_of

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

REFUSED_STEP = Code(
    "EKS068",
    "change of version that EKS refuses",
    "EKS upgrades a control plane by one minor version, once all node groups have its version. It rolls back only the "
    "last upgrade, within 7 days, and no node may then be newer. `diff` compares the specs with the rendered template, "
    "and `plan` with the deployed one.",
    fix="Take one step at a time: see `docs/runbooks/eks/upgrade.md`.",
)
_CLUSTER, _GROUP = "AWS::EKS::Cluster", "AWS::EKS::Nodegroup"


def check_version_steps(env: Environment, before: Json, after: Json) -> Iterator[Diagnostic]:
    """Yield the findings of going from one template, which may be empty, to that of an environment."""
    clusters, groups = _read_minors(before, _CLUSTER), _read_minors(before, _GROUP)
    for name, target in _read_minors(after, _CLUSTER).items():
        yield from _check_cluster(env, clusters.get(name, target), target, groups)
        yield from _check_groups(env, before, after, target)


def _check_cluster(env: Environment, current: int, target: int, groups: dict[str, int]) -> Iterator[Diagnostic]:
    span, step = env.document.span_of(("cluster", "version")), f"1.{current} to 1.{target}"
    # CloudFormation updates the cluster first, so the groups count as they are, even those that it then removes.
    older = ", ".join(f"{name} has 1.{minor}" for name, minor in groups.items() if minor < current)
    newer = ", ".join(f"{name} has 1.{minor}" for name, minor in groups.items() if minor > target)
    if target > current + 1:
        yield Diagnostic.error(REFUSED_STEP, f"{step} skips a minor version", span, f"deploy 1.{current + 1} first")
    elif target > current and older:
        fix = f"first deploy 1.{current} with no `version` in `node_groups`"
        yield Diagnostic.error(REFUSED_STEP, f"{step} is an upgrade while {older}", span, fix)
    elif target < current - 1:
        fix = f"keep 1.{current}, or add a new environment"
        yield Diagnostic.error(REFUSED_STEP, f"{step} is a downgrade by more than one minor version", span, fix)
    elif target < current and newer:
        fix = f"keep 1.{current}: a rollback needs nodes of 1.{target}, and an upgrade within the last 7 days"
        yield Diagnostic.error(REFUSED_STEP, f"{step} is a downgrade while {newer}", span, fix)
    elif target < current:
        message = f"{step} is a downgrade, which EKS accepts only within 7 days of the upgrade"
        yield Diagnostic.warning(REFUSED_STEP, message, span, "check its date, and the versions of Karpenter's nodes")


def _check_groups(env: Environment, before: Json, after: Json, cluster: int) -> Iterator[Diagnostic]:
    """Only warn: EKS's API reference rules these changes out, but its guide to rollbacks relies on one of them."""
    old, new = _read_minors(before, _GROUP), _read_minors(after, _GROUP)
    for index, group in enumerate(env.spec.node_groups):
        resource = name_resource(group.name, "node-group")
        target = new.get(resource, cluster)
        # Other instance types give the group another name, which replaces it.
        names = {pick_text(side, "Resources", resource, "Properties", "NodegroupName") for side in (before, after)}
        current = old.get(resource) if len(names) == 1 else None
        if target not in {cluster, current}:
            change = "create" if current is None else "downgrade" if target < current else "upgrade"
            message = f"EKS may refuse to {change} `{group.name}` with 1.{target} in a cluster of 1.{cluster}"
            span = env.document.span_of(("node_groups", index, "version"))
            yield Diagnostic.warning(REFUSED_STEP, message, span, "use `version` only to keep the one that a group has")


def _read_minors(template: Json, kind: str) -> dict[str, int]:
    """Return 36 for each resource of a kind that has 1.36, by its logical ID."""
    minors = {}
    for name, resource in mapping(template.get("Resources")).items():
        version = pick_text(resource, "Properties", "Version")
        if pick(resource, "Type") == kind and re.fullmatch(r"1\.[0-9]{1,4}", version):
            minors[name] = number_of(version)
    return minors
