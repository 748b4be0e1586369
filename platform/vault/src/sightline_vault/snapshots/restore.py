"""Restores a snapshot into the cluster whose name was confirmed.

Vault also accepts the snapshot of another cluster if both have the same KMS key. So the cluster IDs are compared here,
and the snapshot is verified before.
"""

import time
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, BinaryIO

from sightline_core.diagnostics import Diagnostic
from sightline_core.errors import SightlineError
from sightline_vault.snapshots.cluster_api import ServerStatus, VaultTarget, find_leader, find_leader_at
from sightline_vault.snapshots.errors import OTHER_CLUSTER, finding

if TYPE_CHECKING:
    from sightline_vault.snapshots.manifest import Manifest


@dataclass(frozen=True, slots=True)
class Plan:
    """What a restore would do.

    `mounts` and `policies` are the current ones of the target, None without permission to list them. `strangers` are
    servers of the target that are not in the snapshot.
    """

    manifest: Manifest
    leader: ServerStatus
    force: bool
    mounts: tuple[str, ...] | None = None
    policies: tuple[str, ...] | None = None
    strangers: tuple[str, ...] = ()

    @property
    def foreign(self) -> bool:
        """Whether the snapshot is from another cluster."""
        return self.manifest.cluster_id != self.leader.cluster_id


@dataclass(slots=True)
class WaitPolicy:
    """How long to wait until all servers are ready, and how many successful checks in a row are required.

    More than one, because the leader responds before it restores the data, and looks ready until then.
    """

    within_s: float = 120.0
    pause_s: float = 0.5
    checks: int = 3
    clock: Callable[[], float] = time.monotonic
    sleep: Callable[[float], None] = field(default=time.sleep)


def plan(target: VaultTarget, manifest: Manifest, servers: tuple[str, ...], *, force: bool) -> Plan:
    """Return what a restore would do. `servers` are those in the snapshot (`Meta.servers`).

    Raises:
        SightlineError: The target has no leader.
    """
    leader = find_leader(target)
    if leader is None:
        where = ", ".join(target.addresses)
        raise SightlineError("the target has no leader", where=where, help="see `sightline vault status`")
    mounts, policies = target.list_mounts_and_policies() or (None, None)
    strangers = tuple(node for node in target.servers() or () if node not in servers)
    return Plan(manifest, leader, force, mounts, policies, strangers)


def refusals(planned: Plan, confirmed: str, from_cluster: str = "") -> list[Diagnostic]:
    """Return why the restore is refused: a wrong name of the target, or a snapshot of another cluster.

    Args:
        planned: what the restore would do.
        confirmed: the name of the target, as entered by the user.
        from_cluster: the ID of another cluster whose snapshot is allowed; empty for none.
    """
    leader, manifest = planned.leader, planned.manifest
    findings = []
    if confirmed != leader.cluster_name:
        text = f"the target cluster is `{leader.cluster_name}`, not `{confirmed}`"
        findings.append(finding(OTHER_CLUSTER, text, leader.address, "all its data would be replaced"))
    if planned.foreign and from_cluster != manifest.cluster_id:
        text = f"the snapshot is from cluster {manifest.cluster_id}, but the target is {leader.cluster_id}"
        note = f"to restore it into another cluster, use --from-cluster {manifest.cluster_id}"
        findings.append(finding(OTHER_CLUSTER, text, manifest.name, note))
    if planned.strangers:
        # With Vault 1.21, these servers log "removed from the HA cluster", and the leader loses its quorum.
        text = f"the servers {', '.join(planned.strangers)} are not in the snapshot: Vault would remove and seal them"
        note = "restore into one server with a name from the snapshot, then start the others; they join automatically"
        findings.append(finding(OTHER_CLUSTER, text, manifest.name, note))
    return findings


def describe(planned: Plan) -> list[str]:
    """Return what a restore changes, as lines of text."""
    leader, manifest = planned.leader, planned.manifest
    lines = [
        f"into    {leader.cluster_name} ({leader.cluster_id}), led by {leader.address}",
        f"from    {manifest.name}, taken {manifest.taken_at.isoformat()} by {manifest.taken_by}",
        f"lost    all data written since then: tokens, leases, secrets, keys and configuration{_count_data(planned)}",
    ]
    if planned.foreign:
        lines.append(f"foreign all data of the target is lost, and it becomes {manifest.cluster_id}")
    if planned.force:
        lines.append("force   Vault does not check that its seal can decrypt the snapshot: if it cannot, the")
        until = "forever" if manifest.kms_key else "until it gets the snapshot's unseal keys or seal"
        lines.append(f"        cluster stays sealed {until}, with all its data")
    return lines


def restore(target: VaultTarget, planned: Plan, file: BinaryIO, waiting: WaitPolicy | None = None) -> bool:
    """Upload the snapshot to the leader, and wait until all servers have the restored data.

    If it is interrupted, the target has either its old data or the restored data. It may be repeated.

    Returns:
        False if the leader has sealed itself, and waits for the unseal keys of the snapshot.

    Raises:
        SightlineError: The leader refused the snapshot, or a server was not ready in time.
    """
    waiting = waiting or WaitPolicy()
    target.restore(planned.leader.address, file, force=planned.force)
    began = waiting.clock()
    successful = 0
    while True:
        not_ready = _find_not_ready(target, planned.manifest.cluster_id)
        successful = 0 if not_ready else successful + 1
        if successful == waiting.checks:
            return True
        if not_ready and planned.force and target.needs_unseal_keys(planned.leader.address):
            return False
        if not_ready and waiting.clock() - began > waiting.within_s:
            raise SightlineError(
                "the snapshot is restored, but not all servers are ready",
                where=", ".join(not_ready),
                help="see their logs and `sightline vault status`; restart servers that stay sealed",
            )
        waiting.sleep(waiting.pause_s)


def _find_not_ready(target: VaultTarget, cluster_id: str) -> list[str]:
    servers = [(address, target.server_status(address)) for address in target.addresses]
    not_ready = [address for address, status in servers if status is None or status.cluster_id != cluster_id]
    has_leader = any(status is not None and status.leads for _, status in servers)
    if not not_ready and not has_leader and find_leader_at(target, target.addresses[0]) is None:
        return ["no leader"]
    return not_ready


def _count_data(planned: Plan) -> str:
    if planned.mounts is None or planned.policies is None:
        return " (no permission to list its current data)"
    return f" (now {len(planned.mounts)} mounts and {len(planned.policies)} policies)"
