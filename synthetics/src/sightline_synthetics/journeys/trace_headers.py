"""Adds headers to the browser's requests to the target, and to no others.

This uses Chromium's DevTools protocol, because Playwright's own ways have side effects: `extra_http_headers` also sends
the headers to other origins, whose preflight requests then fail, and with `route()` Playwright answers all preflight
requests itself, which hides a broken CORS policy. The session is the browser's, since those of pages miss the first
request of a popup, and service workers.
"""

import inspect
import re
from collections.abc import Callable, Iterable
from contextlib import suppress
from dataclasses import dataclass
from fnmatch import fnmatchcase
from typing import TYPE_CHECKING, Any
from urllib.parse import urlsplit

from sightline_core.http_client import find_origin
from sightline_synthetics.journeys.own_headers import MARK, OwnHeaders, lower_names

if TYPE_CHECKING:
    from playwright.sync_api import CDPSession


@dataclass(frozen=True, slots=True)
class Origins:
    """The origins of a site, as browsers write them."""

    names: frozenset[str]

    @classmethod
    def of(cls, urls: Iterable[str]) -> Origins:
        """Return the origins of these URLs. `http://host` includes `https://host`, to which sites redirect."""
        names = {name for url in urls if (name := find_origin(url))}
        plain = {name for name in names if name.startswith("http:") and urlsplit(name).port is None}
        return cls(frozenset(names | {name.replace("http:", "https:", 1) for name in plain}))

    def contains(self, url: str) -> bool:
        """Whether a URL belongs to the site."""
        return find_origin(url) in self.names


def make_listener(handle: Callable[[Any], None]) -> Callable[[Any], None]:
    """Return a listener for frequent events: Playwright inspects its signature for each one, unless it is stored."""

    def listen(event: Any) -> None:
        handle(event)

    listen.__signature__ = inspect.signature(listen)  # type: ignore[attr-defined] # which `inspect` looks for
    return listen


def is_blocked(url: str, patterns: Iterable[str]) -> bool:
    """Whether a journey's `block` applies to a URL."""
    return any(fnmatchcase(url, re.sub(r"[?\[]", r"[\g<0>]", pattern)) for pattern in patterns)


class HeaderInjection:
    """Adds headers to the requests of a browser, which runs one journey at a time, and blocks requests."""

    def __init__(self, devtools: CDPSession, own: OwnHeaders) -> None:
        self.devtools, self._own = devtools, own
        self._patterns: list[str] = []
        self._origins = Origins(frozenset())
        self._block: tuple[str, ...] = ()
        self._take_headers: Callable[[], dict[str, str]] = dict
        devtools.on("Fetch.requestPaused", make_listener(self._on_paused))

    def start(self, origins: Origins, take_headers: Callable[[], dict[str, str]], block: tuple[str, ...]) -> None:
        """Call `take_headers` for each request to the origins; they replace headers of the same name."""
        self._origins, self._take_headers, self._block = origins, take_headers, block
        self.update_patterns()

    def update_patterns(self) -> None:
        """Pause only the requests that may need a change. Any request may have a mark to remove."""
        patterns = ["*"] if self._own.marked else [*(f"{name}/*" for name in sorted(self._origins.names)), *self._block]
        if patterns != self._patterns:
            self._patterns = patterns
            self.devtools.send("Fetch.enable", {"patterns": [{"urlPattern": pattern} for pattern in patterns]})

    def _on_paused(self, event: dict[str, Any]) -> None:
        request, command = event["request"], "Fetch.continueRequest"
        answer: dict[str, Any] = {"requestId": event["requestId"]}
        if is_blocked(request["url"], self._block):
            command, answer["errorReason"] = "Fetch.failRequest", "BlockedByClient"
        else:
            mark, added = lower_names(request["headers"]).get(MARK), {}
            if self._origins.contains(request["url"]):
                added = self._own.find(mark) | lower_names(self._take_headers())
            kept = {name: value for name, value in request["headers"].items() if name.lower() not in {MARK, *added}}
            answer["headers"] = [{"name": name, "value": value} for name, value in {**kept, **added}.items()]
        # The page may have cancelled the request, or the browser may be gone, which the journey's next call shows.
        with suppress(Exception):
            self.devtools.send(command, answer)
