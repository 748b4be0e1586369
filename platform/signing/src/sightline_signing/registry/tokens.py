"""Answers the challenge of a registry.

https://distribution.github.io/distribution/spec/auth/token/
"""

from __future__ import annotations

import re
from dataclasses import dataclass
from typing import TYPE_CHECKING
from urllib.parse import urlencode

from sightline_core.http_client import secret_text
from sightline_signing.registry.manifests import read_object

if TYPE_CHECKING:
    from sightline_core.http_client import Response
    from sightline_signing.registry.logins import Login

_PARAMETER = re.compile(r'\b(\w+)=(?:"([^"]*)"|([^\s,]*))')
_LONGEST = 4096


@dataclass(frozen=True, slots=True)
class Challenge:
    """The header `WWW-Authenticate`; `scheme` is in lower case."""

    scheme: str
    realm: str
    service: str
    scope: str


def parse_challenge(refusal: Response, path: str) -> Challenge:
    """Return the challenge of a refusal. Without a scope of its own, it is for pulling from the repository `path`."""
    scheme, _, rest = refusal.headers.get("www-authenticate", "")[:_LONGEST].partition(" ")
    found = {name.lower(): quoted or plain for name, quoted, plain in _PARAMETER.findall(rest)}
    scope = found.get("scope") or f"repository:{path}:pull"
    return Challenge(scheme.lower(), found.get("realm", ""), found.get("service", ""), scope)


def build_token_request(challenge: Challenge, realm: str, login: Login | None) -> tuple[str, dict[str, str], bytes]:
    """Return the URL, the headers and the form that ask `realm` for a token; the form is empty for a GET."""
    query = {"scope": challenge.scope} | ({"service": challenge.service} if challenge.service else {})
    if login and login.is_token:
        form = query | {"grant_type": "refresh_token", "refresh_token": login.secret, "client_id": "sightline"}
        return realm, {"Content-Type": "application/x-www-form-urlencoded"}, urlencode(form).encode()
    url = f"{realm}{'&' if '?' in realm else '?'}{urlencode(query)}"
    return url, {"Authorization": login.basic} if login else {}, b""


def read_token(answer: Response, host: str) -> str:
    """Return the header `Authorization` for the token in an answer.

    Raises:
        SightlineError: It has none. The error has no secret.
    """
    body = read_object(answer.data)
    token = body.get("token") or body.get("access_token")
    return "Bearer " + secret_text(token if isinstance(token, str) else "", f"{host} gave no valid token", "")
