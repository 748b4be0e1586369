"""SQL that reads from a span's `tags` whom it calls and where it runs, by the names of OpenTelemetry and ddtrace."""

import json

_PEER_TAGS = {
    "url": ("url.full", "http.url"),
    "host": ("server.address", "net.peer.name", "out.host", "peer.hostname", "network.peer.address", "net.peer.ip"),
    "port": ("server.port", "net.peer.port", "network.destination.port", "out.port", "network.peer.port"),
    "service": ("peer.service",),
    "database": ("db.system.name", "db.system"),
    "database_name": ("sql.db", "db.namespace", "db.name"),
    "queue": ("messaging.system",),
    "library": ("otel.scope.name",),
}
_DETAIL_TAGS = {
    "rpc": ("rpc.service", "rpc.method"),
    "statement": ("db.query.text", "db.statement", "sql.query"),
    "template": ("jinja2.template_name", "django.template.name"),
    "pod": ("k8s.pod.name", "pod_name", "service.instance.id"),
    "node": ("k8s.node.name", "kube_node", "host.name", "_dd.hostname"),
    "zone": ("cloud.availability_zone", "availability-zone", "availability_zone", "zone"),
    "tenant": (
        *("tenant.id", "tenant_id", "tenant", "tenant.name", "app.tenant.id", "org.id", "org_id", "organization.id"),
        *("customer.id", "customer_id", "customer"),
    ),
}
_TAGS = _PEER_TAGS | _DETAIL_TAGS


def _read_first(field: str) -> str:
    values = ", ".join(f"nullif(found['{key}'], '')" for key in _TAGS[field])
    return f"coalesce({values})"


_AUTHORITY = f"nullif(regexp_extract({_read_first('url')}, '^[^:/?#]+://(?:[^/?#]*@)?([^/?#]*)', 1), '')"
_HOST_AND_PORT = f"{_read_first('host')} || coalesce(':' || split_part({_read_first('port')}, '.', 1), '')"
# ddtrace's SQLAlchemy integration has no tag for the system.
_SQLITE = "if(regexp_matches(found['sql.db'], '([.](db|sqlite3?)|:memory:)$'), 'sqlite', NULL)"


def read_targets(spans: str, *, details: bool = False) -> str:
    """Return a subquery that adds the struct `target` to `spans`, which is what follows a FROM. Its values may be NULL.

    It has `address` (`host:port`, without HTTP's default ports), `service`, `database` (the system),
    `database_name`, `queue` and `library`. `details` adds `rpc`, `statement`, `template`, `pod`, `node`, `zone` and
    `tenant`.
    """
    fields = _TAGS if details else _PEER_TAGS
    structure = json.dumps({key: "VARCHAR" for keys in fields.values() for key in keys})
    return f"""(SELECT * EXCLUDE (found), struct_pack(
        {"".join(f"{field} := {_read_first(field)}, " for field in _DETAIL_TAGS if details)}
        address := regexp_replace(lower(coalesce({_AUTHORITY}, {_HOST_AND_PORT})), ':(80|443)$', ''),
        service := {_read_first("service")},
        database := coalesce({_read_first("database")}, {_SQLITE}),
        database_name := {_read_first("database_name")},
        queue := {_read_first("queue")},
        library := {_read_first("library")}) AS target
    FROM (SELECT *, json_transform(tags, '{structure}') AS found FROM {spans}))"""
