"""SQL that reads the peer of a client or producer span from its `tags`, by the names of OpenTelemetry and ddtrace."""

from __future__ import annotations

import json

_TAGS = {
    "url": ("url.full", "http.url"),
    "host": ("server.address", "net.peer.name", "out.host", "peer.hostname", "network.peer.address", "net.peer.ip"),
    "port": ("server.port", "net.peer.port", "network.destination.port", "out.port", "network.peer.port"),
    "service": ("peer.service",),
    "database": ("db.system.name", "db.system"),
    "database_name": ("sql.db",),
    "queue": ("messaging.system",),
}
_STRUCTURE = json.dumps({key: "VARCHAR" for keys in _TAGS.values() for key in keys})


def _read_first(field: str) -> str:
    values = ", ".join(f"nullif(found['{key}'], '')" for key in _TAGS[field])
    return f"coalesce({values})"


_AUTHORITY = f"nullif(regexp_extract({_read_first('url')}, '^[^:/?#]+://(?:[^/?#]*@)?([^/?#]*)', 1), '')"
_HOST_AND_PORT = f"{_read_first('host')} || coalesce(':' || split_part({_read_first('port')}, '.', 1), '')"
# ddtrace's SQLAlchemy integration has no tag for the system.
_SQLITE = f"if(regexp_matches({_read_first('database_name')}, '([.](db|sqlite3?)|:memory:)$'), 'sqlite', NULL)"

# The lambda gives a name to the values, so that the JSON is parsed once.
PEER = f"""list_transform([json_transform(tags, '{_STRUCTURE}')], lambda found: struct_pack(
    address := regexp_replace(lower(coalesce({_AUTHORITY}, {_HOST_AND_PORT})), ':(80|443)$', ''),
    service := {_read_first("service")},
    database := coalesce({_read_first("database")}, {_SQLITE}),
    queue := {_read_first("queue")}))[1]"""
"""A struct whose values may be NULL. `address` is `host:port`, without HTTP's default ports."""
