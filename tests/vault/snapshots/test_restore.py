"""A restore only goes into the confirmed cluster, and by default only from its own snapshots."""

import io
from dataclasses import replace

import pytest

from sightline_core.errors import SightlineError
from sightline_vault.snapshots.cluster_api import ServerStatus
from sightline_vault.snapshots.errors import OTHER_CLUSTER
from sightline_vault.snapshots.restore import Plan, WaitPolicy, describe, plan, refusals, restore
from tests.vault.snapshots.makes import manifest_of

MANIFEST = manifest_of(b"content")
LEADER = ServerStatus("https://a:8200", "t1", "c1", "vault", "1.21.0")
OTHER = replace(LEADER, cluster_id="c2")


class Target:
    """A node that becomes another cluster by a restore, after some looks; `given` keeps what it got."""

    addresses = ("https://a:8200",)

    def __init__(self, server_status: ServerStatus | None, looks: int = 2) -> None:
        self.now, self.looks, self.given = server_status, looks, b""

    def server_status(self, address: str) -> ServerStatus | None:
        del address
        if self.given and self.looks:
            self.looks -= 1
            return None
        return replace(self.now, cluster_id="c1") if self.given and self.now else self.now

    def restore(self, address: str, file: io.BytesIO, *, force: bool) -> None:
        del address, force
        self.given = file.read()

    def list_mounts_and_policies(self) -> tuple[tuple[str, ...], tuple[str, ...]] | None:
        return ("secret/",), ("a", "b")

    def servers(self) -> tuple[str, ...] | None:
        return ("vault-0", "vault-1")

    def stream(self, address: str) -> None:
        raise NotImplementedError(address)

    write_canary = stream


@pytest.mark.parametrize(
    ("leader", "confirmed", "from_cluster", "messages"),
    [
        (LEADER, "vault", "", []),
        (LEADER, "", "", ["the target cluster is `vault`, not ``"]),
        (LEADER, "vaul", "", ["the target cluster is `vault`, not `vaul`"]),
        (OTHER, "vault", "", ["the snapshot is from cluster c1, but the target is c2"]),
        (OTHER, "vault", "c2", ["the snapshot is from cluster c1, but the target is c2"]),
        (OTHER, "vault", "c1", []),
    ],
)
def test_a_restore_needs_the_confirmed_cluster(
    leader: ServerStatus, confirmed: str, from_cluster: str, messages: list[str]
) -> None:
    """The name has to be the target's; another cluster's snapshot wants its id, which force does not give."""
    for force in (False, True):
        found = refusals(Plan(MANIFEST, leader, force), confirmed, from_cluster)
        assert [each.message for each in found] == messages
        assert {each.code for each in found} <= {OTHER_CLUSTER}


def test_the_plan_names_the_data_that_is_lost() -> None:
    """The target by name, id and holdings; that force may lose the cluster; that a foreign one replaces it."""
    output = "\n".join(describe(plan(Target(OTHER), MANIFEST, ("vault-0",), force=True)))  # type: ignore[arg-type]
    assert "vault (c2)" in output
    assert "now 1 mounts and 2 policies" in output
    assert "stays sealed forever" in output
    assert "all data of the target is lost, and it becomes c1" in output


def test_servers_that_the_snapshot_does_not_know_are_not_lost() -> None:
    """Vault would seal them, and the leader for want of a quorum: that is refused, and what to do instead is said."""
    planned = plan(Target(LEADER), MANIFEST, ("vault-0",), force=False)  # type: ignore[arg-type]
    (found,) = refusals(planned, "vault")
    assert "the servers vault-1 are not in the snapshot" in found.message
    assert refusals(plan(Target(LEADER), MANIFEST, ("vault-0", "vault-1"), force=False), "vault") == []  # type: ignore[arg-type]


def test_it_waits_until_every_node_serves_what_was_restored() -> None:
    """Lost connections are retried; a server that never becomes ready is named."""
    target = Target(OTHER)
    waiting = WaitPolicy(within_s=60, sleep=lambda _seconds: None)
    restore(target, Plan(MANIFEST, OTHER, force=False), io.BytesIO(b"state"), waiting)  # type: ignore[arg-type]
    assert target.given == b"state"
    ticks = iter(range(1000))
    waiting = WaitPolicy(within_s=3, clock=lambda: next(ticks), sleep=lambda _seconds: None)
    with pytest.raises(SightlineError, match="not all servers are ready") as caught:
        restore(Target(OTHER, 1000), Plan(MANIFEST, OTHER, force=False), io.BytesIO(b"state"), waiting)  # type: ignore[arg-type]
    assert caught.value.where == "https://a:8200"
