"""What the platform's pods request, by their manifests and Helm values, including those of `addons.values`."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import Any, Literal

from sightline_core.typed_values import items, mapping, pick
from sightline_eks.component_registry import components_of
from sightline_eks.components.shop import services, stores
from sightline_eks.components.shop.topology import SERVICES
from sightline_eks.model.component import SYSTEM_NODES, Json
from sightline_eks.model.fleet import Environment
from sightline_eks.model.secret_injection import ANNOTATION_PREFIX, VAULT
from sightline_eks.validation.node_sizes import Resources
from sightline_kube.quantities import parse_quantity

Place = Literal["every node", "system nodes", "other nodes", "own nodes"]
"""With `own nodes`, no two replicas share a node, and none runs on a system node."""


@dataclass(frozen=True, slots=True)
class Workload:
    """Pods with the requests of one of them."""

    name: str
    place: Place
    requests: Resources
    replicas: float = 1


# Estimates: EKS sets these requests, and no rendered file has them.
_EKS_ADDONS = (
    Workload("the DaemonSets of EKS", "every node", Resources(0.18, 120 / 1024, 4)),
    Workload("coredns", "system nodes", Resources(0.1, 70 / 1024, 1), 3),
    Workload("aws-ebs-csi-driver", "system nodes", Resources(0.05, 200 / 1024, 1), 2),
)
_DAEMON_CHARTS = {"datadog-csi-driver"}


def list_workloads(env: Environment) -> Iterator[Workload]:
    """Yield the lasting pods of an environment. Those of `applications` and the defaults of charts are unknown."""
    yield from _EKS_ADDONS
    for part in components_of(env):
        if part.release and part.name == VAULT:
            yield _read_vault(part.release.values)
        elif part.release:
            yield from _read_values(part.name, part.release.values)
        if env.spec.shop and part.name == "shop":
            yield from _read_shop(part.manifests["patches.yaml"], env.spec.shop.replicas)
        else:
            yield from _read_manifests(manifest for file in part.manifests.values() for manifest in file)


def sum_requests(workloads: Iterable[Workload], *places: Place) -> Resources:
    """Return the requests of all replicas in some places."""
    return sum((pods.requests * pods.replicas for pods in workloads if pods.place in places), Resources())


def _read_values(name: str, values: Json) -> Iterator[Workload]:
    """Our charts describe a workload at the top or in a section, which may leave its replicas and nodes to the top."""
    inherited = {**mapping(values.get("global")), **({} if "resources" in values else values)}
    for section in map(mapping, (values, *values.values())):
        container = mapping(section.get("container", section))
        if "resources" in container and section.get("enabled", True):
            settings = {**inherited, **section}
            replicas = parse_quantity(settings.get("replicas", settings.get("replicaCount", 1))) or 0
            place: Place = "every node" if name in _DAEMON_CHARTS else _find_place(settings)
            yield Workload(name, place, _sum_containers([container]), replicas)


def _read_vault(values: Json) -> Workload:
    cpu, memory = pick(values, "resources", "cpuMillis"), pick(values, "resources", "memoryMib")
    requests = _parse(f"{cpu}m", f"{memory}Mi") + Resources(pods=1)
    return Workload(VAULT, "own nodes", requests, len(items(values.get("servers"))))


def _read_shop(patches: Iterable[Json], replicas: int) -> Iterator[Workload]:
    """The base has the containers, and the overlay adds Vault's agent."""
    agents = {patch["metadata"]["name"]: _read_agent(patch["spec"]["template"]) for patch in patches}
    scaled = [manifest for service in SERVICES for manifest in services.build_objects(service)]
    for manifests, count in ((scaled, replicas), ([*stores.build_postgres(), *stores.build_redis()], 1)):
        for pods in _read_manifests(manifests):
            yield Workload(pods.name, pods.place, pods.requests + agents[pods.name], count)


def _read_manifests(manifests: Iterable[Json]) -> Iterator[Workload]:
    for manifest in manifests:
        spec = manifest.get("spec", {})
        if manifest["kind"] in {"Deployment", "StatefulSet"}:
            pod = spec["template"]["spec"]
            requests = _sum_containers(pod["containers"]) + _read_agent(spec["template"])
            yield Workload(manifest["metadata"]["name"], _find_place(pod), requests, spec.get("replicas", 1))
        elif manifest["kind"] == "DatadogAgent":
            for name, pod in spec["override"].items():
                lasting = [value for key, value in pod["containers"].items() if not key.startswith("init-")]
                place: Place = "every node" if name == "nodeAgent" else _find_place(pod)
                yield Workload("datadog", place, _sum_containers(lasting), pod.get("replicas", 1))


def _read_agent(template: Json) -> Resources:
    annotations, prefix = mapping(pick(template, "metadata", "annotations")), f"{ANNOTATION_PREFIX}agent-requests"
    return _parse(annotations.get(f"{prefix}-cpu"), annotations.get(f"{prefix}-mem"))


def _find_place(pod: Json) -> Place:
    return "system nodes" if SYSTEM_NODES.items() <= mapping(pod.get("nodeSelector")).items() else "other nodes"


def _sum_containers(containers: Iterable[Any]) -> Resources:
    requests = [mapping(pick(container, "resources", "requests")) for container in containers]
    return sum((_parse(request.get("cpu"), request.get("memory")) for request in requests), Resources(pods=1))


def _parse(cpu: object, memory: object) -> Resources:
    return Resources(parse_quantity(cpu) or 0, (parse_quantity(memory) or 0) / 2**30)
