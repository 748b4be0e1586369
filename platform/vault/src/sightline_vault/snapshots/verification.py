"""Checks a snapshot without Vault."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from pathlib import Path

from sightline_core.diagnostics import Diagnostic
from sightline_vault.snapshots.archive import PIECE
from sightline_vault.snapshots.errors import SnapshotError
from sightline_vault.snapshots.manifest import Manifest, compare
from sightline_vault.snapshots.raft_archive import ReadResult, read
from sightline_vault.snapshots.sealed_data import Kms, check_sealed


@dataclass(frozen=True, slots=True)
class VerificationResult:
    """The result of the checks; `key` is the ARN of the KMS key of the seal, if the sealed checksums were decrypted."""

    reading: ReadResult
    findings: tuple[Diagnostic, ...]
    key: str = ""

    @property
    def ok(self) -> bool:
        """Whether there are no findings."""
        return not self.findings


def check(
    pieces: Iterable[bytes], where: str, manifest: Manifest | None = None, kms: Kms | None = None
) -> VerificationResult:
    """Read and check a snapshot; with its manifest and its sealed checksums, if `manifest` and `kms` are given.

    Raises:
        SightlineError: KMS does not respond, or the snapshot cannot be read.
    """
    return check_reading(read(pieces), where, manifest, kms)


def check_reading(
    reading: ReadResult, where: str, manifest: Manifest | None = None, kms: Kms | None = None
) -> VerificationResult:
    """Check a snapshot that was read; see `check`."""
    errors: list[SnapshotError] = []
    key = ""
    if reading.fault is not None:
        errors.append(reading.fault)
    try:
        if manifest is not None:
            compare(manifest, reading.sha256, reading.size)
    except SnapshotError as error:
        errors.append(error)
    try:
        if reading.whole is not None and kms is not None:
            key = check_sealed(reading.whole, kms)
    except SnapshotError as error:
        errors.append(error)
    return VerificationResult(reading, tuple(error.finding(where) for error in errors), key)


def read_pieces(path: Path) -> Iterator[bytes]:
    """Yield the content of a file.

    Raises:
        OSError: The file cannot be read.
    """
    with path.open("rb") as file:
        while piece := file.read(PIECE):
            yield piece
