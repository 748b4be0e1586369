"""Asks a registry for the digest of a tag.

https://github.com/opencontainers/distribution-spec/blob/main/spec.md#pulling-manifests,
https://distribution.github.io/distribution/spec/auth/token/
"""

from __future__ import annotations

import hashlib
import re
from functools import cached_property
from http import HTTPStatus
from typing import TYPE_CHECKING, Any
from urllib.parse import urlencode, urljoin

from sightline_core.errors import SightlineError
from sightline_core.http_client import HttpClient, NoAnswerError, RetryPolicy, find_origin, secret_text
from sightline_core.loopback import is_loopback
from sightline_eks.images.logins import find_login

if TYPE_CHECKING:
    from collections.abc import Mapping

    from sightline_core.http_client import Response
    from sightline_eks.images.logins import Login
    from sightline_eks.images.references import Reference

_TYPES = (
    "application/vnd.oci.image.index.v1+json",
    "application/vnd.docker.distribution.manifest.list.v2+json",
    "application/vnd.oci.image.manifest.v1+json",
    "application/vnd.docker.distribution.manifest.v2+json",
)
"""Without the first two, a registry answers with the image of one platform."""
_ACCEPT = {"Accept": ", ".join(_TYPES)}
_LIMIT = 4 * 2**20
_RETRY = RetryPolicy(attempts=2, first_s=0.2, longest_s=3)
_REDIRECTS = 5
_PARAMETER = re.compile(r'(\w+)=(?:"([^"]*)"|([^\s,]*))')
_WORTH_A_LOGIN = {HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN, HTTPStatus.NOT_FOUND, HTTPStatus.TOO_MANY_REQUESTS}


class Registry:
    """A client for one host, and for one thread. After the host did not answer, it is not asked again."""

    def __init__(self, host: str, environ: Mapping[str, str]) -> None:
        self._host = host
        self._environ = environ
        self._silence: NoAnswerError | None = None
        self._client = HttpClient(
            host,
            help="check the network, and HTTPS_PROXY if you need a proxy",
            connect_s=3,
            retry=_RETRY,
            limit=_LIMIT,
            environment_proxy=not is_loopback(host),
            loopback_only=is_loopback(host),
        )

    def look_up(self, image: Reference) -> str:
        """Return the digest of an image's index, or of its manifest if it has no index.

        The first attempt has no login, so that an expired one does not keep anybody from public images.

        Raises:
            SightlineError: There is no verified digest.
        """
        if self._silence:
            raise self._silence
        try:
            answer = self._fetch(image, None)
            if answer.status in _WORTH_A_LOGIN and self._login:
                answer = self._fetch(image, self._login)
        except NoAnswerError as error:
            # A broken or oversized answer concerns one image.
            self._silence = error if error.timeout or not error.maybe_done else None
            raise
        if answer.status != HTTPStatus.OK:
            raise self._explain(answer)
        return _verify(answer)

    def close(self) -> None:
        """Close the connections."""
        self._client.close()

    @cached_property
    def _login(self) -> Login | None:
        return find_login(self._host, self._environ)

    def _fetch(self, image: Reference, login: Login | None) -> Response:
        """Follow redirects here: `Accept` must reach another host too, as with registry.k8s.io, and the login not."""
        url = image.url
        for _ in range(_REDIRECTS):
            answer = self._client.request("GET", url, headers=_ACCEPT)
            if answer.status == HTTPStatus.UNAUTHORIZED:
                answer = self._authorise(
                    url, image, answer, login if find_origin(url) == find_origin(image.url) else None
                )
            if answer.status // 100 != 3 or "location" not in answer.headers:
                return answer
            url = self._follow(url, answer.headers["location"])
        raise SightlineError(f"{self._host} redirects more than {_REDIRECTS} times")

    def _authorise(self, url: str, image: Reference, refusal: Response, login: Login | None) -> Response:
        """Answer a challenge, and ask again."""
        scheme, _, rest = refusal.headers.get("www-authenticate", "").partition(" ")
        challenge = {name.lower(): quoted or plain for name, quoted, plain in _PARAMETER.findall(rest)}
        if scheme.lower() == "basic" and login:
            authorization = login.basic
        elif scheme.lower() == "bearer" and challenge.get("realm"):
            query = {"scope": challenge.get("scope") or f"repository:{image.path}:pull"}
            query |= {"service": challenge["service"]} if "service" in challenge else {}
            answer = self._ask_for_token(self._follow(url, challenge["realm"]), query, login)
            if not answer.ok:
                return answer
            body = _read_object(answer)
            token = str(body.get("token") or body.get("access_token") or "")
            authorization = "Bearer " + secret_text(token, f"{self._host} gave no valid token", "")
        else:
            return refusal
        return self._client.request("GET", url, headers=_ACCEPT | {"Authorization": authorization})

    def _ask_for_token(self, realm: str, query: dict[str, str], login: Login | None) -> Response:
        if login and login.is_token:
            form = query | {"grant_type": "refresh_token", "refresh_token": login.secret, "client_id": "sightline"}
            headers = {"Content-Type": "application/x-www-form-urlencoded"}
            return self._client.request("POST", realm, body=urlencode(form).encode(), headers=headers)
        url = f"{realm}{'&' if '?' in realm else '?'}{urlencode(query)}"
        return self._client.request("GET", url, headers={"Authorization": login.basic} if login else {})

    def _follow(self, url: str, target: str) -> str:
        """Return a URL that the registry named. Without TLS, a login could be read, and a digest be forged."""
        try:
            target = urljoin(url, target)
        except ValueError:
            raise SightlineError(f"{self._host} refers to an invalid URL") from None
        if url.startswith("https://") and not target.startswith("https://"):
            raise SightlineError(f"{self._host} refers to a server without TLS", why=find_origin(target))
        return target

    def _explain(self, answer: Response) -> SightlineError:
        why, log_in = f"HTTP {answer.status}", f"run `docker login {self._host}`"
        if answer.status in {HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN}:
            message = "the login was refused" if self._login else "access denied"
            return SightlineError(f"{message}, or there is no such repository", why=why, help=log_in)
        if answer.status == HTTPStatus.NOT_FOUND:
            return SightlineError("no such repository or tag", why=why, help="push the image, or correct its name")
        if answer.status == HTTPStatus.TOO_MANY_REQUESTS:
            return SightlineError("too many requests", why=why, help=f"try again later, or {log_in}")
        return SightlineError(f"{self._host} failed", why=why, help="try again later")


def _verify(answer: Response) -> str:
    """Return the digest of the body, which must be a manifest and agree with the registry's header."""
    body = _read_object(answer)
    if body.get("schemaVersion") != 2 or not ("manifests" in body or "layers" in body):
        raise SightlineError("the answer is not the manifest of an image", help="check the registry and the proxy")
    digest = f"sha256:{hashlib.sha256(answer.data).hexdigest()}"
    stated = answer.headers.get("docker-content-digest", digest)
    if stated != digest:
        why = f"the registry states {stated[:80]}, and the manifest has {digest}"
        raise SightlineError("the digest does not match", why=why, help="check whether a proxy changes the answer")
    return digest


def _read_object(answer: Response) -> dict[str, Any]:
    try:
        body = answer.json()
    except ValueError:
        return {}
    return body if isinstance(body, dict) else {}
