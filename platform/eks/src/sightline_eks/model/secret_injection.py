"""How a pod gets its secrets from the central Vault.

An injected pod needs a namespace with `injection`, the annotations, the token's volume (which no container has to
mount), and a `seccompProfile` for the whole pod: the injector sets all else that the restricted profile requires.
"""

from collections.abc import Mapping
from typing import TYPE_CHECKING, Literal

from sightline_core.spec import spec_class

if TYPE_CHECKING:
    from sightline_eks.model.component import Json, Secret, VaultRole
    from sightline_eks.model.fleet import Environment

VAULT = "vault"
"""The name of Vault's cluster, component and namespace, and the audience of the tokens that log in."""
KV_MOUNT = "secret"
SECRETS_FOLDER = "/vault/secrets"
"""Where the containers of an injected pod find the rendered files. It is in memory."""
TOKEN_VOLUME, TOKEN_FILE = "vault-token", "token"
ANNOTATION_PREFIX = "vault.hashicorp.com/"
AGENT_TOKEN_FOLDER = "/var/run/secrets/vault.hashicorp.com/serviceaccount"  # noqa: S105 - a path
"""Where the injector mounts the token's volume, unless a container of the pod mounts it elsewhere."""


@spec_class
class VaultLayout:
    """Where an environment's pods log in, and the `folder` of the KV store `mount` that has their secrets."""

    auth_type: Literal["kubernetes", "jwt"]
    auth_path: str
    mount: str
    folder: str
    namespace: str = ""

    @classmethod
    def in_own_hub(cls, environment: str) -> VaultLayout:
        """Return the layout in the Vault that Sightline runs."""
        return cls("kubernetes", f"auth/kubernetes/{environment}", KV_MOUNT, environment)

    @property
    def data_path(self) -> str:
        """The API path of `folder`."""
        return f"{self.mount}/data/{self.folder}"

    @property
    def login_settings(self) -> dict[str, str]:
        """The injector's annotations for the login, without their prefix and without the role."""
        settings = {"auth-path": self.auth_path}
        if self.auth_type == "jwt":
            # The injector sets `token_path`, which this method ignores, and the agent would try to delete the token.
            # https://github.com/hashicorp/vault-k8s/issues/660
            settings["auth-type"] = "jwt"
            settings["auth-config-path"] = f"{AGENT_TOKEN_FOLDER}/{TOKEN_FILE}"
            settings["auth-config-remove-jwt-after-reading"] = "false"
        if self.namespace:
            settings["namespace"] = self.namespace
        return settings

    def qualify(self, path: str) -> str:
        """Return an API path for a client that has no setting for the namespace."""
        return f"{self.namespace}/{path}" if self.namespace else path


def vault_layout(env: Environment) -> VaultLayout:
    """Return the layout. A Vault elsewhere cannot ask the private API server, so it verifies tokens by their issuer."""
    if env.fleet.external is None:
        return VaultLayout.in_own_hub(env.name)
    vault = env.fleet.external.vault
    folder = f"{vault.prefix}/{env.name}" if vault.prefix else env.name
    # Not below `jwt/`: Vault may have a method there, and then refuses any below it.
    return VaultLayout("jwt", f"auth/{vault.auth_prefix}-{env.name}", vault.mount, folder, vault.namespace)


def secret_path(env: Environment, secret: Secret) -> str:
    """Return the API path of a secret. A template finds its keys below `.Data.data`."""
    return f"{vault_layout(env).data_path}/{secret.path}"


def auth_path(env: Environment) -> str:
    """Return the API path of the auth method for an environment's service accounts."""
    return vault_layout(env).auth_path


def vault_address(env: Environment) -> str:
    """Return the URL of Vault for an environment's pods: its Service in the hub, elsewhere its load balancer."""
    host = f"{VAULT}.{VAULT}.svc" if env.spec.is_hub else env.fleet.host("vault")
    return f"https://{host}:{env.fleet.port('vault')}"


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
        **vault_layout(env).login_settings,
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
