"""Reads manifests and blobs from a registry, and verifies their digests.

https://github.com/opencontainers/distribution-spec/blob/main/spec.md#pull
"""

from collections.abc import Mapping
from dataclasses import dataclass
from functools import cached_property
from http import HTTPStatus

from sightline_core.errors import SightlineError
from sightline_core.http_client import NoAnswerError, Response, find_origin
from sightline_signing.registry.authentication import (
    Login,
    build_token_request,
    find_login,
    parse_challenge,
    read_token,
)
from sightline_signing.registry.limits import LIMITS, BadResponseError, Limits
from sightline_signing.registry.manifests import (
    TYPES,
    Descriptor,
    Manifest,
    check_digest,
    compute_digest,
    parse_manifest,
)
from sightline_signing.registry.references import Image
from sightline_signing.registry.transport import Transport, resolve_target

_DENIED = frozenset({HTTPStatus.UNAUTHORIZED, HTTPStatus.FORBIDDEN})


@dataclass(frozen=True, slots=True)
class Request:
    """A GET in the repository of an image. A redirect is only followed if its URL has the text `keeps`."""

    image: Image
    url: str
    accept: str
    limit: int
    keeps: str = ""


class Registry:
    """A client for one host. After `look_up` of an image, several threads can read from its repository.

    All methods raise `SightlineError` if the registry cannot be asked, and `BadResponseError` if its answer is wrong.
    """

    def __init__(self, host: str, environ: Mapping[str, str], limits: Limits = LIMITS, path: str = "") -> None:
        self.limits = limits
        self._host = host
        self._path = path
        self._environ = environ
        self._silence: NoAnswerError | None = None
        self._transport = Transport(host, limits)
        self._authorizations: dict[str, str] = {}
        self._refusals: dict[str, int] = {}
        self._readable: set[str] = set()

    def look_up(self, image: Image) -> Manifest:
        """Return the index of an image, or its manifest if it has no index. The limits start anew.

        After the host did not answer, it is not asked again.
        """
        if self._silence:
            raise self._silence
        self._transport.renew()
        try:
            manifest = self.find_manifest(image, self.limits.manifest)
        except NoAnswerError as error:
            # A broken answer concerns one image.
            self._silence = error if error.timeout or not error.maybe_done else None
            raise
        if manifest is None:
            message = f"no such repository or {'digest' if image.digest else 'tag'}"
            raise SightlineError(message, why="HTTP 404", help="push the image, or correct its name")
        return manifest

    def find_manifest(self, image: Image, limit: int) -> Manifest | None:
        """Return the manifest of a tag or a digest; None if the registry has none."""
        response = self.get(Request(image, image.url, ", ".join(TYPES), limit))
        if response.status == HTTPStatus.NOT_FOUND:
            return None
        if response.status != HTTPStatus.OK:
            raise self.explain(response)
        if expected := image.digest or response.headers.get("docker-content-digest"):
            check_digest(expected, compute_digest(response.data))
        return parse_manifest(response.data)

    def read_blob(self, image: Image, layer: Descriptor) -> bytes:
        """Return a layer from the repository of an image. No more than its stated size is read."""
        response = self.get(Request(image, f"{image.api}/blobs/{layer.digest}", "*/*", layer.size))
        if response.status == HTTPStatus.NOT_FOUND:
            raise BadResponseError("the blob is missing", why="HTTP 404")
        if response.status != HTTPStatus.OK:
            raise self.explain(response)
        check_digest(layer.digest, compute_digest(response.data))
        return response.data

    def get(self, request: Request) -> Response:
        """Return the answer, with any status.

        The first attempt has no login, so that an expired one does not keep anybody from public images.
        """
        image = request.image
        logged_in = image.path in self._refusals
        response = self._follow(request, self._login if logged_in else None)
        hidden = response.status == HTTPStatus.NOT_FOUND and image.path not in self._readable
        worth_a_login = hidden or response.status in {*_DENIED, HTTPStatus.TOO_MANY_REQUESTS}
        if worth_a_login and not logged_in and self._login:
            refusal = response.status
            self._authorizations.pop(image.path, None)
            response = self._follow(request, self._login)
            if response.ok:
                self._refusals[image.path] = refusal
            elif image.path not in self._readable:
                # With this authorization, the next tag would seem to be public.
                self._authorizations.pop(image.path, None)
        if response.ok:
            self._readable.add(image.path)
        return response

    def find_refusal(self, image: Image) -> int | None:
        """Return the status after which a repository was read with the login; None if it was read without."""
        return self._refusals.get(image.path)

    def explain(self, response: Response) -> SightlineError:
        """Return the error for a status that was not expected."""
        why, log_in = f"HTTP {response.status}", f"run `docker login {self._host}`"
        if response.status in _DENIED:
            message = "the login was refused" if self._login else "access denied"
            return SightlineError(f"{message}, or there is no such repository", why=why, help=log_in)
        if response.status == HTTPStatus.TOO_MANY_REQUESTS:
            return SightlineError("too many requests", why=why, help=f"try again later, or {log_in}")
        return SightlineError(f"{self._host} failed", why=why, help="try again later")

    def close(self) -> None:
        """Close the connections."""
        self._transport.close()

    @cached_property
    def _login(self) -> Login | None:
        return find_login(self._host, self._environ, self._path)

    def _follow(self, request: Request, login: Login | None) -> Response:
        """Follow redirects here: `Accept` must reach another host too, as with registry.k8s.io, and the login not."""
        url = request.url
        for _ in range(self.limits.redirects + 1):
            if find_origin(url) == find_origin(request.image.api):
                response = self._ask(request, url, login, self._authorizations)
            else:
                response = self._ask(request, url, None, {})
            target = response.headers.get("location")
            if response.status // 100 != 3 or not target or request.keeps not in target:
                return response
            url = resolve_target(self._host, url, target)
        raise BadResponseError(f"{self._host} redirects more than {self.limits.redirects} times")

    def _ask(self, request: Request, url: str, login: Login | None, known: dict[str, str]) -> Response:
        """Ask with the repository's authorization in `known`; after a challenge, replace it and ask again."""
        image, accept, limit = request.image, {"Accept": request.accept}, request.limit
        authorization = known.get(image.path)
        response = self._transport.send(
            url, accept | ({"Authorization": authorization} if authorization else {}), limit
        )
        if response.status != HTTPStatus.UNAUTHORIZED:
            return response
        challenge = parse_challenge(response, image.path)
        if challenge.scheme == "basic" and login:
            authorization = login.basic
        elif challenge.scheme == "bearer" and challenge.realm:
            realm, headers, form = build_token_request(
                challenge, resolve_target(self._host, url, challenge.realm), login
            )
            granted = self._transport.send(realm, headers, self.limits.small, form)
            if not granted.ok:
                return response if granted.status // 100 == 3 else granted
            authorization = read_token(granted, self._host)
        else:
            return response
        response = self._transport.send(url, accept | {"Authorization": authorization}, limit)
        if response.status not in _DENIED:
            known[image.path] = authorization
        return response
