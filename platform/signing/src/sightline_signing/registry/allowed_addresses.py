"""Decides where a registry may send the client: for a token, by a redirect, or to the next page."""

from __future__ import annotations

import ipaddress
import socket
from urllib.parse import urljoin, urlsplit

from sightline_core.http_client import find_origin, is_http_url
from sightline_core.loopback import is_loopback
from sightline_signing.registry.limits import BadAnswerError


def resolve_target(host: str, url: str, target: str) -> str:
    """Return the absolute form of a URL that the answer to `url` named, on behalf of the registry `host`.

    Names are not resolved. One that leads to this machine gets no request, because nothing here has its certificate.

    Raises:
        BadAnswerError: It is invalid, gives up TLS, or leads from another machine to this one or the reverse.
    """
    try:
        target = urljoin(url, target)
    except ValueError:
        target = ""
    origin = find_origin(target)
    # Parsers disagree about the host of a URL with a user, a backslash or an escape.
    if not origin or not is_http_url(target) or set(urlsplit(target).netloc) & set("@\\%"):
        raise BadAnswerError(f"{host} refers to an invalid URL")
    if url.startswith("https://") and not target.startswith("https://"):
        raise BadAnswerError(f"{host} refers to a server without TLS", why=origin)
    if is_loopback(host) and not is_loopback(target):
        fix = "name the registry by its public host; one on this machine is read without TLS"
        raise BadAnswerError(f"{host} refers to another machine", why=origin, help=fix)
    if not is_loopback(host) and _is_local(urlsplit(origin).hostname or ""):
        raise BadAnswerError(f"{host} refers to a loopback or link-local address", why=origin)
    return target


def _is_local(host: str) -> bool:
    host = host.rstrip(".")
    try:
        # As the resolver reads it: 127.1, 0x7f000001 and 2130706433 are addresses too.
        address = ipaddress.ip_address(host if ":" in host else socket.inet_aton(host))
    except (OSError, ValueError):
        return host.rpartition(".")[2] == "localhost"
    address = getattr(address, "ipv4_mapped", None) or address
    return address.is_loopback or address.is_link_local or address.is_unspecified
