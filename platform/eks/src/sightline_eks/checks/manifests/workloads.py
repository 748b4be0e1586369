"""Rules for the pods of applications, and for the availability of all."""

from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.rules import Finding, rule
from sightline_eks.checks.expectations import EMPTY, NOT_OFF, SET, between, expect, flag, require, unless_unset
from sightline_eks.checks.readers.yaml_node import Node
from sightline_eks.model.component import SYSTEM_NODES, SYSTEM_TOLERATION
from sightline_kube.label_selectors import matches
from sightline_kube.pods import PodTemplate, templates

if TYPE_CHECKING:
    from sightline_eks.checks.readers.rendered_env import Rendered

_REPLICAS = {
    "aws-load-balancer-controller": {"replicaCount": unless_unset(between(2))},
    "argocd": {"controller.replicas": unless_unset(between(1)), "repoServer.replicas": unless_unset(between(1))},
    "cert-manager": {
        "replicaCount": unless_unset(between(1)),
        "webhook.replicaCount": between(2),
        "cainjector.enabled": NOT_OFF,
    },
    "datadog-operator": {"replicaCount": unless_unset(between(1))},
    "karpenter": {"replicas": unless_unset(between(2))},
    "kyverno": {"admissionController.replicas": between(2)},
    "metrics-server": {"replicas": between(2)},
    "vault-injector": {"injector.replicas": between(2), "injector.podDisruptionBudget": SET},
}


def find_pod(pod: PodTemplate) -> Node:
    """Return the node of a pod template."""
    return Node.of_object(pod.owner).child(*pod.root)


def resolve_port(port: Node, pod: PodTemplate) -> int | None:
    """Return the pod's port behind a port of a Service; None if the pod has none of that name."""
    target = port["targetPort"] or port["port"]
    return target.number or next((number for name, _, number in pod.ports() if name == target.text), None)


def _list_application_pods(env: Rendered) -> Iterator[PodTemplate]:
    """Yield the pods of the namespaces that have a quota or secrets from the injector."""
    namespaces = {*env.summary.injected, *(quota.namespace for quota in env.bundle.of("ResourceQuota"))}
    return (pod for pod in templates(env.bundle) if pod.namespace in namespaces)


@rule(
    "EKS218",
    "workload does not survive a drain",
    "Nodes are replaced all the time. A webhook, and each Deployment of an application behind a Service, needs two "
    "replicas and a disruption budget. No workload is scaled to zero, and applications stay off the system nodes.",
    fix="Restore the setting. `shop.replicas` in the spec sets the replicas of the shop.",
)
def check_availability(env: Rendered) -> Iterator[Finding]:
    """Check replicas in manifests and Helm values, budgets, and the placement of applications."""
    for workload in env.of("Deployment", "StatefulSet"):
        yield from expect(workload["spec.replicas"], unless_unset(between(1)))
    for name, wanted in _REPLICAS.items():
        yield from require(env.values[name], wanted) if name in env.values else ()
    for pod in _list_application_pods(env):
        spec, owner = find_pod(pod)["spec"], Node.of_object(pod.owner)
        yield from require(spec, {"nodeName": EMPTY})
        system = [node for node in spec["tolerations"] if node["key"].text in {"", SYSTEM_TOLERATION["key"]}]
        system += [node for node in spec["nodeSelector"].entries() if SYSTEM_NODES.get(node.key) == node.text]
        system += [node for node in spec["priorityClassName"] if node.text.startswith("system-")]
        for setting in system:
            yield flag(setting, "competes with the platform's pods", "remove it")
        if pod.owner.kind == "Deployment" and next(pod.ports(), None):
            yield from expect(owner["spec.replicas"], between(2))
            budgets = env.bundle.in_namespace("PodDisruptionBudget", pod.namespace)
            if not any(matches(budget.get("spec", "selector"), pod.labels) for budget in budgets):
                yield Finding(f"{pod.owner} has no disruption budget", pod.owner.head, help="restore it")
            if env.bundle.find("ServiceAccount", pod.namespace, pod.service_account) is None:
                yield flag(spec["serviceAccountName"], "is no service account of the manifests", "restore it")


@rule(
    "EKS219",
    "missing unified service tag",
    "Monitors and SLOs find an application's metrics, traces and logs by the labels `tags.datadoghq.com/env`, "
    "`service` and `version` of its pods. With another `env`, they count for another environment.",
    fix="Restore the label.",
)
def check_tags(env: Rendered) -> Iterator[Finding]:
    """Check the pods of applications."""
    for pod in _list_application_pods(env):
        for name, want in {"env": env.summary.name, "service": SET, "version": SET}.items():
            yield from expect(find_pod(pod)["metadata.labels"].child(f"tags.datadoghq.com/{name}"), want)
