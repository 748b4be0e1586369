"""The request of an HTTP probe, and what remains of it after a redirect."""

import base64
import json
import string
from collections.abc import Mapping
from dataclasses import dataclass, field, replace
from typing import TYPE_CHECKING
from urllib.parse import quote, quote_plus, unquote, urljoin, urlsplit

from sightline_core.http_client import find_origin, is_http_url
from sightline_synthetics.probes.connections import split_address
from sightline_synthetics.probes.failures import blame_probe, blame_target
from sightline_synthetics.probes.model import SECRET, HttpProbe, fill_secrets
from sightline_synthetics.results import Reason

if TYPE_CHECKING:
    from sightline_synthetics.probes.attempt import Attempt

_KEPT_IN_URLS = "%/:?@!$&'()*+,;=[]#"


@dataclass(frozen=True, slots=True)
class Request:
    """A request with its secrets. `own` is whether it goes to the probed origin; headers have lower-case names."""

    method: str
    url: str = field(repr=False)
    headers: Mapping[str, str] = field(repr=False)
    body: bytes | None = field(repr=False)
    own: bool = True

    @property
    def path(self) -> str:
        """The path and the query, as they are sent."""
        parts = urlsplit(self.url)
        return parts.path + (f"?{parts.query}" if parts.query else "")


def encode_url(url: str, kept: str = _KEPT_IN_URLS) -> str:
    """Return a URL as it is asked: in ASCII, and without credentials, `.`, `..` and fragment."""
    parts = urlsplit(url)
    # `urljoin` resolves the dots; the first one keeps a path that starts with `//` from being read as a host.
    path = urljoin("http://host", "/." + parts.path).removeprefix("http://host")
    rest = quote(path + (f"?{parts.query}" if parts.query else ""), kept, errors="surrogateescape")
    return find_origin(url) + rest


def build_request(probe: HttpProbe, target: str, attempt: Attempt) -> Request:
    """Return the first request.

    Raises:
        ProbeError: a secret is missing, or cannot be sent.
    """
    read = attempt.read_secret
    url = fill_secrets(probe.find_url(target), lambda name: quote(read(name), "", errors="surrogateescape"))
    headers = {name.lower(): fill_secrets(value, read) for name, value in probe.headers.items()}
    for name, value in headers.items():
        if not value.replace("\t", " ").isprintable():
            raise blame_probe(f"the secret in the header {name} has a line break or a control character")
    parts = urlsplit(url)
    if parts.username is not None:
        password = unquote(parts.password or "")
        credentials = base64.b64encode(f"{unquote(parts.username)}:{password}".encode()).decode()
        attempt.secrets += [credentials, password] if password else [credentials]
        headers.setdefault("authorization", f"Basic {credentials}")
    url = encode_url(url)
    if probe.body is None:
        return Request(probe.method, url, headers, None)
    kind = headers.setdefault("content-type", guess_type(probe.body)).lower()
    body = fill_secrets(probe.body, lambda name: escape_secret(read(name), kind))
    return Request(probe.method, url, headers, body.encode(errors="surrogateescape"))


def follow_redirect(first: Request, request: Request, status: int, location: str) -> Request:
    """Return the request after a redirect. Only the probed origin gets the headers and the body of `first`.

    Raises:
        ProbeError: the redirect cannot be followed.
    """
    try:
        # A header is read as Latin-1, so this keeps its bytes.
        named = urljoin(request.url, location.encode("latin-1").decode(errors="surrogateescape"))
        url = encode_url(named, string.punctuation)
    except ValueError:
        url = ""
    if not is_http_url(url):
        raise blame_target(Reason.STATUS, f"HTTP {status} redirects to an invalid URL")
    own = _is_same_origin(first.url, url)
    if (status == 303 and request.method != "HEAD") or (status in {301, 302} and request.method == "POST"):
        request = replace(request, method="GET", body=None)
    if request.body and not own:
        message = f"HTTP {status} redirects to {urlsplit(url).hostname}, another origin, which does not get the body"
        raise blame_target(Reason.STATUS, message)
    same = (request.method, request.body) == (first.method, first.body)
    headers = {key: value for key, value in first.headers.items() if own and (same or not key.startswith("content-"))}
    return replace(request, url=url, headers=headers, own=own)


def _is_same_origin(first: str, second: str) -> bool:
    """Whether the origin is the same, or its upgrade from HTTP to HTTPS at the usual ports."""
    old, new = ((urlsplit(url).scheme, *split_address(url)) for url in (first, second))
    return old == new or (old, new) == (("http", old[1], 80), ("https", old[1], 443))


def guess_type(body: str) -> str:
    """Return the `Content-Type` of a body for which the probe names none."""
    try:
        json.loads(SECRET.sub("0", body))
    except ValueError, RecursionError:
        return "text/plain; charset=utf-8"
    return "application/json"


def escape_secret(secret: str, content_type: str) -> str:
    """Return a secret as it is written in a body of this type."""
    if "json" in content_type:
        return json.dumps(secret)[1:-1]
    return quote_plus(secret, errors="surrogateescape") if "x-www-form-urlencoded" in content_type else secret
