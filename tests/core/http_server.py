"""A test server with prepared responses that records its requests."""

import socket
import ssl
import time
from collections.abc import Callable, Iterable, Iterator
from contextlib import contextmanager
from typing import Self

from tests.support.socket_server import RawHandler, serve_handler


@contextmanager
def refusing() -> Iterator[str]:
    """Give a URL that refuses connections: its port is held, so that nobody else listens there."""
    with socket.socket() as held:
        held.bind(("127.0.0.1", 0))
        yield f"http://127.0.0.1:{held.getsockname()[1]}"


class ScriptedServer:
    """Gives its answers in order, the last one again and again: (status, headers, body).

    A body that is no bytes is sent in pieces, with `delay_s` before each, without saying its length.
    """

    def __init__(
        self, *answers: tuple[int, dict[str, str], bytes | Iterable[bytes]], tls: ssl.SSLContext | None = None
    ) -> None:
        self.answers = list(answers)
        self.asked: list[tuple[str, str, dict[str, str], bytes]] = []
        self.connections = 0
        self.delay_s = 0.0
        self._server = serve_handler(type("Handler", (_Handler,), {"script": self}), tls)

    def __enter__(self) -> Self:
        self.url = self._server.__enter__()
        return self

    def __exit__(self, *error: object) -> None:
        self._server.__exit__(*error)


class _Handler(RawHandler):
    """Not a `MockServer`: it keeps connections alive and counts them."""

    protocol_version = "HTTP/1.1"
    script: ScriptedServer

    def setup(self) -> None:
        super().setup()
        self.script.connections += 1

    def __getattr__(self, name: str) -> Callable[[], None]:
        if name.startswith("do_"):
            return self._answer
        raise AttributeError(name)

    def _answer(self) -> None:
        body = self.read_body()
        headers = {name.lower(): value for name, value in self.headers.items()}
        self.script.asked.append((self.command, self.path, headers, body))
        answers = self.script.answers
        status, response_headers, content = answers.pop(0) if len(answers) > 1 else answers[0]
        self.send_response(status)
        for name, value in response_headers.items():
            self.send_header(name, value)
        if isinstance(content, bytes):
            self.send_header("Content-Length", str(len(content)))
            content = [content]
        else:
            self.send_header("Connection", "close")
        self.end_headers()
        for piece in content:
            time.sleep(self.script.delay_s)
            self.wfile.write(piece)
            self.wfile.flush()
