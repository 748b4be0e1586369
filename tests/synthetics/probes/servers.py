"""Real servers on free ports of this machine."""

import socket
import socketserver
import ssl
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from typing import Any

import dns.flags
import dns.message
import dns.rcode
import dns.rdatatype
import dns.rrset

from tests.support.socket_server import RawHandler, run_server, serve_handler

Answer = tuple[int, dict[str, str], bytes] | bytes
"""The status, the headers and the body; or all that is sent."""


@contextmanager
def serve_tcp(talk: Callable[[socket.socket], object], tls: ssl.SSLContext | None = None) -> Iterator[int]:
    def handle(connection: socket.socket, *_: object) -> None:
        with suppress(OSError), tls.wrap_socket(connection, server_side=True) if tls else connection as opened:
            talk(opened)

    with run_server(socketserver.ThreadingTCPServer(("127.0.0.1", 0), handle)) as server:
        yield server.server_address[1]


@dataclass
class Site:
    url: str = ""
    seen: list[tuple[str, str, dict[str, str], bytes]] = field(default_factory=list)


@contextmanager
def serve_http(
    routes: Mapping[str, Answer | Callable[[], Answer]], tls: ssl.SSLContext | None = None
) -> Iterator[Site]:
    site = Site()

    class Handler(RawHandler):
        """Not a `MockServer`: a route can be raw bytes."""

        def answer(self) -> None:
            body = self.read_body()
            path = self.requestline.split()[1]  # `self.path` has lost a second slash at its start
            site.seen.append((self.command, path, {k.lower(): v for k, v in self.headers.items()}, body))
            route = routes.get(self.path.partition("?")[0], routes.get("*", (404, {}, b"")))
            answer = route() if callable(route) else route
            if isinstance(answer, bytes):
                self.wfile.write(answer)
                return
            status, headers, content = answer
            self.respond(status, content, headers)

        do_GET = do_POST = do_HEAD = do_PUT = do_PATCH = do_DELETE = do_OPTIONS = answer

    with serve_handler(Handler, tls) as site.url:
        yield site


@contextmanager
def serve_dns(zone: Mapping[tuple[str, str], list[str] | int], *, drop: int = 0) -> Iterator[int]:
    """Answer with the records or the code of `(name, type)`; by TCP if the answer is too large for UDP."""
    dropped = []

    def respond(wire: bytes) -> dns.message.Message:
        query = dns.message.from_wire(wire)
        response = dns.message.make_response(query)
        name, kind = query.question[0].name.to_text(), dns.rdatatype.to_text(query.question[0].rdtype)
        if alias := zone.get((name, "CNAME")):
            response.answer.append(dns.rrset.from_text(name, 60, "IN", "CNAME", *alias))
            name = alias[0]
        found = zone.get((name, kind), [] if any(name == known for known, _ in zone) else dns.rcode.NXDOMAIN)
        if isinstance(found, int):
            response.set_rcode(found)
        elif found:
            response.answer.append(dns.rrset.from_text(name, 60, "IN", kind, *found))
        return response

    def by_udp(request: tuple[bytes, socket.socket], client: Any, _: object) -> None:
        if len(dropped) < drop:
            dropped.append(client)
        else:
            request[1].sendto(respond(request[0]).to_wire(max_size=512, prefer_truncation=True), client)

    def by_tcp(connection: socket.socket, *_: object) -> None:
        with connection.makefile("rb") as file:
            response = respond(file.read(int.from_bytes(file.read(2))))
        connection.sendall(response.to_wire(max_size=65535, prepend_length=True))

    with (
        run_server(socketserver.ThreadingTCPServer(("127.0.0.1", 0), by_tcp)) as server,
        run_server(socketserver.UDPServer(server.server_address, by_udp)),
    ):
        yield server.server_address[1]


@contextmanager
def closed_port() -> Iterator[int]:
    """Return a port of our own at which nothing listens."""
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        yield held.getsockname()[1]
