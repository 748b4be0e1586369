"""The NetworkPolicies of a cluster: all traffic is denied by default, and each required flow is allowed.

The ports are those of the pods, not of the Services, as policies apply after the address translation.
https://developer.hashicorp.com/vault/docs/deploy/reference/cluster-network-ports
"""

from __future__ import annotations

import ipaddress
from typing import TYPE_CHECKING, Any

from sightline_core.indexes import group_by
from sightline_kube.flows.world import NAME_LABEL
from sightline_vault.model.destinations import find_sockets, list_api_ports
from sightline_vault.model.naming import (
    API_PORT,
    CLUSTER_PORT,
    DNS_PORT,
    HTTPS_PORT,
    IDENTITY_PORT,
    INJECTOR_PORT,
    STATSD_PORT,
    Naming,
)

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping, Sequence

    from sightline_vault.model.cluster import VaultClusterSpec

Entry = dict[str, Any]


def network_policies(spec: VaultClusterSpec) -> tuple[dict[str, Any], ...]:
    """Return all NetworkPolicies of the cluster, with the default denial first."""
    return _Policies(spec).every()


class _Policies:
    def __init__(self, spec: VaultClusterSpec) -> None:
        self.spec = spec
        self.network = spec.network
        self.naming = Naming(spec)

    def every(self) -> tuple[dict[str, Any], ...]:
        naming = self.naming
        aws = [self._dns(), self._kms(), self._identity(), self._statsd()]
        stored = [*aws, self._s3()]
        jobs = {
            naming.snapshot_account: (naming.snapshot_labels, [*stored, self._servers()]),
            naming.drill_account: (naming.drill_labels, stored),
            naming.probe_account: (naming.probe_labels, aws),
        }
        return (
            self._policy(f"{naming.spec.name}-deny", {}, [], []),
            self._policy(naming.service_account, naming.labels, self._in(), self._out()),
            *(self._policy(name, labels, [], egress) for name, (labels, egress) in jobs.items()),
            *([self._injector()] if self.network.injector else []),
        )

    def _policy(
        self, name: str, labels: Mapping[str, str], ingress: Sequence[Entry], egress: Sequence[Entry]
    ) -> dict[str, Any]:
        # A direction without rules is left to the default denial: a second denial would hide the loss of the first.
        types = [name for name, rules in (("Ingress", ingress), ("Egress", egress)) if rules or not labels]
        return {
            "apiVersion": "networking.k8s.io/v1",
            "kind": "NetworkPolicy",
            "metadata": {"name": name, "namespace": self.spec.namespace, "labels": dict(self.naming.common_labels)},
            "spec": {
                "podSelector": {"matchLabels": dict(labels)} if labels else {},
                "policyTypes": types,
                **({"ingress": list(ingress)} if ingress else {}),
                **({"egress": list(egress)} if egress else {}),
            },
        }

    def _in(self) -> list[Entry]:
        naming, network = self.naming, self.network
        outside = [cidr for each in self.spec.clusters if not each.local for cidr in each.pod_cidrs]
        outside += self.spec.load_balancer.cidrs if self.spec.load_balancer else ()
        callers = [
            *(_pods(each.labels, each.namespace) for each in self.spec.clients),
            _pods(naming.snapshot_labels),
            *([_pods(naming.injector_labels)] if network.injector else []),
            _pods(network.datadog_labels, network.datadog_namespace),
            *_blocks(outside),
        ]
        # A client may have the pods of another one, or of the Datadog Agent. The chart refuses a peer twice.
        callers = [each for index, each in enumerate(callers) if each not in callers[:index]]
        return [
            {"from": [_pods(naming.labels)], "ports": _ports(API_PORT, CLUSTER_PORT)},
            {"from": callers, "ports": _ports(API_PORT)},
        ]

    def _out(self) -> list[Entry]:
        sockets = dict.fromkeys(find_sockets(self.spec).values())
        return [
            self._dns(),
            {"to": [_pods(self.naming.labels)], "ports": _ports(API_PORT, CLUSTER_PORT)},
            *(
                {"to": _blocks(cidr for each in clusters for cidr in each.api_cidrs), "ports": _ports(*numbers)}
                for numbers, clusters in group_by(self.spec.clusters, list_api_ports).items()
            ),
            self._kms(),
            self._identity(),
            self._statsd(),
            *(
                {"to": _blocks([each.cidr]) if each.cidr else [self._agents()], "ports": _ports(each.port)}
                for each in sockets
            ),
        ]

    def _injector(self) -> dict[str, Any]:
        local = _blocks(self.spec.local.api_cidrs)
        return self._policy(
            self.naming.injector,
            self.naming.injector_labels,
            [{"from": local, "ports": _ports(INJECTOR_PORT)}],
            [self._dns(), {"to": local, "ports": _ports(*list_api_ports(self.spec.local))}, self._servers()],
        )

    def _servers(self) -> Entry:
        return {"to": [_pods(self.naming.labels)], "ports": _ports(API_PORT)}

    def _agents(self) -> Entry:
        return _pods(self.network.datadog_labels, self.network.datadog_namespace)

    def _statsd(self) -> Entry:
        return {"to": [self._agents()], "ports": _ports(STATSD_PORT, protocol="UDP")}

    def _dns(self) -> Entry:
        peer = _pods(self.network.dns_labels, self.network.dns_namespace)
        return {"to": [peer], "ports": [*_ports(DNS_PORT, protocol="UDP"), *_ports(DNS_PORT)]}

    def _kms(self) -> Entry:
        return {"to": _blocks(self.network.kms_cidrs), "ports": _ports(HTTPS_PORT)}

    def _s3(self) -> Entry:
        return {"to": _blocks(self.network.s3_cidrs), "ports": _ports(HTTPS_PORT)}

    def _identity(self) -> Entry:
        return {"to": _blocks([self.network.pod_identity]), "ports": _ports(IDENTITY_PORT)}


def _pods(labels: Mapping[str, str], namespace: str = "") -> Entry:
    """Return a peer for pods with these labels. The default namespace is that of the policy."""
    entry: Entry = {"podSelector": {"matchLabels": dict(labels)}}
    return {"namespaceSelector": {"matchLabels": {NAME_LABEL: namespace}}, **entry} if namespace else entry


def _blocks(cidrs: Iterable[str]) -> list[Entry]:
    """Return peers for networks, with overlapping ones merged."""
    networks = [ipaddress.ip_network(each) for each in cidrs]
    merged = [
        *ipaddress.collapse_addresses([each for each in networks if isinstance(each, ipaddress.IPv4Network)]),
        *ipaddress.collapse_addresses([each for each in networks if isinstance(each, ipaddress.IPv6Network)]),
    ]
    return [{"ipBlock": {"cidr": str(each)}} for each in merged]


def _ports(*numbers: int, protocol: str = "TCP") -> list[Entry]:
    """Return port entries."""
    return [{"port": each, "protocol": protocol} for each in numbers]
