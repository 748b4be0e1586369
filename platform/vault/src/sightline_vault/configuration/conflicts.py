"""Finds objects that Vault would refuse because their path is in use, so that an apply does not fail halfway."""

from __future__ import annotations

from collections.abc import Iterable, Iterator

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, Span, page
from sightline_vault.configuration.objects import CachedReader, Change, DesiredState
from sightline_vault.configuration.providers import PROVIDERS
from sightline_vault.model.paths import find_overlaps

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


def find_mount_conflicts(state: DesiredState, reading: CachedReader | None = None) -> Iterator[Diagnostic]:
    """Yield an error for each new mount that overlaps another one. Without `reading`, Vault is a new one."""
    for kind, (table, reserved) in _TABLES.items():
        provider = PROVIDERS[kind]
        listed = (reading.data(table) if reading else None) or {}
        existing = provider.actual(reading, state) if reading else {}
        new = [desired for desired in provider.wanted(state) if desired.key not in existing]
        taken = [*reserved, *(path.rstrip("/") for path in listed)]
        for index, other in find_overlaps([desired.key for desired in new], taken):
            way_out = f"choose a path that is neither below nor above {other}/"
            if kind == "auth":
                way_out = f"set `auth_path` of this cluster to a path that is neither below nor above {other}/"
                if other in existing and existing[other]["type"] == "kubernetes":
                    way_out += f", or to `{other}` to adopt that auth method"
            text = f"cannot create {kind} {new[index].key}: the path is already in use at {other}/"
            yield _refuse(text, state.span_of(new[index].path), way_out)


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
    return _refuse(text, state.span_of(("quotas",)), f"name it `{rival.key}` to adopt that quota, or delete that one")


def _refuse(text: str, span: Span | None, way_out: str) -> Diagnostic:
    return Diagnostic(PATH_IN_USE, Severity.ERROR, text, span, help=way_out, url=page(PATH_IN_USE))
