"""How a pod gets its secrets from the central Vault.

An injected pod needs a namespace with `injection`, the annotations, the token's volume (which no container has to
mount), and a `seccompProfile` for the whole pod: the injector sets all else that the restricted profile requires.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_eks.model.flow_peers import HUB_PORTS

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_eks.model.component import Json, Secret, VaultRole
    from sightline_eks.model.fleet import Environment

VAULT = "vault"
"""The name of Vault's cluster, component and namespace, and the audience of the tokens that log in."""
KV_MOUNT = "secret"
SECRETS_FOLDER = "/vault/secrets"
"""Where the containers of an injected pod find the rendered files. It is in memory."""
TOKEN_VOLUME, TOKEN_FILE = "vault-token", "token"
ANNOTATION_PREFIX = "vault.hashicorp.com/"


def secret_path(env: Environment, secret: Secret) -> str:
    """Return the API path of a secret. A template finds its keys below `.Data.data`."""
    return f"{KV_MOUNT}/data/{env.name}/{secret.path}"


def auth_path(env: Environment) -> str:
    """Return the API path of the auth method for an environment's service accounts."""
    return f"auth/kubernetes/{env.name}"


def vault_address(env: Environment) -> str:
    """Return the URL of Vault for an environment's pods: its Service in the hub, elsewhere its load balancer."""
    host = f"{VAULT}.{VAULT}.svc" if env.spec.is_hub else env.fleet.host("vault")
    return f"https://{host}:{HUB_PORTS['vault']}"


def build_annotations(env: Environment, role: VaultRole, templates: Mapping[str, str]) -> dict[str, str]:
    """Return the annotations of a pod whose agent logs in with a role, and keeps files in `SECRETS_FOLDER` current.

    Args:
        env: where the pod runs.
        role: its login.
        templates: Consul templates by file name. If a key is missing, its file is not written.
    """
    settings = {
        "agent-inject": "true",
        "agent-init-first": "true",
        "agent-service-account-token-volume-name": TOKEN_VOLUME,
        "auth-path": auth_path(env),
        "role": role.name,
        "preserve-secret-case": "true",
        "agent-requests-cpu": "25m",
        "agent-requests-mem": "64Mi",
        "agent-limits-cpu": "250m",
        "agent-limits-mem": "128Mi",
    }
    for name, text in templates.items():
        settings |= {f"agent-inject-template-{name}": text, f"error-on-missing-key-{name}": "true"}
    return {ANNOTATION_PREFIX + key: value for key, value in settings.items()}


def build_token_volume() -> Json:
    """Return the volume with a token that only Vault accepts. The kubelet replaces it before it expires."""
    token = {"audience": VAULT, "expirationSeconds": 600, "path": TOKEN_FILE}
    return {"name": TOKEN_VOLUME, "projected": {"sources": [{"serviceAccountToken": token}]}}
