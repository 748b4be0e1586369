"""A snapshot is taken from whoever leads, and one that a change of leaders spoiled is taken again."""

from collections.abc import Callable, Iterator, Mapping
from pathlib import Path

import pytest

from sightline_core.errors import SightlineError
from sightline_core.http_client import RetryPolicy
from sightline_vault.snapshots.cluster_api import InterruptedStreamError, ServerStatus, VaultSource
from sightline_vault.snapshots.raft_archive import SEALED
from sightline_vault.snapshots.take import Job, hash_canary, link_file, take
from sightline_vault.snapshots.verification import check, read_pieces
from tests.vault.snapshots.files import FakeKms, packed, snapshot, unpacked
from tests.vault.snapshots.makes import NOW

KMS = FakeKms()
A, B = "https://a:8200", "https://b:8200"
WHOLE = snapshot(kms=KMS)


class Cluster(VaultSource):
    """Two nodes; what each stream gives comes from a list, and `during` is called in its midst."""

    addresses = (A, B)

    def __init__(self, *streams: bytes | Exception, leader: str = A) -> None:
        self.streams = list(streams)
        self.leader, self.since = leader, 1
        self.asked: list[str] = []
        self.during: list[Callable[[], None]] = []
        self.canary: dict[str, str] = {}
        self.denied = False

    def server_status(self, address: str) -> ServerStatus | None:
        since = f"t{self.since}" if address == self.leader else ""
        return ServerStatus(address, since, "c1", "vault", "1.21.0")

    def stream(self, address: str) -> Iterator[bytes]:
        self.asked.append(address)
        given = self.streams.pop(0)
        if isinstance(given, Exception):
            self.during.pop(0)()
            raise given
        yield given[:100]
        if self.during:
            self.during.pop(0)()
        yield given[100:]

    def write_canary(self, path: str, value: Mapping[str, str]) -> bool:
        del path
        self.canary = dict(value)
        return not self.denied

    def lead(self, address: str) -> Callable[[], None]:
        """Return what changes the leader."""

        def change() -> None:
            self.leader, self.since = address, self.since + 1

        return change


def job(cluster: Cluster, attempts: int = 5) -> Job:
    return Job(
        cluster,
        KMS,
        "job@pod",
        lambda: NOW,
        "secret/data/canary",
        RetryPolicy(attempts, 0),
        sleep=lambda _: None,
    )


def test_a_snapshot_is_valid_and_matches_its_manifest(tmp_path: Path) -> None:
    """The manifest is that of the file; the file has no name and leaves nothing."""
    cluster = Cluster(WHOLE)
    taken = take(job(cluster), tmp_path)
    with taken.file as file:
        file.seek(0)
        assert file.read() == WHOLE
        assert list(tmp_path.iterdir()) == []
        link_file(file, tmp_path / "kept.snap")
    assert (tmp_path / "kept.snap").stat().st_mode & 0o777 == 0o600
    assert check(read_pieces(tmp_path / "kept.snap"), "kept", taken.manifest, KMS).ok
    assert taken.manifest.canary is not None
    assert taken.manifest.canary.sha256 == hash_canary(cluster.canary)
    assert (taken.manifest.taken_from, taken.manifest.index, taken.tries) == (A, 89, ())


@pytest.mark.parametrize(
    "spoiled",
    [
        WHOLE[:200],
        WHOLE[:200] + b'{"errors":["node is not active"]}',
        packed({name: content for name, content in unpacked(WHOLE).items() if name != SEALED}),
        InterruptedStreamError("reset"),
    ],
    ids=["cut off", "an error behind it", "no sealed sum", "reset"],
)
def test_a_corrupt_snapshot_is_taken_again_from_the_new_leader(tmp_path: Path, spoiled: bytes | Exception) -> None:
    """Whatever a lost lead does to a stream, the next leader is asked, and nothing of the first try is left."""
    cluster = Cluster(spoiled, WHOLE)
    cluster.during = [cluster.lead(B)]
    taken = take(job(cluster), tmp_path)
    taken.file.close()
    assert cluster.asked == [A, B]
    assert (taken.manifest.taken_from, len(taken.tries)) == (B, 1)
    assert list(tmp_path.iterdir()) == []


@pytest.mark.parametrize("then", [A, B])
def test_a_snapshot_is_discarded_if_the_leader_changed(tmp_path: Path, then: str) -> None:
    """It may lack what the new leader acknowledged; that it leads again by now changes nothing."""
    cluster = Cluster(WHOLE, WHOLE)
    cluster.during = [cluster.lead(then)]
    taken = take(job(cluster), tmp_path)
    taken.file.close()
    assert taken.tries == (f"{A} lost leadership meanwhile",)
    assert taken.manifest.taken_from == then


def test_without_a_leader_it_says_so_and_leaves_nothing(tmp_path: Path) -> None:
    """After so many tries it gives up, and names the last reason."""
    with pytest.raises(SightlineError) as caught:
        take(job(Cluster(leader=""), attempts=3), tmp_path)
    assert caught.value.why == "3 attempts; last error: no leader"
    assert list(tmp_path.iterdir()) == []


def test_a_canary_that_may_not_be_written_costs_no_snapshot(tmp_path: Path) -> None:
    """The data counts more: the manifest then names no canary, and the drill will say so."""
    cluster = Cluster(WHOLE)
    cluster.denied = True
    taken = take(job(cluster), tmp_path)
    taken.file.close()
    assert taken.manifest.canary is None
