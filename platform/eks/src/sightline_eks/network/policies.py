"""Makes network policies of flows: a default deny in each namespace, and one policy for each kind of pod."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.indexes import group_by
from sightline_eks.model.component import Pods
from sightline_eks.model.peers import NOT_INTERNET

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_eks.model.component import Addresses, Flow, Json


def build_policies(namespace: str, flows: Sequence[Flow]) -> tuple[Json, ...]:
    """Return the policies of a namespace."""
    ends = (end for flow in flows for end in (flow.source, flow.target))
    own = {end.name: end for end in ends if isinstance(end, Pods) and end.namespace == namespace}
    deny = _build_policy("default-deny", namespace, {"podSelector": {}, "policyTypes": ["Ingress", "Egress"]})
    # Pods that a removed component leaves behind must not lose their last policy.
    deny["metadata"]["annotations"] = {"argocd.argoproj.io/sync-options": "Prune=false"}
    return deny, *(_build_allowing(own[name], flows) for name in sorted(own))


def _build_allowing(pods: Pods, flows: Sequence[Flow]) -> Json:
    sides = {
        "ingress": _build_rules("from", [(flow.source, flow) for flow in flows if flow.target == pods], pods),
        "egress": _build_rules("to", [(flow.target, flow) for flow in flows if flow.source == pods], pods),
    }
    used = {direction: rules for direction, rules in sides.items() if rules}
    spec = {"podSelector": _select(pods), "policyTypes": [each.title() for each in used], **used}
    return _build_policy(f"allow-{pods.name}", pods.namespace, spec)


def _build_rules(key: str, others: Sequence[tuple[Pods | Addresses, Flow]], own: Pods) -> list[Json]:
    """Return one rule for each peer, with the ports of all its flows."""
    rules = []
    for _, pairs in sorted(group_by(others, lambda pair: pair[0].name).items()):
        ports = sorted({_split(port) for _, flow in pairs for port in flow.ports})
        listed = [{"protocol": protocol, "port": number} for number, protocol in ports]
        rules.append({key: _build_peers(pairs[0][0], own.namespace), "ports": listed})
    return rules


def _build_peers(peer: Pods | Addresses, namespace: str) -> list[Json]:
    if isinstance(peer, Pods):
        elsewhere = {"namespaceSelector": {"matchLabels": {"kubernetes.io/metadata.name": peer.namespace}}}
        return [{**({} if peer.namespace == namespace else elsewhere), "podSelector": _select(peer)}]
    if peer.name == "internet":
        return [{"ipBlock": {"cidr": "0.0.0.0/0", "except": [str(each) for each in NOT_INTERNET]}}]
    return [{"ipBlock": {"cidr": str(each)}} for each in peer.cidrs]


def _select(pods: Pods) -> Json:
    return {"matchLabels": dict(pods.labels)} if pods.labels else {}


def _split(port: int | str) -> tuple[int, str]:
    number, _, protocol = str(port).partition("/")
    return int(number), protocol or "TCP"


def _build_policy(name: str, namespace: str, spec: Json) -> Json:
    metadata = {"name": name, "namespace": namespace}
    return {"apiVersion": "networking.k8s.io/v1", "kind": "NetworkPolicy", "metadata": metadata, "spec": spec}
