"""Resources of HTTP client spans. Each becomes a tag value of trace metrics, so there must be few."""

import re

from sightline_telemetry.signals import METHODS

MAX_PEERS = 50
_PEER = re.compile(r"https?://(?:[^/?#]*@)?([^/?#]{1,260})")
# Also in names such as `10-0-3-7.shop.pod`. The loopback address does not change.
_IP_ADDRESS = re.compile(r"\b(?!127\.0\.0\.1\b)\d{1,3}(?:[.-]\d{1,3}){3}\b|\[(?!::1\]).*\]")


class CallNames:
    """Names calls by method and peer. Past `MAX_PEERS`, as with webhooks, calls to new peers get only the method."""

    def __init__(self) -> None:
        self._peers: set[str] = set()

    def name(self, method: str, url: str) -> str:
        """Return a name such as `POST payments:4304`, with `{ip}` for an IP address."""
        method = method.upper() if method.upper() in METHODS else "HTTP"
        match = _PEER.match(url.lower())
        if match is None:
            return method
        peer = _IP_ADDRESS.sub("{ip}", match[1])
        if len(self._peers) < MAX_PEERS:
            self._peers.add(peer)
        return f"{method} {peer}" if peer in self._peers else method
