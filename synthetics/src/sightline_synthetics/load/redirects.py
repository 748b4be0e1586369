"""Tells a redirect that is a part of a page or an action from one that kept a request from its page."""

from __future__ import annotations

import re
from dataclasses import dataclass
from urllib.parse import ParseResult, parse_qsl, unquote, urlparse

from sightline_core.outputs.urls import remove_login

ARROW = " -> "
_PAGE_METHODS = frozenset({"GET", "HEAD"})
_LOGIN = re.compile(r"(?<![a-z])(log|sign)[-_]?(in|on)(?![a-z])", re.IGNORECASE)
_LOGOUT = re.compile(r"(?<![a-z])(log|sign)[-_]?(out|off)(?![a-z])", re.IGNORECASE)
_ACCOUNT_FORM = re.compile(r"sign[-_]?up|regist|password|session", re.IGNORECASE)
_ID = re.compile(r"(?<=/)([0-9]+|[0-9a-f-]{16,})(?=/|$)")


@dataclass(frozen=True, slots=True)
class Redirect:
    """Where a request ended.

    Args:
        destination: a path, after its host if that is another. It has no query or login, which may hold secrets.
        diverted: whether the request did not reach what it asked for.
    """

    destination: str
    diverted: bool


def find_redirect(method: str, asked_url: str, last_url: str, *, followed: bool = True) -> Redirect | None:
    """Return where a request ended; None if it got the page that it asked for, also under another spelling.

    If the last redirect was not `followed`, `last_url` is where it points.

    Raises:
        ValueError: a URL is malformed.
    """
    if followed and asked_url == last_url:
        return None
    asked = urlparse(asked_url)
    last = urlparse(last_url)
    if followed and _is_same_page(asked, last):
        return None
    destination = _ID.sub("[id]", last.path or "/")
    if not _is_same_site(asked, last):
        destination = urlparse(remove_login(last_url)).netloc + destination
    is_page = method.upper() in _PAGE_METHODS and not _LOGOUT.search(asked.path)
    return Redirect(destination, diverted=is_page or _asks_for_login(asked, last))


def is_allowed(rules: tuple[str, ...], method: str, name: str, destination: str) -> bool:
    """Whether a rule `[METHOD] NAME -> DESTINATION`, in which `*` is any text, covers a redirect."""
    for rule in rules:
        pattern = re.escape(rule).replace(r"\*", ".*")
        if any(re.fullmatch(pattern, endpoint + ARROW + destination) for endpoint in (name, f"{method} {name}")):
            return True
    return False


def _is_same_site(asked: ParseResult, last: ParseResult) -> bool:
    hosts = {(url.hostname or "").removeprefix("www.") for url in (asked, last)}
    return len(hosts) == 1 and (asked.port == last.port or asked.scheme != last.scheme)


def _is_same_page(asked: ParseResult, last: ParseResult) -> bool:
    # Some sites choose the page by a parameter, as in `index.php?page=login`.
    keeps_query = set(parse_qsl(asked.query)) <= set(parse_qsl(last.query))
    return _is_same_site(asked, last) and _normalise(asked.path) == _normalise(last.path) and keeps_query


def _asks_for_login(asked: ParseResult, last: ParseResult) -> bool:
    """Whether an action was refused for lack of a session. Forms about the account lead to the login when they work."""
    if _LOGIN.search(asked.path) or _LOGOUT.search(asked.path):
        return False
    # Many frameworks say where to go after the login, as in `?next=/admin/pages`.
    return_paths = {_normalise(urlparse(value).path) for _, value in parse_qsl(last.query) if "/" in value}
    if _normalise(asked.path) in return_paths:
        return True
    return bool(_LOGIN.search(last.path)) and not _ACCOUNT_FORM.search(asked.path)


def _normalise(path: str) -> str:
    return unquote(path).rstrip("/")
