"""Fills a real Vault as a team may have it, and reads its whole state, without the providers."""

import re
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

from sightline_core.durations import GO, seconds_or_text
from sightline_vault.configuration.policy_text import from_text

if TYPE_CHECKING:
    from sightline_vault.client import VaultClient

AUTOPILOT = "sys/storage/raft/autopilot/configuration"
UNSUPPORTED = re.compile(
    r"plugin_.*|external_entropy_access|.*managed_key.*|identity_token_.*|delegated_auth_accessors|user_lockout_config"
    r"|group_by|secondary_rate|dr_operation_token|disable_upgrade_migration|unified_crl.*|cross_cluster_revocation"
    r"|hybrid_key_.*|parameter_set"
)
"""Fields that need Vault Enterprise, an external plugin, or an auth method with passwords."""


class Filler:
    """Writes objects in which each field of the server's own OpenAPI document has another value than its default."""

    def __init__(self, client: VaultClient) -> None:
        self.client = client

    def write(self, path: str, /, **chosen: Any) -> None:
        """Write all fields. `chosen` has those that need a certain form, and None for those that others exclude."""
        # `help` returns the part of sys/internal/specs/openapi that describes this path.
        document = self.client.read(path, query={"help": "1"})["openapi"]
        (operations,) = document["paths"].values()
        reference = operations["post"]["requestBody"]["content"]["application/json"]["schema"]["$ref"]
        fields = document["components"]["schemas"][reference.rpartition("/")[2]]["properties"]
        body = {
            name: chosen[name] if name in chosen else _invent(schema)
            for name, schema in fields.items()
            if not UNSUPPORTED.fullmatch(name)
        }
        self.client.write(path, {name: value for name, value in body.items() if value is not None})


def _invent(schema: dict[str, Any]) -> Any:
    if schema.get("format") == "duration":
        return 7200
    values = {"string": "team", "array": ["team"], "object": {"team": "shop"}, "integer": 7, "number": 7000}
    return not schema.get("default") if schema["type"] == "boolean" else values[schema["type"]]


def read_state(client: VaultClient) -> dict[str, dict[str, Any]]:
    """Return all fields of all objects, by the names that a plan would give them."""
    return {name: dict(_flatten(data)) for name, data in _read_objects(client) if data}


def _read_objects(client: VaultClient) -> Iterator[tuple[str, Any]]:
    def read(path: str) -> dict[str, Any]:
        return (client.read(path) or {}).get("data") or {}

    def below(path: str, prefix: str) -> Iterator[tuple[str, Any]]:
        return ((f"{prefix}{key}", read(f"{path}/{key}")) for key in client.list(path))

    yield "autopilot raft", read(AUTOPILOT)
    yield from below("sys/quotas/rate-limit", "quota ")
    yield from below("auth/token/roles", "token-role ")
    yield from below("identity/group/name", "identity-group ")
    yield from below("identity/entity/name", "identity-entity ")
    for name, policy in below("sys/policies/acl", "policy "):
        text = policy.pop("policy", "")
        yield name, policy | {"paths": from_text(text) or {"(text)": text}}
    for kind, table in (("audit", "sys/audit"), ("auth", "sys/auth"), ("mount", "sys/mounts")):
        for key, mount in read(table).items():
            path, engine = key.rstrip("/"), mount["type"]
            yield f"{kind} {path}", mount.pop("config", {}) | mount
            endpoints = {"kv": [""], "pki": ["/urls", "/crl"], "nomad": ["/lease"], "consul": ["/access"]}
            for endpoint in endpoints.get(engine, ()):
                yield f"mount-config {path}/config{endpoint}", read(f"{path}/config{endpoint}")
            if engine == "kubernetes":
                yield f"auth-config {path}", read(f"auth/{path}/config")
                yield from below(f"auth/{path}/role", f"role {path}/")
            elif engine == "pki":
                yield f"pki-root {path}", {key: read(f"{path}/issuer/{key}") for key in client.list(f"{path}/issuers")}
                yield from below(f"{path}/roles", f"pki-role {path}/")
            elif engine in {"transit", "kv"}:
                folder, child = ("keys", "transit-key") if engine == "transit" else ("metadata", "secret")
                yield from below(f"{path}/{folder}", f"{child} {path}/")


def _flatten(data: dict[str, Any], prefix: str = "") -> Iterator[tuple[str, Any]]:
    for name, value in data.items():
        if isinstance(value, dict):
            yield from _flatten(value, f"{prefix}{name}.")
        else:
            yield f"{prefix}{name}", canonical(value)


def canonical(value: Any) -> Any:
    """Return a value in one spelling: None if it is empty, a duration in seconds, a path without its last slash."""
    if value in ("", [], "hidden", "(absent)"):
        return None
    return seconds_or_text(value.strip().rstrip("/"), GO) if isinstance(value, str) else value
