"""The part of Vault's spec that follows from the fleet."""

import base64
from collections.abc import Iterable, Iterator, Mapping, Sequence
from typing import TYPE_CHECKING

from sightline_eks.model.component import CA_ISSUER, STORAGE_CLASS, Component, Json, VaultRole
from sightline_eks.model.flow_peers import Peers
from sightline_eks.model.secret_injection import KV_MOUNT, VAULT, secret_path
from sightline_vault.model.cluster import Network

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment, Fleet, ImageRef

ADMINISTRATORS = "sightline:break-glass"
PENDING = "pending"
"""Stands for a value that is not known yet, so that the rest can be checked. Vault is never configured with it."""


def list_images(fleet: Fleet) -> tuple[ImageRef, ImageRef]:
    """Return the images of the servers and of the sidecars and jobs."""
    return fleet.image("vault"), fleet.own_image("vault-helper")


def derive_fields(fleet: Fleet) -> Json:
    """Return the fields that a user must not set. A mapping of `SHARED` may get further fields."""
    hub, (server, helper) = fleet.hub, list_images(fleet)
    endpoints = _format(hub.addresses.endpoints)
    return {
        "name": VAULT,
        "namespace": VAULT,
        "env": hub.name,
        "team": fleet.shared.team,
        "region": hub.spec.region,
        "zones": list(hub.spec.zones),
        "software": {"version": server.tag, "image": server.repository, "digest": server.digest},
        "helper": {"image": helper.repository, "digest": helper.digest},
        "storage": {"class_name": STORAGE_CLASS, "encrypted": True},
        "certificates": {"issuer": CA_ISSUER, "issuer_kind": "ClusterIssuer"},
        "seal": {"key": f"{hub.prefix}-vault-seal"},
        "snapshots": {"bucket": hub.bucket_name("vault")},
        "administrators": {"groups": [ADMINISTRATORS], "users": []},
        # The injectors run in the other clusters.
        "network": {"kms_cidrs": endpoints, "s3_cidrs": endpoints, "injector": False},
        "load_balancer": _derive_load_balancer(fleet),
        "clusters": [_derive_cluster(env) for env in fleet.environments],
        **({"audit_bucket": hub.audit_bucket} if hub.spec.secops else {}),
    }


SHARED = frozenset({"storage", "certificates", "seal", "snapshots", "administrators"})


def derive_defaults(fleet: Fleet) -> Json:
    """Return the fields that a user may replace."""
    audit = [{"name": "file", "kind": "file", "path": "/vault/audit/audit.log"}, {"name": "stdout", "kind": "stdout"}]
    notify = list(fleet.shared.notify)
    return {"nodes": 3, "audit": audit, **({"alerts": {"page": notify, "ticket": notify}} if notify else {})}


def derive_entries(fleet: Fleet, parts: Mapping[str, Sequence[Component]]) -> dict[str, list[Json]]:
    """Return the entries that are added to the user's lists."""
    logins = [(env, role) for env in fleet.environments for role in list_roles(parts[env.name])]
    always = Network((), ())  # It admits the Datadog Agent, which must not be declared twice.
    clients = {
        pods.name: {"name": pods.name, "namespace": pods.namespace, "labels": dict(pods.labels), "why": "its secrets"}
        for role in list_roles(parts[fleet.hub.name])
        for pods in role.pods
        if (pods.namespace, pods.labels) != (always.datadog_namespace, always.datadog_labels)
    }
    store = {"path": KV_MOUNT, "type": "kv", "description": "secrets by environment", "options": {"version": "2"}}
    return {
        "mounts": [store],
        "policies": [_derive_policy(env, role) for env, role in logins],
        "roles": [_derive_role(env, role) for env, role in logins],
        "clients": list(clients.values()),
    }


def list_roles(parts: Iterable[Component]) -> Iterator[VaultRole]:
    """Yield the roles of components, in the order of their names."""
    yield from sorted((role for part in parts for role in part.vault_roles), key=lambda role: role.name)


def _name_policy(env: Environment, role: VaultRole) -> str:
    # No environment has a dot in its name, so two cannot share a policy.
    return f"{env.name}.{role.name}"


def _derive_policy(env: Environment, role: VaultRole) -> Json:
    return {"name": _name_policy(env, role), "paths": {secret_path(env, secret): ["read"] for secret in role.secrets}}


def _derive_role(env: Environment, role: VaultRole) -> Json:
    return {
        "name": role.name,
        "cluster": env.name,
        "service_accounts": list(role.service_accounts),
        "namespaces": sorted({pods.namespace for pods in role.pods}),
        "policies": [_name_policy(env, role)],
    }


def _derive_cluster(env: Environment) -> Json:
    cluster = {"name": env.name, "issuer": env.outputs.get("OidcIssuer") or PENDING, "audience": VAULT}
    pods = {"pod_cidrs": _format(env.addresses.nodes)}
    if env.spec.is_hub:
        api = {"api": "https://kubernetes.default.svc", "api_cidrs": _format(Peers(env).api_server.cidrs)}
        return cluster | {"local": True} | api | pods
    api = {
        "api": env.outputs.get("ClusterEndpoint") or f"https://{PENDING}",
        "api_cidrs": _format(env.addresses.control_plane),
    }
    return cluster | api | pods | {"ca": decode_authority(env) or PENDING}


def decode_authority(env: Environment) -> str:
    """Return the CA of an environment's API server in PEM; empty if its outputs have none."""
    try:
        text = base64.b64decode(env.outputs.get("CertificateAuthorityData", ""), validate=True).decode("ascii")
    except ValueError:
        return ""
    return text if text.startswith("-----BEGIN CERTIFICATE-----") else ""


def _derive_load_balancer(fleet: Fleet) -> Json:
    hub = fleet.hub
    addresses = hub.addresses.addresses_of("vault")
    settings = {
        "subnets": ",".join(hub.subnet_name("hub_services", zone) for zone in hub.spec.zones),
        "private-ipv4-addresses": ",".join(str(address.network_address) for address in addresses),
        "target-group-attributes": "preserve_client_ip.enabled=false",
        # The stack's group. For one of its own, the controller would edit the nodes' group, which its role denies.
        "security-groups": f"{hub.prefix}-{VAULT}",
        "manage-backend-security-group-rules": "false",
    }
    return {
        "names": [fleet.host("vault")],
        "cidrs": _format(addresses),
        "annotations": {f"service.beta.kubernetes.io/aws-load-balancer-{key}": text for key, text in settings.items()},
    }


def _format(networks: Iterable[object]) -> list[str]:
    return list(map(str, networks))
