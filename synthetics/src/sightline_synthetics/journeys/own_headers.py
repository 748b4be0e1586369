"""Keeps a journey's own headers and credentials with its site.

Playwright sends `extra_http_headers` to every server, and taking them out on the way is too late: they have already
caused a preflight request. So Playwright gets only a mark, which tells whose request it is, and `HeaderInjection`
exchanges that for the headers. The mark is a `Via`, because CORS ignores that header.
"""

import inspect
import re
from collections.abc import Mapping
from typing import Any

from playwright.sync_api import Browser, BrowserContext, Page

from sightline_core.errors import SightlineError

MARK = "via"
_NAME = re.compile(r"[\w!#$%&'*+.^`|~-]+", re.ASCII)
_PUBLIC = re.compile(r"accept(-.*)?|content-(type|language)|cache-control|user-agent", re.IGNORECASE)


def is_private(name: str) -> bool:
    """Whether a header may be a credential. Only a few standard ones are known not to be."""
    return not _PUBLIC.fullmatch(name)


def lower_names(headers: Mapping[str, str] | None) -> dict[str, str]:
    """Return headers with their names in lower case."""
    return {name.lower(): value for name, value in (headers or {}).items()}


class OwnHeaders:
    """The headers of each context and page, by their marks."""

    def __init__(self) -> None:
        self.marked: dict[str, tuple[BrowserContext, dict[str, str]]] = {}

    def keep(self, holder: BrowserContext | Page, headers: Mapping[str, str]) -> dict[str, str]:
        """Replace the headers of a context or a page; return those for Playwright.

        Raises:
            SightlineError: the browser would refuse a header, which would look like a site that hangs.
        """
        for name, value in headers.items():
            if not isinstance(value, str) or re.search(r"[\r\n\0]", value) or not _NAME.fullmatch(name):
                fix = "the name must not contain spaces, and the value must be a string without line breaks"
                raise SightlineError(f"invalid header {name!r}", help=fix)
        self.marked[_mark(holder)] = (holder.context if isinstance(holder, Page) else holder, lower_names(headers))
        return {MARK: _mark(holder)}

    def find(self, mark: str | None) -> dict[str, str]:
        """Return the headers for a request with this mark. A page's come on top of its context's."""
        if mark not in self.marked:
            return {}
        context, headers = self.marked[mark]
        return self.find_for(context) | headers

    def find_for(self, context: BrowserContext) -> dict[str, str]:
        """Return the headers of a context."""
        owner, headers = self.marked.get(_mark(context), (None, {}))
        return headers if owner is context else {}  # a closed page may have had the same `id`

    def forget(self, context: BrowserContext) -> None:
        """Forget a closed context and its pages."""
        self.marked = {mark: entry for mark, entry in self.marked.items() if entry[0] is not context}


def _mark(holder: BrowserContext | Page) -> str:
    return f"1.1 sightline-{id(holder):x}"


def limit_credentials(credentials: Any, origins: frozenset[str], first: str) -> Any:
    """Give `http_credentials` without an origin those of the site; only `first` if Playwright takes no list."""
    if "Sequence" not in str(inspect.signature(Browser.new_context).parameters["http_credentials"]):
        return {**credentials, "origin": credentials.get("origin") or first}
    return [
        {**entry, "origin": origin}
        for entry in ([credentials] if isinstance(credentials, Mapping) else credentials)
        for origin in ([entry["origin"]] if entry.get("origin") else sorted({first, *origins}))
    ]
