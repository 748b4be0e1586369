"""Converts the objects of a Vault to entries of a spec. `importer` drops those that are not exact."""

from collections.abc import Iterator, Mapping
from typing import Any

from sightline_core.durations import format_duration
from sightline_vault.configuration.policy_text import from_text, has_comments
from sightline_vault.configuration.provider_base import CachedReader
from sightline_vault.configuration.providers.mounts import BUILTIN_MOUNTS, parse_mounts
from sightline_vault.configuration.providers.system import BUILTIN_POLICIES
from sightline_vault.configuration.unmanaged_access import diff_builtin_policy
from sightline_vault.model.object_checks import RESERVED_SETTINGS

Entry = dict[str, Any]


def read_entries(reader: CachedReader) -> dict[str, list[Entry]]:
    """Return the entries by the section of the spec."""
    mounts = sorted(parse_mounts(reader.data("sys/mounts"), BUILTIN_MOUNTS).items())
    clusters = list(_read_clusters(reader))
    return {
        "audit": list(_read_audit(reader)),
        "mounts": [_read_mount(reader, path, mount) for path, mount in mounts],
        "policies": list(_read_policies(reader)),
        "clusters": clusters,
        "roles": [role for cluster in clusters for role in _read_roles(reader, cluster)],
        "quotas": [
            {"name": name, "rate": quota["rate"], "path": quota["path"]}
            for name, quota in _read_all(reader, "sys/quotas/rate-limit")
        ],
        "transit": [key for path, mount in mounts if mount["type"] == "transit" for key in _read_keys(reader, path)],
        "pki_roles": [role for path, mount in mounts if mount["type"] == "pki" for role in _read_pki(reader, path)],
    }


def _read_all(reader: CachedReader, path: str) -> Iterator[tuple[str, Entry]]:
    for name in sorted(reader.keys(path)):
        if data := reader.data(f"{path}/{name}"):
            yield name, data


def _read_audit(reader: CachedReader) -> Iterator[Entry]:
    # Other options stay out of the spec: a `prefix` is often an API key.
    for key, device in sorted((reader.data("sys/audit") or {}).items()):
        name, options = key.rstrip("/"), device.get("options") or {}
        if device["type"] == "socket":
            yield {"name": name, "kind": "socket", "address": options.get("address", "")}
        elif options.get("file_path") == "stdout":
            yield {"name": name, "kind": "stdout"}
        else:
            yield {"name": name, "kind": "file", "path": options.get("file_path", "")}


def _read_mount(reader: CachedReader, path: str, mount: Entry) -> Entry:
    version = mount["options"].get("version")
    endpoints = {}
    if mount["type"] == "pki":
        endpoints = {"urls": f"{path}/config/urls", "crl": f"{path}/config/crl"}
    # In version 1, this path would be a secret.
    elif (mount["type"], version) == ("kv", "2"):
        endpoints = {"config": f"{path}/config"}
    entry = {
        "path": path,
        "type": mount["type"],
        "description": mount["description"],
        **{name: _duration(mount[name]) for name in ("default_lease_ttl", "max_lease_ttl") if mount[name]},
        "options": {"version": version} if version else {},
        "config": {name: data for name, endpoint in endpoints.items() if (data := reader.data(endpoint))},
    }
    return {name: value for name, value in entry.items() if value}


def _read_policies(reader: CachedReader) -> Iterator[Entry]:
    for name in sorted(set(reader.keys("sys/policies/acl")) - {"root"}):
        data = reader.data(f"sys/policies/acl/{name}")
        if data is None or (name in BUILTIN_POLICIES and not diff_builtin_policy(name, data)):
            continue
        text = data["policy"]
        # With escapes, a policy that is written again from its paths might not mean the same.
        paths = None if "\\" in text or has_comments(text) else from_text(text)
        yield {"name": name, "paths": paths} if paths and "".join(paths).isascii() else {"name": name, "text": text}


def _read_clusters(reader: CachedReader) -> Iterator[Entry]:
    for path, method in sorted(parse_mounts(reader.data("sys/auth"), set()).items()):
        config = reader.data(f"auth/{path}/config") if method["type"] == "kubernetes" else None
        # A URL with `@` may have a password.
        if config and "@" not in config["kubernetes_host"]:
            settings = _other_fields("clusters", config)
            # Otherwise, an `issuer` that is added later would not be checked.
            if settings.get("disable_iss_validation") and not config.get("issuer"):
                del settings["disable_iss_validation"]
            yield {
                "name": path.replace("/", "-"),
                "auth_path": path,
                "api": config["kubernetes_host"],
                "issuer": config.get("issuer") or "",
                "audience": "",
                "local": not config.get("disable_local_ca_jwt"),
                "ca": config.get("kubernetes_ca_cert") or "",
                "settings": settings,
            }


def _read_roles(reader: CachedReader, cluster: Entry) -> Iterator[Entry]:
    for name, role in _read_all(reader, f"auth/{cluster['auth_path']}/role"):
        yield {
            "name": name,
            "cluster": cluster["name"],
            "service_accounts": role.get("bound_service_account_names") or [],
            "namespaces": role.get("bound_service_account_namespaces") or [],
            "policies": role.get("token_policies") or [],
            "ttl": _duration(role.get("token_ttl")),
            "max_ttl": _duration(role.get("token_max_ttl")),
            "audience": role.get("audience") or "",
            "bound_cidrs": role.get("token_bound_cidrs") or [],
            "settings": _other_fields("roles", role),
        }


def _read_keys(reader: CachedReader, mount: str) -> Iterator[Entry]:
    for name, key in _read_all(reader, f"{mount}/keys"):
        is_limited = key.get("min_decryption_version", 1) > 1 or key.get("min_encryption_version")
        if not (is_limited or key.get("imported_key") or key.get("key_size")):
            period = _duration(key.get("auto_rotate_period"))
            yield {"name": name, "mount": mount, "type": key["type"], "auto_rotate_period": period}


def _read_pki(reader: CachedReader, mount: str) -> Iterator[Entry]:
    for name, role in _read_all(reader, f"{mount}/roles"):
        yield {
            "name": name,
            "mount": mount,
            "allowed_domains": role.get("allowed_domains") or [],
            **{field: role.get(field) for field in ("allow_subdomains", "key_type", "key_bits")},
            "max_ttl": _duration(role.get("max_ttl")),
            "settings": _other_fields("pki_roles", role),
        }


def _other_fields(section: str, data: Mapping[str, Any]) -> Entry:
    return {name: value for name, value in data.items() if name not in RESERVED_SETTINGS[section]}


def _duration(seconds: int | None) -> str:
    return format_duration(seconds, "hms") if seconds else "0s"
