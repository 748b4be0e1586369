"""Checks URLs, and the keys and tokens that are sent in headers.

A header's value is ASCII (RFC 9110, 5.5), and HTTP libraries would print an invalid one in their errors.
"""

import re
from collections.abc import Mapping
from urllib.parse import urlsplit

from sightline_core.errors import SightlineError
from sightline_core.loopback import is_loopback
from sightline_core.outputs.urls import without_credentials

_DEFAULT_PORTS = {"http": 80, "https": 443}


def is_http_url(url: str) -> bool:
    """Whether this is an `http://` or `https://` URL with a host and, if there is one, a valid port."""
    try:
        parts = urlsplit(url)
        return parts.scheme in {"http", "https"} and bool(parts.hostname) and parts.port != 0
    except ValueError:
        return False


def find_origin(url: str) -> str:
    """Return the scheme, the host and, unless it is the default, the port of a URL; empty if it has none."""
    try:
        parts = urlsplit(url)
        host = parts.hostname or ""
        host = f"[{host}]" if ":" in host else host if host.isascii() else host.encode("idna").decode()
        port = "" if parts.port in {None, _DEFAULT_PORTS.get(parts.scheme)} else f":{parts.port}"
    except ValueError:
        return ""
    return f"{parts.scheme}://{host}{port}" if host else ""


def require_encryption(url: str, what: str = "a token", *, where: str = "", why: str = "") -> None:
    """Check that a secret can be sent to `url`: it must use TLS or be on this machine.

    Raises:
        SightlineError: it is neither; `where` is the name of the setting.
    """
    if not url.startswith("https://") and not is_loopback(url):
        where = where or without_credentials(url)
        raise SightlineError(f"refused to send {what} without TLS", where=where, why=why, help="use an https:// URL")


def explain_header(name: str, value: str) -> str:
    """Return what a header needs before it can be sent, without its value; empty if it is valid."""
    if not re.fullmatch(r"[A-Za-z0-9_-]+", name):
        return "use a name of letters, digits, _ and -"
    if not re.fullmatch(r"[!-~]([ -~]*[!-~])?", value):
        return "use a value in ASCII, on one line"
    return ""


def secret_variable(environ: Mapping[str, str], *names: str) -> str:
    """Return the key or token in the first of these environment variables that is set; empty if none is.

    Raises:
        SightlineError: it cannot be sent in a header.
    """
    for name in names:
        if text := environ.get(name, "").strip():
            return secret_text(text, "invalid key or token in the variable", name)
    return ""


def secret_text(text: str, message: str, where: str) -> str:
    """Return a key or token if it can be sent in a header.

    Raises:
        SightlineError: it cannot; the error has `message` and `where`, but not the secret.
    """
    help_text = "copy it again; it must be a single word in ASCII"
    if not text:
        raise SightlineError(message, where=where, why="empty", help=help_text)
    for position, char in enumerate(text, 1):
        if not "!" <= char <= "~":
            why = f"character {position} of {len(text)} is U+{ord(char):04X}"
            raise SightlineError(message, where=where, why=why, help=help_text)
    return text
