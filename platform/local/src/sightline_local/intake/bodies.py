"""Reads request bodies in the encodings of Datadog's and OpenTelemetry's clients, within size and time limits."""

import asyncio
import zlib
from collections.abc import Callable
from compression import zstd
from typing import TYPE_CHECKING, Protocol

from starlette.concurrency import run_in_threadpool
from starlette.requests import ClientDisconnect, Request

from sightline_core.quantities import format_size

if TYPE_CHECKING:
    from sightline_local.store import Store

MAX_BODY_BYTES = 32 * 1024 * 1024
BODY_S = 30.0
_MAX_WAITS = 100
_MAX_INLINE_BYTES = 512 * 1024
_MAX_FRAMES = 1000
"""The rest of the body is copied after each frame."""
_WINDOW_LOG = 25
"""Frames with a window of more than 32 MB are refused: the decoder would reserve it."""


class IntakeError(Exception):
    """A rejected request: the HTTP status and the reason that is sent to the client."""

    def __init__(self, status: int, reason: str) -> None:
        super().__init__(reason)
        self.status = status
        self.reason = reason


class FullError(IntakeError):
    """The store's queue is full; the client should retry."""

    def __init__(self) -> None:
        super().__init__(503, "too much data is waiting to be written; retry later")


async def wait_for_room(store: Store, rows: int) -> None:
    """Wait up to two seconds while the queue is full, since some tracers drop their data after one 503."""
    for _ in range(_MAX_WAITS):
        if store.has_room(rows):
            return
        await asyncio.sleep(0.02)


async def run_decoder[T](work: Callable[[], T], size: int) -> T:
    """Run `work` on a body, in a thread if the body is large, so that it does not block other requests."""
    return await run_in_threadpool(work) if size > _MAX_INLINE_BYTES else work()


async def read_body(request: Request, limit: int = MAX_BODY_BYTES) -> bytes:
    """Return the decompressed body.

    Raises:
        IntakeError: the body is larger than the limit, compressed or not (413); the compression is not supported (415)
            or invalid (400); the body is incomplete (400) or timed out (408).
    """
    declared = request.headers.get("content-length", "")
    if declared.isdigit() and int(declared) > limit:
        raise _too_large(limit)
    parts: list[bytes] = []
    size = 0
    try:
        async with asyncio.timeout(BODY_S):
            async for part in request.stream():
                size += len(part)
                if size > limit:
                    raise _too_large(limit)
                parts.append(part)
    except TimeoutError as error:
        raise IntakeError(408, f"timeout: the body was not received within {BODY_S:g} s") from error
    except ClientDisconnect as error:
        raise IntakeError(400, "the connection was closed before the end of the body") from error
    body = parts[0] if len(parts) == 1 else b"".join(parts)
    return decompress(body, request.headers.get("content-encoding", ""), limit)


def decompress(body: bytes, encoding: str, limit: int = MAX_BODY_BYTES) -> bytes:
    """Return the decompressed body. `encoding` is the value of `Content-Encoding`.

    Raises:
        IntakeError: as `read_body`.
    """
    name = encoding.strip().lower()
    if name in {"", "identity"}:
        return body
    start = _ENCODINGS.get(name)
    if start is None:
        raise IntakeError(415, f"unsupported content-encoding `{name[:40]}`; use gzip, deflate, zstd or none")
    plain = b""
    for _ in range(_MAX_FRAMES):
        decoder = start(body)
        try:
            plain += decoder.decompress(body, limit + 1 - len(plain))
        except (zlib.error, zstd.ZstdError) as error:
            raise IntakeError(400, f"invalid {name} body: {error}") from error
        if len(plain) > limit:
            raise _too_large(limit)
        if not decoder.eof:
            raise IntakeError(400, f"incomplete {name} body")
        body = decoder.unused_data
        if not body:
            return plain  # else another gzip member or zstd frame follows
    raise IntakeError(400, f"the {name} body has more than {_MAX_FRAMES:,} frames; compress it in one piece")


def _too_large(limit: int) -> IntakeError:
    return IntakeError(413, f"the body is larger than {format_size(limit)}")


class _Decoder(Protocol):
    """Unpacks one gzip member, zlib stream or zstd frame; `unused_data` is what follows it."""

    def decompress(self, data: bytes, max_length: int, /) -> bytes: ...

    @property
    def eof(self) -> bool: ...

    @property
    def unused_data(self) -> bytes: ...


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
