"""The fixed address of a service, which spreads calls over its pods as a service mesh does."""

import asyncio
import contextlib
import itertools
import socket
from collections.abc import Awaitable, Callable
from dataclasses import dataclass, field
from functools import partial
from http import HTTPStatus

import psutil

HOST = "127.0.0.1"
HTTP2_PREFACE_BYTES = 24
HTTP2_FRAME_HEAD_BYTES = 9
HTTP2_HEADERS = 1
HTTP2_GOAWAY = bytes.fromhex("000008 07 00 00000000 7fffffff 00000000")
"""Asks a client to finish its calls, and to make further ones on a new connection (RFC 9113, section 6.8)."""

Forward = Callable[[bytes], Awaitable[bytes]]
Rule = Callable[[bytes, Forward], Awaitable[bytes]]
"""Gets a request and a function that sends it on, and returns the response. `ConnectionError` cuts the connection.

For gRPC, the request is the first frame of a call, and the response does not pass through the rule.
"""


@dataclass(eq=False)
class Pod:
    """A process of a service, and the connections that the proxy has given to it."""

    name: str
    process: psutil.Popen
    port: int
    clients: set[asyncio.StreamWriter] = field(default_factory=set)


async def pass_on(request: bytes, forward: Forward) -> bytes:
    return await forward(request)


def answer(status: int, text: str = "") -> bytes:
    """Return an HTTP response of the proxy itself."""
    head = f"HTTP/1.1 {status} {HTTPStatus(status).phrase}\r\nConnection: close\r\nContent-Length: {len(text)}"
    return f"{head}\r\n\r\n{text}".encode()


async def exchange(port: int, request: bytes) -> bytes:
    """Send an HTTP request without a body on a connection of its own, and return the whole response."""
    reader, writer = await asyncio.open_connection(HOST, port)
    with contextlib.closing(writer):
        writer.write(request.removesuffix(b"\r\n") + b"Connection: close\r\n\r\n")
        return await reader.read()


async def run_until_one_ends(*steps: Awaitable) -> None:
    tasks = [asyncio.ensure_future(step) for step in steps]
    try:
        await next(asyncio.as_completed(tasks))
    finally:
        for task in tasks:
            task.cancel()


class Proxy:
    """Refuses connections while it has no pods. Its port stays reserved, so no other program can get the calls."""

    def __init__(self, stack: contextlib.ExitStack, *, grpc: bool = False) -> None:
        self.grpc = grpc
        self.pods: list[Pod] = []
        self.rule: Rule = pass_on
        self.pod_rules: dict[Pod, Rule] = {}
        self._turns = itertools.count()
        self._server: asyncio.Server | None = None
        reservation = stack.enter_context(socket.socket())
        reservation.bind((HOST, 0))
        reservation.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEPORT, 1)
        self.port = reservation.getsockname()[1]
        stack.callback(self._stop_listening)

    async def add(self, pod: Pod) -> None:
        """Send calls to a pod."""
        self.pods.append(pod)
        if not self._server:
            self._server = await asyncio.start_server(self._serve, HOST, self.port, reuse_port=True)

    def remove(self, pod: Pod) -> None:
        """Send no further calls to a pod. Those that it has go on."""
        self.pods.remove(pod)
        if self.grpc:
            for client in pod.clients:
                client.write(HTTP2_GOAWAY)
        if not self.pods:
            self._stop_listening()

    def _stop_listening(self) -> None:
        if self._server:
            self._server.close()
        self._server = None

    async def _serve(self, reader: asyncio.StreamReader, client: asyncio.StreamWriter) -> None:
        with contextlib.closing(client), contextlib.suppress(OSError, EOFError, asyncio.CancelledError):
            if not self.pods:
                return
            pod = self.pods[next(self._turns) % len(self.pods)]
            pod.clients.add(client)
            try:
                await (self._relay_grpc if self.grpc else self._relay_http)(pod, reader, client)
            finally:
                pod.clients.remove(client)

    async def _relay_http(self, pod: Pod, reader: asyncio.StreamReader, client: asyncio.StreamWriter) -> None:
        request = await reader.readuntil(b"\r\n\r\n")

        async def respond() -> None:
            client.write(await self.pod_rules.get(pod, self.rule)(request, partial(exchange, pod.port)))

        # A client that hangs up cancels its call.
        await run_until_one_ends(respond(), reader.read())

    async def _relay_grpc(self, pod: Pod, reader: asyncio.StreamReader, client: asyncio.StreamWriter) -> None:
        responses, server = await asyncio.open_connection(HOST, pod.port)

        async def forward(frame: bytes) -> bytes:
            server.write(frame)
            return b""

        async def relay_requests() -> None:
            server.write(await reader.readexactly(HTTP2_PREFACE_BYTES))
            while True:
                head = await reader.readexactly(HTTP2_FRAME_HEAD_BYTES)
                frame = head + await reader.readexactly(int.from_bytes(head[:3]))
                rule = self.pod_rules.get(pod, self.rule) if head[3] == HTTP2_HEADERS else pass_on
                await rule(frame, forward)

        async def relay_responses() -> None:
            while data := await responses.read(2**16):
                client.write(data)

        with contextlib.closing(server):
            await run_until_one_ends(relay_requests(), relay_responses())
