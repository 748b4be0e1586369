"""The integrations of ddtrace for queries and outgoing calls, which `ddtrace-run` enables, too.

Those of web frameworks stay off, because they would rename the spans of requests.
"""

import os
import sys
from collections.abc import Mapping
from contextvars import ContextVar
from functools import cache
from typing import Any

from wrapt import register_post_import_hook

from sightline_telemetry._compatibility import tolerate
from sightline_telemetry.frameworks.patches import around
from sightline_telemetry.settings import parse_tags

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
_BY_COMPONENT = {"sqlite": "sqlite3", "aiohttp_client": "aiohttp"}
_BY_DRIVER = {"pysqlite": "sqlite3", "psycopg2": "psycopg", "mysqlclient": "mysqldb"}
_added: set[str] = set()
"""The integrations that only Sightline has enabled. Monitors may depend on the spans of the others as they are."""


def enable() -> None:
    """Enable the integrations that no variable of ddtrace switches off."""
    import ddtrace

    names = [name for name in STORES + CALLS if _is_enabled(name, os.environ)]
    with tolerate("ddtrace", "queries outside of a trace are not sent"):
        from ddtrace import _monkey

        names = [name for name in names if name not in _monkey._get_patched_modules()]  # noqa: SLF001 - no public way

        # It runs for each integration that is enabled, by whichever function of ddtrace.
        @around(_monkey, "_on_import_factory")
        def notice(original: Any, *args: Any, **options: Any) -> Any:
            _added.difference_update(args[:1])
            return original(*args, **options)

    ddtrace.patch(raise_errors=False, **dict.fromkeys(names, True))
    _added.update(names)
    register_post_import_hook(_skip_suppressed_queries, "ddtrace.contrib.dbapi")


def _skip_suppressed_queries(module: Any) -> None:
    """Save the time of spans that would only be dropped, such as those of KPIs."""

    def execute(original: Any, cursor: Any, *args: Any, **options: Any) -> Any:
        if suppressed.get():
            return cursor.__wrapped__.execute(*args, **options)
        return original(cursor, *args, **options)

    with tolerate("ddtrace", "kpis take more CPU time"):
        around(module.TracedCursor, "execute")(execute)


def _is_enabled(name: str, environ: Mapping[str, str]) -> bool:
    modules = parse_tags(environ.get("DD_PATCH_MODULES", ""))
    return modules.get(name, environ.get(f"DD_TRACE_{name.upper()}_ENABLED", "true")).lower() in {"true", "1"}


@cache
def _is_switched_on(library: str) -> bool:
    return _is_enabled(_BY_DRIVER.get(library, library), os.environ)


def leaves_steps(library: str) -> bool:
    """Whether the steps of a library are Sightline's to trace."""
    if library == "django" and _traces_django_templates():
        return False
    return _is_switched_on(library)


def _traces_django_templates() -> bool:
    """That integration changes the code of the function, so its span may be inside ours, where it is seen too late."""
    is_patched = getattr(sys.modules["django"], "_datadog_patch", False)
    return bool(is_patched and sys.modules["ddtrace"].config.django.instrument_templates)


def is_connection(span: Any) -> bool:
    """Whether this is the span of an integration for opening a database connection."""
    return bool(span.span_type == "sql" and span.name.endswith(".connect"))


def is_added_store(component: str) -> bool:
    """Whether spans of this component are those of a store that the program has not asked for."""
    name = _BY_COMPONENT.get(component, component)
    return name in _added and name in STORES


def is_named(component: str) -> bool:
    """Whether Sightline sets the resource of this component's HTTP calls."""
    return component == "urllib3" or _BY_COMPONENT.get(component, component) in _added


def unwrap_driver(engine: Any) -> None:
    """Give a traced engine of SQLAlchemy connections without ddtrace's proxy, whose spans would only be dropped."""

    @around(engine.dialect, "connect")
    def connect(original: Any, *args: Any, **options: Any) -> Any:
        connection = original(*args, **options)
        if _BY_DRIVER.get(engine.driver, engine.driver) not in _added:
            return connection
        return getattr(connection, "__wrapped__", connection)
