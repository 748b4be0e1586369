"""Turns a file's bytes into UTF-8, in small pieces. Compression and encoding are found by content, not by name."""

import codecs
import zlib
from collections.abc import Callable, Generator, Iterator
from compression import zstd

PIECE = 1 << 16
_FIRST_PIECE = 1 << 13
"""Small, because a log is first opened only to look at its start."""
_GZIP = b"\x1f\x8b"
_ZSTD = b"\x28\xb5\x2f\xfd"
_BOMB_BYTES, _BOMB_RATIO = 64 << 20, 2000
"""More than one layer of gzip can reach."""
BOMB = "the rest is not read: it is a compression bomb"
_MAX_LAYERS = 2
"""Firehose may compress what CloudWatch Logs has already compressed."""
_UNSUPPORTED_FORMATS = {
    b"PK\x03\x04": "a zip archive",
    _ZSTD: "compressed more than twice",
    b"\xfd7zX": "compressed with xz",
    b"BZh9": "compressed with bzip2",
    b"PAR1": "a Parquet file, which Athena's `UNLOAD … WITH (format = 'JSON')` converts",
    _GZIP: "compressed more than twice",
}


class Decoder:
    """Decodes what `read` returns. An empty piece, in or out, means that there is no more for now.

    Attributes:
        plain: Whether the bytes are passed on unchanged; known after the first piece.
        taken: The number of bytes that `read` has returned.
        damage: Why the rest of the file cannot be read, if so.
    """

    def __init__(self, read: Callable[[], bytes]) -> None:
        self.plain = True
        self.taken = 0
        self.damage = ""
        self._open_members = self._unpacked = 0
        self._pieces = self._decode(self._count(read), _MAX_LAYERS)

    @property
    def is_cut(self) -> bool:
        """Whether the bytes so far end within a gzip member or a zstd frame."""
        return self._open_members > 0

    def read(self) -> bytes:
        """Return the next piece."""
        return next(self._pieces, b"")

    def close(self) -> None:
        """Release the buffers now. The generators refer to the decoder, so only the cycle collector would."""
        self._pieces.close()

    def _count(self, read: Callable[[], bytes]) -> Iterator[bytes]:
        while True:
            piece = read()
            self.taken += len(piece)
            yield piece

    def _decode(self, pieces: Iterator[bytes], layers: int) -> Generator[bytes]:
        start = b""
        while start in {b"\x1f", b"\xff", b"\xfe"} or _ZSTD[:3].startswith(start):
            piece = next(pieces, b"")
            start += piece
            if not piece:
                yield b""
        if layers and start.startswith((_GZIP, _ZSTD)):
            self.plain = False
            unpack = self._gunzip if start.startswith(_GZIP) else self._unzstd
            yield from self._decode(self._bound(unpack(start, pieces)), layers - 1)
        elif start[0] == 0 and any(start[:4]) and start[4:].startswith((_ZSTD, b"\n")) and not _find_encoding(start):
            self.damage = "the file is in frames of OpenTelemetry's exporter; set `format: json`, and no `compression`"
        elif other := next((what for magic, what in _UNSUPPORTED_FORMATS.items() if start.startswith(magic)), ""):
            self.damage = f"the file is {other}; only JSON is read, plain or with gzip or zstd"
        elif encoding := _find_encoding(start):
            self.plain = False
            yield from _transcode(start, pieces, encoding)
        else:
            yield start
            yield from pieces

    def _bound(self, pieces: Iterator[bytes]) -> Iterator[bytes]:
        for piece in pieces:
            self._unpacked += len(piece)
            if self._unpacked > _BOMB_BYTES + _BOMB_RATIO * self.taken:
                self.damage = BOMB
                return
            yield piece

    def _unzstd(self, data: bytes, pieces: Iterator[bytes]) -> Iterator[bytes]:
        while True:
            while not data and not (data := next(pieces, b"")):
                yield b""
            frame = zstd.ZstdDecompressor()
            self._open_members += 1
            while not frame.eof:
                try:
                    piece, data = frame.decompress(data, PIECE), b""
                except zstd.ZstdError as error:
                    self.damage = f"the rest of the file is not valid zstd ({str(error).rpartition(': ')[2]})"
                    return
                if piece or (frame.needs_input and not (data := next(pieces, b""))):
                    yield piece
            self._open_members -= 1
            data = frame.unused_data

    def _gunzip(self, data: bytes, pieces: Iterator[bytes]) -> Iterator[bytes]:
        size = _FIRST_PIECE
        while True:
            # Archivers and crashes pad with zeros.
            while not (data := data.lstrip(b"\0")):
                if not (data := next(pieces, b"")):
                    yield b""
            member = zlib.decompressobj(wbits=31)
            self._open_members += 1
            while not member.eof:
                try:
                    piece, size = member.decompress(data, size), PIECE
                except zlib.error as error:
                    self.damage = f"the rest of the file is not valid gzip ({str(error).rpartition(': ')[2]})"
                    return
                data = member.unconsumed_tail
                if piece:
                    yield piece
                elif not member.eof and not data and not (data := next(pieces, b"")):
                    yield b""
            self._open_members -= 1
            data = member.unused_data


def _find_encoding(start: bytes) -> str:
    """Return the encoding, if it is not UTF-8. Without a byte order mark, it shows in the zeros of ASCII."""
    if start.startswith((codecs.BOM_UTF32_LE, codecs.BOM_UTF32_BE)):
        return "utf-32"
    if start.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
        return "utf-16"
    zeros = bytes(min(byte, 1) for byte in start[:4])
    return {b"\1\0\1\0": "utf-16-le", b"\0\1\0\1": "utf-16-be"}.get(zeros, "")


def _transcode(piece: bytes, pieces: Iterator[bytes], encoding: str) -> Iterator[bytes]:
    decoder = codecs.getincrementaldecoder(encoding)(errors="replace")
    while True:
        text = decoder.decode(piece)
        if text or not piece:
            yield text.encode()
        piece = next(pieces, b"")
