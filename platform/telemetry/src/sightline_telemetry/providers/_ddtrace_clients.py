"""The integrations of ddtrace for queries and outgoing calls, which `ddtrace-run` enables, too.

Those of web frameworks stay off, because they would rename the spans of requests.
"""

import os
from collections.abc import Mapping
from contextvars import ContextVar
from typing import Any

from sightline_telemetry.frameworks.patches import around

STORES = (
    *("sqlite3", "psycopg", "asyncpg", "aiopg", "mysql", "mysqldb", "pymysql", "aiomysql", "mariadb", "pyodbc"),
    *("vertica", "pymongo", "elasticsearch", "azure_cosmos", "pynamodb"),
    *("redis", "rediscluster", "aredis", "yaaredis", "valkey", "pymemcache", "pylibmc"),
    *("kafka", "aiokafka"),
)
"""Clients that programs also use for polling, so that spans outside of a trace would be sent all day."""
CALLS = ("httpx", "httpx2", "aiohttp", "grpc", "botocore", "consul", "algoliasearch")
"""Without requests, whose calls have the span of urllib3."""
suppressed = ContextVar("sightline_suppressed", default=False)
"""Whether the traces that end now are dropped."""


def list_enabled(names: tuple[str, ...], environ: Mapping[str, str] = os.environ) -> list[str]:
    """Return the integrations that no variable of ddtrace switches off."""
    pairs = (pair.partition(":") for pair in environ.get("DD_PATCH_MODULES", "").replace(",", " ").split())
    modules = {name: value for name, _, value in pairs}
    values = {name: modules.get(name, environ.get(f"DD_TRACE_{name.upper()}_ENABLED", "true")) for name in names}
    return [name for name, value in values.items() if value.lower() in {"true", "1"}]


def unwrap_driver(engine: Any) -> None:
    """Give an engine of SQLAlchemy the driver's own connections, without ddtrace's proxy and its spans."""

    @around(engine.dialect, "connect")
    def connect(original: Any, *args: Any, **options: Any) -> Any:
        connection = original(*args, **options)
        return getattr(connection, "__wrapped__", connection)
