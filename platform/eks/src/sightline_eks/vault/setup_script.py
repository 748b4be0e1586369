"""The script with which the owner of a Vault elsewhere admits a cluster: its declarations, then `vault-setup.sh`."""

import json
import shlex
from collections.abc import Sequence
from typing import TYPE_CHECKING

from sightline_eks.model.component import HEADER, Component
from sightline_eks.model.external_hub import OWNERS_FOLDER, ExternalHub
from sightline_eks.model.secret_injection import VAULT, vault_address, vault_layout
from sightline_eks.model.versions import DATA
from sightline_eks.vault.external_roles import JwtRole, list_jwt_roles

if TYPE_CHECKING:
    from sightline_eks.model.fleet import Environment


def script_path(env: Environment) -> str:
    """Return the path of an environment's script below the rendered folder."""
    return f"{OWNERS_FOLDER}/{VAULT}/{env.name}.sh"


def format_script(env: Environment, hub: ExternalHub, parts: Sequence[Component]) -> str:
    """Return the script. While something is pending, it says what, and fails before it calls Vault."""
    layout, roles = vault_layout(env), list(list_jwt_roles(env, parts))
    mount = layout.auth_path.removeprefix("auth/")
    # Existing Vaults have this mark, so its form must not change.
    owner = f"Managed by Sightline ({env.prefix}, {env.spec.account}, {env.spec.region})"
    variables = {
        "PENDING": _describe_pending(env, hub),
        "OWNER": owner,
        "ADDRESS": vault_address(env),
        "NAMESPACE": layout.namespace,
        "KV_MOUNT": layout.mount,
        "AUTH_MOUNT": mount,
        "EXISTING_POLICIES": " ".join(sorted({name for role in roles for name in role.policies})),
    }
    paragraphs = [
        f"#!/bin/sh\n{HEADER}# Lets the pods of the cluster {env.name} log in to Vault.\nset -euf",
        "\n".join(f"{name}={shlex.quote(value)}" for name, value in variables.items()),
        _format_function("with_config", [_list_settings(env, hub)]),
        _format_function("for_roles", [_list_arguments(role, mount, owner) for role in roles]),
        (DATA / "vault-setup.sh").read_text(encoding="utf-8"),
    ]
    return "\n\n".join(paragraphs)


def _describe_pending(env: Environment, hub: ExternalHub) -> str:
    if not env.outputs.get("OidcIssuer"):
        return f"the issuer is not known yet: deploy {env.prefix}, save outputs/{env.name}.json, and render again"
    if hub.vault.keys_ca and not hub.keys_ca:
        return "the file of vault.keys_ca is missing: save it, and render again"
    return ""


def _list_settings(env: Environment, hub: ExternalHub) -> list[str]:
    issuer, ca = env.outputs.get("OidcIssuer", ""), hub.keys_ca.strip()
    if hub.vault.keys_url:
        keys_url = f"{hub.vault.keys_url.removesuffix('/')}/{env.name}.json"
        return [f"bound_issuer={issuer}", f"jwks_url={keys_url}", f"jwks_ca_pem={ca}"]
    return [f"bound_issuer={issuer}", f"oidc_discovery_url={issuer}", f"oidc_discovery_ca_pem={ca}"]


def _list_arguments(role: JwtRole, mount: str, owner: str) -> list[str]:
    """Return the arguments of the script's `sync_role`."""
    rules = [f'path "{path}" {{ capabilities = ["read"] }}' for path in role.paths]
    fields = {
        "role_type": "jwt",
        "user_claim": "sub",
        "bound_audiences": [VAULT],
        # `bound_subject` takes only one.
        "bound_claims": {"sub": list(role.subjects)},
        "bound_claims_type": "string",
        "token_policies": sorted({f"{mount}.{role.name}", *role.policies}),
        "token_ttl": "15m",
        "token_max_ttl": "1h",
    }
    printed = [f"{name}={_format_like_vault(value)}" for name, value in fields.items()]
    return [role.name, "\n".join([f"# {owner}", *rules]), json.dumps(fields), *printed]


def _format_like_vault(value: object) -> str:
    """Return a value as `vault read` prints it, so that the script can compare it without a JSON parser."""
    if isinstance(value, dict):
        return "map" + _format_like_vault([f"{key}:{_format_like_vault(item)}" for key, item in value.items()])
    return f"[{' '.join(value)}]" if isinstance(value, list) else str(value)


def _format_function(name: str, calls: list[list[str]]) -> str:
    """Return a shell function that calls its argument once with each list of words."""
    # `outputs.shell` writes a line break as $'…', which dash does not know.
    lines = ['  "$1" ' + " \\\n    ".join(map(shlex.quote, words)) for words in calls]
    return "\n".join([f"{name}() {{", *lines, "}"])
