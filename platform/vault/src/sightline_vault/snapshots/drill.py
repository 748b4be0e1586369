"""Tests a restore: restores a snapshot into a temporary server, and measures the time.

Requires credentials of KMS and S3 only: see `recovery_key`.
"""

import datetime as dt
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass
from pathlib import Path
from typing import TYPE_CHECKING, Any, BinaryIO

from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_vault.client import VaultClient
from sightline_vault.model import VaultClusterSpec
from sightline_vault.snapshots import raft_archive
from sightline_vault.snapshots.errors import NOT_RESTORED, OBJECTIVE_MISSED, OTHER_CLUSTER, SnapshotError, finding
from sightline_vault.snapshots.manifest import Manifest
from sightline_vault.snapshots.recovery_key import RecoveryKey
from sightline_vault.snapshots.sealed_data import Kms
from sightline_vault.snapshots.take import hash_canary, open_unnamed_file
from sightline_vault.snapshots.temporary_server import adapt_spec, run_temporary_server
from sightline_vault.snapshots.verification import check_reading

if TYPE_CHECKING:
    from sightline_vault.snapshots.catalogue import Entry
    from sightline_vault.snapshots.store import Store


@dataclass(slots=True)
class DrillContext:
    """The environment of a drill: the vault program, a folder for temporary files, KMS, variables and clocks."""

    program: Path
    folder: Path
    kms: Kms
    environ: Mapping[str, str]
    now: Callable[[], dt.datetime]
    clock: Callable[[], float] = time.monotonic
    tell: Callable[[str], None] = lambda _text: None


@dataclass(frozen=True, slots=True)
class RestoredData:
    """The data in the temporary server: names of policies, types of mounts by path, the canary's digest."""

    cluster_id: str
    cluster_name: str
    policies: frozenset[str]
    mounts: Mapping[str, str]
    canary: str


@dataclass(frozen=True, slots=True)
class DrillResult:
    """The result of a drill.

    `rpo_s` is the age of the snapshot at the start, `rto_s` the time until its secrets could be read, both in seconds.
    """

    manifest: Manifest
    key: str
    began_at: dt.datetime
    rpo_s: float
    rto_s: float | None
    restored: RestoredData | None
    findings: tuple[Diagnostic, ...]

    @property
    def ok(self) -> bool:
        """Whether the restore succeeded within the objectives."""
        return not self.findings


def drill(store: Store, entry: Entry, manifest: Manifest, spec: VaultClusterSpec, context: DrillContext) -> DrillResult:
    """Restore a snapshot into a temporary server, and check the restored data.

    Raises:
        SightlineError: The store or KMS does not respond, so the snapshot could not be tested.
    """
    began_at, began = context.now(), context.clock()
    where = f"{store.name}/{entry.key}"
    rpo = (began_at - manifest.taken_at).total_seconds()
    with open_unnamed_file(context.folder) as file:
        recovery = RecoveryKey()
        context.tell(f"fetching {where}, {manifest.size} bytes")
        reading = raft_archive.read(store.get(entry.key), recovery.find, copy=file)
        findings = list(check_reading(reading, where, manifest, context.kms).findings)
        restored, rto = None, None
        if not findings:
            try:
                restored = _restore(spec, manifest, file, recovery, context)
                rto = context.clock() - began
            except SnapshotError as error:
                findings.append(error.finding(where))
    if restored is not None:
        findings += check_restored(restored, manifest, spec, where)
    findings += check_objectives(spec, where, rpo, rto)
    return DrillResult(manifest, entry.key, began_at, rpo, rto, restored, tuple(findings))


def check_restored(restored: RestoredData, manifest: Manifest, spec: VaultClusterSpec, where: str) -> list[Diagnostic]:
    """Return findings where the restored data differs from the manifest or the spec."""
    findings = []
    if manifest.cluster_name != spec.name or restored.cluster_name != spec.name:
        name = restored.cluster_name if restored.cluster_name != spec.name else manifest.cluster_name
        text = f"the snapshot is from `{name}`, not `{spec.name}`"
        note = f"the manifest says `{manifest.cluster_name}`"
        findings.append(finding(OTHER_CLUSTER, text, where, note))
    if restored.cluster_id != manifest.cluster_id:
        text = f"the restored cluster ID is {restored.cluster_id}, but {manifest.cluster_id} in the manifest"
        findings.append(finding(OTHER_CLUSTER, text, where))
    if manifest.canary is None:
        findings.append(finding(NOT_RESTORED, "no canary in the manifest: the age of the data is unknown", where))
    elif restored.canary != manifest.canary.sha256:
        problem = "is another" if restored.canary else "is missing"
        findings.append(finding(NOT_RESTORED, f"the canary at `{manifest.canary.path}` {problem}", where))
    missing = sorted({policy.name for policy in spec.policies} - restored.policies)
    if missing:
        findings.append(finding(NOT_RESTORED, f"missing policy {', '.join(missing)}", where))
    for mount in spec.mounts:
        kind = restored.mounts.get(f"{mount.path.strip('/')}/")
        if kind != mount.type:
            problem = f"it is of type {kind}" if kind else "it is missing"
            text = f"the mount `{mount.path}` is not of type {mount.type}: {problem}"
            findings.append(finding(NOT_RESTORED, text, where))
    return findings


def check_objectives(spec: VaultClusterSpec, where: str, rpo_s: float, rto_s: float | None) -> list[Diagnostic]:
    """Return findings where a recovery objective of the spec was missed."""
    objective = spec.snapshots
    findings = []
    if rpo_s > objective.recovery_point_minutes * 60:
        text = (
            f"the newest snapshot is {rpo_s / 60:.0f} minutes old, but the recovery "
            f"point objective is {objective.recovery_point_minutes}"
        )
        findings.append(finding(OBJECTIVE_MISSED, text, where))
    if rto_s is not None and rto_s > objective.recovery_time_s:
        text = f"the restore took {rto_s:.0f} s, but the recovery time objective is {objective.recovery_time_s}"
        findings.append(finding(OBJECTIVE_MISSED, text, where))
    return findings


def _restore(
    spec: VaultClusterSpec, manifest: Manifest, file: BinaryIO, recovery: RecoveryKey, context: DrillContext
) -> RestoredData:
    key = recovery.open(context.kms)
    spec = adapt_spec(spec, context.program, context.folder)
    try:
        with run_temporary_server(spec, context.program, context.folder, context.now(), context.environ) as server:
            context.tell(f"the temporary server ({spec.software.version}) is unsealed; restoring")
            server_status = server.restore(file, max(spec.snapshots.recovery_time_s, 60))
            root = server.generate_root(key)
            data = _read_data(root, manifest.canary.path if manifest.canary else "")
            return RestoredData(server_status.cluster_id, server_status.cluster_name, *data)
    except SightlineError as error:
        raise SnapshotError(NOT_RESTORED, error.message, error.why) from error
    except OSError as error:
        raise SightlineError("no space for the drill's server", why=str(error)) from error


def _read_data(root: VaultClient, canary: str) -> tuple[frozenset[str], dict[str, str], str]:
    policies = frozenset(root.list("sys/policies/acl"))
    response: dict[str, Any] = (root.read("sys/mounts") or {}).get("data") or {}
    mounts = {path: str(mount.get("type", "")) for path, mount in response.items()}
    secret = (root.read(canary) or {}).get("data") if canary else None
    value = secret.get("data") if isinstance(secret, dict) else None
    return policies, mounts, hash_canary(value) if value else ""
