"""A site with a login, a search, a script and two APIs, each of which can be broken."""

import socket
import ssl
import struct
import threading
from collections.abc import Callable, Iterator
from contextlib import contextmanager, suppress
from dataclasses import dataclass, field
from urllib.parse import urlsplit

from tests.support.servers import ports
from tests.support.socket_server import RawHandler, serve_handler

SESSION = "s3ssion-0f-the-user"
SEARCH_FORM = "<form action=/search><input type=search name=q aria-label=Words><button>Search</button></form>"
RESULTS = "<h1>Results</h1><p data-testid=count>3 results</p>"
PAGES = {
    "/": "<h1>Log in</h1><form method=post action=/login><label>Password <input type=password name=pw></label>"
    "<button>Log in</button></form><img src=/missing.png>",
    "/home": f"<h1>Home</h1><p id=items></p><p id=news></p>{SEARCH_FORM}<script src=/app.js></script>",
    "/search": RESULTS,
}
SCRIPT = """
fetch('/api/items').then(r => r.json()).then(data => items.textContent = data.items.length + ' items');
fetch('OTHER/news', {headers: {'x-client': 'web'}}).then(r => r.text()).then(text => news.textContent = text);
"""
CORS = {"access-control-allow-origin": "*", "access-control-allow-headers": "x-client"}


@dataclass
class Site:
    """`faults` replace the answers to `METHOD /path`, to `/path`, or to `*`; `other` is a second origin."""

    url: str = ""
    other: str = ""
    faults: dict[str, Callable[[Handler], None]] = field(default_factory=dict)
    seen: list[tuple[str, dict[str, str]]] = field(default_factory=list)
    stopping: threading.Event = field(default_factory=threading.Event)

    def find_headers(self, path: str) -> list[dict[str, str]]:
        return [headers for seen, headers in self.seen if seen == path]


class Handler(RawHandler):
    """Not a `MockServer`: faults write to the connection, or cut it."""

    site: Site

    def answer(self, status: int, body: str = "", **headers: str) -> None:
        given = {name.replace("_", "-").title(): value for name, value in headers.items()}
        self.respond(status, body.encode(), {"Content-Type": "text/html", **given})

    def answer_well(self) -> None:
        path = urlsplit(self.path).path
        if path == "/login":
            self.answer(303, location="/home", set_cookie=f"session={SESSION}; Path=/")
        elif path == "/home" and SESSION not in self.headers.get("cookie", ""):
            self.answer(401, "<h1>Logged out</h1>")
        elif path == "/app.js":
            self.answer(200, SCRIPT.replace("OTHER", self.site.other), content_type="text/javascript")
        elif path == "/api/items":
            self.answer(200, '{"items": [1, 2]}', content_type="application/json")
        elif path == "/news":
            self.answer(200, "no news", **CORS)
        else:
            self.answer(200 if path in PAGES else 404, PAGES.get(path, "nothing here"))

    def do_GET(self) -> None:
        self.read_body()
        path, faults = urlsplit(self.path).path, self.site.faults
        self.site.seen.append((path, {name.lower(): value for name, value in self.headers.items()}))
        fault = faults.get(f"{self.command} {path}") or faults.get(path) or faults.get("*")
        with suppress(OSError):
            (fault or Handler.answer_well)(self)

    do_POST = do_OPTIONS = do_GET


def answering(status: int, body: str = "<h1>Sorry</h1>", **headers: str) -> Callable[[Handler], None]:
    return lambda handler: handler.answer(status, body, **headers)


def delayed(seconds: float) -> Callable[[Handler], None]:
    def answer(handler: Handler) -> None:
        handler.site.stopping.wait(seconds)
        handler.answer_well()

    return answer


def once(fault: Callable[[Handler], None]) -> Callable[[Handler], None]:
    remaining = [fault]

    def answer(handler: Handler) -> None:
        (remaining.pop() if remaining else Handler.answer_well)(handler)

    return answer


def reset(handler: Handler) -> None:
    handler.connection.setsockopt(socket.SOL_SOCKET, socket.SO_LINGER, struct.pack("ii", 1, 0))
    socket.close(handler.connection.detach())


def drip(handler: Handler) -> None:
    handler.answer(200, "<", content_length="100000")
    while not handler.site.stopping.wait(0.3):
        handler.wfile.write(b" ")


@contextmanager
def faulty_site(tls: ssl.SSLContext | None = None) -> Iterator[Site]:
    site = Site()
    handler = type("Handler", (Handler,), {"site": site})
    with serve_handler(handler, tls) as site.url, serve_handler(handler, tls) as site.other:
        try:
            yield site
        finally:
            site.stopping.set()


def find_closed_port() -> int:
    return ports.free(1)[0]
