"""The tables of the telemetry database.

There are no ART indexes: rows arrive in order of time, so zone maps find a time range, and a scan of one integer column
finds a trace among millions of spans in milliseconds. A metric value is the sum of its rows, so that adding to it only
inserts a row. Only replacing a value deletes rows.
"""

from typing import Any

from sightline_core.errors import SightlineError

VERSION = 4
MIGRATIONS = {
    1: (
        "ALTER TABLE series ADD COLUMN IF NOT EXISTS interval_s UINTEGER DEFAULT 0",
        # The series of trace metrics have had other tags: new ones are made with the next spans.
        "DELETE FROM operations",
    ),
    # The old rows match no span, so their series end, and new ones with `span.kind` begin.
    2: ("ALTER TABLE operations ADD COLUMN IF NOT EXISTS kind VARCHAR",),
    # Likewise: the new series have peer tags and the span's own host, and distributions have no host.
    3: ("ALTER TABLE operations ADD COLUMN IF NOT EXISTS ends VARCHAR",),
}
"""The statements that change a database from a version to the next."""

TABLES = """
CREATE TABLE IF NOT EXISTS spans (
    trace_lo UBIGINT, trace_hi UBIGINT, span_id UBIGINT, parent_id UBIGINT,
    service VARCHAR, name VARCHAR, resource VARCHAR, type VARCHAR, kind VARCHAR,
    start_ns BIGINT, duration_ns BIGINT, error BOOLEAN, entry BOOLEAN, status_code USMALLINT,
    route VARCHAR, traffic VARCHAR, fault VARCHAR, env VARCHAR, version VARCHAR, source VARCHAR, tags VARCHAR
);
CREATE TABLE IF NOT EXISTS logs (
    at_ns BIGINT, service VARCHAR, level VARCHAR, message VARCHAR,
    trace_lo UBIGINT, trace_hi UBIGINT, span_id UBIGINT, env VARCHAR, attributes VARCHAR
);
CREATE TABLE IF NOT EXISTS runs (
    at_ms BIGINT, run_id UUID, journey VARCHAR, env VARCHAR, location VARCHAR, cause VARCHAR, duration_ms DOUBLE,
    reason VARCHAR, error VARCHAR, definition VARCHAR
);
CREATE TABLE IF NOT EXISTS series (
    id UINTEGER, name VARCHAR, kind VARCHAR, tags VARCHAR[], interval_s UINTEGER DEFAULT 0
);
CREATE TABLE IF NOT EXISTS counts (series UINTEGER, ts UINTEGER, value DOUBLE, pinned BOOLEAN);
CREATE TABLE IF NOT EXISTS gauges (series UINTEGER, ts UINTEGER, value DOUBLE, seq UBIGINT);
CREATE TABLE IF NOT EXISTS samples (
    series UINTEGER, ts UINTEGER, n DOUBLE, total DOUBLE, low DOUBLE, high DOUBLE
);
CREATE TABLE IF NOT EXISTS bins (series UINTEGER, ts UINTEGER, low DOUBLE, high DOUBLE, n DOUBLE);
CREATE TABLE IF NOT EXISTS cumulatives (
    key VARCHAR, start_ns UBIGINT, last_ns UBIGINT, value DOUBLE, counts DOUBLE[], seen UINTEGER
);
CREATE TABLE IF NOT EXISTS operations (
    service VARCHAR, name VARCHAR, resource VARCHAR, status_code USMALLINT, env VARCHAR, version VARCHAR,
    traffic VARCHAR, hits UINTEGER, errors UINTEGER, duration UINTEGER, latency UINTEGER, kind VARCHAR, ends VARCHAR
);
CREATE TABLE IF NOT EXISTS offsets (path VARCHAR, identity VARCHAR, position UBIGINT);
CREATE TABLE IF NOT EXISTS facts (key VARCHAR, value VARCHAR);
"""

SPAN_COLUMNS = (
    "trace_lo",
    "trace_hi",
    "span_id",
    "parent_id",
    "service",
    "name",
    "resource",
    "type",
    "kind",
    "start_ns",
    "duration_ns",
    "error",
    "entry",
    "status_code",
    "route",
    "traffic",
    "fault",
    "env",
    "version",
    "source",
    "tags",
)
LOG_COLUMNS = ("at_ns", "service", "level", "message", "trace_lo", "trace_hi", "span_id", "env", "attributes")
TIME_COLUMNS = {"counts": "ts", "gauges": "ts", "samples": "ts", "bins": "ts", "logs": "at_ns", "spans": "start_ns"}
"""The tables with telemetry. `ts` is in seconds."""


def migrate(connection: Any) -> None:
    """Change the tables of an older version to this one's.

    Raises:
        SightlineError: the database was written by a newer version.
    """
    row = connection.execute("SELECT value FROM facts WHERE key = 'version'").fetchone()
    stored = VERSION if row is None else int(row[0])
    if stored not in {VERSION, *MIGRATIONS}:
        raise SightlineError(
            "unsupported version of the telemetry database",
            why=f"version {stored}, supported: {VERSION}",
            help="delete the directory, or use another with --data",
        )
    connection.execute("BEGIN")
    for version in range(stored, VERSION):
        for statement in MIGRATIONS[version]:
            connection.execute(statement)
    connection.execute("DELETE FROM facts WHERE key = 'version'")
    connection.execute("INSERT INTO facts VALUES ('version', ?)", (str(VERSION),))
    connection.execute("COMMIT")
