"""Tells a redirect that is a part of a page or an action from one that kept a request from its page."""

import re
from collections.abc import Sequence
from dataclasses import dataclass
from urllib.parse import ParseResult, parse_qsl, unquote, urlparse

from sightline_core.outputs.urls import remove_login

ARROW = " -> "
_PAGE_METHODS = frozenset({"GET", "HEAD"})
# A whole segment of a path, such as `sign_in` or `wp-login.php`, or where OAuth and Rails ask for a login.
_LOGIN = re.compile(
    r"(^|[/:])(([a-z]+[-_]|user)?(log|sign)[-_]?(in|on)(\.[a-z]+|[-_](form|page|required))?|sso|authorize)(/|$)"
    r"|(^|/)(sessions?/new|oauth2/start)(/|$)|/auth/?$",
    re.IGNORECASE,
)
_LOGOUT = re.compile(r"(?<![a-z])(log|sign)[-_]?(out|off)(?![a-z])", re.IGNORECASE)
_ACCOUNT_FORM = re.compile(r"/(sign[-_]?up|register|registrations?)(?![a-z])|password|/sessions?/?$", re.IGNORECASE)
_LANGUAGE = re.compile(r"^/[a-z]{2}([-_][A-Za-z]{2,4})?(?=/|$)")
_INDEX = re.compile(r"/index\.[a-z]+$")
_AROUND_PATH = re.compile(r"^(\w+:)?//[^/]*|[?#;].*")
_TRACKING = re.compile(r"utm_\w+|gclid|fbclid")
_REFERRER = re.compile(r"utm_\w+|from|ref|referr?er|source", re.IGNORECASE)
"""These parameters say where a visitor came from, also after a harmless redirect."""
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
    asks_for_login = _asks_for_login(asked, last)
    if followed and not asks_for_login and _is_same_page(asked, last):
        return None
    destination = _ID.sub("[id]", last.path or "/")
    if not _is_same_site(asked, last):
        destination = urlparse(remove_login(last_url)).netloc + destination
    # A task that does not follow a redirect measures that redirect.
    wants_page = followed and method.upper() in _PAGE_METHODS and not _LOGOUT.search(asked.path)
    return Redirect(destination, diverted=asks_for_login or (wants_page and not _is_fuller_address(asked, last)))


def ends_at_login(asked_url: str, locations: Sequence[str]) -> bool:
    """Whether the redirects to `locations` led a request to a login, and not back to its page.

    Each is looked at, because the form of a single sign-on may have any address.
    """
    if not any(_asks_for_login(urlparse(asked_url), urlparse(location)) for location in locations):
        return False
    redirect = find_redirect("GET", asked_url, locations[-1])
    return redirect is not None and redirect.diverted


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
    return _is_same_site(asked, last) and _normalise(asked.path) == _normalise(last.path) and _keeps_query(asked, last)


def _is_fuller_address(asked: ParseResult, last: ParseResult) -> bool:
    """Whether the site has added a language, `index.html` or a title, as in `/item/1/blue-shoe`."""
    path = _normalise(asked.path)
    fuller = _normalise(_INDEX.sub("", last.path))
    # Every page is below the root, so only a longer path can be extended.
    is_extended = bool(path) and fuller.startswith(f"{path}/")
    is_same = path in {fuller, _LANGUAGE.sub("", fuller)}
    return _is_same_site(asked, last) and _keeps_query(asked, last) and (is_same or is_extended)


def _keeps_query(asked: ParseResult, last: ParseResult) -> bool:
    """Some sites choose the page by a parameter, as in `index.php?page=queue`."""
    needed = {(name, value) for name, value in parse_qsl(asked.query) if not _TRACKING.fullmatch(name)}
    return needed <= set(parse_qsl(last.query))


def _is_login(url: ParseResult) -> bool:
    """Whether its path or fragment names a login, or a parameter does, as in `index.php?page=login`."""
    words = [value for name, value in parse_qsl(url.query) if "/" not in value and not _REFERRER.fullmatch(name)]
    return any(_LOGIN.search(text) for text in (url.path, url.fragment.partition("?")[0], *words))


def _is_single_sign_on(asked: ParseResult, last: ParseResult) -> bool:
    """Whether it has the parameters of a request of SAML or OAuth, or is another host such as `login.example.com`."""
    names = {name for name, _ in parse_qsl(last.query)}
    if "SAMLRequest" in names or {"client_id", "response_type"} <= names:
        return True
    label = (last.hostname or "").partition(".")[0]
    return last.hostname != asked.hostname and (label == "auth" or bool(_LOGIN.search(label)))


def _asks_for_login(asked: ParseResult, last: ParseResult) -> bool:
    """Whether a request was refused for lack of a session. Forms about the account lead to the login when they work."""
    if _LOGOUT.search(asked.path):
        return False
    # Many frameworks say where to go after the login, as in `?next=/admin/pages`.
    addresses = [value for name, value in parse_qsl(last.query) if "/" in value and not _REFERRER.fullmatch(name)]
    return_paths = {_normalise(_AROUND_PATH.sub("", address)) for address in addresses} - {_normalise(last.path)}
    leads_back = _normalise(asked.path) in return_paths
    if _is_login(asked):
        # A page may only be named like a login, as `/settings/sso` is.
        return leads_back and _is_login(last) and not last.path.startswith(asked.path)
    if leads_back:
        return True
    return (_is_login(last) or _is_single_sign_on(asked, last)) and not _ACCOUNT_FORM.search(asked.path)


def _normalise(path: str) -> str:
    return unquote(path).rstrip("/")
