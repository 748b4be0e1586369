"""The flows of an instance, and the NetworkPolicies that allow only these."""

from __future__ import annotations

from ipaddress import IPv4Network, collapse_addresses
from typing import TYPE_CHECKING

from sightline_kube.flows.declared import VERSION
from sightline_kube.flows.world import NAME_LABEL as NAMESPACE_LABEL
from sightline_signing.instance.servers import BACKUP, CTLOG, FULCIO, NAME_LABEL, PUBLISHED, RESTORE, TSA, make_object

if TYPE_CHECKING:
    from sightline_signing.instance.servers import Json
    from sightline_signing.policy.instance import Instance

_POD_IDENTITY = "169.254.170.23/32"
_PRIVATE = ("10.0.0.0/8", "100.64.0.0/10", "169.254.0.0/16", "172.16.0.0/12", "192.168.0.0/16")


def declare_flows(instance: Instance) -> Json:
    """Return the declaration for `sightline kube flows`. Ports are those of the pods."""
    pods = {each.kind: each.labels for each in (*PUBLISHED, CTLOG)}
    pods |= {each: {NAME_LABEL: each} for each in (BACKUP, RESTORE)}
    peers: Json = {name: {"namespace": instance.namespace, "labels": labels} for name, labels in pods.items()}
    peers["dns"] = {"namespace": "kube-system", "labels": {"k8s-app": "kube-dns"}}
    peers["load-balancer"] = {"cidrs": list(instance.load_balancer_cidrs)}
    peers["endpoints"] = {"cidrs": list(instance.endpoint_cidrs)}
    peers["issuers"] = {"cidrs": list(instance.issuer_cidrs) or _list_public()}
    peers["pod-identity"] = {"cidrs": [_POD_IDENTITY]}
    flows = [("load-balancer", each.kind, [f"{each.port}/TCP"]) for each in PUBLISHED]
    flows += [(FULCIO.kind, CTLOG.kind, [f"{CTLOG.port}/TCP"]), (FULCIO.kind, "issuers", ["443/TCP"])]
    for name in (FULCIO.kind, TSA.kind, BACKUP, RESTORE):
        flows += [(name, "dns", ["53/UDP", "53/TCP"]), (name, "endpoints", ["443/TCP"])]
        flows.append((name, "pod-identity", ["80/TCP"]))
    listed = [{"from": source, "to": target, "ports": ports} for source, target, ports in flows]
    return {"version": VERSION, "subjects": [instance.namespace], "peers": peers, "flows": listed}


def make_policies(instance: Instance) -> list[Json]:
    """Return a policy that denies everything, and one for each kind of pod."""
    declared = declare_flows(instance)
    specs: Json = {"deny": {"podSelector": {}, "policyTypes": ["Ingress", "Egress"]}}
    for name, peer in declared["peers"].items():
        if name != "dns" and "labels" in peer:
            both = {"ingress": _allow(declared, name, "to", "from"), "egress": _allow(declared, name, "from", "to")}
            rules = {direction: found for direction, found in both.items() if found}
            types = [direction.capitalize() for direction in rules]
            specs[name] = {"podSelector": {"matchLabels": peer["labels"]}, "policyTypes": types, **rules}
    return [make_object("networking.k8s.io/v1", "NetworkPolicy", of, instance, spec=spec) for of, spec in specs.items()]


def _allow(declared: Json, name: str, here: str, there: str) -> list[Json]:
    """Return a rule for each set of ports, with overlapping networks merged."""
    by_ports: dict[tuple[str, ...], list[Json]] = {}
    for flow in declared["flows"]:
        if flow[here] == name:
            by_ports.setdefault(tuple(flow["ports"]), []).append(declared["peers"][flow[there]])
    return [{there: _select(peers), "ports": [_split(each) for each in ports]} for ports, peers in by_ports.items()]


def _select(peers: list[Json]) -> list[Json]:
    public = {"cidrs": _list_public()}
    networks = [IPv4Network(cidr) for peer in peers if peer != public for cidr in peer.get("cidrs", ())]
    blocks: list[Json] = [{"ipBlock": {"cidr": str(each)}} for each in collapse_addresses(networks)]
    if public in peers:
        blocks.append({"ipBlock": {"cidr": "0.0.0.0/0", "except": list(_PRIVATE)}})
    return blocks + [
        {
            "namespaceSelector": {"matchLabels": {NAMESPACE_LABEL: peer["namespace"]}},
            "podSelector": {"matchLabels": peer["labels"]},
        }
        for peer in peers
        if "labels" in peer
    ]


def _list_public() -> list[str]:
    """Return all addresses that are not private, as a declaration has no `except`."""
    rest = [IPv4Network("0.0.0.0/0")]
    for cut in map(IPv4Network, _PRIVATE):
        rest = [part for each in rest for part in (each.address_exclude(cut) if cut.subnet_of(each) else [each])]
    return [str(each) for each in sorted(rest)]


def _split(port: str) -> Json:
    number, protocol = port.split("/")
    return {"port": int(number), "protocol": protocol}
