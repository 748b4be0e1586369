"""Checks the lists of a spec: duplicates, references to unknown objects, and roles or policies that allow too much."""

import ipaddress
from collections.abc import Iterator
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Severity
from sightline_vault.model.name_checks import Problem
from sightline_vault.model.policy_paths import find_overlaps
from sightline_vault.model.policy_rules import read_rules

if TYPE_CHECKING:
    from sightline_vault.model.cluster import VaultClusterSpec

RESERVED_SETTINGS = {
    "clusters": {
        *("kubernetes_host", "kubernetes_ca_cert", "issuer", "disable_local_ca_jwt"),
        *("token_reviewer_jwt", "token_reviewer_jwt_set"),
    },
    "roles": {
        *("bound_service_account_names", "bound_service_account_namespaces", "audience"),
        *("token_policies", "token_ttl", "token_max_ttl", "token_bound_cidrs"),
        *("policies", "ttl", "max_ttl", "bound_cidrs", "period", "num_uses"),
    },
    "pki_roles": {"allowed_domains", "allow_subdomains", "max_ttl", "key_type", "key_bits"},
}
"""The fields of Vault that `settings` cannot have: the spec has its own, or they are secret or deprecated."""


def find_object_problems(spec: VaultClusterSpec) -> Iterator[Problem]:
    """Yield the errors in the clusters, mounts, policies, roles and keys."""
    yield from _find_duplicates(spec)
    yield from _find_shared_auth_paths(spec)
    yield from _references(spec)
    yield from _permissions(spec)
    yield from _policy_texts(spec)
    yield from _bound_cidrs(spec)
    yield from _settings(spec)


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
            exists = spec.existing and (policy == "default" or spec.existing.protects(f"sys/policies/acl/{policy}"))
            if policy not in policies and not exists:
                where = ("roles", index, "policies", place)
                yield Problem(where, f"unknown policy {policy}", "declare it under `policies`", _severity(spec))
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
            selected = name == "namespaces" and role.settings.get("bound_service_account_namespace_selector")
            if not (getattr(role, name) or selected) or any("*" in value for value in getattr(role, name)):
                text = f"the role {role.name} allows any of `{name}`"
                yield Problem(("roles", index, name), text, "list the ones that are required", _severity(spec))
    for index, policy in enumerate(spec.policies):
        if policy.name == "root":
            yield Problem(("policies", index, "name"), f"{policy.name} is reserved by Vault", "choose another name")
        for path, capabilities in policy.rules.items():
            unknown = [capability for capability in capabilities if capability not in _CAPABILITIES]
            if unknown:
                text = f"unknown capability {unknown[0]}"
                known = ", ".join(sorted(_CAPABILITIES))
                yield Problem(("policies", index, "paths", path), text, f"use {known}")


def _severity(spec: VaultClusterSpec) -> Severity:
    """Return the severity of what is unwise, but works: an existing Vault may have it already."""
    return Severity.WARNING if spec.existing else Severity.ERROR


def _policy_texts(spec: VaultClusterSpec) -> Iterator[Problem]:
    for index, policy in enumerate(spec.policies):
        where = ("policies", index, "text")
        if policy.text and policy.paths:
            yield Problem(where, f"the policy {policy.name} has `paths` and `text`", "move the paths into the text")
        elif policy.text and read_rules(policy.text) is None:
            help_text = 'write blocks such as path "secret/*" { capabilities = ["read"] }; try `vault policy fmt`'
            yield Problem(where, f"cannot read the text of the policy {policy.name}", help_text)


def _bound_cidrs(spec: VaultClusterSpec) -> Iterator[Problem]:
    for index, role in enumerate(spec.roles):
        for place, cidr in enumerate(role.bound_cidrs or ()):
            try:
                ipaddress.ip_interface(cidr)
            except ValueError:
                where = ("roles", index, "bound_cidrs", place)
                yield Problem(where, f"invalid CIDR `{cidr}`", "use one such as 10.0.1.0/24")


def _settings(spec: VaultClusterSpec) -> Iterator[Problem]:
    for section, reserved in RESERVED_SETTINGS.items():
        for index, entry in enumerate(getattr(spec, section)):
            where = (section, index, "settings")
            if entry.settings and not spec.existing:
                yield Problem(where, "`settings` is only for an existing Vault", "remove it")
            for name in sorted(reserved & set(entry.settings)):
                help_text = "use the field of the spec, the name that starts with `token_`, or --reviewer"
                yield Problem((*where, name), f"`settings` cannot have `{name}`", help_text)


_CAPABILITIES = {"create", "read", "update", "patch", "delete", "list", "sudo", "deny", "subscribe", "recover"}
"""https://developer.hashicorp.com/vault/docs/concepts/policies#capabilities"""
