"""Splits the name of an image as container runtimes do.

https://github.com/opencontainers/distribution-spec/blob/main/spec.md#pulling-manifests
"""

from __future__ import annotations

import re
from dataclasses import dataclass

from sightline_core.errors import SightlineError
from sightline_core.loopback import is_loopback

DOCKER_HUB = "registry-1.docker.io"
_DOCKER_HUB_NAMES = frozenset({"docker.io", "index.docker.io", DOCKER_HUB})
_PART = r"[a-z0-9]+(?:(?:\.|__?|-+)[a-z0-9]+)*"
_NAME = re.compile(
    rf"(?:(?P<host>localhost|[\w-]+(?:\.[\w-]+)+|(?:[\w.-]+|\[[0-9a-f:]+\]):[0-9]{{1,5}})/)?"
    rf"(?P<path>{_PART}(?:/{_PART})*):(?P<tag>\w[\w.-]{{0,127}})",
    re.ASCII,
)


@dataclass(frozen=True, slots=True)
class Reference:
    """A tag in a repository of a registry."""

    host: str
    path: str
    tag: str

    @property
    def url(self) -> str:
        """The URL of its manifest. As in Docker, a registry on this machine needs no TLS."""
        return f"{'http' if is_loopback(self.host) else 'https'}://{self.host}/v2/{self.path}/manifests/{self.tag}"


def parse_reference(name: str) -> Reference:
    """Return the parts of `REPOSITORY:TAG`.

    Raises:
        SightlineError: It is not the name of an image.
    """
    found = _NAME.fullmatch(name)
    if found is None:
        fix = "write the repository in lower case and without a scheme, and the tag without a digest"
        raise SightlineError("invalid name of an image", help=fix)
    host, path = normalise_host(found["host"] or DOCKER_HUB), found["path"]
    return Reference(host, f"library/{path}" if host == DOCKER_HUB and "/" not in path else path, found["tag"])


def normalise_host(host: str) -> str:
    """Return the host that serves a registry's API."""
    return DOCKER_HUB if host.lower() in _DOCKER_HUB_NAMES else host.lower()
