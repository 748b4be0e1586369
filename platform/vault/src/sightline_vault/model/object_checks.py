"""Checks the lists of a spec: duplicates, references to unknown objects, and roles or policies that allow too much."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_vault.model.name_checks import Problem
from sightline_vault.model.policy_paths import find_overlaps

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_vault.model.cluster import VaultClusterSpec


def find_object_problems(spec: VaultClusterSpec) -> Iterator[Problem]:
    """Yield the errors in the clusters, mounts, policies, roles and keys."""
    yield from _find_duplicates(spec)
    yield from _find_shared_auth_paths(spec)
    yield from _references(spec)
    yield from _permissions(spec)


def _find_duplicates(spec: VaultClusterSpec) -> Iterator[Problem]:
    for kind in ("clusters", "audit", "operators", "clients", "policies", "quotas"):
        yield from _duplicates(kind, [entry.name for entry in getattr(spec, kind)])
    yield from _duplicates("mounts", [mount.path for mount in spec.mounts])
    yield from _duplicates("roles", [f"{role.name} of {role.cluster}" for role in spec.roles])
    yield from _duplicates("transit", [f"{key.name} of {key.mount}" for key in spec.transit])
    yield from _duplicates("pki_roles", [f"{role.name} of {role.mount}" for role in spec.pki_roles])


def _duplicates(kind: str, names: list[str]) -> Iterator[Problem]:
    firsts: dict[str, int] = {}
    for index, name in enumerate(names):
        if firsts.setdefault(name, index) != index:
            yield Problem((kind, index), f"duplicate {name} under {kind}", "remove or rename one of them")


def _find_shared_auth_paths(spec: VaultClusterSpec) -> Iterator[Problem]:
    # Default paths only overlap for duplicate names, which are reported as such.
    defaults = [cluster.auth_mount for cluster in spec.clusters if not cluster.auth_path]
    chosen = [(index, cluster.auth_path) for index, cluster in enumerate(spec.clusters) if cluster.auth_path]
    for position, other in find_overlaps([path for _, path in chosen], defaults):
        index, path = chosen[position]
        text = f"the auth path {path} overlaps {other}, which another cluster uses"
        help_text = "give each cluster its own `auth_path`, neither below nor above another one"
        yield Problem(("clusters", index, "auth_path"), text, help_text)


def _references(spec: VaultClusterSpec) -> Iterator[Problem]:
    clusters = {cluster.name for cluster in spec.clusters}
    policies = {policy.name for policy in spec.policies}
    mounts = {mount.path: mount.type for mount in spec.mounts}
    for index, role in enumerate(spec.roles):
        if role.cluster not in clusters:
            yield Problem(("roles", index, "cluster"), f"unknown cluster {role.cluster}", "declare it under `clusters`")
        for place, policy in enumerate(role.policies):
            if policy not in policies:
                where = ("roles", index, "policies", place)
                yield Problem(where, f"unknown policy {policy}", "declare it under `policies`")
    engines = {
        "transit": ("transit", [key.mount for key in spec.transit]),
        "pki_roles": ("pki", [role.mount for role in spec.pki_roles]),
    }
    for field, (kind, used) in engines.items():
        for index, mount in enumerate(used):
            if mounts.get(mount) != kind:
                yield Problem((field, index, "mount"), f"no mount {mount} of type {kind}", "declare it under `mounts`")


def _permissions(spec: VaultClusterSpec) -> Iterator[Problem]:
    for index, role in enumerate(spec.roles):
        for name in ("service_accounts", "namespaces"):
            if not getattr(role, name) or any("*" in value for value in getattr(role, name)):
                text = f"the role {role.name} allows any of `{name}`"
                yield Problem(("roles", index, name), text, "list the ones that are required")
    for index, policy in enumerate(spec.policies):
        if policy.name == "root":
            yield Problem(("policies", index, "name"), f"{policy.name} is reserved by Vault", "choose another name")
        for path, capabilities in policy.paths.items():
            unknown = [capability for capability in capabilities if capability not in _CAPABILITIES]
            if unknown:
                text = f"unknown capability {unknown[0]}"
                known = ", ".join(sorted(_CAPABILITIES))
                yield Problem(("policies", index, "paths", path), text, f"use {known}")


_CAPABILITIES = {"create", "read", "update", "patch", "delete", "list", "sudo", "deny", "subscribe", "recover"}
"""https://developer.hashicorp.com/vault/docs/concepts/policies#capabilities"""
