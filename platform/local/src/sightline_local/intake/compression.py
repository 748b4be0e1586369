"""Unpack bodies in the encodings of Datadog's and OpenTelemetry's clients, up to a size."""

from __future__ import annotations

import sys
import zlib
from typing import Protocol

if sys.version_info >= (3, 14):
    from compression import zstd
else:
    from backports import zstd

from collections.abc import Callable

_MAX_FRAMES = 1000
"""The rest of the body is copied after each frame."""
_WINDOW_LOG = 25
"""Frames with a window of more than 32 MB are refused: the decoder would reserve it."""


class PackingError(Exception):
    """A body that cannot be unpacked; `status` is 415 if the encoding is unknown, else 400."""

    def __init__(self, status: int, reason: str) -> None:
        super().__init__(reason)
        self.status = status


class TooLargeError(Exception):
    """The unpacked body is larger than the limit."""


class _Decoder(Protocol):
    """Unpacks one gzip member, zlib stream or zstd frame; `unused_data` is what follows it."""

    def decompress(self, data: bytes, max_length: int, /) -> bytes: ...

    @property
    def eof(self) -> bool: ...

    @property
    def unused_data(self) -> bytes: ...


def unpack(body: bytes, encoding: str, limit: int) -> bytes:
    """Return the plain body. `encoding` is the value of `Content-Encoding`.

    Raises:
        PackingError: the encoding is unknown, or the body is invalid or incomplete.
        TooLargeError: the plain body has more than `limit` bytes.
    """
    name = encoding.strip().lower()
    if name in {"", "identity"}:
        return body
    start = _ENCODINGS.get(name)
    if start is None:
        raise PackingError(415, f"unsupported content-encoding `{name[:40]}`; use gzip, deflate, zstd or none")
    plain = b""
    for _ in range(_MAX_FRAMES):
        decoder = start(body)
        try:
            plain += decoder.decompress(body, limit + 1 - len(plain))
        except (zlib.error, zstd.ZstdError) as error:
            raise PackingError(400, f"invalid {name} body: {error}") from error
        if len(plain) > limit:
            raise TooLargeError
        if not decoder.eof:
            raise PackingError(400, f"incomplete {name} body")
        body = decoder.unused_data
        if not body:
            return plain  # else another gzip member or zstd frame follows
    raise PackingError(400, f"the {name} body has more than {_MAX_FRAMES:,} frames; compress it in one piece")


def _start_gzip(_: bytes) -> _Decoder:
    return zlib.decompressobj(16 + zlib.MAX_WBITS)


def _start_deflate(body: bytes) -> _Decoder:
    # The standard asks for a zlib header, which some clients leave out.
    has_header = len(body) > 1 and body[0] & 0x0F == zlib.DEFLATED and int.from_bytes(body[:2], "big") % 31 == 0
    return zlib.decompressobj(zlib.MAX_WBITS if has_header else -zlib.MAX_WBITS)


def _start_zstd(_: bytes) -> _Decoder:
    return zstd.ZstdDecompressor(options={zstd.DecompressionParameter.window_log_max: _WINDOW_LOG})


_ENCODINGS: dict[str, Callable[[bytes], _Decoder]] = {
    "gzip": _start_gzip,
    "x-gzip": _start_gzip,
    "deflate": _start_deflate,
    "zlib": _start_deflate,  # OpenTelemetry's collector
    "zstd": _start_zstd,
    "zstd1": _start_zstd,  # Datadog's API client
}
