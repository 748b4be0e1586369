"""What a call is: the SQL that the analysis, the service map and the page of a service share."""

_DEFAULT_PORTS = {
    "postgresql": 5432,
    "mysql": 3306,
    "mariadb": 3306,
    "mssql": 1433,
    "microsoft.sql_server": 1433,
    "oracle": 1521,
    "oracle.db": 1521,
    "cockroachdb": 26257,
    "mongodb": 27017,
    "cassandra": 9042,
    "elasticsearch": 9200,
    "opensearch": 9200,
    "redis": 6379,
    "valkey": 6379,
    "memcached": 11211,
    "kafka": 9092,
    "rabbitmq": 5672,
    "nats": 4222,
}
_CACHES = ("redis", "valkey", "memcached")
_BROKERS = ("kafka", "rabbitmq", "nats")
_CONNECTION = (
    r"connect|(tcp|tls|ipc)\.connect|dns\.\w+"  # Node, and SQLAlchemy
    r"|http\.(getconn|dns|connect|tls|headers|send|receive)"  # Go's otelhttptrace
    r"|CONNECT|RESOLVE|SSL handshake"  # Netty
    r"|(HTTP (wait_for_connection|connection_setup)|DNS (reverse )?lookup|socket connect|TLS client handshake)( .*)?"
)
_STORE_CONNECTION = r"(?i)(\S| - )*([.-]| - )(connect|dial|acquire|getConnection)"
"""Only spans of a store are asked for these endings, which a service's own operations may have too.

The Agent takes their names for statements: `pg-pool.connect` becomes `pg - pool.connect`, `redis.dial` `REDIS.DIAL`.
"""
_SQLALCHEMY = "opentelemetry.instrumentation.sqlalchemy"
_LONG_STATEMENT = 160
_MAX_STATEMENT_LENGTH = 300
_LITERAL = r"''(?:[^''\\]|\\.|'''')*(?:''|$)|\$\$.*?\$\$|\b0x[0-9a-f]+|(^|[^\w$])\d[\d.]*\b|(:\s*)\x22[^\x22]*\x22"

IS_OUTGOING = "kind IN ('client', 'producer')"
IS_REQUEST = "(entry AND NOT (kind = 'client' AND parent_id <> 0 AND coalesce(type, '') <> 'web'))"
"""SQL for the spans that a service has served. ddtrace also marks the calls that it gives a service of their own."""
IS_RENAMED = "(aliased OR entered AND kind = 'client' AND (type = 'http' OR in_handler)) IS true"
"""SQL for a call that has a service name of its own, though the service of its parent has made it.

It needs the columns of `name_callees`, and `in_handler`: whether the parent is a server or consumer span. Below another
call, it may be a service whose requests have no span.
"""
CONNECTS = f"(regexp_full_match(name, '{_CONNECTION}') OR regexp_full_match(resource, '{_CONNECTION}')) IS true"
"""SQL for the spans that only look up a name, open a connection or wait for one."""
WITHOUT_VALUES = rf"""trim(regexp_replace(regexp_replace(regexp_replace(
    CASE WHEN system IN {_CACHES} THEN regexp_replace(trim(statement), '(?s)\s.*', ' ?')
        WHEN system IN ('mysql', 'mariadb') THEN replace(statement, '"', '''') ELSE statement END,
    '(?is){_LITERAL}', '\1\2?', 'g'), '(?s)(/\*.*?\*/|\s)+', ' ', 'g'), '\?(, ?\?)+', '?', 'g'))"""
"""SQL for the `statement` of a `system` without literals and comments. Of a cache's, only the command remains."""
_COLUMN = r"[\w.\x22`\[\]%$?]+( AS [\w\x22`]+)?"
_TABLE = r"(?i)\b(?:FROM|JOIN|INTO|UPDATE) [\w.\x22`\[\]]+"
_SHORTENINGS = (
    # The first of many columns stands for all.
    rf"""regexp_replace(text, '(?i)((?:SELECT|DISTINCT|BY|RETURNING|,) |\( ?)({_COLUMN})( ?, ?{_COLUMN}){{3,}}',
        '\1\2, …', 'g')""",
    r"regexp_replace(text, '(?i) ON \([^()]*\)', '', 'g')",
)
"""What an ORM's statement can lose, as long as it is too long."""
_OUTLINE = rf"""if(length(text) <= {_MAX_STATEMENT_LENGTH} OR NOT regexp_matches(text, '{_TABLE}'), text,
    concat_ws(' … ', regexp_extract(text, '^\S+( \S+)?'), array_to_string(regexp_extract_all(text, '{_TABLE}'), ' … '),
        nullif(regexp_extract(text, '(?i)^.*\b(WHERE .*)', 1), '')))"""
"""The beginning of a statement, all its tables, and its last condition."""


def _shorten(statement: str) -> str:
    """Return SQL that shortens a statement step by step. A list of one lets a lambda name each step's text."""
    # Datadog's Agent puts spaces around the dots of quoted names.
    steps = rf"[regexp_replace({statement}, '([\w?]) ?\. (\w)', '\1.\2', 'g')]"
    for step in (*_SHORTENINGS, _OUTLINE):
        steps = f"list_transform({steps}, lambda text: if(length(text) > {_LONG_STATEMENT}, {step}, text))"
    return f"left({steps}[1], {_MAX_STATEMENT_LENGTH})"


STATEMENT = _shorten(WITHOUT_VALUES)
"""SQL for `WITHOUT_VALUES`, short enough to be read."""


def name_node(name: str, caller: str) -> str:
    """Return SQL for the unique name of a callee with a `system`. Each caller has an embedded database of its own."""
    return f"if(system = 'sqlite', {name} || ' (' || {caller} || ')', {name})"


def name_callees(spans: str, client: str = "service") -> str:
    """Return a query that adds to `spans` what their tags say of the callee.

    They need the `target` of `read_targets`, ddtrace's `name` and `type`, and `entered`: whether the parent is
    in another service. The added columns are:

    - `system`, and `store_kind`: `database`, `cache` or `queue`; both NULL for other callees;
    - `address`: without the system's default port, unless the host is `localhost`, which all systems share.
      Drivers omit it without a connection, and in a transaction. It is then the only one that the same `client`, which
      is a list of columns, has used for that system and database. All clients share a service such as `postgres`;
    - `peer_name`: a store's address, else `peer.service`, else its system; of others `peer.service`, else the address;
    - `aliased`: ddtrace has made the span of a database the entry of a service such as `postgres`, its default;
    - `connects`: see `CONNECTS`.
    """
    ports = f"{list(_DEFAULT_PORTS.values())}"
    systems = f"{list(_DEFAULT_PORTS)}"
    return f"""
    SELECT * EXCLUDE (own_address), CASE WHEN target.queue IS NOT NULL OR system IN {_BROKERS} THEN 'queue'
            WHEN system IN {_CACHES} THEN 'cache' WHEN system IS NOT NULL THEN 'database' END AS store_kind,
        (entered AND kind = 'client' AND store_kind <> 'queue') IS true AS aliased,
        CASE WHEN system IS NULL THEN coalesce(target.service, address) WHEN system = 'sqlite' THEN system
            ELSE coalesce(address, target.service, if(aliased, service, system)) END AS peer_name,
        opens OR system IS NOT NULL AND (regexp_full_match(name, '{_STORE_CONNECTION}')
            OR regexp_full_match(resource, '{_STORE_CONNECTION}')) IS true AS connects
    FROM (SELECT *, coalesce(own_address, CASE WHEN system IS NULL OR entered THEN NULL
            WHEN min(own_address) OVER used = max(own_address) OVER used AND target.database_name IS NULL
                THEN min(own_address) OVER used
            WHEN min(own_address) OVER same = max(own_address) OVER same AND target.database_name IS NOT NULL
                THEN min(own_address) OVER same END) AS address
    FROM (SELECT *, {CONNECTS} AS opens, try_cast(split_part(target.address, ':', -1) AS INTEGER) AS port,
        -- ddtrace has the system of some spans only in their name, such as `postgres.query`. A socket has only a port.
        coalesce(target.queue, target.database, CASE WHEN type IN ('sql', 'db', 'redis', 'cache', 'mongodb')
            THEN split_part(replace(name, 'postgres.', 'postgresql.'), '.', 1)
            WHEN list_contains({systems}, target.service) THEN target.service
            WHEN opens THEN {systems}[list_position({ports}, port)] END) AS system,
        if(port = {ports}[list_position({systems}, system)]
            AND NOT regexp_matches(target.address, '^(localhost|127[.]|.?::1]?:)'),
            regexp_replace(target.address, ':[0-9]+$', ''), target.address) AS own_address
        FROM {spans})
    WINDOW used AS (PARTITION BY {client}, system), same AS (PARTITION BY {client}, system, target.database_name))"""


def find_calls(outgoing: str, entries: str) -> str:
    """Return a query for the `outgoing` spans, which `name_callees` has described, with their `role` and `answer`.

    Spans are identified by `trace` and `span_id`. `answer` is the one of `entries` that served the call, or NULL. A
    span with several answers, which are retries or redirects, has a row for each. The roles are:

    - `call`: also a connection that failed, unless the call that needed it has a span;
    - `wrapper`: a client library that uses another, or that repeats a call; the inner spans are the calls. Fetching a
      statement's rows is one, too;
    - `connection`: one to a store that was opened before a call;
    - `part`: any other connection, the transport of a call that has an outer span, such as a database's HTTP, or
      SQLAlchemy's span beside the driver's span of the same statement.

    Opening a connection is a step of the call that needs it, so counting its span too would count that call twice.
    """
    return f"""
    WITH answered AS MATERIALIZED (
        SELECT c.*, CASE WHEN a.service IS NOT NULL THEN struct_pack(a.service, a.resource, a.start_ns, a.duration_ns,
            a.error, a.status_code) END AS answer
        FROM {outgoing} c LEFT JOIN {entries} a
            ON a.trace = c.trace AND a.parent_id = if(c.store_kind = 'queue', NULL, c.span_id)
    ), inner_spans AS MATERIALIZED (
        SELECT c.trace, c.span_id, c.parent_id, p.store_kind = 'queue' AS in_message, bool_and(c.answer IS NULL AND (
            c.connects OR p.aliased OR c.system IS NULL AND (p.answer IS NOT NULL
                OR p.system IS NOT NULL AND coalesce(p.target.address = c.target.address, true)))) AS is_part
        FROM answered c JOIN answered p ON p.trace = c.trace AND p.span_id = c.parent_id GROUP BY ALL
    )
    SELECT c.*, CASE WHEN answer IS NOT NULL THEN 'call' WHEN i.is_part OR d.trace IS NOT NULL THEN 'part'
        WHEN w.span_id IS NOT NULL OR c.system IS NOT NULL AND c.name LIKE '%.query.fetch%' THEN 'wrapper'
        WHEN NOT connects THEN 'call'
        WHEN error AND f.trace IS NULL AND (kind = 'client' OR c.parent_id <> 0) THEN 'call'
        WHEN system IS NOT NULL AND NOT error THEN 'connection' ELSE 'part' END AS role
    FROM answered c LEFT JOIN inner_spans i ON i.trace = c.trace AND i.span_id = c.span_id
    LEFT JOIN (SELECT DISTINCT trace, parent_id AS span_id FROM inner_spans WHERE NOT is_part AND in_message IS NOT true
        ) w ON w.trace = c.trace AND w.span_id = c.span_id
    LEFT JOIN (SELECT DISTINCT trace, parent_id, resource FROM answered
        WHERE system IS NOT NULL AND target.library <> '{_SQLALCHEMY}') d ON d.trace = c.trace
        AND d.parent_id = if(c.target.library = '{_SQLALCHEMY}', c.parent_id, NULL) AND d.resource = c.resource
    -- Some tracers put a connection beside its call.
    LEFT JOIN (SELECT DISTINCT trace, parent_id, address FROM answered WHERE error AND NOT connects) f
        ON f.trace = c.trace AND f.parent_id = c.parent_id AND f.address = c.address"""
