"""Checks that the add-ons, Argo CD's agent, Datadog's agents and the applications' pods run."""

from collections.abc import Iterator

from sightline_core.typed_values import pick, pick_list, pick_text
from sightline_eks.component_registry import components_of
from sightline_eks.components.datadog import pods as datadog
from sightline_eks.model import argocd
from sightline_eks.model.component import Component, Json
from sightline_eks.operations.live_checks import fail
from sightline_eks.operations.readiness.model import Reason
from sightline_eks.operations.status.cluster_reader import ClusterReader, find_condition, is_ready, name_object

_KINDS = ("DaemonSet", "Deployment", "StatefulSet")
_EKS_ADDONS = {
    "DaemonSet": ("aws-node", "ebs-csi-node", "eks-pod-identity-agent", "kube-proxy"),
    "Deployment": ("coredns", "ebs-csi-controller"),
}
_STARTING = {"", "ContainerCreating", "PodInitializing"}


def check_eks_addons(reader: ClusterReader) -> Iterator[Reason]:
    """Yield the problems of what the stack installs."""
    for kind, names in _EKS_ADDONS.items():
        for name in names:
            yield from _require(reader, kind, f"kube-system/{name}")


def check_charts(reader: ClusterReader) -> Iterator[Reason]:
    """Yield the problems of the charts' workloads. Charts choose the names, so these are found by their images."""
    for part in components_of(reader.env):
        if not part.release or part.is_own_addon:
            continue
        workloads = [(kind, item) for kind in _KINDS for item in reader.list_objects(kind) if _belongs_to(item, part)]
        if not any(_count_pods(kind, workload)[1] for kind, workload in workloads):
            yield fail(f"nothing of `{part.name}` runs")
        for kind, workload in workloads:
            yield from _check_rollout(kind, workload)
    yield from _require(reader, "StatefulSet", f"{argocd.NAMESPACE}/argocd-application-controller")
    yield from _require(reader, "Deployment", f"{argocd.NAMESPACE}/argocd-repo-server")
    yield from _require(reader, "Deployment", f"{argocd.NAMESPACE}/{argocd.REDIS}")


def check_agent(reader: ClusterReader) -> Iterator[Reason]:
    """Yield the problems of the hub's principal, or of a spoke's agent, which is ready only while it is connected."""
    name = argocd.PRINCIPAL if reader.env.spec.is_hub else argocd.AGENT
    yield from _require(reader, "Deployment", f"{argocd.NAMESPACE}/{name}")


def check_datadog(reader: ClusterReader) -> Iterator[Reason]:
    """Yield the problems of Datadog's workloads, and the nodes that have no agent."""
    for pods in datadog.ALL_AGENTS:
        kind = "DaemonSet" if pods == datadog.AGENTS else "Deployment"
        yield from _require(reader, kind, f"{pods.namespace}/{pods.name}")
    # A DaemonSet does not count the nodes whose taints it does not tolerate.
    served = {pick(pod, "spec", "nodeName") for pod in reader.list_pods() if _is_node_agent(pod) and is_ready(pod)}
    for node in reader.list_objects("Node"):
        if is_ready(node) and name_object(node) not in served:
            yield fail(f"Node {name_object(node)} has no ready agent")


def check_pods(reader: ClusterReader) -> Iterator[Reason]:
    """Yield the pods in the spec's namespaces that cannot start, and the user's workloads that lack pods."""
    namespaces = {part.namespace.name: part.namespace for part in components_of(reader.env) if part.namespace}
    pods = [pod for pod in reader.list_pods() if pod["metadata"]["namespace"] in {*namespaces, "kube-system"}]
    if not pods:
        yield fail("there are no pods")
    for pod in pods:
        yield from _check_start(pod)
    applications = {name for name, namespace in namespaces.items() if namespace.application or namespace.addon}
    for kind in _KINDS:
        for workload in reader.list_objects(kind):
            if workload["metadata"]["namespace"] in applications:
                yield from _check_rollout(kind, workload)


def list_container_statuses(pod: Json) -> list[Json]:
    """Return the statuses of a pod's init containers and containers."""
    return pick_list(pod, "status", "initContainerStatuses") + pick_list(pod, "status", "containerStatuses")


def _check_start(pod: Json) -> Iterator[Reason]:
    scheduled = find_condition(pod, "PodScheduled")
    if scheduled.get("reason") == "Unschedulable":
        yield fail(f"Pod {name_object(pod)} has no node: {scheduled.get('message', '')}")
    for container in list_container_statuses(pod):
        if (cause := pick_text(container, "state", "waiting", "reason")) not in _STARTING:
            yield fail(f"Pod {name_object(pod)}: `{container['name']}` is in {cause}")


def _is_node_agent(pod: Json) -> bool:
    labels: Json = pod["metadata"].get("labels", {})
    return pick_text(pod, "metadata", "namespace") == datadog.NAME and datadog.AGENTS.labels.items() <= labels.items()


def _belongs_to(workload: Json, part: Component) -> bool:
    if not part.namespace or workload["metadata"]["namespace"] != part.namespace.name:
        return False
    images = {_name_image(entry["image"]) for entry in pick_list(workload, "spec", "template", "spec", "containers")}
    return any(_name_image(image.repository) in images for image in part.images)


def _name_image(reference: str) -> str:
    """Return the last part of an image's repository, which a mirror keeps."""
    return reference.partition("@")[0].rpartition("/")[2].partition(":")[0]


def _require(reader: ClusterReader, kind: str, name: str) -> Iterator[Reason]:
    workload = next((item for item in reader.list_objects(kind) if name_object(item) == name), None)
    if workload is None:
        yield fail(f"{kind} {name} is missing")
    elif not _count_pods(kind, workload)[1]:
        yield fail(f"{kind} {name} has no pods")
    else:
        yield from _check_rollout(kind, workload)


def _count_pods(kind: str, workload: Json) -> tuple[int, int]:
    """Return the numbers of ready and of wanted pods."""
    status = workload.get("status", {})
    if kind == "DaemonSet":
        return status.get("numberReady", 0), status.get("desiredNumberScheduled", 0)
    return status.get("readyReplicas", 0), workload["spec"]["replicas"]


def _check_rollout(kind: str, workload: Json) -> Iterator[Reason]:
    ready, wanted = _count_pods(kind, workload)
    if ready < wanted:
        yield fail(f"{kind} {name_object(workload)} has {ready} of {wanted} pods ready")
    elif find_condition(workload, "Progressing").get("status") == "False":
        yield fail(f"{kind} {name_object(workload)} is stuck in a rollout, and runs its old pods")
