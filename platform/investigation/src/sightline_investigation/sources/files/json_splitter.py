"""Splits a file of the collector's file exporter into its JSON messages. The content decides how, not the name.

Without compression there is one message a line. With `compression: zstd`, each is compressed apart and follows its
length in four bytes, as do those of `format: proto`. The feature gate `exporter.file.nativeCompression` compresses
the whole file instead. See `exporter/fileexporter/file_writer.go` of opentelemetry-collector-contrib.
Other tools indent their messages, or put them into an array.
"""

import codecs
import gzip
import io
import re
import zlib
from collections.abc import Iterator
from compression import zstd
from pathlib import Path

from sightline_core.errors import SightlineError
from sightline_core.quantities import format_size

MAX_BYTES = 64 * 2**20
_GZIP = b"\x1f\x8b"
_ZSTD = b"\x28\xb5\x2f\xfd"
_PROTOBUF = b"\x0a"  # field 1, the list of resources
_READ_BYTES = 2**20
_DAMAGE = (EOFError, OSError, zlib.error, zstd.ZstdError)
_SEPARATORS = re.compile(rb"(?:[\s,\[\]]|\xef\xbb\xbf)*+")
_START = rb'\{\s*"resource(?:Spans|Logs|Metrics)"'
_MESSAGE = re.compile(_START)
_NEXT_MESSAGE = re.compile(rb"\n[ \t]*" + _START)
_NEXT_BRACE = re.compile(rb'(?:[^{}"]++|"(?:[^"\\\n]++|\\.)*+")*+(.?)')
"""Its group is a brace outside of strings, the quote of a string that does not end, or empty at the end."""


class UnreadableError(Exception):
    """The rest of a file cannot be read; the text says why."""


def read_messages(path: Path) -> Iterator[tuple[int, bytes]]:
    """Yield each message with the number of its first line, or of its frame. What is no object is yielded by lines.

    Raises:
        UnreadableError: the file is cut off or damaged, or a message is larger than `MAX_BYTES`.
        SightlineError: the messages are in protobuf.
    """
    try:
        with path.open("rb") as file, _decompress(file) as stream:
            head = stream.read(8)
            stream.seek(len(codecs.BOM_UTF8) if head.startswith(codecs.BOM_UTF8) else 0)
            if head.startswith((codecs.BOM_UTF16_LE, codecs.BOM_UTF16_BE)):
                raise UnreadableError("UTF-16 instead of UTF-8")
            if head[:1] < b"\t" and head[4:].startswith((_ZSTD, _PROTOBUF, b"{")):
                yield from enumerate(_read_frames(stream, path), 1)
            yield from _split_text(stream)
    except EOFError:
        raise UnreadableError("cut off") from None
    except _DAMAGE as error:
        raise UnreadableError(getattr(error, "strerror", None) or "invalid compressed data") from None


def _split_text(stream: io.BufferedIOBase) -> Iterator[tuple[int, bytes]]:
    text = b""
    line = 1
    in_array = False
    while True:
        # Reading as much as is pending keeps the repeated scans of a long message linear.
        more, damage = _read_on(stream, max(len(text), _READ_BYTES))
        text += more
        done = 0
        while gap := _SEPARATORS.match(text, done):
            start = gap.end()
            end = _find_end(text, start) or (0 if more or damage else len(text))
            if end <= start:
                break
            _check_size(end - start)
            line += text.count(b"\n", done, start)
            is_object = text.startswith(b"{", start) and text.endswith(b"}", start, end)
            in_array = is_object and (b"[" in gap[0] or (in_array and b"]" not in gap[0]))
            yield line, text[start:end].rstrip()
            line += text.count(b"\n", start, end)
            done = end
        text = text[done:]
        _check_size(len(text))
        if damage or (in_array and not more and b"]" not in text):
            raise damage or EOFError
        if not more:
            return


def _read_on(stream: io.BufferedIOBase, size: int) -> tuple[bytes, Exception | None]:
    """Return about `size` bytes, or those before the stream's damage and its error."""
    read = bytearray()
    try:
        while len(read) < size and (piece := stream.read1(size)):
            read += piece
    except _DAMAGE as error:
        return bytes(read), error
    return bytes(read), None


def _find_end(text: bytes, start: int) -> int | None:
    """Return where a message ends; None if not in the text. A damaged one ends before the next that begins a line."""
    line_end = text.find(b"\n", start)
    if not text.startswith(b"{", start):
        return line_end if line_end > 0 else None
    # Nearly all files have one message a line, which is much faster to count than to scan.
    if (
        line_end > 0
        and not _MESSAGE.search(text, start + 1, line_end)
        and text.endswith((b"}", b"}\r"), start, line_end)
        and text.count(b"{", start, line_end) == text.count(b"}", start, line_end)
    ):
        return line_end
    depth = 0
    for found in _NEXT_BRACE.finditer(text, start):
        at = found.start(1)
        if found[1] not in {b"{", b"}"} or (depth and text[at - 1] == ord("\n") and _MESSAGE.match(text, at)):
            break
        depth += 1 if found[1] == b"{" else -1
        if not depth:
            return at + 1
    following = _NEXT_MESSAGE.search(text, start)
    return following.start() if following else None


def _decompress(file: io.BufferedReader | io.BytesIO) -> io.BufferedIOBase:
    head = file.read(4)
    file.seek(0)
    if head.startswith(_GZIP):
        return gzip.GzipFile(fileobj=file)
    return zstd.ZstdFile(file) if head == _ZSTD else file


def _read_frames(stream: io.BufferedIOBase, path: Path) -> Iterator[bytes]:
    while prefix := stream.read(4):
        size = int.from_bytes(prefix)
        _check_size(size)
        frame = stream.read(size)
        if len(prefix) < 4 or len(frame) < size:
            raise EOFError
        with _decompress(io.BytesIO(frame)) as inner:
            message = inner.read(MAX_BYTES + 1)
        _check_size(len(message))
        if message.startswith(_PROTOBUF):
            raise SightlineError(
                "the file has protobuf, not JSON", where=str(path), help="set `format: json` in the file exporter"
            )
        yield message


def _check_size(size: int) -> None:
    if size > MAX_BYTES:
        raise UnreadableError(f"a message of more than {format_size(MAX_BYTES)}")
