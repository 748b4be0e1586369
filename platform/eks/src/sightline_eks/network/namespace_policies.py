"""Derives the components `namespaces` and `network-policies`, and the file `flows.yaml`.

A namespace gets a Pod Security Standard, a default deny and one policy for each kind of pod; an application's also
gets a quota.
"""

from collections.abc import Iterator, Mapping, Sequence
from typing import TYPE_CHECKING

from sightline_core import yaml_writer
from sightline_core.lookup_indexes import group_by
from sightline_eks.model.component import HEADER, INJECTION, Addresses, Component, Flow, Json, Namespace, Pods
from sightline_eks.network.flows import declare, list_flows
from sightline_kube.builders import build_object
from sightline_kube.network_policies import INTERNET_PEER, build_network_policy, build_pod_peer, build_ports, split_port

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

_DEFAULT = Namespace("default")
"""It holds nothing of ours, but is where a pod lands by mistake."""

DEFAULT_CPU_REQUEST = "50m"
_SECURITY = "pod-security.kubernetes.io"


def derive(env: Environment, parts: Mapping[str, Sequence[Component]]) -> Iterator[Component]:
    """Yield the two components for all namespaces of an environment."""
    own = parts[env.name]
    namespaces = {_DEFAULT.name: _DEFAULT} | {part.namespace.name: part.namespace for part in own if part.namespace}
    objects = {f"{name}.yaml": tuple(_build_namespace(env, ns)) for name, ns in sorted(namespaces.items())}
    yield Component("namespaces", manifests=objects)

    flows = list_flows(env, own)
    denied = namespaces.keys() - {part.namespace.name for part in own if part.namespace and part.own_policies}
    # Users' applications add policies of their own, which are not in this folder.
    subjects = denied - {part.namespace.name for part in own if part.namespace and part.source}
    yield Component(
        "network-policies",
        manifests={f"{name}.yaml": _build_policies(namespaces[name], flows) for name in sorted(denied)},
        files={f"{env.name}/flows.yaml": HEADER + yaml_writer.dump(declare(flows, subjects))},
    )


def _build_namespace(env: Environment, namespace: Namespace) -> Iterator[Json]:
    """Yield the Namespace and the objects that limit it."""
    labels = {f"{_SECURITY}/{mode}": str(namespace.level) for mode in ("enforce", "audit", "warn")}
    # Only the warnings follow a new minor at once, so that an upgrade refuses no pod.
    labels[f"{_SECURITY}/enforce-version"] = f"v{env.spec.cluster.version}"
    if namespace.injection:
        labels |= INJECTION
    if namespace.application:
        # Without the gate, a rollout removes old pods before the load balancer uses the new ones.
        labels["elbv2.k8s.aws/pod-readiness-gate-inject"] = "enabled"
    # Deleting a namespace deletes its volumes.
    annotations = {"argocd.argoproj.io/sync-options": "Prune=false,Delete=false"}
    if namespace.why:
        annotations["sightline.dev/pod-security-reason"] = namespace.why
    metadata = {"name": namespace.name, "labels": labels, "annotations": annotations}
    yield {"apiVersion": "v1", "kind": "Namespace", "metadata": metadata}
    if namespace.application:
        yield from _build_limits(env, namespace.name)


def _build_limits(env: Environment, namespace: str) -> Iterator[Json]:
    # Traffic comes in through an Ingress.
    hard = {"requests.cpu": str(env.spec.karpenter.cpu_limit), "services.loadbalancers": "0", "services.nodeports": "0"}
    yield build_object("v1", "ResourceQuota", "platform", namespace, spec={"hard": hard})
    # The quota refuses containers without a request.
    defaults = {"type": "Container", "defaultRequest": {"cpu": DEFAULT_CPU_REQUEST}}
    yield build_object("v1", "LimitRange", "platform", namespace, spec={"limits": [defaults]})


def _build_policies(namespace: Namespace, flows: Sequence[Flow]) -> tuple[Json, ...]:
    """Return the policies of a namespace.

    The pods of a removed application or own add-on go on running, so all their policies stay. A withdrawn connection
    still closes, because it is a rule of a policy that is updated.
    """
    ends = (end for flow in flows for end in (flow.source, flow.target))
    own = {end.name: end for end in ends if isinstance(end, Pods) and end.namespace == namespace.name}
    deny = build_network_policy("default-deny", namespace.name, {})
    allowed = [_build_allow_policy(own[name], flows) for name in sorted(own)]
    kept = [deny, *allowed] if namespace.application or namespace.addon else [deny]
    for policy in kept:
        policy["metadata"]["annotations"] = {"argocd.argoproj.io/sync-options": "Prune=false"}
    return deny, *allowed


def _build_allow_policy(pods: Pods, flows: Sequence[Flow]) -> Json:
    ingress = _build_rules("from", [(flow.source, flow) for flow in flows if flow.target == pods], pods)
    egress = _build_rules("to", [(flow.target, flow) for flow in flows if flow.source == pods], pods)
    return build_network_policy(f"allow-{pods.name}", pods.namespace, pods.labels, ingress=ingress, egress=egress)


def _build_rules(key: str, others: Sequence[tuple[Pods | Addresses, Flow]], own: Pods) -> list[Json]:
    """Return one rule for each peer, with the ports of all its flows."""
    rules = []
    for _, pairs in sorted(group_by(others, lambda pair: pair[0].name).items()):
        ports = sorted((port for _, flow in pairs for port in flow.ports), key=split_port)
        rules.append({key: _build_peers(pairs[0][0], own.namespace), "ports": build_ports(*ports)})
    return rules


def _build_peers(peer: Pods | Addresses, namespace: str) -> list[Json]:
    if isinstance(peer, Pods):
        return [build_pod_peer(peer.labels, "" if peer.namespace == namespace else peer.namespace)]
    if peer.name == "internet":
        return [INTERNET_PEER]
    # Not merged, so that a reader recognises each subnet.
    return [{"ipBlock": {"cidr": str(cidr)}} for cidr in peer.cidrs]
