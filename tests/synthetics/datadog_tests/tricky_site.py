"""A site with the things that make locators hard, and a small API. `changes` replaces text in its pages."""

import json
import secrets
from collections.abc import Iterator
from contextlib import contextmanager
from dataclasses import dataclass, field

from werkzeug import Response

from tests.support.mock_server import MockServer, json_response, raw_path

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

    def respond(request):
        token = request.headers.get("authorization", "")
        status, content = site.answer(raw_path(request), request.get_data(as_text=True), token)
        if isinstance(content, str):
            return Response(content, status, content_type="text/html")
        return json_response(content, status)

    with MockServer(respond) as server:
        site.url = server.url
        yield site
