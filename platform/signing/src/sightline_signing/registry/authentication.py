"""Answers the challenge of a registry, with the login that `docker login` or `podman login` stored.

https://distribution.github.io/distribution/spec/auth/token/
https://docs.docker.com/reference/cli/docker/login/#credential-stores
"""

import base64
import json
import os
import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import urlencode

from sightline_core.errors import SightlineError
from sightline_core.files import read_text
from sightline_core.http_client import Response, secret_text
from sightline_core.programs import require_program, run_program
from sightline_signing.registry.manifests import read_object
from sightline_signing.registry.references import DOCKER_HUB, normalise_host

_DOCKER_HUB_KEY = "https://index.docker.io/v1/"
_TOKEN_USER = "<token>"  # noqa: S105 - the user name that marks an identity token
_HELPER_TIMEOUT_S = 30

_PARAMETER = re.compile(r'\b(\w+)=(?:"([^"]*)"|([^\s,]*))')
_MAX_CHALLENGE_LENGTH = 4096


@dataclass(frozen=True, slots=True)
class Login:
    """A user with a password, or an identity token."""

    user: str
    secret: str = field(repr=False)

    @property
    def is_token(self) -> bool:
        """Whether the secret is a refresh token of OAuth 2."""
        return self.user == _TOKEN_USER

    @property
    def basic(self) -> str:
        """The header `Authorization`."""
        return "Basic " + base64.b64encode(f"{self.user}:{self.secret}".encode(errors="replace")).decode()


@dataclass(frozen=True, slots=True)
class Challenge:
    """The header `WWW-Authenticate`; `scheme` is in lower case."""

    scheme: str
    realm: str
    service: str
    scope: str


def find_login(host: str, environ: Mapping[str, str], path: str = "") -> Login | None:
    """Return the first login for a repository in the files that cosign reads, or from a credential helper there.

    Raises:
        SightlineError: A file is invalid, or the helper fails. The error has no secret.
    """
    runtime = environ.get("XDG_RUNTIME_DIR")
    files = (
        Path(environ.get("DOCKER_CONFIG") or Path.home() / ".docker", "config.json"),
        environ.get("REGISTRY_AUTH_FILE"),
        runtime and Path(runtime, "containers/auth.json"),
        Path(environ.get("XDG_CONFIG_HOME") or Path.home() / ".config", "containers/auth.json"),
    )
    for file in files:
        # After `su`, XDG_RUNTIME_DIR is another user's, where `Path.exists` would raise.
        if file and os.access(file, os.F_OK) and (login := _read_login(Path(file), host, path, environ)):
            return login
    return None


def _read_login(file: Path, host: str, path: str, environ: Mapping[str, str]) -> Login | None:
    try:
        config = json.loads(read_text(file))
        helper = _find_entry(config.get("credHelpers"), host) or config.get("credsStore")
        login = _ask_helper(helper, host, environ) if helper else None
        return login or _decode(_find_entry(config.get("auths"), host, path) or {})
    except ValueError, TypeError, AttributeError, RecursionError:
        raise SightlineError(f"{file} is invalid", help=f"repair it, or run `docker login {host}`") from None


def _find_entry(entries: Mapping[str, Any] | None, host: str, path: str = "") -> Any:
    """Return the entry of a repository, of its closest namespace (podman), or of a host. Keys may be URLs."""
    if entries and (scopes := [key for key in entries if "/" in key and f"{host}/{path}/".startswith(f"{key}/")]):
        return entries[max(scopes, key=len)]
    by_host = {normalise_host(key.split("://")[-1].split("/")[0]): value for key, value in (entries or {}).items()}
    return (entries or {}).get(_name_server(host)) or by_host.get(host)


def _name_server(host: str) -> str:
    return _DOCKER_HUB_KEY if host == DOCKER_HUB else host


def _decode(entry: Mapping[str, str]) -> Login | None:
    if entry.get("identitytoken"):
        return Login(_TOKEN_USER, entry["identitytoken"])
    if entry.get("auth"):
        user, secret = base64.b64decode(entry["auth"]).decode().split(":", 1)
        return Login(user, secret)
    return Login(entry["username"], entry.get("password", "")) if entry.get("username") else None


def _ask_helper(name: str, host: str, environ: Mapping[str, str]) -> Login | None:
    if not re.fullmatch(r"[\w.-]+", name):
        raise ValueError(name)
    program = f"docker-credential-{name}"
    fix = f"try it: echo {_name_server(host)} | {program} get"
    path = require_program(program, environ, fix="install it, remove it from Docker's config.json")
    result = run_program([path, "get"], environ, stdin=_name_server(host), timeout_s=_HELPER_TIMEOUT_S, fix=fix)
    if result.returncode and "credentials not found" in result.text + result.stderr:
        return None
    if result.returncode:
        raise SightlineError(f"{program} failed with exit code {result.returncode}", help=fix)
    try:
        response = json.loads(result.stdout)
        return Login(str(response["Username"]), str(response["Secret"])) if response["Secret"] else None
    except ValueError, TypeError, KeyError:
        raise SightlineError(f"{program} printed no login", help=fix) from None


def parse_challenge(refusal: Response, path: str) -> Challenge:
    """Return the challenge of a refusal. Without a scope of its own, it is for pulling from the repository `path`."""
    scheme, _, rest = refusal.headers.get("www-authenticate", "")[:_MAX_CHALLENGE_LENGTH].partition(" ")
    parameters = {name.lower(): quoted or plain for name, quoted, plain in _PARAMETER.findall(rest)}
    scope = parameters.get("scope") or f"repository:{path}:pull"
    return Challenge(scheme.lower(), parameters.get("realm", ""), parameters.get("service", ""), scope)


def build_token_request(challenge: Challenge, realm: str, login: Login | None) -> tuple[str, dict[str, str], bytes]:
    """Return the URL, the headers and the form that ask `realm` for a token; the form is empty for a GET."""
    query = {"scope": challenge.scope} | ({"service": challenge.service} if challenge.service else {})
    if login and login.is_token:
        form = query | {"grant_type": "refresh_token", "refresh_token": login.secret, "client_id": "sightline"}
        return realm, {"Content-Type": "application/x-www-form-urlencoded"}, urlencode(form).encode()
    url = f"{realm}{'&' if '?' in realm else '?'}{urlencode(query)}"
    return url, {"Authorization": login.basic} if login else {}, b""


def read_token(response: Response, host: str) -> str:
    """Return the header `Authorization` for the token in an answer.

    Raises:
        SightlineError: It has none. The error has no secret.
    """
    body = read_object(response.data)
    token = body.get("token") or body.get("access_token")
    return "Bearer " + secret_text(token if isinstance(token, str) else "", f"{host} gave no valid token", "")
