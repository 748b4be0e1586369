"""The bytes that a signature is over: in memory, in a file of any size, or known only by their digest."""

import hashlib
import os
import stat
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import BinaryIO

from sightline_core.errors import SightlineError

MAX_IN_MEMORY_BYTES = 64 * 1024 * 1024
"""The size of the largest file that is read into memory, which only Ed25519 needs."""
_CHUNK_BYTES = 1024 * 1024


class Message:
    """Bytes of which only the SHA-256 is known."""

    content: bytes | None = None
    """The bytes, if they are in memory."""

    def __init__(self, sha256: bytes) -> None:
        self.sha256 = sha256

    def hash(self, algorithm: str) -> bytes | None:
        """Return the digest by an algorithm of `hashlib`; None if it is unknown."""
        if algorithm == "sha256":
            return self.sha256
        return None if self.content is None else hashlib.new(algorithm, self.content).digest()

    def read(self) -> bytes | None:
        """Return the bytes; None if they are unknown or too many."""
        return self.content


class Content(Message):
    """Bytes in memory."""

    def __init__(self, content: bytes) -> None:
        super().__init__(hashlib.sha256(content).digest())
        self.content = content


class File(Message):
    """A regular file. Whatever is read later is checked against the first digest, so all results are of one content.

    Raises:
        SightlineError: From all methods, if it cannot be read or has changed.
    """

    def __init__(self, path: Path) -> None:
        with open_regular(path) as file:
            super().__init__(hashlib.file_digest(file, "sha256").digest())  # type: ignore[call-overload]
            self.size = file.tell()
        self._path = path
        self._digests = {"sha256": self.sha256}

    def hash(self, algorithm: str) -> bytes:
        """Return the digest by an algorithm of `hashlib`."""
        if algorithm not in self._digests:
            hashed = hashlib.new(algorithm)
            for piece in self.stream():
                hashed.update(piece)
            self._digests[algorithm] = hashed.digest()
        return self._digests[algorithm]

    def read(self) -> bytes | None:
        """Return the content; None if it is larger than `MAX_IN_MEMORY_BYTES`."""
        return b"".join(self.stream()) if self.size <= MAX_IN_MEMORY_BYTES else None

    def stream(self) -> Iterator[bytes]:
        """Yield the content in pieces. They are only known to be right when the last has been taken."""
        again = hashlib.sha256()
        with open_regular(self._path) as file:
            while file.tell() <= self.size and (piece := file.read(_CHUNK_BYTES)):
                again.update(piece)
                yield piece
        if again.digest() != self.sha256:
            fix = "wait until it is written, and verify it again"
            raise SightlineError("the file changed while it was verified", where=str(self._path), help=fix)


@contextmanager
def open_regular(path: Path) -> Iterator[BinaryIO]:
    """Open a regular file. A pipe or a device could block, never end, or give other bytes to the next reader.

    Raises:
        SightlineError: It is something else, or cannot be read.
    """
    other = SightlineError("cannot read a file", where=str(path), why="not a regular file", help="name a regular file")
    try:
        if not stat.S_ISREG(path.stat().st_mode):
            raise other
        with open(path, "rb", opener=lambda name, flags: os.open(name, flags | getattr(os, "O_NONBLOCK", 0))) as file:
            if not stat.S_ISREG(os.fstat(file.fileno()).st_mode):
                raise other
            yield file
    except OSError as error:
        why, fix = error.strerror or "", "check the path and the permissions"
        raise SightlineError("cannot read a file", where=str(path), why=why, help=fix) from error
