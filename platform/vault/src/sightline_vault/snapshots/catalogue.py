"""The snapshots in a store, with their signed manifests: lists, uploads and deletes them.

A snapshot is written, and read back to verify it, before its manifest. So one without a manifest is incomplete.
"""

import datetime as dt
import io
import re
from collections.abc import Callable, Iterable, Iterator, Sequence
from contextlib import suppress
from dataclasses import dataclass, field
from functools import cached_property, partial
from itertools import islice
from typing import TYPE_CHECKING, BinaryIO

from sightline_signing import dsse
from sightline_vault.snapshots import manifest as manifests
from sightline_vault.snapshots.errors import MANIFEST_MISMATCH, SnapshotError
from sightline_vault.snapshots.manifest import SUFFIX, Manifest
from sightline_vault.snapshots.store import LockedError, ObjectExistsError, Store
from sightline_vault.snapshots.verification import check

if TYPE_CHECKING:
    from sightline_signing.signer import Verifier

NEWEST = "newest"
MIN_SNAPSHOTS = 3
"""Number of valid snapshots to keep whatever their age, so that a stopped job does not cost all backups."""
MAX_MANIFEST_BYTES = 64 * 1024
_NAME = re.compile(r"(\d{8}T\d{6}Z)-(\d{12,})-([0-9a-f]{12})\.snap")


@dataclass(frozen=True)
class Entry:
    """A snapshot in the store, by its name. Its manifest is fetched once, when one of the properties needs it.

    `fetch` returns the trusted manifest, if any, and the reason why the snapshot cannot be restored, if any.
    """

    key: str
    size: int
    taken_at: dt.datetime
    fetch: Callable[[], tuple[Manifest | None, str]] = field(compare=False, repr=False)

    @cached_property
    def _fetched(self) -> tuple[Manifest | None, str]:
        return self.fetch()

    @property
    def manifest(self) -> Manifest | None:
        """The manifest, if it is trusted."""
        return self._fetched[0]

    @property
    def why(self) -> str:
        """The reason why it cannot be restored, empty if it can."""
        return self._fetched[1]

    @property
    def whole(self) -> bool:
        """Whether it has a trusted manifest and the size in it."""
        return self.manifest is not None and not self.why


def key_of(prefix: str, manifest: Manifest) -> str:
    """Return the key of a snapshot in the store."""
    return f"{prefix}{manifest.cluster_name}/{manifest.name}"


def entries(
    store: Store,
    prefix: str,
    verifiers: Sequence[Verifier],
    *,
    since: dt.datetime | None = None,
    until: dt.datetime | None = None,
) -> Iterator[Entry]:
    """Yield the snapshots with a prefix, newest first, by their names alone.

    Raises:
        SightlineError: The store cannot be read.
    """
    sizes = {item.key: item.size for item in store.list(prefix)}
    snapshots = []
    for key in sizes:
        match = _NAME.fullmatch(key.rpartition("/")[2])
        if match is None:
            continue
        # Digits that are no date are not the name of a snapshot.
        with suppress(ValueError):
            at = dt.datetime.fromisoformat(match[1])
            if (since is None or at >= since) and (until is None or at <= until):
                snapshots.append((at, key))
    for at, key in sorted(snapshots, reverse=True):
        yield Entry(key, sizes[key], at, partial(_fetch_manifest, store, key, sizes, verifiers))


def newest(store: Store, prefix: str, verifiers: Sequence[Verifier]) -> Entry | None:
    """Return the newest snapshot that can be restored."""
    return next((entry for entry in entries(store, prefix, verifiers) if entry.whole), None)


def find_entry(store: Store, prefix: str, name: str, verifiers: Sequence[Verifier]) -> Entry | None:
    """Return the snapshot with a key or a URL (`s3://BUCKET/KEY`), or the newest one for `newest`."""
    if name == NEWEST:
        return newest(store, prefix, verifiers)
    key = name.removeprefix(f"{store.name}/")
    return next((entry for entry in entries(store, key, verifiers) if entry.key == key), None)


def _fetch_manifest(
    store: Store, key: str, sizes: dict[str, int], verifiers: Sequence[Verifier]
) -> tuple[Manifest | None, str]:
    where = f"{key}{SUFFIX}"
    if where not in sizes:
        return None, "no manifest: the upload was not completed"
    if sizes[where] > MAX_MANIFEST_BYTES:
        return None, "the manifest is too long"
    try:
        manifest = manifests.read(b"".join(store.get(where)), verifiers, f"{store.name}/{where}")
    except SnapshotError as error:
        return None, error.message
    if key.rpartition("/")[2] != manifest.name:
        return manifest, "the manifest is of another snapshot"
    if sizes[key] != manifest.size:
        return manifest, f"{sizes[key]} bytes, but {manifest.size} in the manifest"
    return manifest, ""


def upload_snapshot(
    store: Store, prefix: str, content: BinaryIO, *, manifest: Manifest, signed: bytes, lock_days: int
) -> str:
    """Store a snapshot, and return its key. An interrupted upload is completed by the next call.

    Raises:
        SnapshotError: The stored snapshot differs, is not encrypted, or is not locked.
        SightlineError: The store cannot be read or written.
    """
    key = key_of(prefix, manifest)
    until = manifest.taken_at + dt.timedelta(days=lock_days) if lock_days else None
    content.seek(0)
    _put(store, key, content, until)
    stored = check(store.get(key), f"{store.name}/{key}", manifest)
    if not stored.ok:
        raise SnapshotError(MANIFEST_MISMATCH, f"the stored snapshot is corrupt: {stored.findings[0].message}")
    _check_protection(store, key, until)
    where = f"{key}{SUFFIX}"
    _put(store, where, io.BytesIO(signed), until)
    stored_manifest = dsse.load(b"".join(store.get(where)), where)
    # Only the payload is compared: P-256 signatures differ each time, and this may be the manifest of an earlier run.
    if stored_manifest.payload != dsse.load(signed, where).payload:
        raise SnapshotError(MANIFEST_MISMATCH, "the stored manifest is corrupt", f"{store.name}/{where}")
    return key


def _put(store: Store, key: str, content: BinaryIO, until: dt.datetime | None) -> None:
    # An earlier run may have written it: the key contains the checksum, and the caller verifies the content.
    with suppress(ObjectExistsError):
        store.put(key, content, until)


def _check_protection(store: Store, key: str, until: dt.datetime | None) -> None:
    stat = store.stat(key)
    if stat is None or stat.encryption != "aws:kms":
        raise SnapshotError(MANIFEST_MISMATCH, "the stored snapshot is not encrypted with KMS", f"{store.name}/{key}")
    if until is not None and (stat.locked_until is None or stat.locked_until < until - dt.timedelta(seconds=1)):
        raise SnapshotError(MANIFEST_MISMATCH, "the stored snapshot is not locked", f"{store.name}/{key}")


def find_expired(
    snapshots: Iterable[Entry], now: dt.datetime, keep_days: int, keep: int = MIN_SNAPSHOTS
) -> list[Entry]:
    """Return the old snapshots, except for the newest valid ones. `snapshots` are sorted, newest first.

    Their age is in their names. Manifests are read only if one is old, and only until `keep` valid ones are found.
    """
    listed = list(snapshots)
    old = [entry for entry in listed if entry.taken_at < now - dt.timedelta(days=keep_days)]
    kept = list(islice((entry for entry in listed if entry.whole), keep)) if old else []
    return [entry for entry in old if entry not in kept]


def prune(store: Store, old: Iterable[Entry]) -> tuple[list[str], list[str]]:
    """Delete snapshots, and return the deleted keys and the locked ones.

    The manifest is deleted first: if the run is interrupted, the snapshot counts as incomplete, and the next run
    deletes it.

    Raises:
        SightlineError: The store cannot delete an object for another reason than its lock.
    """
    deleted, locked = [], []
    for entry in old:
        try:
            store.delete(f"{entry.key}{SUFFIX}")
            store.delete(entry.key)
        except LockedError:
            locked.append(entry.key)
        else:
            deleted.append(entry.key)
    return deleted, locked
