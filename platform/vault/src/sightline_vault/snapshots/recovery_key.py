"""Reads the recovery key from a snapshot, so that a drill gets a root token of its temporary server.

The drill's pod has no Vault credentials. It needs none: the entry `core/recovery-key` is encrypted with the KMS key
only (Vault's `seal_util.go`, `SealWrapRecoveryKey`), and `sys/generate-root` accepts it. The entries of a snapshot are
protobuf messages `StorageEntry` (1 key, 2 value) with a length prefix (`physical/raft/fsm.go`, `writeTo`).
"""

import base64
from collections.abc import Iterator

from sightline_vault.snapshots.errors import NOT_RESTORED, SnapshotError
from sightline_vault.snapshots.sealed_data import MAX_VARINT_BYTES, Kms, fields, open_blob, read_blob, varint

ENTRY = b"core/recovery-key"
_MAX_ENTRY_BYTES = 16 * 2**20
"""Longer entries are invalid: Raft's `max_entry_size` is 1 MiB by default."""


class RecoveryKey:
    """Finds the recovery key while a snapshot is read: pass `find` to `structure.read`."""

    def __init__(self) -> None:
        self._sealed = b""

    def find(self, state: Iterator[bytes]) -> None:
        """Read entries until the key is found or an entry is invalid."""
        for entry in entries(state):
            values = dict(fields(entry)) if entry.startswith(b"\x0a" + bytes([len(ENTRY)]) + ENTRY) else {}
            if isinstance(value := values.get(2), bytes):
                self._sealed = value
                return

    def open(self, kms: Kms) -> bytes:
        """Return the decrypted key.

        Raises:
            SnapshotError: The snapshot has no recovery key, or KMS cannot decrypt it.
            SightlineError: KMS does not respond.
        """
        if not self._sealed:
            raise SnapshotError(NOT_RESTORED, "no recovery key in the snapshot: the seal is not KMS")
        return open_blob(read_blob(self._sealed), kms)


def entries(state: Iterator[bytes]) -> Iterator[bytes]:
    """Yield the entries of `state.bin`, with one at a time in memory."""
    waiting = b""
    for piece in state:
        waiting += piece
        at = 0
        while len(waiting) - at >= MAX_VARINT_BYTES:
            try:
                size, begin = varint(waiting, at)
            except ValueError:
                return
            if size > _MAX_ENTRY_BYTES:
                return
            if begin + size > len(waiting):
                break
            yield waiting[begin : begin + size]
            at = begin + size
        waiting = waiting[at:]


def shares(key: bytes, count: int) -> list[str]:
    """Return `count` shares, in hexadecimal, from which Vault's `shamir.Combine` computes the key.

    A share has the value of a polynomial for each byte, and its x coordinate. Here the polynomials are constant, so
    each share has the key itself.
    """
    if count == 1:
        return [key.hex()]
    return [(key + bytes([point])).hex() for point in range(1, count + 1)]


def decode_token(encoded: str, otp: str) -> str:
    """Return the token in a response of `sys/generate-root`, which is encoded with a one-time pad."""
    data = base64.b64decode(encoded + "=" * (-len(encoded) % 4))
    return bytes(one ^ other for one, other in zip(data, otp.encode(), strict=True)).decode()
