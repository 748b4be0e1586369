"""The rights by which their holder can gain further ones.

Beyond https://kubernetes.io/docs/concepts/security/rbac-good-practices/, these are the objects of controllers that act
with more rights than their users have.
"""

from collections.abc import Iterable
from dataclasses import dataclass

from sightline_eks.access.api_resources import KNOWN, REMOVE, VERBS, WRITE, Right, split


@dataclass(frozen=True, slots=True)
class Escalation:
    """A way to gain further rights, and the rights of which each is enough for it."""

    why: str
    rights: frozenset[Right] = frozenset()


def _allow(verbs: Iterable[str], words: str) -> frozenset[Right]:
    """Return rights; `.GROUP` stands for all known resources of an API group."""
    wanted = set(words.split())
    names = {name for name in KNOWN if f".{split(name)[0]}" in wanted} | {word for word in wanted if word[0] != "."}
    return frozenset((name, verb) for name in names for verb in verbs)


_CHANGE = (*WRITE, *REMOVE)
ESCALATIONS = {
    "secrets": Escalation(
        "Secrets hold keys and tokens, and every verb can reveal or replace them", _allow(VERBS, "secrets")
    ),
    # A WebSocket is opened with `get`.
    "exec": Escalation(
        "a command in a pod has the pod's secrets and identity",
        _allow(VERBS, "pods/exec pods/attach") | _allow(WRITE, "pods/ephemeralcontainers"),
    ),
    "port-forward": Escalation(
        "a forwarded port bypasses the network policies", _allow(VERBS, "pods/portforward pods/proxy services/proxy")
    ),
    "workloads": Escalation(
        "a pod can use every service account and Secret of its namespace",
        _allow(WRITE, "pods pods/binding pods/status bindings podtemplates replicationcontrollers jobs.batch")
        | _allow(WRITE, "cronjobs.batch deployments.apps replicasets.apps statefulsets.apps daemonsets.apps")
        | _allow(WRITE, "controllerrevisions.apps"),
    ),
    "tokens": Escalation(
        "a service account's token has its rights in Kubernetes, Vault and AWS",
        _allow(WRITE, "serviceaccounts serviceaccounts/token"),
    ),
    "rbac": Escalation(
        "roles and bindings give rights to anyone",
        _allow((*_CHANGE, "bind", "escalate"), ".rbac.authorization.k8s.io"),
    ),
    "impersonate": Escalation("it acts as another user, group or service account"),
    "nodes": Escalation(
        "the kubelet's API runs commands in every pod of a node",
        _allow(VERBS, "nodes/proxy") | _allow(WRITE, "nodes/status") | _allow(["create"], "nodes"),
    ),
    "admission": Escalation(
        "webhooks, admission policies and API extensions see, change and admit all objects",
        _allow(_CHANGE, ".admissionregistration.k8s.io .apiregistration.k8s.io .apiextensions.k8s.io")
        | _allow(_CHANGE, ".kyverno.io .policies.kyverno.io"),
    ),
    "certificates": Escalation(
        "a certificate of the cluster's or the platform's CA is an identity",
        _allow((*WRITE, "approve", "sign", "attest"), ".certificates.k8s.io .cert-manager.io"),
    ),
    "namespaces": Escalation(
        "the labels of a namespace decide on pod security, secret injection and network policies",
        _allow(WRITE, "namespaces namespaces/status namespaces/finalize"),
    ),
    "network-policies": Escalation(
        "without its policies, a pod reaches everything",
        _allow(_CHANGE, "networkpolicies.networking.k8s.io .networking.k8s.aws"),
    ),
    "traffic": Escalation(
        "Services, endpoints and Ingresses redirect traffic, or publish it",
        _allow(WRITE, "services services/status endpoints .discovery.k8s.io .elbv2.k8s.aws")
        | _allow(WRITE, "ingresses.networking.k8s.io ingresses.networking.k8s.io/status")
        | _allow(WRITE, "ingressclasses.networking.k8s.io"),
    ),
    "configuration": Escalation(
        "ConfigMaps configure DNS, Argo CD's roles and the programs in pods", _allow(WRITE, "configmaps")
    ),
    "volumes": Escalation(
        "a volume can be a folder of a node or any disk of the account",
        _allow(WRITE, "persistentvolumes .storage.k8s.io"),
    ),
    "argo-cd": Escalation("Argo CD applies and deletes objects as an administrator", _allow(_CHANGE, ".argoproj.io")),
    "karpenter": Escalation(
        "Karpenter starts nodes with any image and start-up script", _allow(WRITE, ".karpenter.sh .karpenter.k8s.aws")
    ),
    "velero": Escalation(
        "backups hold Secrets and run hooks in pods, and restores create any object", _allow(WRITE, ".velero.io")
    ),
    "datadog": Escalation("the operator starts privileged pods on every node", _allow(WRITE, ".datadoghq.com")),
    "custom-resources": Escalation("the controller of an unknown resource may act with any rights"),
}
"""By the names that waivers use."""
_BY_RIGHT = {right: name for name, escalation in ESCALATIONS.items() for right in escalation.rights}
# This aborts or promotes a Rollout. It only chooses among the versions that Git has deployed.
_BY_RIGHT["rollouts.argoproj.io/status", "patch"] = ""


def find_escalations(rights: Iterable[Right]) -> dict[str, list[Right]]:
    """Return the escalations among some rights, in the order of `ESCALATIONS`, each with its rights."""
    by_name: dict[str, list[Right]] = {name: [] for name in ESCALATIONS}
    for right in rights:
        if name := _classify(*right):
            by_name[name].append(right)
    return {name: sorted(own) for name, own in by_name.items() if own}


def _classify(resource: str, verb: str) -> str:
    if verb.startswith("impersonate"):
        return "impersonate"
    unknown = resource not in KNOWN and verb in (*WRITE, "approve", "sign")
    return _BY_RIGHT.get((resource, verb), "custom-resources" if unknown else "")
