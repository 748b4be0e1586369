"""Compares what the platform's pods request with the system nodes, and with Karpenter's limit."""

import math
from collections.abc import Iterator, Sequence

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_eks.components.karpenter import NODE_CPUS
from sightline_eks.model.fleet import Environment
from sightline_eks.validation.node_sizes import GIB_PER_CPU, MIN_PLAIN_PODS_OF_LARGE, NodeSize, Resources, find_size
from sightline_eks.validation.workloads import Workload, list_workloads, sum_requests

SMALL_NODES = Code(
    "EKS065",
    "system nodes that are too small",
    "The add-ons run only on the group `system`, which nothing scales. They request more CPU, memory or pods than its "
    "`min_size` nodes can allocate. It is a warning above 85%, for a type after the first, which EKS uses if that one "
    "is sold out, and for a type whose size is not known.",
    fix="Use larger instance types, or raise `min_size`. Three m7i.large suffice.",
)
LOW_LIMIT = Code(
    "EKS066",
    "limit of vCPUs that is too low",
    "Vault's servers, each on a node of its own, and the shop run on Karpenter's nodes. `karpenter.cpu_limit` must "
    "cover these, and should leave room for one more: Karpenter starts a replacement before it drains a node. It is "
    "only a warning if a further node group may take the pods. Your `applications` are not counted.",
    fix="Raise `karpenter.cpu_limit`, and the account's quota of vCPUs if necessary.",
)
_MAX_SHARE = 0.85
"""Pods do not fill nodes evenly, and a rollout adds some."""


def check_system_nodes(env: Environment) -> Iterator[Diagnostic]:
    """Check each instance type of the group `system`, as if all nodes had it."""
    index = [group.name for group in env.spec.node_groups].index("system")
    group, workloads = env.spec.node_groups[index], list(list_workloads(env))
    daemons = sum_requests(workloads, "every node")
    needed = sum_requests(workloads, "system nodes") + daemons * group.min_size
    for position, name in enumerate(group.instance_types):
        span = env.document.span_of(("node_groups", index, "instance_types", position))
        size = find_size(name)
        if size is None:
            fix = f"confirm that the nodes can allocate {needed.cpus:.1f} vCPUs and {needed.gib:.1f} GiB in all"
            yield Diagnostic.warning(SMALL_NODES, f"not checked: the size of {name} is not known", span, fix)
            continue
        report = Diagnostic.warning if position else Diagnostic.error
        room, nodes = size.allocatable * group.min_size, f"{group.min_size} {name}"
        fix = "use a larger type, or raise `min_size`"
        has_few_addresses = not env.spec.network.prefix_delegation and size.plain_pods < MIN_PLAIN_PODS_OF_LARGE
        if excess := needed.describe_excess(room):
            yield report(SMALL_NODES, f"the add-ons do not fit on {nodes}: they request {excess}", span, fix)
        elif oversized := _describe_oversized(workloads, daemons, size):
            yield report(SMALL_NODES, f"{name} is too small for {oversized}", span, "use a larger type")
        elif has_few_addresses and needed.pods > size.plain_pods * group.min_size * _MAX_SHARE:
            message = f"without prefix delegation, {nodes} may lack addresses for the add-ons' {needed.pods:g} pods"
            yield Diagnostic.warning(SMALL_NODES, message, span, "use the size large, or a larger one")
        elif excess := needed.describe_excess(room, _MAX_SHARE):
            yield Diagnostic.warning(
                SMALL_NODES, f"the add-ons may not fit on {nodes}: they request {excess}", span, fix
            )


def _describe_oversized(workloads: Sequence[Workload], daemons: Resources, size: NodeSize) -> str:
    for pods in workloads:
        excess = (pods.requests + daemons).describe_excess(size.allocatable)
        if excess and pods.replicas and pods.place == "system nodes":
            return f"a pod of {pods.name}: with the DaemonSets it requests {excess}"
    return ""


def check_cpu_limit(env: Environment) -> Iterator[Diagnostic]:
    """Check that Karpenter may start the fewest vCPUs on which the pods fit, and replace a node."""
    limit, span = env.spec.karpenter.cpu_limit, env.document.span_of(("karpenter", "cpu_limit"))
    has_other_nodes = any(group.min_size for group in env.spec.node_groups if group.name != "system")
    report = Diagnostic.warning if has_other_nodes else Diagnostic.error
    ratio = max(GIB_PER_CPU[category] for category in env.spec.karpenter.instance_categories)
    sizes = [NodeSize(cpus, cpus * ratio) for cpus in NODE_CPUS]
    workloads = list(list_workloads(env))
    choices = [(count * size.cpus, size.cpus) for size in sizes if (count := _count_nodes(workloads, size))]
    if not choices:
        message = f"a pod of the platform does not fit on Karpenter's largest node, with {NODE_CPUS[-1]} vCPUs"
        yield report(LOW_LIMIT, message, span, "lower the `resources` in Vault's spec or in `addons.values`")
        return
    needed, spare = min(choices)
    fix = f"use at least {needed + spare}, and add what your applications request"
    if limit < needed:
        message = f"the pods of `{env.name}` need nodes with {needed} vCPUs, but the limit is {limit}"
        if has_other_nodes:
            message += "; not checked: whether the other node groups hold them"
        yield report(LOW_LIMIT, message, span, fix)
    elif limit < needed + spare and not has_other_nodes:
        message = f"the pods of `{env.name}` need nodes with {needed} vCPUs, which leaves no room to replace one"
        yield Diagnostic.warning(LOW_LIMIT, message, span, fix)


def _count_nodes(workloads: Sequence[Workload], size: NodeSize) -> int | None:
    """Return how many of Karpenter's nodes of one size the pods need; None if one pod is too large for it."""
    room = size.allocatable + sum_requests(workloads, "every node") * -1
    placed = [pods for pods in workloads if pods.place in {"other nodes", "own nodes"}]
    if min(room.cpus, room.gib, room.pods) <= 0 or any(pods.requests.describe_excess(room) for pods in placed):
        return None
    total = sum_requests(placed, "other nodes", "own nodes")
    apart = [pods.replicas for pods in placed if pods.place == "own nodes"]
    return math.ceil(max(1, total.cpus / room.cpus, total.gib / room.gib, total.pods / room.pods, *apart))
