"""Builders of NetworkPolicies, and of the peers and ports in their rules."""

from collections.abc import Iterable, Mapping, Sequence
from functools import cache
from ipaddress import IPv4Network, IPv6Network, collapse_addresses, ip_network

from sightline_kube.builders import Json, build_object
from sightline_kube.flows.endpoints import NAME_LABEL

PRIVATE_CIDRS = ("10.0.0.0/8", "100.64.0.0/10", "169.254.0.0/16", "172.16.0.0/12", "192.168.0.0/16")
"""Private networks, and the link-local one with the instance metadata."""
INTERNET_PEER: Json = {"ipBlock": {"cidr": "0.0.0.0/0", "except": list(PRIVATE_CIDRS)}}


def build_network_policy(
    name: str,
    namespace: str,
    pod_labels: Mapping[str, str],
    *,
    ingress: Sequence[Json] = (),
    egress: Sequence[Json] = (),
    labels: Mapping[str, str] | None = None,
) -> Json:
    """Return a policy for the pods with `pod_labels`, or for all pods of the namespace if these are empty.

    Without rules, it denies both directions. Otherwise a direction without rules is left to the namespace's default
    denial, because a second denial would hide the loss of the first.
    """
    allowed = {direction: list(rules) for direction, rules in (("ingress", ingress), ("egress", egress)) if rules}
    types = [direction.title() for direction in allowed] or ["Ingress", "Egress"]
    spec = {"podSelector": _build_selector(pod_labels), "policyTypes": types, **allowed}
    return build_object("networking.k8s.io/v1", "NetworkPolicy", name, namespace, labels, spec=spec)


def build_pod_peer(labels: Mapping[str, str], namespace: str = "") -> Json:
    """Return a peer for the pods with these labels. The default namespace is that of the policy."""
    peer = {"podSelector": _build_selector(labels)}
    return {"namespaceSelector": _build_selector({NAME_LABEL: namespace}), **peer} if namespace else peer


def build_cidr_peers(cidrs: Iterable[str]) -> list[Json]:
    """Return peers for networks, with overlapping and adjacent ones merged."""
    networks = [ip_network(cidr) for cidr in cidrs]
    merged = [
        *collapse_addresses([network for network in networks if isinstance(network, IPv4Network)]),
        *collapse_addresses([network for network in networks if isinstance(network, IPv6Network)]),
    ]
    return [{"ipBlock": {"cidr": str(network)}} for network in merged]


def build_ports(*ports: int | str) -> list[Json]:
    """Return the distinct ports of a rule, from values such as 443 or "53/UDP"."""
    return [{"port": number, "protocol": protocol} for number, protocol in dict.fromkeys(map(split_port, ports))]


def split_port(port: int | str) -> tuple[int, str]:
    """Return the number and the protocol, which is TCP by default."""
    number, _, protocol = str(port).partition("/")
    return int(number), protocol or "TCP"


@cache
def list_public_networks() -> tuple[IPv4Network, ...]:
    """Return the networks of `INTERNET_PEER`, for declarations of flows, which have no `except`."""
    networks = [IPv4Network("0.0.0.0/0")]
    for private in map(IPv4Network, PRIVATE_CIDRS):
        enclosing = next(network for network in networks if private.subnet_of(network))
        networks.remove(enclosing)
        networks += enclosing.address_exclude(private)
    return tuple(sorted(networks))


def _build_selector(labels: Mapping[str, str]) -> Json:
    return {"matchLabels": dict(labels)} if labels else {}
