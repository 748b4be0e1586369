"""A site with the things that make locators hard, and a small API. `changes` replaces text in its pages."""

from __future__ import annotations

import json
import secrets
import threading
from contextlib import contextmanager
from dataclasses import dataclass, field
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Iterator

PASSWORD = "k9-Zebra-hush"
PAGE = """<!doctype html><meta charset="utf-8"><title>Form's "title"</title>
<nav hidden><a href="/hidden">Help</a></nav><nav><a href="/help">Help</a></nav>
<main id="main">
<h1>Sign up</h1><h2>It's "new" >> today</h2>
<label for="f-RANDOM">E-mail</label><input id="f-RANDOM" type="email">
<label>Password <input type="password"></label>
<span id="town">Town</span><input aria-labelledby="town" placeholder="Oslo">
<select aria-label="Plan"><option value="s">Small</option><option value="l">Large</option></select>
<label><input type="checkbox"> Agree</label><input type="date" aria-label="Day">
<ul><li class="row a">Tea <button>Buy</button></li><li class="row">Coffee
<button ondblclick="this.title='twice'">Buy</button></li></ul>
<p><b id="b-RANDOM">Code 7</b></p><p data-testid="ticket">RANDOM</p>
<p class="gone" hidden>Secret sale</p><input type="submit" value="Send" disabled><img alt="Logo" src="data:,">
<button id="go" onclick="fetch('/seen', {method: 'POST', body: JSON.stringify(
  [...document.querySelectorAll('input, select')].map((each) => each.value))}).then(() => this.innerText = 'Sent')"
>Go</button>
<div id="host"></div><iframe srcdoc="<button>Inside</button>"></iframe>
</main>
<script>host.attachShadow({mode: "open"}).innerHTML = "<button>Shadow</button>"</script>"""


@dataclass
class Site:
    url: str = ""
    changes: dict[str, str] = field(default_factory=dict)
    seen: list[list[str]] = field(default_factory=list)
    carts: list[str] = field(default_factory=list)

    def answer(self, path: str, body: str, token: str) -> tuple[int, object]:
        """Return the status, and a page or JSON."""
        if path == "/seen":
            self.seen.append(json.loads(body))
            return 200, {}
        if path == "/api/carts" and token == f"Bearer {PASSWORD}" and json.loads(body) == {"size": {"most": 3}}:
            self.carts.append(secrets.token_hex(6))
            return 201, {"cart": {"id": self.carts[-1]}, "open": True}
        if self.carts and path == f"/api/carts/{self.carts[-1]}?view=a+b":
            return 200, {"items": [{"name": self.changes.get("Tea", "Tea")}]}
        if path.startswith(("/api", "/down")):
            return 503, {}
        page = PAGE.replace("RANDOM", f"9{secrets.token_hex(5)}9")
        for old, new in self.changes.items():
            assert old in page
            page = page.replace(old, new)
        return 200, page


@contextmanager
def serve_site() -> Iterator[Site]:
    site = Site()

    class Handler(BaseHTTPRequestHandler):
        def do_GET(self) -> None:
            given = self.rfile.read(int(self.headers.get("content-length", 0))).decode()
            status, content = site.answer(self.path, given, self.headers.get("authorization", ""))
            body = (content if isinstance(content, str) else json.dumps(content)).encode()
            self.send_response(status)
            self.send_header("content-type", "text/html" if isinstance(content, str) else "application/json")
            self.send_header("content-length", str(len(body)))
            self.end_headers()
            self.wfile.write(body)

        do_POST = do_GET  # noqa: N815 - the name that `http.server` looks for

        def log_message(self, *_: object) -> None:
            """Be quiet."""

    with ThreadingHTTPServer(("127.0.0.1", 0), Handler) as server:
        site.url = f"http://127.0.0.1:{server.server_port}"
        threading.Thread(target=server.serve_forever, daemon=True).start()
        try:
            yield site
        finally:
            server.shutdown()
