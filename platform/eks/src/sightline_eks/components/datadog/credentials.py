"""The API key, which each agent reads from Vault with its built-in secret backend.

https://github.com/DataDog/datadog-agent/blob/main/cmd/secret-generic-connector/backend/hashicorp/vault.go
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.components.datadog.pods import ALL_AGENTS, NAME
from sightline_eks.model.component import Secret, VaultRole
from sightline_eks.model.secret_injection import (
    TOKEN_FILE,
    TOKEN_VOLUME,
    auth_path,
    build_token_volume,
    secret_path,
    vault_address,
)
from sightline_kube.builders import build_object

if TYPE_CHECKING:
    from sightline_eks.model.component import Json
    from sightline_eks.model.fleet import Environment

API_KEY = Secret("datadog", ("api_key",), "an API key of your Datadog organisation")
ROLE = VaultRole(f"{NAME}-agent", ALL_AGENTS, tuple(agent.name for agent in ALL_AGENTS), (API_KEY,))
_CA, _CA_FOLDER, _CA_FILE = "vault-ca", "/etc/vault-ca", "ca.crt"
_TOKEN_FOLDER = "/var/run/secrets/vault"  # noqa: S105 - a path

VOLUMES: tuple[Json, ...] = (build_token_volume(), {"name": _CA, "configMap": {"name": _CA}})
MOUNTS: tuple[Json, ...] = (
    {"name": TOKEN_VOLUME, "mountPath": _TOKEN_FOLDER, "readOnly": True},
    {"name": _CA, "mountPath": _CA_FOLDER, "readOnly": True},
)


def configure_backend(env: Environment) -> Json:
    """Return the fields of the DatadogAgent's `global`. The agents take over a new key within an hour."""
    login = {
        "vault_auth_type": "kubernetes",
        "vault_kubernetes_role": ROLE.name,
        # Despite its name, this is the whole path of the login.
        "vault_kubernetes_mount_path": f"{auth_path(env)}/login",
        "vault_kubernetes_jwt_path": f"{_TOKEN_FOLDER}/{TOKEN_FILE}",
    }
    config = {
        "vault_address": vault_address(env),
        "vault_tls_config": {"ca_cert": f"{_CA_FOLDER}/{_CA_FILE}"},
        "vault_session": login,
    }
    # The form `PATH;KEY` would need the right to list Vault's mounts.
    handle = f"ENC[vault://{secret_path(env, API_KEY)}#/data/{API_KEY.keys[0]}]"
    return {
        "credentials": {"apiKey": handle},
        "secretBackend": {"type": "hashicorp.vault", "config": config, "refreshInterval": 3600},
    }


def build_authority(env: Environment) -> Json:
    """Return the ConfigMap with the CA of Vault's certificate, which is empty until the hub is bootstrapped."""
    return build_object("v1", "ConfigMap", _CA, NAME, data={_CA_FILE: env.fleet.ca})
