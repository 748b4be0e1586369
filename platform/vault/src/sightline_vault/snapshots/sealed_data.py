"""Decrypts data that Vault has sealed with AWS KMS: a protobuf `BlobInfo`, encrypted by AES-GCM with a wrapped key.

Format: `github.com.hashicorp.go.kms.wrapping.v2.types.proto` of <https://github.com/hashicorp/go-kms-wrapping> (fields
1 ciphertext, 2 iv, 5 key_info; of that 1 mechanism, 3 key_id, 5 wrapped_key) and its `wrappers/awskms`. OpenBao uses
the same. Protobuf's wire format: <https://protobuf.dev/programming-guides/encoding>.
"""

from collections.abc import Iterator
from dataclasses import dataclass
from typing import Protocol

from sightline_vault.snapshots.errors import SEALED_CHECKSUM, SnapshotError
from sightline_vault.snapshots.raft_archive import SEALED, ValidSnapshot, parse_checksums

ENVELOPE = 1
"""`AwsKmsEnvelopeAesGcmEncrypt`."""
_VARINT, _FIXED64, _BYTES, _FIXED32 = 0, 1, 2, 5
MAX_VARINT_BYTES = 10


class KmsDecryptError(Exception):
    """KMS cannot decrypt the data: it is invalid, or was encrypted with another key."""


class Kms(Protocol):
    """Decrypts data."""

    def decrypt(self, ciphertext: bytes) -> bytes:
        """Return the plaintext.

        Raises:
            KmsDecryptError: The data is invalid, or was encrypted with another key.
            SightlineError: KMS does not respond, or the key is disabled.
        """


@dataclass(frozen=True, slots=True)
class Blob:
    """A sealed value; `key` is the ARN of the KMS key according to the value itself, so it is not verified."""

    ciphertext: bytes
    iv: bytes
    key: str
    wrapped: bytes


def read_blob(content: bytes) -> Blob:
    """Parse a sealed value.

    Raises:
        SnapshotError: The value is invalid, or was not sealed with AWS KMS.
    """
    try:
        outer = dict(fields(content))
        inner = dict(fields(_bytes(outer, 5)))
        blob = Blob(_bytes(outer, 1), _bytes(outer, 2), _bytes(inner, 3).decode(), _bytes(inner, 5))
    except ValueError as error:
        raise _seal_error("invalid sealed checksum", str(error)) from error
    if inner.get(1) != ENVELOPE:
        raise _seal_error("the sealed checksum is not from AWS KMS")
    return blob


def open_blob(blob: Blob, kms: Kms) -> bytes:
    """Return the decrypted value.

    Raises:
        SnapshotError: KMS cannot decrypt the value, or it was modified.
        SightlineError: KMS does not respond.
    """
    from cryptography.exceptions import InvalidTag
    from cryptography.hazmat.primitives.ciphers.aead import AESGCM

    try:
        return AESGCM(kms.decrypt(blob.wrapped)).decrypt(blob.iv, blob.ciphertext, None)
    except KmsDecryptError as error:
        raise _seal_error("KMS cannot decrypt the sealed checksum", str(error)) from error
    except (InvalidTag, ValueError) as error:
        raise _seal_error("the sealed checksum was modified", str(error)) from error


def check_sealed(whole: ValidSnapshot, kms: Kms) -> str:
    """Compare the sealed checksums with the plain ones; return the ARN of the KMS key.

    Raises:
        SnapshotError: They differ, or cannot be decrypted.
        SightlineError: KMS does not respond.
    """
    blob = read_blob(whole.sealed)
    if parse_checksums(open_blob(blob, kms), SEALED) != dict(whole.sums):
        raise _seal_error(f"`{SEALED}` is of another snapshot than `{SEALED.removesuffix('.sealed')}`")
    return blob.key


def varint(data: bytes, at: int) -> tuple[int, int]:
    """Return a number of protobuf, and the position after it.

    Raises:
        ValueError: The number is truncated.
    """
    value = 0
    for shift, byte in enumerate(data[at : at + MAX_VARINT_BYTES]):
        value |= (byte & 0x7F) << (7 * shift)
        if byte < 0x80:
            return value, at + shift + 1
    raise ValueError("truncated number")


def fields(message: bytes) -> Iterator[tuple[int, int | bytes]]:
    """Yield the number and value of each field of a protobuf message; values of a fixed size are bytes.

    Raises:
        ValueError: The message is invalid.
    """
    at = 0
    while at < len(message):
        tag, at = varint(message, at)
        number, kind = tag >> 3, tag & 7
        if kind == _VARINT:
            value, at = varint(message, at)
            yield number, value
            continue
        if kind == _BYTES:
            size, at = varint(message, at)
        elif kind in {_FIXED64, _FIXED32}:
            size = 8 if kind == _FIXED64 else 4
        else:
            raise ValueError(f"unknown wire type {kind}")
        if at + size > len(message):
            raise ValueError("truncated field")
        yield number, message[at : at + size]
        at += size


def _bytes(values: dict[int, int | bytes], number: int) -> bytes:
    value = values.get(number)
    if not isinstance(value, bytes) or not value:
        raise ValueError(f"missing field {number}")
    return value


def _seal_error(message: str, note: str = "") -> SnapshotError:
    return SnapshotError(SEALED_CHECKSUM, message, note)
