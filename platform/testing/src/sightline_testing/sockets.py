"""The plugin's own sockets. They use `_socket`, which pytest-socket, gevent and the mocks of HTTP leave alone."""

from __future__ import annotations

import _socket
import re
import socket
from collections.abc import Iterator
from contextlib import closing, suppress
from typing import Any
from urllib.parse import urlsplit

from sightline_testing.patches import find_instances

HOST = "127.0.0.1"
_TIMEOUT_S = 10
_LOOPBACK = re.compile(r"localhost|127(\.\d+){3}|::1")
_SOCKET_CLASS = socket.socket


def is_loopback(target: str) -> bool:
    """Whether a URL or a host is on this machine."""
    with suppress(ValueError):
        host = urlsplit(target if "//" in target else f"//{target}").hostname
        return bool(_LOOPBACK.fullmatch(host or target))
    return False


def connect(address: str, kind: int = socket.SOCK_STREAM) -> _socket.socket:
    """Return a socket that is connected to the port at the end of an address on `HOST`."""
    connection = _socket.socket(socket.AF_INET, kind)
    connection.settimeout(_TIMEOUT_S)
    try:
        connection.connect((HOST, int(address.rpartition(":")[2])))
    except OSError:
        connection.close()
        raise
    return connection


def post_protobuf(url: str, path: str, data: bytes) -> int:
    """Send a request to the backend, and return the status of the response."""
    headers = f"Host: {HOST}\r\nContent-Type: application/x-protobuf\r\nContent-Length: {len(data)}"
    with closing(connect(url)) as connection:
        connection.sendall(f"POST {path} HTTP/1.0\r\n{headers}\r\n\r\n".encode() + data)
        response = b"".join(iter(lambda: connection.recv(4096), b""))
    return int(response.split()[1])


def find_free_port() -> int:
    """Return a TCP port on which nothing listens."""
    with closing(_socket.socket()) as probe:
        probe.bind((HOST, 0))
        return int(probe.getsockname()[1])


def is_own_port(port: int | None, kind: int) -> bool:
    """Whether this process has bound a port, which is then a test's mock, and no Agent."""
    return any(own_kind == kind and name[1:2] == (port,) for own_kind, name in _list_bound())


def is_own_path(path: str) -> bool:
    """Whether this process has bound a Unix socket."""
    return any(name == path for _, name in _list_bound())


def _list_bound() -> Iterator[tuple[int, Any]]:
    for candidate in find_instances(_SOCKET_CLASS):
        with suppress(OSError):  # it is closed
            yield candidate.type, candidate.getsockname()
