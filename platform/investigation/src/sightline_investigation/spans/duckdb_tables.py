"""The DuckDB tables of the analysis, and queries on them. A source fills `TABLES`, or has equivalent views.

`reference` marks the rows of a baseline that was given apart, whatever their time is. Of a span, `parent_id` is 0 for a
root, `kind` is OpenTelemetry's in lower case (`internal` if unknown), and `entry` is true if it is known to be the
first of its service. `tags` and `attributes` are flat JSON objects that include those of the resource.
A source that has only a sample says in `input_weights` for how many traces each stands; the default is one.
"""

import os
import re
import tempfile
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any

import duckdb
from arro3.core import RecordBatchReader

MS = 1_000_000
"""In nanoseconds."""
IN_ENV = "(reference OR $env = '' OR coalesce(env, '') IN ($env, ''))"
"""SQL for the rows of an environment. Those without one may belong to any."""
_MAX_THREADS = 4
"""Each takes its own memory."""
_PARAMETER = re.compile(r"\$([a-z_]+)")

TABLES = """
CREATE TABLE input_spans (
    trace_lo UBIGINT, trace_hi UBIGINT, span_id UBIGINT, parent_id UBIGINT, service VARCHAR, resource VARCHAR,
    kind VARCHAR, start_ns BIGINT, duration_ns BIGINT, error BOOLEAN, entry BOOLEAN, status_code USMALLINT,
    env VARCHAR, version VARCHAR, tags VARCHAR, reference BOOLEAN
);
CREATE TABLE input_logs (
    at_ns BIGINT, service VARCHAR, level VARCHAR, message VARCHAR, trace_lo UBIGINT, trace_hi UBIGINT, span_id UBIGINT,
    env VARCHAR, attributes VARCHAR, reference BOOLEAN
);
CREATE TABLE input_usage (
    at_ns BIGINT, service VARCHAR, instance VARCHAR, metric VARCHAR, value DOUBLE, env VARCHAR, reference BOOLEAN
);
CREATE TABLE input_weights (trace_lo UBIGINT, stands_for DOUBLE);
"""


@dataclass(frozen=True, slots=True)
class Database:
    """A connection, with the parameters that all its queries may use. Text from telemetry is only ever a parameter."""

    connection: Any
    parameters: Mapping[str, Any] = field(default_factory=dict)

    def bind(self, **parameters: Any) -> Database:
        """Return the database with further parameters."""
        return Database(self.connection, {**self.parameters, **parameters})

    def rows(self, sql: str, **parameters: Any) -> list[Any]:
        """Run a statement, and return its rows."""
        result: list[Any] = self.connection.execute(sql, self._select(sql, parameters)).fetchall()
        return result

    def run(self, script: str, **parameters: Any) -> None:
        """Run statements that are separated by a semicolon and an empty line."""
        for statement in script.split(";\n\n"):
            self.rows(statement, **parameters)

    def copy(self, sql: str, target: Database, table: str, **parameters: Any) -> None:
        """Copy the rows of a query into a new table of another database."""
        relation = self.connection.sql(sql, params=self._select(sql, parameters))
        target.connection.register("copied", RecordBatchReader.from_arrow(relation).read_all())
        target.rows(f"CREATE TABLE {table} AS FROM copied")
        target.connection.unregister("copied")

    def _select(self, sql: str, parameters: Mapping[str, Any]) -> dict[str, Any]:
        known = {**self.parameters, **parameters}
        return {name: known[name] for name in _PARAMETER.findall(sql)}


@contextmanager
def open_scratch(memory: str) -> Iterator[Any]:
    """Yield a connection to an empty database, which spills to a temporary folder beyond the memory limit."""
    config = {"memory_limit": memory, "autoinstall_known_extensions": False, "autoload_known_extensions": False}
    threads = min(os.cpu_count() or 1, _MAX_THREADS)
    with (
        tempfile.TemporaryDirectory(prefix="sightline-investigate-") as spill,
        duckdb.connect(config={**config, "threads": threads, "temp_directory": spill}) as connection,
    ):
        connection.execute("SET enable_progress_bar = false")
        yield connection
