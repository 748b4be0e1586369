"""What is stored is read back, listed by its manifest, kept long enough, and never half there."""

import datetime as dt
import io
from collections.abc import Iterator
from dataclasses import replace

import pytest

from sightline_vault.snapshots import manifest as manifests
from sightline_vault.snapshots.catalogue import Entry, entries, find_entry, find_expired, newest, prune, upload_snapshot
from sightline_vault.snapshots.errors import MANIFEST_MISMATCH, UNTRUSTED_MANIFEST, SnapshotError
from sightline_vault.snapshots.manifest import SUFFIX, Canary
from tests.vault.snapshots.files import FakeKms, snapshot
from tests.vault.snapshots.makes import NOW, Killed, MemoryStore, manifest_of, signer

KEY = signer()
VERIFIERS = [KEY.verifier()]
WHOLE = snapshot(kms=FakeKms())
MANIFEST = manifest_of(WHOLE, canary=Canary("secret/data/canary", "ab"))


def put(store: MemoryStore, content: bytes = WHOLE, *, at: dt.datetime = NOW, lock_days: int = 30) -> str:
    manifest = replace(MANIFEST, taken_at=at)
    signed = manifests.sign(manifest, [KEY])
    return upload_snapshot(store, "raft/", io.BytesIO(content), manifest=manifest, signed=signed, lock_days=lock_days)


def test_a_manifest_needs_a_trusted_signature() -> None:
    """A key that is not trusted, a changed byte, or the manifest of another file are refused."""
    signed = manifests.sign(MANIFEST, [KEY])
    assert manifests.read(signed, VERIFIERS, "here") == MANIFEST
    for content, trusted in (
        (signed, [signer().verifier()]),
        (signed.replace(b'"payload":"ey', b'"payload":"eY'), VERIFIERS),
        (b"", VERIFIERS),
    ):
        with pytest.raises(SnapshotError) as caught:
            manifests.read(content, trusted, "here")
        assert caught.value.code == UNTRUSTED_MANIFEST


def test_what_is_stored_is_listed_with_its_manifest() -> None:
    """The newest whole one is found among unfinished, unsigned and cut ones; times limit the list."""
    store = MemoryStore()
    old = put(store, at=NOW - dt.timedelta(hours=1))
    new = put(store)
    store.objects[f"raft/vault/{NOW + dt.timedelta(hours=1):%Y%m%dT%H%M%SZ}-000000000099-aaaaaaaaaaaa.snap"] = b"x"
    forged = f"raft/vault/{NOW + dt.timedelta(hours=2):%Y%m%dT%H%M%SZ}-000000000099-bbbbbbbbbbbb.snap"
    store.objects |= {forged: WHOLE, f"{forged}{SUFFIX}": store.objects[f"{new}{SUFFIX}"], "raft/vault/readme": b""}
    found = list(entries(store, "raft/", VERIFIERS))
    assert [each.whole for each in found] == [False, False, True, True]
    assert found[0].why == "the manifest is of another snapshot"
    assert found[1].why == "no manifest: the upload was not completed"
    assert [each.key for each in found[2:]] == [new, old]
    assert newest(store, "raft/", VERIFIERS) == found[2]
    assert [each.key for each in entries(store, "raft/", VERIFIERS, until=NOW - dt.timedelta(minutes=1))] == [old]
    assert newest(store, "raft/", [signer().verifier()]) is None


@pytest.mark.parametrize("lie", ["content", "manifest", "encryption", "lock"])
def test_corruption_by_the_store_is_detected(lie: str) -> None:
    """Even moto takes a wrong checksum: what counts is what comes back, and how it is kept."""
    store = MemoryStore()
    key = put(MemoryStore())
    if lie == "content":
        store.changes[key] = WHOLE[:-9] + b"x" + WHOLE[-8:]
    if lie == "manifest":
        store.changes[f"{key}{SUFFIX}"] = manifests.sign(replace(MANIFEST, taken_by="x"), [KEY])
    if lie == "encryption":
        store.encryption = "AES256"
    store.forgets_locks = lie == "lock"
    with pytest.raises(SnapshotError) as caught:
        put(store)
    assert caught.value.code == MANIFEST_MISMATCH


def test_an_interrupted_upload_is_complete_or_ignored() -> None:
    """After each kill the list shows a whole one or none, and the same again gives a whole one."""
    calm = MemoryStore()
    put(calm)
    for number in range(1, calm.calls + 1):
        store = MemoryStore()
        store.kill_at = number
        with pytest.raises(Killed):
            put(store)
        assert all(each.whole or "not completed" in each.why for each in entries(store, "raft/", VERIFIERS))
        key = put(store)
        assert [each.key for each in entries(store, "raft/", VERIFIERS) if each.whole] == [key]


def entry(days: float, *, whole: bool = True) -> Entry:
    at = NOW - dt.timedelta(days=days)
    return Entry(f"k{days:g}", 1, at, lambda: (replace(MANIFEST, taken_at=at), "") if whole else (None, "broken"))


def test_the_newest_whole_ones_are_kept_whatever_their_age() -> None:
    """A job that stopped 100 days ago still has its last three whole snapshots; broken ones do not count."""
    found = [entry(100, whole=False), entry(101), entry(102, whole=False), entry(103), entry(104), entry(105)]
    assert [each.key for each in find_expired(found, NOW, 35)] == ["k100", "k102", "k105"]
    assert find_expired([entry(day) for day in range(35)], NOW, 35) == []
    assert [each.key for each in find_expired([entry(day) for day in range(38)], NOW, 35)] == ["k36", "k37"]


class CountingStore(MemoryStore):
    """Counts the objects that are read."""

    gets = 0

    def get(self, key: str) -> Iterator[bytes]:
        self.gets += 1
        return super().get(key)


def test_only_the_manifests_that_decide_are_read() -> None:
    """None while nothing is old, else until three are valid; one for the newest. A name without a date is ignored."""
    store = CountingStore()
    keys = [put(store, at=NOW - dt.timedelta(days=age)) for age in range(12)]
    store.objects["raft/vault/20269999T000000Z-000000000099-aaaaaaaaaaaa.snap"] = b"x"
    store.objects[f"{keys[1]}{SUFFIX}"] = b"damaged"
    for keep_days, expired, gets in ((35, [], 0), (9, keys[10:], 4), (0, [keys[1], *keys[4:]], 4)):
        store.gets = 0
        found = find_expired(entries(store, "raft/", VERIFIERS), NOW, keep_days)
        assert ([each.key for each in found], store.gets) == (expired, gets)
    for name, key in (("newest", keys[0]), (keys[5], keys[5]), (f"{store.name}/{keys[5]}", keys[5])):
        store.gets = 0
        chosen = find_entry(store, "raft/", name, VERIFIERS)
        assert chosen is not None
        assert (chosen.key, chosen.whole, chosen.why, store.gets) == (key, True, "", 1)


def test_what_is_locked_stays_and_a_killed_prune_is_finished_by_the_next() -> None:
    """Locked snapshots are skipped; after a kill at any operation, the next run deletes the rest."""
    for kill_at in range(1, 9):
        store = MemoryStore(NOW + dt.timedelta(days=40))
        for age in range(5):
            put(store, at=NOW - dt.timedelta(days=age), lock_days=100 if age == 4 else 30)
        store.calls, store.kill_at = 0, kill_at

        def run(store: MemoryStore = store) -> tuple[list[str], list[str]]:
            return prune(store, find_expired(entries(store, "raft/", VERIFIERS), store.now, 35))

        try:
            run()
        except Killed:
            _, locked = run()
            assert len(locked) == 1
        assert sum(each.whole for each in entries(store, "raft/", VERIFIERS)) == 4
        assert not [
            key for key in store.objects if key.endswith(SUFFIX) and key.removesuffix(SUFFIX) not in store.objects
        ]
