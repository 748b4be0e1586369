"""Listening sockets and HTTP servers."""

import contextlib
import logging
import socket
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any

import uvicorn
from uvicorn.protocols.http.httptools_impl import HttpToolsProtocol

from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from starlette.types import ASGIApp

MAX_HEAD = 64 * 1024
_HTTP2 = b"PRI * HTTP/2.0"
_LOG = logging.getLogger(__name__)


class Protocol(HttpToolsProtocol):
    """HTTP/1.1 with a limit on the size of the request line and headers, which the parser does not have."""

    def __init__(self, *args: Any, **kwargs: Any) -> None:
        super().__init__(*args, **kwargs)
        self._head: int | None = 0

    def on_message_begin(self) -> None:
        """Start counting bytes."""
        super().on_message_begin()
        self._head = self._head or 0

    def on_headers_complete(self) -> None:
        """Stop counting bytes."""
        self._head = None
        super().on_headers_complete()

    def on_message_complete(self) -> None:
        """Start counting again, for the next request on the connection."""
        super().on_message_complete()
        self._head = 0

    def data_received(self, data: bytes) -> None:
        """Parse the data. Respond with 400 if the headers are too large."""
        if data.startswith(_HTTP2):
            _LOG.warning("Received HTTP/2 on port %s. OTLP over gRPC has its own port, 4317.", self._port())
            self.transport.close()
            return
        if self._head is not None:
            self._head += len(data)
        super().data_received(data)
        if self._head is not None and self._head > MAX_HEAD and not self.transport.is_closing():
            self.send_400_response(f"The request line and headers are larger than {MAX_HEAD} bytes.")

    def _port(self) -> int:
        return int(self.transport.get_extra_info("sockname")[1])


class Server(uvicorn.Server):
    """A server that leaves signals to `server.run`, since several servers share one event loop."""

    @contextlib.contextmanager
    def capture_signals(self) -> Iterator[None]:
        """Do not handle signals."""
        yield


def create_server(app: ASGIApp) -> Server:
    """Return a server for an application; the socket is passed to its `serve`."""
    return Server(
        uvicorn.Config(
            app,
            http=Protocol,
            ws="none",
            lifespan="off",
            access_log=False,
            log_level="warning",
            server_header=False,
            timeout_keep_alive=75,
            timeout_graceful_shutdown=5,
        )
    )


def listen(host: str, port: int, option: str) -> socket.socket:
    """Return a listening TCP socket. `option` is the command-line option of the port, for the error message.

    Raises:
        SightlineError: the port is in use or not permitted.
    """
    family = socket.AF_INET6 if ":" in host else socket.AF_INET
    # asyncio only sets TCP_NODELAY if the socket's protocol is set explicitly.
    listener = socket.socket(family, socket.SOCK_STREAM, socket.IPPROTO_TCP)
    listener.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
    try:
        listener.bind((host, port))
        listener.listen(2048)
    except OSError as error:
        listener.close()
        raise SightlineError(
            f"cannot listen on port {port}",
            where=f"{host}:{port}",
            why=str(error.strerror or error),
            help=f"use another port with {option}, or 0 for any free one",
        ) from error
    return listener
