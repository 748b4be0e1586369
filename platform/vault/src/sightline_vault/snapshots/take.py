"""Takes a snapshot from the leader into a file.

If the server loses leadership meanwhile, its snapshot may be truncated, have no sealed checksums
(hashicorp/vault#12168), or be outdated. So each snapshot is verified while it is received, and taken again if the
server was not the leader all the time.
"""

import datetime as dt
import hashlib
import os
import secrets
import shutil
import tempfile
import time
from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any, BinaryIO

import rfc8785

from sightline_core.errors import SightlineError
from sightline_core.http_client.retry_policy import RetryPolicy, no_jitter
from sightline_vault.snapshots.cluster_api import (
    InterruptedStreamError,
    ServerStatus,
    VaultSource,
    find_leader,
    find_leader_at,
)
from sightline_vault.snapshots.manifest import Canary, Manifest
from sightline_vault.snapshots.raft_archive import read
from sightline_vault.snapshots.sealed_data import Kms
from sightline_vault.snapshots.verification import check_reading

EVERY_SECOND = RetryPolicy(attempts=30, first_s=1.0, longest_s=1.0, random=no_jitter)
"""The default retry policy: with Vault's defaults, an election takes up to 30 seconds."""


@dataclass(slots=True)
class Job:
    """The parameters: `by` is the author in the manifest, `canary` the path of the secret to write before.

    `find_conflict` returns the foreign object that the canary would overwrite. The canary is then not written.
    Without `kms`, the sealed checksums must exist, but are not decrypted.
    """

    source: VaultSource
    kms: Kms | None
    by: str
    now: Callable[[], dt.datetime]
    canary: str = ""
    retry: RetryPolicy = EVERY_SECOND
    sleep: Callable[[float], None] = time.sleep
    tell: Callable[[str], None] = lambda _text: None
    find_conflict: Callable[[], str] = lambda: ""


@dataclass(slots=True)
class TakenSnapshot:
    """A valid snapshot: its file, open for reading, its manifest, and the errors of earlier attempts."""

    file: BinaryIO
    manifest: Manifest
    tries: tuple[str, ...]


def take(job: Job, folder: Path) -> TakenSnapshot:
    """Take a snapshot into an unnamed file in a folder. The caller must close it.

    Raises:
        SightlineError: All attempts failed.
        OSError: The folder cannot be written.
    """
    tries: list[str] = []
    for attempt in range(job.retry.attempts):
        if attempt:
            job.sleep(job.retry.backoff(attempt))
        leader = find_leader(job.source)
        if leader is None:
            tries.append("no leader")
            continue
        file = open_unnamed_file(folder)
        try:
            manifest = _take_once(job, leader, file)
        except InterruptedStreamError as error:
            file.close()
            tries.append(str(error))
            job.tell(f"{error}; trying again")
            continue
        except BaseException:
            file.close()
            raise
        return TakenSnapshot(file, manifest, tuple(tries))
    raise SightlineError(
        "cannot take a valid snapshot",
        where=", ".join(job.source.addresses),
        why=f"{len(tries)} attempts; last error: {tries[-1] if tries else 'none'}",
        help="see `sightline vault status`",
    )


def _take_once(job: Job, leader: ServerStatus, file: BinaryIO) -> Manifest:
    canary = _write_canary(job)
    # Before the request: later writes may be missing in the snapshot.
    at = job.now().replace(microsecond=0)
    reading = read(job.source.stream(leader.address), copy=file)
    os.fsync(file.fileno())
    checked = check_reading(reading, leader.address, kms=job.kms)
    if reading.whole is None or not checked.ok:
        raise InterruptedStreamError(f"invalid snapshot from {leader.address}: {checked.findings[0].message}")
    current = find_leader_at(job.source, leader.address)
    if current is None or (current.cluster_id, current.since) != (leader.cluster_id, leader.since):
        raise InterruptedStreamError(f"{leader.address} lost leadership meanwhile")
    meta = reading.whole.meta
    return Manifest(
        sha256=reading.sha256,
        size=reading.size,
        cluster_id=leader.cluster_id,
        cluster_name=leader.cluster_name,
        vault_version=leader.version,
        index=meta.index,
        term=meta.term,
        taken_at=at,
        taken_by=job.by,
        taken_from=leader.address,
        kms_key=checked.key,
        canary=canary,
    )


def _write_canary(job: Job) -> Canary | None:
    """Write a secret that proves the age of the snapshot; return None if that is off or fails."""
    if not job.canary:
        return None
    if conflict := job.find_conflict():
        job.tell(
            f"warning: no canary, as Sightline did not create {conflict}: drills of this snapshot will fail; "
            "set `snapshots.canary` to an unused path"
        )
        return None
    value = {"nonce": secrets.token_hex(16), "written_at": job.now().isoformat()}
    if not job.source.write_canary(job.canary, value):
        job.tell(f"warning: cannot write the canary at {job.canary}: drills of this snapshot will fail")
        return None
    return Canary(job.canary, hash_canary(value))


def hash_canary(value: Mapping[str, Any]) -> str:
    """Return the digest of a canary's value for the manifest."""
    return hashlib.sha256(rfc8785.dumps(dict(value))).hexdigest()


def open_unnamed_file(folder: Path) -> BinaryIO:
    """Open a file without a name that only its owner can read. If the process is killed, the kernel deletes it.

    `tempfile.TemporaryFile` uses O_EXCL, so its files cannot get a name later.

    Raises:
        OSError: The folder cannot be written.
    """
    # Only Linux has the flag, and not on every file system: NFS lacks it.
    if hasattr(os, "O_TMPFILE"):
        with suppress(OSError):
            return os.fdopen(os.open(folder, os.O_TMPFILE | os.O_RDWR | os.O_CLOEXEC, 0o600), "w+b")
    descriptor, name = tempfile.mkstemp(dir=folder)
    Path(name).unlink()
    return os.fdopen(descriptor, "w+b")


def link_file(file: BinaryIO, path: Path) -> None:
    """Give the complete file a name. Without O_TMPFILE or /proc, a private copy of it gets the name.

    Raises:
        FileExistsError: The path exists; it is not changed.
        OSError: The path cannot be written.
    """
    file.flush()
    try:
        _link_descriptor(file, path)
    except FileExistsError:
        raise
    except OSError:
        with tempfile.NamedTemporaryFile(dir=path.parent, prefix=f".{path.name}.", suffix=".tmp") as copy:
            file.seek(0)
            shutil.copyfileobj(file, copy)
            copy.flush()
            os.fsync(copy.fileno())
            os.link(copy.name, path)


def _link_descriptor(file: BinaryIO, path: Path) -> None:
    # With a directory descriptor, Python calls linkat(2). link(2) does not follow the symbolic links in this folder.
    descriptors = os.open("/proc/self/fd", os.O_RDONLY | os.O_DIRECTORY)
    try:
        os.link(str(file.fileno()), path, src_dir_fd=descriptors, follow_symlinks=True)
    finally:
        os.close(descriptors)
