"""SQL that reads the peer of a client or producer span from its `tags`, by the names of OpenTelemetry and ddtrace."""

from __future__ import annotations


def _read_first(*keys: str) -> str:
    # One call for all keys parses the JSON once.
    paths = ", ".join(f"'/{key}'" for key in keys)
    return f"list_first(list_filter(json_extract_string(tags, [{paths}]), lambda found: found <> ''))"


_URL = _read_first("url.full", "http.url")
_HOST = _read_first("server.address", "net.peer.name", "out.host", "peer.hostname", "network.peer.address")
_PORT = _read_first("server.port", "net.peer.port", "network.destination.port", "out.port", "network.peer.port")

ADDRESS = (
    f"coalesce(nullif(regexp_extract({_URL}, '^[a-z]+://(?:[^/]*@)?([^/?#]+)', 1), ''), "
    f"{_HOST} || coalesce(':' || split_part({_PORT}, '.', 1), ''))"
)
"""`host:port`, or NULL. A call without a child span belongs to the service that answered others at its address."""
PEER_SERVICE = _read_first("peer.service")
DATABASE = _read_first("db.system.name", "db.system")
QUEUE = _read_first("messaging.system")
