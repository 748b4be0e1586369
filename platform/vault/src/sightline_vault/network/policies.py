"""The NetworkPolicies of a cluster: all traffic is denied by default, and each required flow is allowed.

The ports are those of the pods, not of the Services, as policies apply after the address translation.
https://developer.hashicorp.com/vault/docs/deploy/reference/cluster-network-ports
"""

from collections.abc import Mapping, Sequence
from typing import Any

from sightline_core.lookup_indexes import group_by
from sightline_kube.network_policies import build_cidr_peers, build_network_policy, build_pod_peer, build_ports
from sightline_vault.model.cluster import VaultClusterSpec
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
        namespace, common = self.spec.namespace, self.naming.common_labels
        return build_network_policy(name, namespace, labels, ingress=ingress, egress=egress, labels=common)

    def _in(self) -> list[Entry]:
        naming, network = self.naming, self.network
        outside = [cidr for cluster in self.spec.clusters if not cluster.local for cidr in cluster.pod_cidrs]
        outside += self.spec.load_balancer.cidrs if self.spec.load_balancer else ()
        callers = [
            *(build_pod_peer(client.labels, client.namespace) for client in self.spec.clients),
            build_pod_peer(naming.snapshot_labels),
            *([build_pod_peer(naming.injector_labels)] if network.injector else []),
            build_pod_peer(network.datadog_labels, network.datadog_namespace),
            *build_cidr_peers(outside),
        ]
        # A client may have the pods of another one, or of the Datadog Agent. The chart refuses a peer twice.
        callers = [caller for index, caller in enumerate(callers) if caller not in callers[:index]]
        return [
            {"from": [build_pod_peer(naming.labels)], "ports": build_ports(API_PORT, CLUSTER_PORT)},
            {"from": callers, "ports": build_ports(API_PORT)},
        ]

    def _out(self) -> list[Entry]:
        sockets = dict.fromkeys(find_sockets(self.spec).values())
        return [
            self._dns(),
            {"to": [build_pod_peer(self.naming.labels)], "ports": build_ports(API_PORT, CLUSTER_PORT)},
            *(
                {
                    "to": build_cidr_peers(cidr for cluster in clusters for cidr in cluster.api_cidrs),
                    "ports": build_ports(*numbers),
                }
                for numbers, clusters in group_by(self.spec.clusters, list_api_ports).items()
            ),
            self._kms(),
            self._identity(),
            self._statsd(),
            *(
                {
                    "to": build_cidr_peers([socket.cidr]) if socket.cidr else [self._agents()],
                    "ports": build_ports(socket.port),
                }
                for socket in sockets
            ),
        ]

    def _injector(self) -> dict[str, Any]:
        local = build_cidr_peers(self.spec.local.api_cidrs)
        return self._policy(
            self.naming.injector,
            self.naming.injector_labels,
            [{"from": local, "ports": build_ports(INJECTOR_PORT)}],
            [self._dns(), {"to": local, "ports": build_ports(*list_api_ports(self.spec.local))}, self._servers()],
        )

    def _servers(self) -> Entry:
        return {"to": [build_pod_peer(self.naming.labels)], "ports": build_ports(API_PORT)}

    def _agents(self) -> Entry:
        return build_pod_peer(self.network.datadog_labels, self.network.datadog_namespace)

    def _statsd(self) -> Entry:
        return {"to": [self._agents()], "ports": build_ports(f"{STATSD_PORT}/UDP")}

    def _dns(self) -> Entry:
        peer = build_pod_peer(self.network.dns_labels, self.network.dns_namespace)
        return {"to": [peer], "ports": build_ports(f"{DNS_PORT}/UDP", DNS_PORT)}

    def _kms(self) -> Entry:
        return {"to": build_cidr_peers(self.network.kms_cidrs), "ports": build_ports(HTTPS_PORT)}

    def _s3(self) -> Entry:
        return {"to": build_cidr_peers(self.network.s3_cidrs), "ports": build_ports(HTTPS_PORT)}

    def _identity(self) -> Entry:
        return {"to": build_cidr_peers([self.network.pod_identity]), "ports": build_ports(IDENTITY_PORT)}
