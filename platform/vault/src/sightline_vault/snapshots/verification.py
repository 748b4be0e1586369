"""Checks a snapshot without Vault."""

from __future__ import annotations

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from sightline_core.diagnostics import Diagnostic
from sightline_vault.snapshots.archive import PIECE
from sightline_vault.snapshots.errors import SnapshotError
from sightline_vault.snapshots.manifest import Manifest, compare
from sightline_vault.snapshots.sealed_data import Kms, check_sealed
from sightline_vault.snapshots.structure import Reading, read


@dataclass(frozen=True, slots=True)
class Checked:
    """The result of the checks; `key` is the ARN of the KMS key of the seal, if the sealed checksums were decrypted."""

    reading: Reading
    findings: tuple[Diagnostic, ...]
    key: str = ""

    @property
    def ok(self) -> bool:
        """Whether there are no findings."""
        return not self.findings


def check(pieces: Iterable[bytes], where: str, manifest: Manifest | None = None, kms: Kms | None = None) -> Checked:
    """Read and check a snapshot; with its manifest and its sealed checksums, if `manifest` and `kms` are given.

    Raises:
        SightlineError: KMS does not respond, or the snapshot cannot be read.
    """
    return check_reading(read(pieces), where, manifest, kms)


def check_reading(reading: Reading, where: str, manifest: Manifest | None = None, kms: Kms | None = None) -> Checked:
    """Check a snapshot that was read; see `check`."""
    faults: list[SnapshotError] = []
    key = ""
    if reading.fault is not None:
        faults.append(reading.fault)
    try:
        if manifest is not None:
            compare(manifest, reading.sha256, reading.size)
    except SnapshotError as error:
        faults.append(error)
    try:
        if reading.whole is not None and kms is not None:
            key = check_sealed(reading.whole, kms)
    except SnapshotError as error:
        faults.append(error)
    return Checked(reading, tuple(fault.finding(where) for fault in faults), key)


def read_pieces(path: Path) -> Iterator[bytes]:
    """Yield the content of a file.

    Raises:
        OSError: The file cannot be read.
    """
    with path.open("rb") as file:
        while piece := file.read(PIECE):
            yield piece
