"""Checks the nodes, and that Karpenter can start more."""

from collections.abc import Iterator

from sightline_core.typed_values import pick, pick_text
from sightline_eks.model.component import SYSTEM_NODES, Json
from sightline_eks.operations.live_checks import fail, warn
from sightline_eks.operations.readiness.model import Reason
from sightline_eks.operations.status.cluster_reader import ClusterReader, find_condition, is_ready, name_object

(_GROUP_LABEL,) = SYSTEM_NODES
_BAD_CONDITIONS = ("DiskPressure", "MemoryPressure", "NetworkUnavailable", "PIDPressure")


def check_nodes(reader: ClusterReader) -> Iterator[Reason]:
    """Yield the nodes that are unfit, and the groups that have too few."""
    spec, nodes = reader.env.spec, reader.list_objects("Node")
    versions = {group.name: group.version for group in spec.node_groups}
    for node in nodes:
        yield from _check_node(node, versions.get(_find_group(node)) or spec.cluster.version)
    usable = [_find_group(node) for node in nodes if is_ready(node) and not pick(node, "spec", "unschedulable")]
    for group in spec.node_groups:
        if (count := usable.count(group.name)) < group.min_size:
            yield fail(f"the group `{group.name}` has {count} of {group.min_size} nodes that take pods")


def check_karpenter(reader: ClusterReader) -> Iterator[Reason]:
    """Yield what keeps Karpenter from starting nodes."""
    for kind in ("EC2NodeClass", "NodePool"):
        if not reader.list_objects(kind):
            yield fail(f"there is no {kind}")
        for manifest in reader.list_objects(kind):
            yield from _check_ready(kind, manifest)
    for pool in reader.list_objects("NodePool"):
        used, limit = str(pick(pool, "status", "resources", "cpu")), str(pick(pool, "spec", "limits", "cpu"))
        if used.isdecimal() and limit.isdecimal() and int(used) >= int(limit):
            yield warn(f"NodePool {name_object(pool)} has reached its limit of {limit} vCPUs")


def _find_group(node: Json) -> str:
    return pick_text(node, "metadata", "labels", _GROUP_LABEL)


def _check_ready(kind: str, manifest: Json) -> Iterator[Reason]:
    if not is_ready(manifest):
        cause = find_condition(manifest, "Ready").get("message") or "no reason is reported"
        yield fail(f"{kind} {name_object(manifest)} is not ready: {cause}")


def _check_node(node: Json, version: str) -> Iterator[Reason]:
    name, kubelet = name_object(node), pick_text(node, "status", "nodeInfo", "kubeletVersion")
    yield from _check_ready("Node", node)
    for condition in _BAD_CONDITIONS:
        if find_condition(node, condition).get("status") == "True":
            yield fail(f"Node {name} has {condition}")
    if pick(node, "spec", "unschedulable"):
        yield warn(f"Node {name} is cordoned")
    if kubelet and not kubelet.startswith(f"v{version}."):
        yield warn(f"Node {name} runs {kubelet}, and the spec says {version}")
