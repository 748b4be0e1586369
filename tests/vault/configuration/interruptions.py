"""Interrupts an apply at the n-th request: by an uncaught exception, or by SIGKILL."""

import os
import signal
from collections.abc import Iterator
from contextlib import contextmanager
from socketserver import BaseRequestHandler, ThreadingTCPServer
from typing import TYPE_CHECKING, Any

from tests.support.servers.json_requests import ask
from tests.support.socket_server import RawHandler, run_server, serve_handler

if TYPE_CHECKING:
    from sightline_vault.client.connection import Secret
    from sightline_vault.client.transport import Answer, HttpTransport, Request
    from tests.support.servers.vault import VaultNode


class _Sink(BaseRequestHandler):
    def handle(self) -> None:
        while self.request.recv(64 * 1024):
            pass


@contextmanager
def sink() -> Iterator[str]:
    """Listen for an audit device that writes to a socket, and throw away what comes; gives HOST:PORT."""
    with run_server(ThreadingTCPServer(("127.0.0.1", 0), _Sink)) as server:
        yield f"127.0.0.1:{server.server_address[1]}"


READS = {"GET", "LIST"}


class Killed(BaseException):
    """Nothing of ours catches it."""


class CutWire:
    """Raises at the n-th write (from 0), which Vault has done by then."""

    def __init__(self, wire: HttpTransport, at: int = -1) -> None:
        self._wire, self._at = wire, at
        self.writes: list[str] = []

    def send(self, address: str, request: Request, token: Secret | None) -> Answer:
        if request.method in READS:
            return self._wire.send(address, request, token)
        self.writes.append(f"{request.method} {request.path}")
        answer = self._wire.send(address, request, token)
        if len(self.writes) - 1 == self._at:
            raise Killed
        return answer

    def stream(self, address: str, request: Request, token: Secret | None) -> Any:
        return self._wire.stream(address, request, token)


@contextmanager
def killing_proxy(node: VaultNode, at: int) -> Iterator[tuple[str, list[int]]]:
    """Stand before a node; kill -9 whoever has sent the n-th write, once it is done and before it is answered.

    Gives the address, and a list to put the process's id into.
    """
    victim: list[int] = []
    writes: list[str] = []

    class Handler(RawHandler):
        """Not a `MockServer`: it drops the connection of the process that it kills."""

        protocol_version = "HTTP/1.1"

        def _any(self) -> None:
            body = self.read_body() or None
            token = self.headers.get("X-Vault-Token", "")
            response = ask(
                self.command,
                node.site.api + self.path,
                body,
                headers={"X-Vault-Token": token} if token else {},
                ca=node.site.ca,
                timeout=20,
            )
            if self.command not in READS:
                writes.append(self.path)
                if len(writes) - 1 == at:
                    os.kill(victim[0], signal.SIGKILL)
                    self.close_connection = True
                    return
            self.respond(response.status, response.body)

        do_GET = do_POST = do_PUT = do_DELETE = _any

    with serve_handler(Handler) as url:
        yield url, victim
