"""The servers that the recorder plays itself: the shop's third parties, its mail server, and the team's chat."""

import contextlib
import json
import random
import socketserver
import threading
import time
from collections.abc import Iterator
from http.server import BaseHTTPRequestHandler
from pathlib import Path
from typing import Self

from processes import Address


class Server(socketserver.ThreadingTCPServer):
    """Serves in the background while it is entered."""

    allow_reuse_address = True
    daemon_threads = True
    request_queue_size = 64

    def __init__(self, address: Address, handler: type[socketserver.BaseRequestHandler]) -> None:
        super().__init__((address.host, address.port), handler)

    def __enter__(self) -> Self:
        threading.Thread(target=self.serve_forever, daemon=True).start()
        return self

    def __exit__(self, *_: object) -> None:
        self.shutdown()
        self.server_close()


class JsonHandler(BaseHTTPRequestHandler):
    """Answers with the status that the server's `receive` returns."""

    def do_POST(self) -> None:
        """Take a request."""
        status = self.server.receive(self.rfile.read(int(self.headers["Content-Length"])))
        with contextlib.suppress(ConnectionError):
            self.send_response(status)
            self.send_header("Content-Length", "2")
            self.end_headers()
            self.wfile.write(b"{}")

    def log_message(self, *_: object) -> None:
        """Print nothing."""


class Provider(Server):
    """A third party's API, which usually answers after about `seconds`."""

    def __init__(self, address: Address, seconds: float) -> None:
        super().__init__(address, JsonHandler)
        self.seconds = seconds
        self.status = 200

    def receive(self, _: bytes) -> int:
        """Return the status of an answer, when it is due."""
        time.sleep(self.seconds * random.uniform(0.7, 1.3))  # noqa: S311 - not for secrets
        return self.status

    @contextlib.contextmanager
    def answering(self, *, status: int = 200, seconds: float | None = None) -> Iterator[None]:
        """Answer differently for a while."""
        usual_seconds = self.seconds
        self.status = status
        self.seconds = seconds or usual_seconds
        try:
            yield
        finally:
            self.status = 200
            self.seconds = usual_seconds


class Chat(Server):
    """Appends each message to a file of JSON lines, with the time of its arrival."""

    def __init__(self, address: Address, path: Path) -> None:
        super().__init__(address, JsonHandler)
        self.path = path
        self.lock = threading.Lock()
        path.touch()

    def receive(self, body: bytes) -> int:
        """Keep a message."""
        line = json.dumps({"at": time.time(), "message": json.loads(body)})
        with self.lock, self.path.open("a") as file:
            file.write(line + "\n")
        return 200


class MailHandler(socketserver.StreamRequestHandler):
    """Accepts any mail over SMTP, and discards it."""

    def handle(self) -> None:
        """Serve a connection."""
        with contextlib.suppress(ConnectionError):
            self.wfile.write(b"220 ready\r\n")
            for line in self.rfile:
                command = line[:4].upper()
                if command == b"QUIT":
                    self.wfile.write(b"221 bye\r\n")
                    return
                if command == b"DATA":
                    self._discard_message()
                self.wfile.write(b"250 ok\r\n")

    def _discard_message(self) -> None:
        self.wfile.write(b"354 go on\r\n")
        for line in self.rfile:
            if line == b".\r\n":
                return
