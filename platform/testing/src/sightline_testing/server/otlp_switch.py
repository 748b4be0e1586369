"""One port for OTLP over HTTP and over gRPC.

`OTEL_EXPORTER_OTLP_ENDPOINT` has one address, and which protocol an application speaks depends on its SDK and its code.
"""

from __future__ import annotations

import socket
import threading
from contextlib import suppress
from urllib.parse import urlsplit

_HOST = "127.0.0.1"
_HTTP2_START = b"PRI "  # RFC 9113, section 3.4
_CHUNK_BYTES = 65536


def start_switch(http_url: str, grpc_url: str) -> str:
    """Return the URL of a port that passes each connection on to its listener, as long as this process lives."""
    listener = socket.create_server((_HOST, 0))

    def accept() -> None:
        while True:
            with suppress(ConnectionError):
                client = listener.accept()[0]
                threading.Thread(target=_serve, args=(client, http_url, grpc_url), daemon=True).start()

    threading.Thread(target=accept, name="otlp-switch", daemon=True).start()
    return f"http://{_HOST}:{listener.getsockname()[1]}"


def _serve(client: socket.socket, http_url: str, grpc_url: str) -> None:
    with client, suppress(OSError):
        start = client.recv(len(_HTTP2_START), socket.MSG_WAITALL)
        port = urlsplit(grpc_url if start == _HTTP2_START else http_url).port or 0
        with socket.create_connection((_HOST, port)) as backend:
            backend.sendall(start)
            answers = threading.Thread(target=_copy, args=(backend, client), daemon=True)
            answers.start()
            _copy(client, backend)
            answers.join()


def _copy(source: socket.socket, target: socket.socket) -> None:
    with suppress(OSError):
        target.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
        while data := source.recv(_CHUNK_BYTES):
            target.sendall(data)
    with suppress(OSError):
        target.shutdown(socket.SHUT_WR)
