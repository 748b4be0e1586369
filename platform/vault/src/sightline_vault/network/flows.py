"""Declares the allowed network flows of a cluster, in the format of `sightline kube flows --declared`."""

from collections.abc import Iterator, Mapping
from ipaddress import ip_network
from typing import Any

from sightline_core.lookup_indexes import group_by
from sightline_kube.flows.declarations import VERSION
from sightline_kube.flows.networks import inside
from sightline_vault.model.cluster import Cluster, VaultClusterSpec
from sightline_vault.model.derived_names import (
    API_PORT,
    CLUSTER_PORT,
    DNS_PORT,
    HTTPS_PORT,
    IDENTITY_PORT,
    INJECTOR_PORT,
    STATSD_PORT,
    Naming,
)
from sightline_vault.model.destinations import find_sockets, list_api_ports

Row = tuple[str, str, tuple[int | str, ...], str]

_DNS = (f"{DNS_PORT}/UDP", f"{DNS_PORT}/TCP")
_STATSD = (f"{STATSD_PORT}/UDP",)
_SERVERS: tuple[Row, ...] = (
    ("servers", "servers", (API_PORT,), "joining the cluster"),
    ("servers", "servers", (CLUSTER_PORT,), "Raft and request forwarding"),
    ("servers", "kms", (HTTPS_PORT,), "seal"),
    ("servers", "pod-identity", (IDENTITY_PORT,), "AWS credentials"),
    ("servers", "dns", _DNS, "DNS"),
    ("remote-agents", "servers", (API_PORT,), "clients in other clusters"),
    ("load-balancer", "servers", (API_PORT,), "clients behind the load balancer, and its health checks"),
    ("datadog", "servers", (API_PORT,), "metrics and health checks"),
    ("servers", "datadog", _STATSD, "metrics of the sidecars"),
)
_JOBS: tuple[Row, ...] = (
    ("snapshot", "servers", (API_PORT,), "taking snapshots"),
    ("snapshot", "s3", (HTTPS_PORT,), "storing and verifying snapshots"),
    ("snapshot", "kms", (HTTPS_PORT,), "decrypting the sealed checksums"),
    ("snapshot", "pod-identity", (IDENTITY_PORT,), "AWS credentials"),
    ("snapshot", "datadog", _STATSD, "metrics"),
    ("snapshot", "dns", _DNS, "DNS"),
    # The drill may reach nothing else: its restored server revokes expired leases, also in real databases.
    ("drill", "s3", (HTTPS_PORT,), "downloading the newest snapshot"),
    ("drill", "kms", (HTTPS_PORT,), "unsealing the temporary server"),
    ("drill", "pod-identity", (IDENTITY_PORT,), "AWS credentials"),
    ("drill", "datadog", _STATSD, "metrics"),
    ("drill", "dns", _DNS, "DNS"),
    ("probe", "kms", (HTTPS_PORT,), "checking the seal's key"),
    ("probe", "pod-identity", (IDENTITY_PORT,), "AWS credentials"),
    ("probe", "datadog", _STATSD, "metrics"),
    ("probe", "dns", _DNS, "DNS"),
)
_INJECTOR: tuple[Row, ...] = (
    ("local-api-server", "injector", (INJECTOR_PORT,), "admission webhook"),
    ("injector", "servers", (API_PORT,), "checks of the address that it gives to the agents"),
    ("injector", "dns", _DNS, "DNS"),
)


def declaration(spec: VaultClusterSpec) -> dict[str, Any]:
    """Return the declared flows of a cluster."""
    peers, names = _peers(spec)
    flows = [
        {"from": source, "to": target, "ports": list(ports), "why": why}
        for sources, targets, ports, why in _rows(spec)
        for source in names.get(sources, (sources,))
        for target in names.get(targets, (targets,))
    ]
    networks = {"podNetworks": list(spec.local.pod_cidrs)} if spec.local.pod_cidrs else {}
    return {"version": VERSION, "subjects": [spec.namespace], **networks, "peers": peers, "flows": flows}


def _rows(spec: VaultClusterSpec) -> Iterator[Row]:
    yield from _SERVERS
    yield from _JOBS
    if spec.audit_bucket:
        yield "servers", "s3", (HTTPS_PORT,), "the copy of the audit log"
    if spec.network.injector:
        yield from _INJECTOR
        yield "injector", "local-api-server", list_api_ports(spec.local), "certificate of the webhook, leader election"
    for name, ports in {_name_api_servers(cluster): list_api_ports(cluster) for cluster in spec.clusters}.items():
        yield "servers", name, ports, "token reviews and pod labels"
    for client in spec.clients:
        yield f"client-{client.name}", "servers", (API_PORT,), client.why
    for name, socket in find_sockets(spec).items():
        yield "servers", f"audit-{name}" if socket.cidr else "datadog", (socket.port,), f"audit device {name}"


def _name_api_servers(cluster: Cluster) -> str:
    """Return the name of the peer with all API servers that have this cluster's ports."""
    ports = list_api_ports(cluster)
    return "api-servers" if ports == (HTTPS_PORT,) else "-".join(map(str, ("api-servers", *ports)))


def _peers(spec: VaultClusterSpec) -> tuple[dict[str, Any], dict[str, tuple[str, ...]]]:
    """Return the peers, and for each name in the tables the names of its peers.

    A network with several purposes, such as KMS and S3, is one peer with a combined name.
    """
    naming, network, here = Naming(spec), spec.network, spec.namespace
    peers: dict[str, Any] = {
        "servers": _pods(here, naming.labels),
        "snapshot": _pods(here, naming.snapshot_labels),
        "drill": _pods(here, naming.drill_labels),
        "probe": _pods(here, naming.probe_labels),
        "dns": _pods(network.dns_namespace, network.dns_labels),
        "datadog": _pods(network.datadog_namespace, network.datadog_labels),
        **{f"client-{client.name}": _pods(client.namespace, client.labels) for client in spec.clients},
    }
    if network.injector:
        peers["injector"] = _pods(here, naming.injector_labels)
    purposes = {
        "kms": network.kms_cidrs,
        "s3": network.s3_cidrs,
        "pod-identity": (network.pod_identity,),
        **{
            name: tuple(cidr for cluster in clusters for cidr in cluster.api_cidrs)
            for name, clusters in group_by(spec.clusters, _name_api_servers).items()
        },
        "local-api-server": spec.local.api_cidrs,
        "remote-agents": tuple(cidr for cluster in spec.clusters if not cluster.local for cidr in cluster.pod_cidrs),
        "load-balancer": spec.load_balancer.cidrs if spec.load_balancer else (),
        **{f"audit-{name}": (socket.cidr,) for name, socket in find_sockets(spec).items() if socket.cidr},
    }
    places: dict[tuple[str, ...], list[str]] = {}
    for cidr in dict.fromkeys(cidr for cidrs in purposes.values() for cidr in cidrs):
        inner = ip_network(cidr)
        serves = tuple(name for name, cidrs in purposes.items() if any(inside(inner, ip_network(c)) for c in cidrs))
        places.setdefault(serves, []).append(cidr)
    peers |= {"+".join(serves): {"cidrs": cidrs} for serves, cidrs in places.items()}
    return peers, {name: tuple("+".join(place) for place in places if name in place) for name in purposes}


def _pods(namespace: str, labels: Mapping[str, str]) -> dict[str, Any]:
    return {"namespace": namespace, "labels": dict(labels)}
