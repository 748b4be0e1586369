"""Finds conflicts with what Vault already has, before an apply fails halfway or overwrites foreign objects.

A path may be in use, or an object may exist that the spec does not name and Sightline did not write.

Vault does not record who wrote an object, so a derived one is recognised by its content. If `model.defaults` changes
what it derives, the earlier form must still be recognised here, or upgrades are refused.
"""

import json
from collections.abc import Iterable, Iterator, Mapping
from typing import Any

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic
from sightline_core.outputs import shell
from sightline_core.plan.changes import Action
from sightline_core.yaml_document import Path
from sightline_vault.client.transport import VaultError
from sightline_vault.configuration.provider_base import CachedReader, Change, DesiredState
from sightline_vault.configuration.providers import PROVIDERS
from sightline_vault.configuration.providers.auth import DESCRIPTION, RESTRICTIONS
from sightline_vault.model.cluster import Autopilot
from sightline_vault.model.defaults import CANARY, CANARY_MOUNT, derive_logins, holds_other_secret, snapshot_paths
from sightline_vault.model.derived_names import ADMIN_ROLE, SNAPSHOT_ROLE
from sightline_vault.model.policy_paths import find_overlaps

PATH_IN_USE = Code(
    "VLT207",
    "path already in use",
    "Vault refuses a secrets engine, auth method or audit device below or above another one, and a second quota for "
    "the same path. Nothing is applied.",
    fix="Use the existing object in the spec, or choose another path. For a cluster, set `auth_path`.",
)
_TABLES = {
    "audit": ("sys/audit", ()),
    "auth": ("sys/auth", ("token",)),
    "mount": ("sys/mounts", ("audit", "auth", "cubbyhole", "identity", "sys")),
}
"""By kind: the API path that lists the mounts, and the paths that Vault reserves."""

_Changes = Mapping[tuple[str, str], Change]
_ForeignObjects = Iterator[tuple[str, Path, str]]
"""The name of an object, the field of the spec that causes it (empty for none), and how to go on."""

FOREIGN = Code(
    "VLT206",
    "object not written by Sightline",
    "Sightline derives an object that the spec does not name, such as the policy `admin`. Vault has another one of "
    "this name, or it was changed by hand. Overwriting it could give or take away access, so nothing is applied.",
    fix="Declare the object in the spec to adopt it, or move the existing one to another name.",
)
_ACCOUNTS, _NAMESPACES = "bound_service_account_names", "bound_service_account_namespaces"
_NEW_AUTOPILOT = {"cleanup_dead_servers": False, "min_quorum": 0}
"""The settings of a new Vault that differ from the defaults of the spec."""


def find_mount_conflicts(state: DesiredState, reader: CachedReader | None = None) -> Iterator[Diagnostic]:
    """Yield an error for each new mount that overlaps another one. Without `reader`, Vault is a new one."""
    for kind, (table, reserved) in _TABLES.items():
        provider = PROVIDERS[kind]
        listed = (reader.data(table) if reader else None) or {}
        existing = provider.actual(reader, state) if reader else {}
        new = [desired for desired in provider.wanted(state) if desired.key not in existing]
        taken = [*reserved, *(path.rstrip("/") for path in listed)]
        for index, other in find_overlaps([desired.key for desired in new], taken):
            help_text = f"choose a path that is neither below nor above {other}/"
            if kind == "auth":
                help_text = f"set `auth_path` of this cluster to a path that is neither below nor above {other}/"
                if other in existing and existing[other]["type"] == "kubernetes":
                    help_text += f", or to `{other}` to adopt that auth method"
            text = f"cannot create {kind} {new[index].key}: the path is already in use at {other}/"
            yield Diagnostic.error(PATH_IN_USE, text, state.span_of(new[index].path), help_text)


def find_quota_rivals(wanted: Iterable[Change], unmanaged: Iterable[Change]) -> Iterator[tuple[Change, Change]]:
    """Yield each quota of the spec with the quota outside of the spec that has its path."""
    by_path = {
        (change.before["path"], change.before["role"]): change
        for change in unmanaged
        if change.kind == "quota" and change.before
    }
    for change in wanted:
        if change.kind == "quota" and change.body and (rival := by_path.pop((change.body["path"], ""), None)):
            yield change, rival


def refuse_quota(state: DesiredState, quota: Change, rival: Change) -> Diagnostic:
    """Return the error for a quota whose path another one keeps."""
    text = f"cannot write {quota.name}: {rival.name} has the same path"
    return Diagnostic.error(
        PATH_IN_USE, text, state.span_of(("quotas",)), f"name it `{rival.key}` to adopt that quota, or delete that one"
    )


def find_foreign(state: DesiredState, planned: Iterable[Change], reader: CachedReader) -> Iterator[Diagnostic]:
    """Yield an error for each derived object that would replace somebody else's."""
    changes = {(change.kind, change.key): change for change in planned}
    foreign = [*_check_auth_methods(state, changes), *_check_autopilot(state, changes, reader)]
    if any(cluster.local for cluster in state.spec.clusters):
        foreign += _check_canary(state, changes, reader)
        foreign += _check_policies(state, changes)
        foreign += _check_roles(state, changes, reader)
    for name, path, help_text in foreign:
        text = f"{name} exists, but the spec does not name it, and it is not as Sightline writes it"
        span = state.span_of(path) if path else None
        yield Diagnostic.error(FOREIGN, text, span, help_text)


def _check_auth_methods(state: DesiredState, changes: _Changes) -> _ForeignObjects:
    for index, cluster in enumerate(state.spec.clusters):
        method, config = changes["auth", cluster.auth_mount], changes["auth-config", cluster.auth_mount]
        if not cluster.auth_path and "description" in _changed(method) and config.action is not Action.KEEP:
            help_text = f"to adopt it, set `auth_path: {method.key}` for this cluster; to keep it, set another path"
            yield method.name, ("clusters", index), help_text


def _check_autopilot(state: DesiredState, changes: _Changes, reader: CachedReader) -> _ForeignObjects:
    change = changes["autopilot", "raft"]
    named = state.names(("autopilot",)) or state.spec.autopilot != Autopilot()
    tuned = {field.path: field.before for field in change.fields if field.before != _NEW_AUTOPILOT.get(field.path)}
    # Every apply writes these settings, so after one they may be those of an earlier spec.
    if tuned and not named and not _was_applied(reader):
        help_text = f"declare {', '.join(tuned)} under `autopilot`, or add `autopilot: {{}}` to accept the changes"
        yield change.name, (), help_text


def _check_canary(state: DesiredState, changes: _Changes, reader: CachedReader) -> _ForeignObjects:
    if state.spec.snapshots.canary != CANARY or state.names(("snapshots", "canary")):
        return
    mount, policy = changes["mount", CANARY_MOUNT.path], changes.get(("policy", SNAPSHOT_ROLE))
    help_text = "set `snapshots.canary` to an unused MOUNT/data/NAME in a KV version 2 mount of the spec"
    if mount.fields and _is_derived(state, "mounts", CANARY_MOUNT):
        yield mount.name, ("snapshots",), f"{help_text}, or declare this one under `mounts` to adopt it"
    # The job may not read the secret, so it is checked before the job gets the permission to write it.
    elif mount.before and policy and policy.action.modifies and holds_other_secret(_read_canary(reader)):
        yield f"secret {CANARY}", ("snapshots",), help_text


def _read_canary(reader: CachedReader) -> Mapping[str, Any] | None:
    try:
        return reader.data(CANARY)
    except VaultError as error:
        if error.status != 403:
            raise
        return None


def _check_policies(state: DesiredState, changes: _Changes) -> _ForeignObjects:
    for policy, _ in derive_logins(state.spec):
        if not _is_derived(state, "policies", policy):
            continue
        change = changes["policy", policy.name]
        if change.before is None or not change.fields:
            continue
        if policy.name == SNAPSHOT_ROLE and _is_snapshot_policy(change.before["paths"]):
            continue
        entry = json.dumps({"name": policy.name, "paths": policy.paths})
        help_text = (
            f"to keep it, declare the role `{policy.name}` with a policy of another name; "
            f"to overwrite it for all tokens that have it, add to `policies`: {entry}"
        )
        yield change.name, _cause(policy.name), help_text


def _is_snapshot_policy(paths: Mapping[str, Any]) -> bool:
    """Return whether a policy is the derived one, for any canary."""
    canary = next((path for path in paths if "/data/" in path and not {"*", "+"} & set(path)), "")
    return paths == {path: sorted(capabilities) for path, capabilities in snapshot_paths(canary).items()}


def _check_roles(state: DesiredState, changes: _Changes, reader: CachedReader) -> _ForeignObjects:
    spec = state.spec
    existing = [
        (role, change, change.before)
        for _, role in derive_logins(spec)
        if _is_derived(state, "roles", role)
        and (change := changes["role", f"{spec.local.auth_mount}/{role.name}"]).before is not None
    ]
    # After a change of `name` or `namespace`, all roles still have the same earlier ones.
    earlier = {_infer_names(before, role.service_accounts[0].removeprefix(spec.name)) for role, _, before in existing}
    renamed = len(earlier) == 1 and None not in earlier and _was_applied(reader)
    for role, change, before in existing:
        editable = {_ACCOUNTS, _NAMESPACES} if renamed else set()
        if before["audience"]:
            editable.add("audience")
        if role.name == ADMIN_ROLE and before.get("token_ttl") == before.get("token_max_ttl") != 0:
            editable |= {"token_ttl", "token_max_ttl"}
        if change.fields and (_changed(change) - editable or any(map(before.get, RESTRICTIONS))):
            delete = shell.command("vault", "delete", PROVIDERS["role"].path_of(change.key))
            help_text = (
                f"to adopt it, declare it and its policies; or move its users to another role, and run `{delete}`"
            )
            yield change.name, _cause(role.name), help_text


def _infer_names(role: Mapping[str, Any], suffix: str) -> tuple[str, str] | None:
    """Return the `name` and `namespace` of a spec that would bind a role like this; None if no spec would."""
    match role[_ACCOUNTS], role[_NAMESPACES]:
        case [account], [namespace] if account.endswith(suffix) and "*" not in account + namespace:
            return account.removesuffix(suffix), namespace
    return None


def _was_applied(reader: CachedReader) -> bool:
    """Return whether Vault has an auth method with Sightline's description."""
    methods = (reader.data("sys/auth") or {}).values()
    return any(str(method.get("description")).startswith(DESCRIPTION) for method in methods)


def _is_derived(state: DesiredState, section: str, default: object) -> bool:
    entries = getattr(state.spec, section)
    return default in entries and not state.names((section, entries.index(default)))


def _changed(change: Change) -> set[str]:
    return {field.path for field in change.fields}


def _cause(login: str) -> Path:
    return {ADMIN_ROLE: ("administrators",), SNAPSHOT_ROLE: ("snapshots",)}.get(login, ())
