"""Repeats the requests of a connection to several backends.

`OTEL_EXPORTER_OTLP_ENDPOINT` has one address, and the protocol depends on the application's SDK and code. So a
connection may speak HTTP or OTLP's gRPC.
"""

import socket
import threading
from collections.abc import Callable, Mapping
from contextlib import closing, suppress
from functools import partial
from http import HTTPStatus
from http.client import HTTPConnection
from http.server import BaseHTTPRequestHandler
from typing import Any, NamedTuple

from sightline_testing.sockets import HOST

ListUrls = Callable[[], list[str]]
_HTTP2_START = b"PRI "  # RFC 9113, section 3.4
_CHUNK_BYTES = 65536
_FRAMING = frozenset({"connection", "content-length", "expect", "transfer-encoding"})


class _Response(NamedTuple):
    status: int
    headers: list[tuple[str, str]]
    body: bytes


def forward(client: socket.socket, list_urls: ListUrls) -> None:
    """Serve a connection until its end. Each request goes to all URLs, and gets the response of the last."""
    if client.recv(len(_HTTP2_START), socket.MSG_PEEK | socket.MSG_WAITALL) == _HTTP2_START:
        _forward_grpc(client, list_urls)
    else:
        _Handler(client, list_urls)


def _send(urls: list[str], method: str, path: str, headers: Mapping[str, str], body: bytes) -> _Response:
    # Without a backend, a tracer's data is accepted, so that it neither retries nor complains.
    status = HTTPStatus.NOT_FOUND if method == "GET" else HTTPStatus.OK
    response = _Response(status, [], b"" if path.startswith("/v1/") else b"{}")
    for url in urls:
        with closing(HTTPConnection(url.removeprefix("http://"))) as connection:
            connection.request(method, path, body, headers)
            answer = connection.getresponse()
            response = _Response(answer.status, answer.getheaders(), answer.read())
    return response


class _Handler(BaseHTTPRequestHandler):
    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def __init__(self, client: socket.socket, list_urls: ListUrls) -> None:
        self._list_urls = list_urls
        super().__init__(client, client.getpeername(), None)  # type: ignore[arg-type]  # it never uses its server

    def log_message(self, *_arguments: Any, **_options: Any) -> None:
        """Print nothing."""

    def __getattr__(self, name: str) -> Callable[[], None]:
        """Handle all methods of HTTP alike."""
        if not name.startswith("do_"):
            raise AttributeError(name)
        return self._forward

    def _forward(self) -> None:
        headers = {name: value for name, value in self.headers.items() if name.lower() not in _FRAMING}
        try:
            body = self._read_body()
        except ValueError, OverflowError, MemoryError:
            self.send_error(HTTPStatus.BAD_REQUEST, "Invalid length")
            return
        response = _send(self._list_urls(), self.command, self.path, headers, body)
        self.send_response_only(response.status)
        for name, value in response.headers:
            if name.lower() not in _FRAMING:
                self.send_header(name, value)
        self.send_header("Content-Length", str(len(response.body)))
        self.end_headers()
        self.wfile.write(response.body)

    def _read_body(self) -> bytes:
        if self.headers.get("Transfer-Encoding", "").lower() != "chunked":
            return self.rfile.read(int(self.headers.get("Content-Length", 0)))
        chunks = []
        while size := int(self.rfile.readline().partition(b";")[0], 16):
            chunks.append(self.rfile.read(size))
            self.rfile.readline()
        while self.rfile.readline().strip():
            pass  # the trailers
        return b"".join(chunks)


def _forward_grpc(client: socket.socket, list_urls: ListUrls) -> None:
    """Pass the connection to a gRPC server of its own, which repeats each export over HTTP."""
    import grpc

    from sightline_local.intake.otlp_grpc import create_otlp_server

    def export(signal: str, body: bytes, context: grpc.ServicerContext) -> bytes:
        response = _send(list_urls(), "POST", f"/v1/{signal}", {"Content-Type": "application/x-protobuf"}, body)
        if response.status in {HTTPStatus.TOO_MANY_REQUESTS, HTTPStatus.SERVICE_UNAVAILABLE}:
            context.abort(grpc.StatusCode.UNAVAILABLE, "the backend's queue is full")
        if response.status != HTTPStatus.OK:
            context.abort(grpc.StatusCode.INVALID_ARGUMENT, response.body.decode(errors="replace"))
        return response.body

    server = create_otlp_server(lambda signal: partial(export, signal))
    port = server.add_insecure_port(f"{HOST}:0")
    server.start()
    with socket.create_connection((HOST, port)) as inner:
        answers = threading.Thread(target=_copy, args=(inner, client), daemon=True)
        answers.start()
        _copy(client, inner)
        answers.join()
    server.stop(1)


def _copy(source: socket.socket, target: socket.socket) -> None:
    with suppress(OSError):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(_CHUNK_BYTES):
            target.sendall(data)
    with suppress(OSError):
        target.shutdown(socket.SHUT_WR)
