"""An init container that reads secrets from Vault into files. It needs no injector, which the hub lacks."""

from collections.abc import Mapping
from typing import TYPE_CHECKING

from sightline_core.outputs import shell
from sightline_eks.components._addon import reserve
from sightline_eks.model import secret_injection as vault
from sightline_eks.model.component import Json, Secret, VaultRole
from sightline_kube.builders import CONTAINER_SECURITY

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment

KEY_FOLDER = "/run/datadog"
KEY_MOUNT: Json = {"name": "key", "mountPath": KEY_FOLDER}
_TOKEN_FOLDER = "/run/vault"  # noqa: S105 - a path


def list_volumes() -> list[Json]:
    """Return the volumes of the reader's pod."""
    return [vault.build_token_volume(), {"name": "key", "emptyDir": {"medium": "Memory", "sizeLimit": "1Mi"}}]


def build_key_reader(env: Environment, role: VaultRole, files: Mapping[str, Secret]) -> Json:
    """Return the container, which fails until it has written the first key of each secret to its path."""
    layout = vault.vault_layout(env)
    token = f"jwt=@{_TOKEN_FOLDER}/{vault.TOKEN_FILE}"
    login = shell.command("vault", "write", "-field=token", f"{layout.auth_path}/login", f"role={role.name}", token)
    script = f"token=$({login})\n"
    for path, secret in files.items():
        arguments = (f"-mount={layout.mount}", f"-field={secret.keys[0]}", f"{layout.folder}/{secret.path}")
        script += f"VAULT_TOKEN=$token {shell.command('vault', 'kv', 'get', *arguments)} > {path}\n"
    variables = {
        "VAULT_ADDR": vault.vault_address(env),
        "VAULT_CACERT_BYTES": env.fleet.ca,
        "VAULT_NAMESPACE": layout.namespace,
    }
    return {
        "name": "read-key",
        "image": str(env.fleet.image("vault")),
        "command": ["/bin/sh", "-ec", script],
        "resources": reserve(cpu="25m", memory="128Mi", memory_limit="256Mi"),
        "env": [{"name": name, "value": value} for name, value in variables.items() if value],
        "securityContext": CONTAINER_SECURITY,
        "volumeMounts": [{"name": vault.TOKEN_VOLUME, "mountPath": _TOKEN_FOLDER}, KEY_MOUNT],
    }
