"""Reads a gzipped tar as a stream, and accepts only what Go's `compress/gzip` and `archive/tar` write.

Python's modules are less strict. `gzip` joins members, and ignores zeros after them; `tarfile` skips unknown members,
and ignores all data after the first block of zeros. Formats: <https://www.rfc-editor.org/rfc/rfc1952> and
<https://pubs.opengroup.org/onlinepubs/9699919799/utilities/pax.html>.
"""

import zlib
from collections.abc import Callable, Iterable, Iterator
from dataclasses import dataclass

from sightline_vault.snapshots.errors import corrupt_error

PIECE = 64 * 1024
_GZIP = bytes.fromhex("1f8b0800")
"""Deflate without name, comment or extra field. The next six bytes (time, level and system) are not covered by a
checksum of gzip, but by that of the manifest."""
BLOCK = 512
_MAGIC = b"ustar\x0000"
_MAX_PAX_BYTES = 4096
_MIN_TRAILER_BYTES = 2 * BLOCK


@dataclass(frozen=True, slots=True)
class Member:
    """A regular file in the archive."""

    name: str
    size: int


class Reader:
    """Reads a given number of bytes from pieces, with one piece at a time in memory."""

    def __init__(self, pieces: Iterable[bytes]) -> None:
        self._source = filter(None, pieces)
        self._waiting = b""

    def exactly(self, count: int, what: str) -> bytes:
        """Return `count` bytes.

        Raises:
            SnapshotError: The data ends before.
        """
        return b"".join(self.stream(count, what))

    def stream(self, count: int, what: str) -> Iterator[bytes]:
        """Yield `count` bytes in pieces.

        Raises:
            SnapshotError: The data ends before.
        """
        while count:
            piece = self._waiting or next(self._source, b"")
            if not piece:
                raise corrupt_error(f"truncated in {what}")
            self._waiting, piece = piece[count:], piece[:count]
            count -= len(piece)
            yield piece

    def rest(self) -> Iterator[bytes]:
        """Yield the remaining data."""
        if self._waiting:
            yield self._waiting
            self._waiting = b""
        yield from self._source


def decompress(pieces: Iterable[bytes]) -> Iterator[bytes]:
    """Yield the content of exactly one gzip member, at most `PIECE` bytes at a time.

    Raises:
        SnapshotError: The file is not gzip, is truncated, has a wrong checksum, or has data after its end.
    """
    # An empty piece does not mean the end.
    source = filter(None, pieces)
    waiting = b""
    while len(waiting) < len(_GZIP) and (piece := next(source, b"")):
        waiting += piece
    if not waiting:
        raise corrupt_error("the file is empty")
    if not waiting.startswith(_GZIP):
        raise corrupt_error("not a snapshot (not gzip)", f"the first bytes are {waiting[:10].hex()}")
    # With 16 added, zlib parses the header, and compares the checksum and the size at the end.
    inflate = zlib.decompressobj(16 + zlib.MAX_WBITS)
    while not inflate.eof:
        waiting = waiting or next(source, b"")
        if not waiting:
            raise corrupt_error("truncated data")
        try:
            content = inflate.decompress(waiting, PIECE)
        except zlib.error as error:
            raise corrupt_error("cannot decompress the data", str(error)) from error
        waiting = inflate.unconsumed_tail
        yield content
    if inflate.unused_data or next(source, b""):
        raise corrupt_error("extra data after the end", "another snapshot, or an error message of the server")


def read_members(pieces: Iterable[bytes], take: Callable[[Member, Iterator[bytes]], None]) -> None:
    """Call `take` with each member and its content, which it must read completely.

    Raises:
        SnapshotError: The archive is invalid, or has data after its end.
    """
    reader = Reader(pieces)
    while True:
        head = reader.exactly(BLOCK, "a tar header")
        if not any(head):
            break
        member = _parse_header(head, reader)
        take(member, reader.stream(member.size, f"`{member.name}`"))
        if any(reader.exactly(-member.size % BLOCK, f"`{member.name}`")):
            raise corrupt_error(f"unexpected data after `{member.name}`")
    zeros = BLOCK
    for piece in reader.rest():
        if any(piece):
            raise corrupt_error("unexpected data after the end of the archive")
        zeros += len(piece)
    if zeros < _MIN_TRAILER_BYTES:
        raise corrupt_error("truncated archive")


def _parse_header(head: bytes, reader: Reader, size: int | None = None) -> Member:
    if head[257:265] != _MAGIC:
        raise corrupt_error("invalid tar header")
    # The checksum is computed with spaces in its own field.
    if _parse_octal(head[148:156]) != sum(head[:148]) + 8 * 0x20 + sum(head[156:]):
        raise corrupt_error("a tar header has a wrong checksum")
    name = head[:100].rstrip(b"\0").decode("ascii", "backslashreplace")
    own = _parse_octal(head[124:136])
    kind = head[156:157]
    if kind == b"x" and size is None:
        return _read_extended(name, own, reader)
    if kind not in {b"0", b"\0"} or any(head[157:257]) or any(head[345:500]):
        raise corrupt_error(f"`{name}` is not a regular file")
    return Member(name, own if size is None else size)


def _read_extended(name: str, size: int, reader: Reader) -> Member:
    """Read the extended header (pax) that Go writes for members of 8 GiB or more, which has only the size."""
    if size > _MAX_PAX_BYTES:
        raise corrupt_error(f"`{name}` is too long")
    records = reader.exactly(size, f"`{name}`")
    reader.exactly(-size % BLOCK, f"`{name}`")
    length, _, rest = records.partition(b" ")
    key, _, value = rest.removesuffix(b"\n").partition(b"=")
    if not length.isdigit() or int(length) != len(records) or key != b"size" or not value.isdigit():
        raise corrupt_error(f"`{name}` has other records than a size")
    return _parse_header(reader.exactly(BLOCK, "a tar header"), reader, int(value))


def _parse_octal(field: bytes) -> int:
    text = field.strip(b" \0")
    if not text or text.strip(b"01234567"):
        raise corrupt_error("invalid number in a tar header")
    return int(text, 8)
