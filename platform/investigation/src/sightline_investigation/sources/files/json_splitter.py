"""Splits a file of the collector's file exporter into its JSON messages. The content decides how, not the name.

Without compression there is one message a line. With `compression: zstd`, each is compressed apart and follows its
length in four bytes, as do those of `format: proto`. The feature gate `exporter.file.nativeCompression` compresses
the whole file instead. See `exporter/fileexporter/file_writer.go` of opentelemetry-collector-contrib.
"""

from __future__ import annotations

import codecs
import gzip
import io
import sys
import zlib

from sightline_core.errors import SightlineError
from sightline_core.quantities import format_size

if sys.version_info >= (3, 14):
    from compression import zstd
else:
    from backports import zstd

from collections.abc import Iterator
from pathlib import Path

MAX_BYTES = 64 * 2**20
_GZIP = b"\x1f\x8b"
_ZSTD = b"\x28\xb5\x2f\xfd"
_PROTOBUF = b"\x0a"  # field 1, the list of resources


class UnreadableError(Exception):
    """The rest of a file cannot be read; the text says why."""


def read_messages(path: Path) -> Iterator[bytes]:
    """Yield the messages, empty lines included.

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
                yield from _read_frames(stream, path)
            while line := stream.readline(MAX_BYTES + 1):
                _check_size(len(line))
                yield line
    except EOFError:
        raise UnreadableError("cut off") from None
    except (OSError, zlib.error, zstd.ZstdError) as error:
        raise UnreadableError(getattr(error, "strerror", None) or "invalid compressed data") from None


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
