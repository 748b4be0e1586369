"""A scope's state as small values of a key-value store: a journal of messages, and snapshots in pieces."""

from collections.abc import Callable, Iterable, Iterator
from hashlib import sha256
from itertools import count, takewhile
from typing import Protocol

import msgspec

from sightline_core.errors import SightlineError
from sightline_secops.kafka.messages import MAX_BYTES, Message, Setup, decode, encode

START_AGAIN = "to learn again from what the topics still hold, use a new --kafka-group"
_VERSION = 1
_DIGEST_BYTES = 16


class Transaction(Protocol):
    """The part of Quix Streams' `State` that is used."""

    def get_bytes(self, key: bytes) -> bytes | None:
        """Return a value."""

    def set_bytes(self, key: bytes, value: bytes) -> None:
        """Replace a value."""

    def delete(self, key: bytes) -> object:
        """Delete a value."""


class Head(msgspec.Struct):
    """The journal's length, the Kafka offset of its last message, and how many steps of the scorer were reported."""

    version: int = _VERSION
    length: int = 0
    offset: int = -1
    steps: int = 0


class Store:
    """Reads and writes in the current `transaction`. It raises a `SightlineError` if the state cannot be used.

    `setup` is written with the first message, as nothing may be committed without an offset; then it is empty.
    """

    def __init__(self, transaction: Callable[[], Transaction], setup: Setup) -> None:
        self._transaction, self.setup = transaction, encode(setup)
        saved = transaction().get_bytes(b"head")
        self.head = msgspec.msgpack.decode(saved, type=Head) if saved else Head()
        if self.head.version != _VERSION:
            raise SightlineError("the state in Kafka was written by a newer version", help=f"upgrade, or {START_AGAIN}")

    def append(self, message: bytes, offset: int) -> None:
        """Add a message to the journal."""
        for value in filter(None, (self.setup, message)):
            self._transaction().set_bytes(b"journal/%d" % self.head.length, value)
            self.head.length += 1
        self.head.offset, self.setup = offset, b""
        self.save_head()

    def save_head(self) -> None:
        """Write `head`."""
        self._transaction().set_bytes(b"head", encode(self.head))

    def read_message(self, number: int) -> Message:
        """Return a message of the journal."""
        message: Message = decode(self._require(b"journal/%d" % number))
        return message

    def delete_messages(self, numbers: Iterable[int]) -> None:
        """Delete messages that a snapshot includes."""
        for number in numbers:
            self._transaction().delete(b"journal/%d" % number)

    def read_snapshot(self, name: bytes) -> bytes:
        """Return the joined pieces; nothing if there is no such snapshot."""
        return b"".join(self._require(name + digest) for digest in self._read_index(name))

    def write_snapshot(self, name: bytes, pieces: Iterable[bytes]) -> None:
        """Replace a snapshot. A piece's key is its digest, so only those that have changed are written."""
        transaction, before, digests = self._transaction(), set(self._read_index(name)), []
        for part in (part for piece in pieces for part in _split(piece, MAX_BYTES)):
            digests.append(digest := sha256(part).digest()[:_DIGEST_BYTES])
            if digest not in before:
                transaction.set_bytes(name + digest, part)
        for digest in before.difference(digests):
            transaction.delete(name + digest)
        for number, page in enumerate([*_split(b"".join(digests), MAX_BYTES), b""]):
            transaction.set_bytes(b"%s/%d" % (name, number), page)

    def _read_index(self, name: bytes) -> Iterator[bytes]:
        pages = (self._transaction().get_bytes(b"%s/%d" % (name, number)) or b"" for number in count())
        return _split(b"".join(takewhile(bool, pages)), _DIGEST_BYTES)

    def _require(self, key: bytes) -> bytes:
        if (value := self._transaction().get_bytes(key)) is None:
            why = "the changelog topic has lost a message; its cleanup.policy must be `compact`"
            raise SightlineError("the state in Kafka is incomplete", why=why, help=START_AGAIN)
        return value


def _split(data: bytes, size: int) -> Iterator[bytes]:
    return (data[start : start + size] for start in range(0, len(data), size))
