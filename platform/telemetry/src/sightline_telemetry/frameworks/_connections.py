"""Gives the opening of a database connection a span. Taking an open one from a pool has none."""

import os
from collections.abc import Mapping
from typing import Any

from sightline_telemetry.frameworks._steps import trace_calls
from sightline_telemetry.frameworks.patches import Active
from sightline_telemetry.tracing import AttributeValue, Step


def patch_psycopg(active: Active, module: Any) -> None:
    """Hook into psycopg 3."""

    def describe(conninfo: str = "", **options: Any) -> Step | None:
        try:
            listed = module.conninfo.conninfo_to_dict(conninfo)
        except module.Error:
            return None  # the error quotes the text
        return _describe_postgres(listed | {key: value for key, value in options.items() if value is not None})

    def describe_method(_class: type, /, *args: Any, **options: Any) -> Step | None:
        return describe(*args, **options)

    trace_calls(active, "psycopg", module, "connect", describe, read_result=_read_postgres)
    for owner in (module.Connection, module.AsyncConnection):
        trace_calls(active, "psycopg", owner, "connect", describe_method, read_result=_read_postgres)


def patch_psycopg2(active: Active, module: Any) -> None:
    """Hook into psycopg2, where its arguments have become one valid DSN."""

    def describe(dsn: str, **_options: Any) -> Step | None:
        return _describe_postgres(module.extensions.parse_dsn(dsn))

    trace_calls(active, "psycopg2", module, "_connect", describe, read_result=_read_postgres)


def patch_asyncpg(active: Active, module: Any) -> None:
    """Hook into asyncpg's attempt at one address, which its pools use too."""

    def describe(*, addr: Any, params: Any, **_options: Any) -> Step | None:
        if isinstance(addr, str):  # a Unix socket
            return _describe("postgresql", params.database, addr, None)
        return _describe("postgresql", params.database, *addr)

    trace_calls(active, "asyncpg", module, "_connect_addr", describe)


def patch_mysqlclient(active: Active, module: Any) -> None:
    """Hook into mysqlclient."""

    def describe(_connection: Any, /, *args: Any, **options: Any) -> Step | None:
        options.update(zip(("host", "user", "password", "database", "port"), args, strict=False))
        database = options.get("database") or options.get("db")
        return _describe("mysql", database, options.get("host") or "localhost", options.get("port") or 3306)

    trace_calls(active, "mysqlclient", module.Connection, "__init__", describe)


def patch_pymysql(active: Active, module: Any) -> None:
    """Hook into PyMySQL."""

    def describe(connection: Any, /, *_args: Any, **_options: Any) -> Step | None:
        return _describe("mysql", connection.db, connection.host, connection.port)

    trace_calls(active, "pymysql", module.Connection, "connect", describe)


def patch_sqlite(active: Active, module: Any) -> None:
    """Hook into sqlite3. As in the spans of its statements, the file is not named."""
    for owner in (module, module.dbapi2):
        trace_calls(active, "sqlite3", owner, "connect", lambda *_, **__: _describe("sqlite", None, None, None))


def _describe_postgres(options: Mapping[str, Any]) -> Step | None:
    database = options.get("dbname") or os.environ.get("PGDATABASE")
    host = options.get("host") or options.get("hostaddr") or os.environ.get("PGHOST")
    port = options.get("port") or os.environ.get("PGPORT") or 5432
    return _describe("postgresql", database, host, port)


def _read_postgres(connection: Any) -> dict[str, AttributeValue]:
    """Return what libpq has chosen, from several hosts, a service file or its defaults."""
    return _name_database(connection.info.dbname, connection.info.host, connection.info.port)


def _describe(system: str, database: str | bytes | None, host: str | None, port: object) -> Step | None:
    if "@" in f"{database!r}{host}{port}":  # a URL whose password has an unescaped `@` or `/`: these are parts of it
        return None
    attributes = {"db.system.name": system, **_name_database(database, host, port)}
    return Step("connect", "client", attributes, shows_errors=True)


def _name_database(database: str | bytes | None, host: str | None, port: object) -> dict[str, AttributeValue]:
    attributes: dict[str, AttributeValue] = {}
    if database:
        attributes["db.namespace"] = os.fsdecode(database)
    if host:
        attributes["server.address"] = host
        if str(port).isdecimal():
            attributes["server.port"] = int(str(port))
    return attributes
