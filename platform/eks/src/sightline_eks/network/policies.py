"""Makes network policies of flows: a default deny in each namespace, and one policy for each kind of pod."""

from __future__ import annotations

from collections.abc import Sequence

from sightline_core.indexes import group_by
from sightline_eks.model.component import Addresses, Flow, Json, Pods
from sightline_kube.network_policies import INTERNET_PEER, build_network_policy, build_pod_peer, build_ports, split_port


def build_policies(namespace: str, flows: Sequence[Flow]) -> tuple[Json, ...]:
    """Return the policies of a namespace."""
    ends = (end for flow in flows for end in (flow.source, flow.target))
    own = {end.name: end for end in ends if isinstance(end, Pods) and end.namespace == namespace}
    deny = build_network_policy("default-deny", namespace, {})
    # Pods that a removed component leaves behind must not lose their last policy.
    deny["metadata"]["annotations"] = {"argocd.argoproj.io/sync-options": "Prune=false"}
    return deny, *(_build_allowing(own[name], flows) for name in sorted(own))


def _build_allowing(pods: Pods, flows: Sequence[Flow]) -> Json:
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
