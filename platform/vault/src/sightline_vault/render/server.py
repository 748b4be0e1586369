"""The configuration of a server, as JSON, which Vault and OpenBao accept as HCL.

Tests and drills use the same configuration with other addresses and files:

    configuration(spec, 0, Places((Place(node="vault-0", listen="127.0.0.1:18200", …),), registered=False, …))

`sightline_vault.testing.by_model(spec)` does this for several servers on one machine.
"""

import json
from dataclasses import dataclass
from typing import Any

from sightline_vault.model.cluster import AuditDevice, VaultClusterSpec
from sightline_vault.model.derived_names import API_PORT, AUDIT_FOLDER, CLUSTER_PORT, DATA_FOLDER, TLS_FOLDER, Naming
from sightline_vault.model.releases import guards_generate_root


@dataclass(frozen=True, slots=True)
class Place:
    """The Raft node ID of a server, its listeners (`HOST:PORT`), its addresses for others, and its files.

    `server_name` is the name in its certificate that joining servers verify. `authority` is the CA certificate.
    """

    node: str
    listen: str
    listen_cluster: str
    api: str
    cluster: str
    server_name: str
    certificate: str
    key: str
    authority: str
    data: str


@dataclass(frozen=True, slots=True)
class Places:
    """All servers, by ordinal, and settings that depend on the environment.

    `registered` is whether the servers set the labels of their pods. `audit` is the folder of the audit logs.
    `seal_endpoint` is another endpoint of KMS. `seal_key` and `seal_region` replace those in the spec, if set.
    """

    servers: tuple[Place, ...]
    registered: bool = True
    audit: str = AUDIT_FOLDER
    seal_endpoint: str = ""
    seal_key: str = ""
    seal_region: str = ""


def in_pods(spec: VaultClusterSpec) -> Places:
    """Return the places of servers in the chart's pods."""
    names = Naming(spec)
    return Places(
        tuple(
            Place(
                node=names.pod(ordinal),
                listen=f"[::]:{API_PORT}",
                listen_cluster=f"[::]:{CLUSTER_PORT}",
                api=names.api(ordinal),
                cluster=names.cluster(ordinal),
                server_name=names.server_name(ordinal),
                certificate=f"{TLS_FOLDER}/tls.crt",
                key=f"{TLS_FOLDER}/tls.key",
                authority=f"{TLS_FOLDER}/ca.crt",
                data=DATA_FOLDER,
            )
            for ordinal in range(spec.nodes)
        )
    )


def configuration(spec: VaultClusterSpec, ordinal: int, places: Places | None = None) -> dict[str, Any]:
    """Return the configuration of one server."""
    places = places or in_pods(spec)
    own = places.servers[ordinal]
    config: dict[str, Any] = {
        "api_addr": own.api,
        "cluster_addr": own.cluster,
        "cluster_name": spec.name,
        "listener": {"tcp": _listener(spec, own)},
        "log_format": "json",
        "log_level": "info",
        "seal": {"awskms": _seal(spec, places)},
        "storage": {"raft": _raft(own, [server for server in places.servers if server is not own])},
        "telemetry": {"disable_hostname": True, "prometheus_retention_time": "24h"},
        "ui": spec.ui,
    }
    if spec.proxy_protocol and spec.load_balancer:
        # The header stays optional for everyone, so pods, probes and other servers connect as before.
        config["listener"]["tcp"] |= {
            "proxy_protocol_behavior": "allow_authorized",
            "proxy_protocol_authorized_addrs": ",".join(spec.load_balancer.cidrs),
        }
    if places.registered:
        config["service_registration"] = {"kubernetes": {"namespace": spec.namespace, "pod_name": own.node}}
    if spec.software.product == "vault":
        # With mlock, Raft's memory-mapped file would count as used memory, and the server would run out of memory.
        # Vault 1.20 and later require this setting; OpenBao has none. https://github.com/hashicorp/vault/pull/29974
        config["disable_mlock"] = True
        if _opens_generate_root(spec):
            config["enable_unauthenticated_access"] = ["generate-root"]
    else:
        # OpenBao does not support audit devices by API. https://openbao.org/docs/configuration/audit
        if spec.audit:
            config["audit"] = [_audit(device, places.audit) for device in spec.audit]
        if _opens_generate_root(spec):
            config["listener"]["tcp"]["disable_unauthed_generate_root_endpoints"] = False
    return config


def text(spec: VaultClusterSpec, ordinal: int, places: Places | None = None) -> str:
    """Return the configuration file of one server."""
    return json.dumps(configuration(spec, ordinal, places), indent=2, sort_keys=True) + "\n"


def _opens_generate_root(spec: VaultClusterSpec) -> bool:
    """Return whether the configuration must allow `sys/generate-root` without a token.

    Without administrators nobody has a token after the initialisation, so the recovery keys would be useless. Rekeying
    stays closed: a generated root token can do it.
    """
    return guards_generate_root(spec.software) and (spec.administrators is None or spec.unauthenticated_generate_root)


def _listener(spec: VaultClusterSpec, own: Place) -> dict[str, Any]:
    return {
        "address": own.listen,
        "cluster_address": own.listen_cluster,
        # Do not request client certificates: no auth method here uses them.
        "tls_disable_client_certs": True,
        "tls_cert_file": own.certificate,
        "tls_key_file": own.key,
        "tls_min_version": spec.certificates.min_tls,
        "telemetry": {"unauthenticated_metrics_access": False},
    }


def _seal(spec: VaultClusterSpec, places: Places) -> dict[str, Any]:
    """Return the settings of the seal, without credentials, as Pod Identity provides them.

    A migration does not require the old key here: encrypted data names its key, and after a restart the server
    encrypts its keys with the new one (Vault's `UpgradeKeys`).
    """
    settings = {
        "region": places.seal_region or spec.region,
        "kms_key_id": places.seal_key or Naming(spec).seal_key,
    }
    return settings | ({"endpoint": places.seal_endpoint} if places.seal_endpoint else {})


def _raft(own: Place, others: list[Place]) -> dict[str, Any]:
    # With the default of 5, which is for small machines, it takes 10 s or more to detect a lost leader.
    settings: dict[str, Any] = {"path": own.data, "node_id": own.node, "performance_multiplier": "1"}
    join = [
        {
            "leader_api_addr": other.api,
            "leader_ca_cert_file": own.authority,
            "leader_tls_servername": other.server_name,
        }
        for other in others
    ]
    # The server does not start with an empty list ("invalid retry_join config").
    return settings | ({"retry_join": join} if join else {})


def _audit(device: AuditDevice, folder: str) -> dict[str, Any]:
    if device.kind == "socket":
        return {"socket": {device.name: {"options": {"address": device.address, "socket_type": "tcp"}}}}
    path = "stdout" if device.kind == "stdout" else device.path.replace(AUDIT_FOLDER, folder, 1)
    return {"file": {device.name: {"options": {"file_path": path}}}}
