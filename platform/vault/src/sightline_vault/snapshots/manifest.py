"""The metadata of a snapshot: its cluster, time and author, signed as an in-toto statement.

The subject of the statement is the SHA-256 of the file, so a manifest is valid for one snapshot only. No other checksum
covers the whole file: gzip has none for its header.
"""

import datetime as dt
from collections.abc import Mapping, Sequence
from dataclasses import asdict, dataclass, fields
from typing import TYPE_CHECKING, Any

from sightline_signing import dsse, intoto
from sightline_vault.snapshots.errors import MANIFEST_MISMATCH, UNTRUSTED_MANIFEST, SnapshotError

if TYPE_CHECKING:
    from sightline_signing.signer import Signer, Verifier

PREDICATE = "https://sightline.dev/vault-snapshot/v1"
SUFFIX = ".manifest.json"


@dataclass(frozen=True, slots=True)
class Canary:
    """A secret that was written right before the snapshot: its path, and the SHA-256 of its value."""

    path: str
    sha256: str


@dataclass(frozen=True, slots=True)
class Manifest:
    """The metadata of a snapshot.

    `sha256` and `size` are of the file; `index` and `term` are of Raft; `taken_at` is the start time, in UTC and whole
    seconds; `taken_from` is the leader's address; `kms_key` is the ARN of the seal's key, empty if the sealed
    checksums were not decrypted.
    """

    sha256: str
    size: int
    cluster_id: str
    cluster_name: str
    vault_version: str
    index: int
    term: int
    taken_at: dt.datetime
    taken_by: str
    taken_from: str
    kms_key: str
    canary: Canary | None = None

    @property
    def name(self) -> str:
        """The file name, which starts with the time."""
        return f"{self.taken_at:%Y%m%dT%H%M%SZ}-{self.index:012d}-{self.sha256[:12]}.snap"

    def plain(self) -> dict[str, Any]:
        """Return the manifest as JSON values."""
        return {**asdict(self), "taken_at": self.taken_at.isoformat()}


def sign(manifest: Manifest, signers: Sequence[Signer]) -> bytes:
    """Return the signed manifest.

    Raises:
        SightlineError: A key cannot be used.
    """
    subject = intoto.Subject(manifest.name, {"sha256": manifest.sha256})
    return intoto.attest(intoto.Statement((subject,), PREDICATE, manifest.plain()), signers).dump()


def read(content: bytes, verifiers: Sequence[Verifier], where: str) -> Manifest:
    """Return the manifest of an envelope that is signed with one of these keys.

    Raises:
        SnapshotError: The signature or the manifest is invalid.
    """
    try:
        statement = intoto.verified(content, verifiers, predicate_type=PREDICATE, where=where)
        manifest = _parse(statement.predicate)
    except dsse.VerificationError as error:
        raise SnapshotError(UNTRUSTED_MANIFEST, f"untrusted manifest: {error.message}", error.why) from error
    except (KeyError, TypeError, ValueError) as error:
        raise SnapshotError(UNTRUSTED_MANIFEST, "incomplete manifest", str(error)) from error
    if [subject.digest.get("sha256") for subject in statement.subjects] != [manifest.sha256]:
        raise SnapshotError(UNTRUSTED_MANIFEST, "the manifest does not match its file name")
    return manifest


def compare(manifest: Manifest, sha256: str, size: int) -> None:
    """Compare a file with its manifest.

    Raises:
        SnapshotError: The size or the checksum differs.
    """
    if size != manifest.size:
        raise SnapshotError(MANIFEST_MISMATCH, f"the file has {size} bytes, but {manifest.size} in the manifest")
    if sha256 != manifest.sha256:
        note = f"{sha256}, not {manifest.sha256}"
        raise SnapshotError(MANIFEST_MISMATCH, "the checksum of the file does not match the manifest", note)


def _parse(predicate: Mapping[str, Any]) -> Manifest:
    values = {field.name: predicate[field.name] for field in fields(Manifest) if field.name != "canary"}
    numbers = {"size", "index", "term"}
    if not all(isinstance(value, int if name in numbers else str) for name, value in values.items()):
        raise ValueError("a value has the wrong type")
    canary = predicate.get("canary")
    values["taken_at"] = dt.datetime.fromisoformat(values["taken_at"])
    if values["taken_at"].tzinfo is None:
        raise ValueError("missing time zone")
    return Manifest(**values, canary=Canary(str(canary["path"]), str(canary["sha256"])) if canary else None)
