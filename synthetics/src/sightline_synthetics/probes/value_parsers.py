"""Parses the single values in files of probes. Each function raises `ParseError`."""

import ipaddress
import re
from urllib.parse import urlsplit

from sightline_core.http_client import is_http_url
from sightline_core.spec import ParseError
from sightline_synthetics.probes.model import SECRET

MAX_PORT = 65_535
_HOST = re.compile(r"[A-Za-z0-9_-]{1,63}(?:\.[A-Za-z0-9_-]{1,63})*\.?")
_LIKE_SECRET = re.compile(r"\$\{+\s*secret", re.IGNORECASE)


def parse_template(text: str) -> str:
    """Return a text whose references to secrets are valid: a wrong one would be sent as it is."""
    for match in _LIKE_SECRET.finditer(text):
        if not SECRET.match(text, match.start()):
            fix = "write ${secret:NAME}, with letters, digits and _ in the name"
            raise ParseError("invalid reference to a secret", match.start(), match.end(), help=fix)
    return text


def parse_header(text: str) -> str:
    """Return the value of a header."""
    if not text.replace("\t", " ").isprintable():
        raise ParseError("a header has a line break or a control character", help="write it on one line")
    return parse_template(text)


def parse_link(text: str) -> str:
    """Return an absolute URL without a password."""
    if not is_http_url(text) or not text.isprintable():
        raise ParseError("invalid URL", help="use http://HOST or https://HOST")
    if "@" in urlsplit(text).netloc:
        raise ParseError("the URL has credentials", help="use a header: `Authorization: Basic ${secret:NAME}`")
    parse_host(urlsplit(text).hostname or "")
    return text


def parse_url(text: str) -> str:
    """Return an absolute URL or a path."""
    if text.startswith("/") and text.isprintable():
        return parse_template(text)
    if not is_http_url(text):
        raise ParseError("invalid URL", help="use https://HOST/PATH, or /PATH for a path at the target")
    return parse_template(parse_link(text))


def parse_host(text: str) -> str:
    """Return an IP address, or a name in ASCII."""
    if is_ip_address(text):
        return text
    try:
        name = text.encode("idna").decode()
    except UnicodeError:
        name = ""
    if len(name) > 253 or not _HOST.fullmatch(name):
        raise ParseError(f"invalid host `{text}`", help="use a name or an IP address, without scheme and port")
    return name


def parse_resolver(text: str) -> tuple[str, int]:
    """Return the IP address and the port of `IP`, `IP:PORT` or `[IP]:PORT`."""
    if is_ip_address(text):
        return text, 53
    host, _, port = text.rpartition(":")
    host = host.removeprefix("[").removesuffix("]")
    if is_ip_address(host) and re.fullmatch("[0-9]{1,5}", port) and 0 < int(port) <= MAX_PORT:
        return host, int(port)
    raise ParseError(f"invalid resolver `{text}`", help="use an IP address, such as 192.0.2.53 or 192.0.2.53:5353")


def parse_port(text: str) -> int:
    """Return the number of a port."""
    if re.fullmatch("[0-9]{1,5}", text) and 0 < int(text) <= MAX_PORT:
        return int(text)
    raise ParseError(f"invalid port `{text}`", help=f"use a number from 1 to {MAX_PORT}")


def parse_status(text: str) -> int:
    """Return an HTTP status."""
    if re.fullmatch("[2-5][0-9][0-9]", text):
        return int(text)
    raise ParseError(f"invalid status `{text}`", help="use a number from 200 to 599, or a list of them")


def parse_pattern(text: str) -> str:
    """Return a valid regular expression."""
    try:
        re.compile(text)
    except (re.error, RecursionError, OverflowError) as error:
        start = min(getattr(error, "pos", None) or 0, len(text) - 1)
        message = f"invalid regular expression: {getattr(error, 'msg', error)}"
        raise ParseError(message, start, start + 1, help="for plain text, use `contains`") from None
    return text


def is_ip_address(text: str) -> bool:
    """Whether it is an IPv4 or IPv6 address."""
    try:
        ipaddress.ip_address(text)
    except ValueError:
        return False
    return True
