"""The flows of an instance, and the NetworkPolicies that allow only these."""

from typing import TYPE_CHECKING

from sightline_kube.flows.declarations import VERSION
from sightline_kube.network_policies import (
    INTERNET_PEER,
    build_cidr_peers,
    build_network_policy,
    build_pod_peer,
    build_ports,
    list_public_networks,
)
from sightline_signing.instance.servers import BACKUP, CTLOG, FULCIO, NAME_LABEL, PUBLISHED, RESTORE, TSA, Json

if TYPE_CHECKING:
    from sightline_signing.policy.spec import Instance

_POD_IDENTITY = "169.254.170.23/32"
_INTERNET = [str(network) for network in list_public_networks()]


def declare_flows(instance: Instance) -> Json:
    """Return the declaration for `sightline kube flows`. Ports are those of the pods."""
    pods = {server.kind: server.labels for server in (*PUBLISHED, CTLOG)}
    pods |= {job: {NAME_LABEL: job} for job in (BACKUP, RESTORE)}
    peers: Json = {name: {"namespace": instance.namespace, "labels": labels} for name, labels in pods.items()}
    peers["dns"] = {"namespace": "kube-system", "labels": {"k8s-app": "kube-dns"}}
    peers["load-balancer"] = {"cidrs": list(instance.load_balancer_cidrs)}
    peers["endpoints"] = {"cidrs": list(instance.endpoint_cidrs)}
    peers["issuers"] = {"cidrs": list(instance.issuer_cidrs or _INTERNET)}
    peers["pod-identity"] = {"cidrs": [_POD_IDENTITY]}
    flows = [("load-balancer", server.kind, [f"{server.port}/TCP"]) for server in PUBLISHED]
    flows += [(FULCIO.kind, CTLOG.kind, [f"{CTLOG.port}/TCP"]), (FULCIO.kind, "issuers", ["443/TCP"])]
    for name in (FULCIO.kind, TSA.kind, BACKUP, RESTORE):
        flows += [(name, "dns", ["53/UDP", "53/TCP"]), (name, "endpoints", ["443/TCP"])]
        flows.append((name, "pod-identity", ["80/TCP"]))
    listed = [{"from": source, "to": target, "ports": ports} for source, target, ports in flows]
    return {"version": VERSION, "subjects": [instance.namespace], "peers": peers, "flows": listed}


def make_policies(instance: Instance) -> list[Json]:
    """Return a policy that denies everything, and one for each kind of pod."""
    declared = declare_flows(instance)
    policies = [build_network_policy("deny", instance.namespace, {})]
    for name, peer in declared["peers"].items():
        if name != "dns" and "labels" in peer:
            ingress, egress = _allow(declared, name, "to", "from"), _allow(declared, name, "from", "to")
            policies.append(
                build_network_policy(name, instance.namespace, peer["labels"], ingress=ingress, egress=egress)
            )
    return policies


def _allow(declared: Json, name: str, here: str, there: str) -> list[Json]:
    """Return a rule for each set of ports, with overlapping networks merged."""
    by_ports: dict[tuple[str, ...], list[Json]] = {}
    for flow in declared["flows"]:
        if flow[here] == name:
            by_ports.setdefault(tuple(flow["ports"]), []).append(declared["peers"][flow[there]])
    return [{there: _select(peers), "ports": build_ports(*ports)} for ports, peers in by_ports.items()]


def _select(peers: list[Json]) -> list[Json]:
    internet = {"cidrs": _INTERNET}
    blocks = build_cidr_peers(cidr for peer in peers if peer != internet for cidr in peer.get("cidrs", ()))
    if internet in peers:
        blocks.append(INTERNET_PEER)
    return blocks + [build_pod_peer(peer["labels"], peer["namespace"]) for peer in peers if "labels" in peer]
