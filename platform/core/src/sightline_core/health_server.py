"""The small HTTP server of a long-running command, for its health checks and short answers in JSON."""

import socket
import socketserver
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from http import HTTPStatus
from http.server import BaseHTTPRequestHandler
from typing import Any, NamedTuple

from sightline_core.errors import SightlineError
from sightline_core.json_output import dumps

MAX_CONNECTIONS = 128
MAX_BODY_BYTES = 1024 * 1024


class JsonAnswer(NamedTuple):
    """A status with a body."""

    status: HTTPStatus
    body: object


Route = Callable[[str, str], HTTPStatus | JsonAnswer]
"""Returns the answer or its status, given a request's path with its query, and its header `Authorization`."""


def parse_address(text: str) -> tuple[str, int]:
    """Return the host and the port of `HOST:PORT`.

    Raises:
        SightlineError: it is invalid.
    """
    host, _, port = text.rpartition(":")
    if not host or not (port.isascii() and port.isdigit() and len(port) <= 5 and int(port) < 65_536):
        raise SightlineError("invalid address", where=f"--listen {text}", help="use HOST:PORT, such as 127.0.0.1:4290")
    return host.strip("[]"), int(port)


@contextmanager
def serve(address: tuple[str, int], route: Route) -> Iterator[str]:
    """Serve during the block; return the URL.

    Raises:
        SightlineError: the address cannot be used.
    """
    host = f"[{address[0]}]" if ":" in address[0] else address[0]
    try:
        server = _Server(address, route)
    except (OSError, TypeError) as error:  # TypeError: a name that cannot be encoded
        why = getattr(error, "strerror", None) or str(error)
        raise SightlineError("cannot listen", where=f"{host}:{address[1]}", why=why, help="change --listen") from None
    with server:
        threading.Thread(target=server.serve_forever, args=(0.1,), name="listener", daemon=True).start()
        try:
            yield f"http://{host}:{server.server_address[1]}"
        finally:
            server.shutdown()


class _Server(socketserver.ThreadingTCPServer):
    allow_reuse_address = daemon_threads = True
    request_queue_size = MAX_CONNECTIONS  # cron starts all its jobs in the same second

    def __init__(self, address: tuple[str, int], route: Route) -> None:
        self.address_family = socket.AF_INET6 if ":" in address[0] else socket.AF_INET
        self.route = route
        self._free = threading.Semaphore(MAX_CONNECTIONS)
        super().__init__(address, _Handler)

    def verify_request(self, _request: Any, _address: Any) -> bool:
        return self._free.acquire(blocking=False)

    def finish_request(self, request: Any, address: Any) -> None:
        try:
            super().finish_request(request, address)
        except OSError:
            pass  # the client has left
        finally:
            self._free.release()


class _Handler(BaseHTTPRequestHandler):
    server: _Server
    timeout = 10
    server_version, sys_version = "sightline", ""

    def do_GET(self) -> None:
        answer = self._route()
        if isinstance(answer, JsonAnswer):
            status, kind, text = answer.status, "application/json", dumps(answer.body).encode()
        else:
            status, kind, text = answer, "text/plain; charset=utf-8", f"{answer.phrase}\n".encode()
        self.send_response(status)
        self.send_header("Content-Type", kind)
        self.send_header("Content-Length", str(len(text)))
        self.send_header("Cache-Control", "no-store")
        if status is HTTPStatus.UNAUTHORIZED:
            self.send_header("WWW-Authenticate", "Bearer")
        self.end_headers()
        self.wfile.write(text)

    do_POST = do_GET

    def log_message(self, *_: Any) -> None:
        """Log nothing: URLs have tokens."""

    def _route(self) -> HTTPStatus | JsonAnswer:
        length = self.headers.get("Content-Length", "0").strip()
        if not (length.isascii() and length.isdigit()):
            return HTTPStatus.BAD_REQUEST
        if len(length) > 10 or int(length) > MAX_BODY_BYTES:
            return HTTPStatus.REQUEST_ENTITY_TOO_LARGE
        # Closing a connection with unread data would reset it before the client has the answer.
        self.rfile.read(int(length))
        return self.server.route(self.path, self.headers.get("Authorization", ""))
