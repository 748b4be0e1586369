"""Read request bodies: size limit, timeout, errors."""

from __future__ import annotations

import asyncio
from typing import TYPE_CHECKING, TypeVar

from starlette.concurrency import run_in_threadpool
from starlette.requests import ClientDisconnect

from sightline_core.quantities import format_size
from sightline_local.intake.compression import PackingError, TooLargeError, unpack

if TYPE_CHECKING:
    from collections.abc import Callable

    from starlette.requests import Request

    from sightline_local.store import Store

MAX_BODY = 32 * 1024 * 1024
BODY_S = 30.0
_MAX_WAITS = 100
_LARGE = 512 * 1024
T = TypeVar("T")


class RefusedError(Exception):
    """A rejected request: the HTTP status and the reason that is sent to the client."""

    def __init__(self, status: int, reason: str) -> None:
        super().__init__(reason)
        self.status = status
        self.reason = reason


class FullError(RefusedError):
    """The store's queue is full; the client should retry."""

    def __init__(self) -> None:
        super().__init__(503, "too much data is waiting to be written; retry later")


async def wait_for_room(store: Store, rows: int) -> None:
    """Wait up to two seconds while the queue is full, since some tracers drop their data after one 503."""
    for _ in range(_MAX_WAITS):
        if store.has_room(rows):
            return
        await asyncio.sleep(0.02)


async def run_decoder(work: Callable[[], T], size: int) -> T:
    """Run `work` on a body, in a thread if the body is large, so that it does not block other requests."""
    return await run_in_threadpool(work) if size > _LARGE else work()


async def read_body(request: Request, limit: int = MAX_BODY) -> bytes:
    """Return the decompressed body.

    Raises:
        RefusedError: the body is larger than the limit, compressed or not (413); the compression is not supported (415)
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
        raise RefusedError(408, f"timeout: the body was not received within {BODY_S:g} s") from error
    except ClientDisconnect as error:
        raise RefusedError(400, "the connection was closed before the end of the body") from error
    body = parts[0] if len(parts) == 1 else b"".join(parts)
    return decompress(body, request.headers.get("content-encoding", ""), limit)


def decompress(body: bytes, encoding: str, limit: int = MAX_BODY) -> bytes:
    """Return the decompressed body.

    Raises:
        RefusedError: as `read_body`.
    """
    try:
        return unpack(body, encoding, limit)
    except TooLargeError as error:
        raise _too_large(limit) from error
    except PackingError as error:
        raise RefusedError(error.status, str(error)) from error


def _too_large(limit: int) -> RefusedError:
    return RefusedError(413, f"the body is larger than {format_size(limit)}")
