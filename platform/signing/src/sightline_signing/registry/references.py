"""Splits the name of an image as container runtimes do.

https://github.com/opencontainers/distribution-spec/blob/main/spec.md#pulling-manifests
"""

import re
from dataclasses import dataclass, replace

from sightline_core.errors import SightlineError
from sightline_core.loopback import is_loopback

DOCKER_HUB = "registry-1.docker.io"
DIGEST = re.compile("sha256:[0-9a-f]{64}")
_DOCKER_HUB_NAMES = frozenset({"docker.io", "index.docker.io", DOCKER_HUB})
_MAX_NAME_LENGTH = 512
_PART = r"[a-z0-9]+(?:(?:\.|__?|-+)[a-z0-9]+)*"
_NAME = re.compile(
    rf"(?:(?P<host>localhost|\w[\w-]*(?:\.[\w-]+)+|(?:\w[\w.-]*|\[[0-9a-f:]+\]):[0-9]{{1,5}})/)?"
    rf"(?P<path>{_PART}(?:/{_PART})*)(?::(?P<tag>\w[\w.-]{{0,127}}))?(?:@(?P<digest>{DIGEST.pattern}))?",
    re.ASCII,
)


@dataclass(frozen=True, slots=True)
class Image:
    """An image in a registry. If it has both a tag and a digest, the digest counts, as in container runtimes."""

    host: str
    """The host that serves the registry's API."""
    path: str
    tag: str = ""
    digest: str = ""

    def __str__(self) -> str:
        """Return `REPOSITORY[:TAG][@DIGEST]`."""
        return self.repository + (f":{self.tag}" if self.tag else "") + (f"@{self.digest}" if self.digest else "")

    @property
    def repository(self) -> str:
        """The canonical name without tag and digest, such as `docker.io/library/nginx`."""
        return f"{'docker.io' if self.host == DOCKER_HUB else self.host}/{self.path}"

    @property
    def api(self) -> str:
        """The URL of its repository. As in Docker, a registry on this machine needs no TLS."""
        return f"{'http' if is_loopback(self.host) else 'https'}://{self.host}/v2/{self.path}"

    @property
    def url(self) -> str:
        """The URL of its manifest."""
        return f"{self.api}/manifests/{self.digest or self.tag}"

    def pin(self, digest: str) -> Image:
        """Return `REPOSITORY@DIGEST` in the same repository."""
        return replace(self, tag="", digest=digest)

    def retag(self, tag: str) -> Image:
        """Return `REPOSITORY:TAG` in the same repository."""
        return replace(self, tag=tag, digest="")


def parse_image(name: str) -> Image:
    """Return the parts of `REPOSITORY[:TAG][@DIGEST]`. Without both, the tag is `latest`.

    Raises:
        SightlineError: It is not the name of an image.
    """
    match = _NAME.fullmatch(name) if len(name) <= _MAX_NAME_LENGTH else None
    if match is None:
        raise SightlineError("invalid name of an image", where=name[:_MAX_NAME_LENGTH], help=_suggest_form(name))
    host, path, digest = normalise_host(match["host"] or DOCKER_HUB), match["path"], match["digest"] or ""
    path = f"library/{path}" if host == DOCKER_HUB and "/" not in path else path
    return Image(host, path, match["tag"] or ("" if digest else "latest"), digest)


def normalise_host(host: str) -> str:
    """Return the host that serves a registry's API."""
    return DOCKER_HUB if host.lower() in _DOCKER_HUB_NAMES else host.lower()


def _suggest_form(name: str) -> str:
    if "@" in name and not DIGEST.fullmatch(name.partition("@")[2]):
        return "write the digest as sha256: and 64 hexadecimal digits in lower case"
    return "write REPOSITORY:TAG or REPOSITORY@DIGEST, with the repository in lower case and without a scheme"
