"""The HTTP server of a runner: `/healthz` and `/heartbeats/NAME`."""

from contextlib import AbstractContextManager
from functools import partial
from http import HTTPStatus
from typing import Protocol
from urllib.parse import parse_qs

from sightline_core.health_server import MAX_BODY_BYTES, MAX_CONNECTIONS, parse_address, serve

__all__ = ["MAX_BODY_BYTES", "MAX_CONNECTIONS", "Site", "listening", "parse_address"]


class Site(Protocol):
    """The application behind the server."""

    def is_healthy(self) -> bool:
        """Whether the timer is running."""

    def take_beat(self, name: str, token: str) -> HTTPStatus:
        """Record a beat, and return the status of the answer."""


def listening(address: tuple[str, int], site: Site) -> AbstractContextManager[str]:
    """Serve during the block; return the URL.

    Raises:
        SightlineError: the address cannot be used.
    """
    return serve(address, partial(_route, site))


def _route(site: Site, target: str, authorization: str) -> HTTPStatus:
    path, _, query = target.partition("?")
    if path == "/healthz":
        return HTTPStatus.OK if site.is_healthy() else HTTPStatus.SERVICE_UNAVAILABLE
    if not path.startswith("/heartbeats/"):
        return HTTPStatus.NOT_FOUND
    scheme, _, bearer = authorization.partition(" ")
    token = bearer.strip() if scheme.lower() == "bearer" else parse_qs(query).get("token", [""])[0]
    return site.take_beat(path.removeprefix("/heartbeats/").removesuffix("/"), token)
