"""Keeps a journey's addresses below the path of its target, which Playwright's `base_url` alone does not."""

import re
from urllib.parse import urljoin, urlsplit

_NO_PATH = re.compile(r"$|[?#*]|//|[^/?#]*:")
"""Addresses that mean the target itself or name their own host, and patterns for any host."""
_LAST_PAGE = re.compile(r"/[^/]*\.html?$")


def find_prefix(target: str) -> str:
    """Return the target's path without its last slash; for an HTML file, the path of its folder."""
    return _LAST_PAGE.sub("", urlsplit(target).path).rstrip("/")


def place_below(target: str, address: str) -> str:
    """Return a path with the target's path before it, unless it has that already. Other addresses stay as they are."""
    prefix = find_prefix(target)
    if not prefix or _NO_PATH.match(address):
        return address
    path = "/" + address.removeprefix("/")
    if re.match(rf"{re.escape(prefix)}($|[/?#])", path):
        return path
    return urljoin(f"{prefix}/", address) if address.startswith(".") else prefix + path


def widen_pattern(target: str, pattern: str) -> str:
    """Return a glob for a path both below the target's path and at the root, where a page may call its API."""
    prefix, placed = find_prefix(target), place_below(target, pattern)
    if placed == pattern or not placed.startswith(f"{prefix}/"):
        return placed
    return f"/{{{prefix[1:]}/,}}{placed.removeprefix(f'{prefix}/')}"


def resolve(target: str, address: str) -> str:
    """Return the URL that a journey means by an address."""
    return urljoin(target, place_below(target, address))


def find_page_url(target: str, path: str) -> str:
    """Return what `visit.url` does. If the target has a fragment, its application routes by that."""
    return target.rstrip("/") + path if "#" in target or path.startswith("//") else resolve(target, path)
