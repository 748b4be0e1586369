"""Lists the objects of a Vault with a fingerprint of each, so that `drift` sees changes of those that no spec holds.

Only the paths in these tables are read. None of them returns a secret or creates a credential.
"""

import hashlib
from collections.abc import Iterator, Mapping
from typing import Any

from sightline_core.plan.diff import canonical
from sightline_vault.configuration.provider_base import CachedReader
from sightline_vault.configuration.providers.mounts import BUILTIN_MOUNTS
from sightline_vault.configuration.providers.system import BUILTIN_POLICIES
from sightline_vault.configuration.unmanaged_access import is_login_entity

# A path that ends with a slash is a list.
_GLOBAL = ("sys/policies/acl/", "sys/policies/password/", "sys/quotas/rate-limit/", "auth/token/roles/")
_IN_AUTH_METHODS: dict[str, tuple[str, ...]] = {
    **dict.fromkeys(("azure", "gcp", "jwt", "kubernetes", "oidc"), ("config", "role/")),
    **dict.fromkeys(("ldap", "okta"), ("config", "groups/", "users/")),
    "approle": ("role/",),
    "aws": ("role/", "config/sts/"),
    "cert": ("config", "certs/"),
    "github": ("config", "map/teams/", "map/users/"),
    "userpass": ("users/",),
}
_IN_ENGINES: dict[str, tuple[str, ...]] = {
    **dict.fromkeys(("aws", "consul", "kubernetes", "pki", "rabbitmq", "ssh"), ("roles/",)),
    "database": ("roles/", "static-roles/"),
    "nomad": ("role/",),
    "transit": ("keys/",),
}
_TABLES = (("sys/auth", "auth/", _IN_AUTH_METHODS), ("sys/mounts", "", _IN_ENGINES))
_NOT_COMPARED = (
    "secrets, passwords, tokens, leases, and AppRole's role IDs and secret IDs",
    "descriptions of auth methods and audit devices, and the CRLs of certificate auth",
    "other namespaces, MFA, OIDC providers, plugins, sys/config, sys/quotas/config, and the servers' own configuration",
)
_NOT_COMPARED_IN_ENGINES = {
    "kv": "",
    "pki": "issuers, keys, certificates, and settings that the spec does not have",
    "transit": "its own settings, key versions, and the minimum versions of the keys in the spec",
}
_VOLATILE = {"keys", "latest_version", "last_vault_rotation"}
_IDENTITY_FIELDS = ("policies", "metadata", "disabled", "type", "member_group_ids")
_DEFAULT_TUNING = {"listing_visibility": "hidden", "token_type": "default-service"}
_DIGEST_LENGTH = 16


def take_inventory(reader: CachedReader) -> dict[str, str]:
    """Return a fingerprint of each object by its API path. That of a mount or an auth method is its type."""
    objects = dict(_read_objects(reader, "", _GLOBAL))
    objects |= {f"sys/audit/{key.rstrip('/')}": device for key, device in (reader.data("sys/audit") or {}).items()}
    objects.update(_read_identities(reader))
    types = {}
    for table, prefix, endpoints in _TABLES:
        for key, mount in _list_mounts(reader, table):
            if mount["type"] != "token":
                types[f"{table}/{key}"] = mount["type"]
            if tuning := _read_tuning(mount, is_auth=bool(prefix)):
                objects[f"{table}/{key}/tune"] = tuning
            objects.update(_read_objects(reader, f"{prefix}{key}/", endpoints.get(mount["type"], ())))
    return dict(sorted((types | {path: _fingerprint(data) for path, data in objects.items()}).items()))


def list_not_compared(reader: CachedReader) -> list[str]:
    """Return what neither a spec nor the inventory covers on this Vault."""
    lines = list(_NOT_COMPARED)
    for key, method in _list_mounts(reader, "sys/auth"):
        if method["type"] == "aws":
            lines.append(f"auth/{key}/ (aws): all but its roles")
        elif method["type"] not in {"token", *_IN_AUTH_METHODS}:
            lines.append(f"auth/{key}/ ({method['type']}): all inside it")
    for key, mount in _list_mounts(reader, "sys/mounts"):
        default = "all but its roles" if mount["type"] in _IN_ENGINES else "all inside it"
        if rest := _NOT_COMPARED_IN_ENGINES.get(mount["type"], default):
            lines.append(f"{key}/ ({mount['type']}): {rest}")
    return lines


def _list_mounts(reader: CachedReader, table: str) -> Iterator[tuple[str, Mapping[str, Any]]]:
    for key, mount in sorted((reader.data(table) or {}).items()):
        if mount["type"] not in BUILTIN_MOUNTS:
            yield key.rstrip("/"), mount


def _read_tuning(mount: Mapping[str, Any], *, is_auth: bool) -> dict[str, Any]:
    """Return the settings of a mount that are not Vault's defaults, and that a spec cannot have."""
    tuning = {name: mount.get(name) for name in ("local", "seal_wrap", "plugin_version")} | (mount.get("config") or {})
    if not is_auth:
        tuning |= {"default_lease_ttl": None, "max_lease_ttl": None}
    tuning["options"] = {name: value for name, value in (mount.get("options") or {}).items() if name != "version"}
    return {name: value for name, value in tuning.items() if value and value != _DEFAULT_TUNING.get(name)}


def _read_objects(reader: CachedReader, prefix: str, endpoints: tuple[str, ...]) -> Iterator[tuple[str, Any]]:
    for endpoint in endpoints:
        path = prefix + endpoint
        # The `ttl` of a static role counts down to its next rotation.
        ignored = _VOLATILE | {"ttl"} if endpoint == "static-roles/" else _VOLATILE
        for name in reader.keys(path.rstrip("/")) if path.endswith("/") else ("",):
            is_builtin = path == "sys/policies/acl/" and name in BUILTIN_POLICIES
            if not is_builtin and (data := reader.data(path + name)):
                yield path + name, {field: value for field, value in data.items() if field not in ignored}


def _read_identities(reader: CachedReader) -> Iterator[tuple[str, Any]]:
    """Yield groups and entities, without what a login changes."""
    members: set[str] = set()
    for kind in ("group", "entity"):
        for key in reader.keys(f"identity/{kind}/id"):
            identity = reader.data(f"identity/{kind}/id/{key}")
            if identity is None:
                continue
            # Each alias of a member gets the policies of the group.
            if kind == "entity" and is_login_entity(identity) and key not in members and not identity.get("disabled"):
                continue
            fields = {name: identity.get(name) for name in _IDENTITY_FIELDS}
            aliases = identity.get("aliases") or [identity.get("alias")]
            fields["aliases"] = [f"{alias['mount_accessor']} {alias['name']}" for alias in aliases if alias]
            if identity.get("type") != "external":
                fields["members"] = identity.get("member_entity_ids")
                members.update(fields["members"] or ())
            yield f"identity/{kind}/name/{identity['name']}", fields


def _fingerprint(data: Mapping[str, Any]) -> str:
    # Empty fields are left out, as each version of Vault adds some. The order of SQL statements matters.
    fields = {
        name: sorted(value, key=canonical) if isinstance(value, list) and "statements" not in name else value
        for name, value in data.items()
        if value
    }
    return hashlib.sha256(canonical(fields).encode()).hexdigest()[:_DIGEST_LENGTH]
