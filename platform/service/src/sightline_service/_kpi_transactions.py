"""Writes a KPI into a transaction of the caller, through SQLAlchemy or Django, without harming that transaction."""

from __future__ import annotations

import re
import secrets
import sys
from contextlib import closing, suppress
from functools import cache, partial
from typing import TYPE_CHECKING, Any

from sqlalchemy import Connection, text

from sightline_telemetry import get_logger, suppress_tracing

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping

    Row = Mapping[str, object]
    Execute = Callable[..., Any]

# Longer than autovacuum holds a table to truncate it, shorter than PostgreSQL's default `deadlock_timeout`.
LOCK_WAIT_MS = 500
# PostgreSQL caches 64 subtransactions of each session. With more, the queries of all other sessions slow down.
MAX_SAVEPOINTS = 16
_SERIALIZATION_FAILURE = "40001"
_TIMEOUTS = {"55P03", "57014"}  # `lock_timeout`, `statement_timeout`
_PARAMETER = re.compile(r":(\w+)")
_LIMIT_WAIT = """
    SELECT used, current_setting('lock_timeout'),
        CASE WHEN used < :most THEN set_config('lock_timeout', :wait, true) END
    FROM (SELECT CAST(concat('0', current_setting('sightline.savepoints', true)) AS integer) AS used) AS savepoints
"""
_RESTORE_WAIT = "set_config('lock_timeout', :timeout, true)"
_COUNT_SAVEPOINT = "set_config('sightline.savepoints', :used, true)"
_parse = cache(text)


class NotRecordedError(Exception):
    """The row was not written, and the caller's transaction can go on."""


def pending_id() -> int:
    """Return an ID below every cursor, for a row that a relay will number after its commit."""
    # Random IDs reuse the index pages of moved rows. Consecutive ones would leave dead pages for each poll to read.
    return -1 - secrets.randbits(63)


class Writer:
    """Inserts rows into the outbox `table`, which is a quoted name."""

    def __init__(self, table: str) -> None:
        self._insert = (
            f"INSERT INTO {table} (id, occurred_at, name, value, attributes) "  # noqa: S608 - our own table
            "VALUES (:id, :occurred_at, :name, :value, :attributes)"
        )
        self._wait_ms = LOCK_WAIT_MS

    def write(self, connection: Any, row: Row) -> None:
        """Insert a row. Any error other than `NotRecordedError` means that the transaction is lost."""
        orm = sys.modules.get("sqlalchemy.orm")
        if orm and isinstance(connection, (orm.Session, orm.scoped_session)):
            connection = connection.connection()
        if isinstance(connection, Connection):
            execute = partial(_execute_in_sqlalchemy, connection)
            self._write(connection.dialect.name, connection.connection.dbapi_connection, execute, row)
        elif hasattr(connection, "in_atomic_block"):
            self._write_in_django(connection, row)
        else:
            raise NotRecordedError(
                f"`record` needs SQLAlchemy's Connection or Session, or Django's connection, not {type(connection)}"
            )

    def _write_in_django(self, connection: Any, row: Row) -> None:
        if connection.needs_rollback:
            return  # the row would be rolled back, and Django refuses queries until then
        if not connection.in_atomic_block:
            try:
                connection.ensure_connection()
            except Exception as error:
                raise NotRecordedError(error) from error
        elif connection.vendor == "sqlite" and getattr(connection, "transaction_mode", None) in {None, "DEFERRED"}:
            _warn_of_deferred_transactions()
        self._write(connection.vendor, connection.connection, partial(_execute_in_django, connection), row)

    def _write(self, vendor: str, driver: Any, execute: Execute, row: Row) -> None:
        if vendor == "sqlite":
            self._write_to_sqlite(driver, execute, row)
        elif vendor != "postgresql":
            raise NotRecordedError(f"`record` needs a connection to SQLite or PostgreSQL, not to {vendor}")
        elif driver.autocommit and not (hasattr(driver, "info") and driver.info.transaction_status):
            self._write_in_autocommit(driver, execute, row)
        else:
            self._write_to_postgresql(driver, execute, row)

    def _write_to_sqlite(self, driver: Any, execute: Execute, row: Row) -> None:
        driver = getattr(driver, "driver_connection", driver)  # SQLAlchemy wraps asynchronous drivers
        was_open = driver.in_transaction
        try:
            execute(self._insert, id=None, **row)
        except Exception as error:
            # SQLite undoes only the statement, except after some errors, such as a full disk.
            if was_open and not driver.in_transaction:
                raise
            raise NotRecordedError(error) from error

    def _write_in_autocommit(self, driver: Any, execute: Execute, row: Row) -> None:
        try:
            try:
                execute("BEGIN")
                self._write_to_postgresql(driver, execute, row)
            finally:
                execute("COMMIT")  # which rolls a failed transaction back
        except Exception as error:
            raise NotRecordedError(error) from error

    def _write_to_postgresql(self, driver: Any, execute: Execute, row: Row) -> None:
        row = {**row, "id": pending_id()}
        with suppress_tracing():  # a trace shows only the INSERT
            used, timeout, _ = execute(_LIMIT_WAIT, most=MAX_SAVEPOINTS, wait=str(self._wait_ms))
        if used >= MAX_SAVEPOINTS:
            # This transaction has written to the table, so nobody can drop, alter or lock it until the commit.
            execute(self._insert, **row)
            return
        _execute_directly(driver, execute, "SAVEPOINT sightline_kpi")
        try:
            statement = f"{self._insert} RETURNING {_RESTORE_WAIT}, {_COUNT_SAVEPOINT}"
            execute(statement, timeout=timeout, used=str(used + 1), **row)
        except Exception as error:
            if _sqlstate(error) == _SERIALIZATION_FAILURE or not _undo(execute, timeout):
                raise
            if _sqlstate(error) in _TIMEOUTS:
                self._wait_ms = 1  # a table that stays locked must not delay every transaction
            raise NotRecordedError(error) from error
        _execute_directly(driver, execute, "RELEASE SAVEPOINT sightline_kpi")
        self._wait_ms = LOCK_WAIT_MS


def after_django_commits(work: Callable[[], None]) -> None:
    """Call `work` once this thread's `atomic()` blocks have committed; at once if there is none."""
    connections = getattr(sys.modules.get("django.db"), "connections", None)
    if connections is not None and sys.modules["django.conf"].settings.configured:
        for connection in connections.all(initialized_only=True):
            # With manual commits, Django may never run the hook.
            if connection.in_atomic_block and connection.commit_on_exit:
                connection.on_commit(lambda: after_django_commits(work))
                return
    work()


def _execute_directly(driver: Any, execute: Execute, statement: str) -> None:
    """Run a statement of a transaction past the framework and ddtrace's proxy, which take most of its time."""
    try:
        with suppress_tracing(), closing(getattr(driver, "__wrapped__", driver).cursor()) as cursor:
            cursor.execute(statement)
    except Exception:  # noqa: BLE001 - the transaction is lost: let the framework notice, and raise its own error
        execute(statement)


def _undo(execute: Execute, timeout: str) -> bool:
    """Return to the state before the savepoint; return whether the transaction is usable."""
    with suppress(Exception):
        execute("ROLLBACK TO SAVEPOINT sightline_kpi")
        execute("RELEASE SAVEPOINT sightline_kpi")
        execute(f"SELECT {_RESTORE_WAIT}", timeout=timeout)
        return True
    return False


def _sqlstate(error: Exception) -> str | None:
    return getattr(error.__cause__, "sqlstate", None) or getattr(error.__cause__, "pgcode", None)


def _execute_in_sqlalchemy(connection: Connection, statement: str, **values: object) -> Any:
    # With the caller's `stream_results`, the statement would be declared as a cursor.
    result = connection.execute(_parse(statement), values, execution_options={"stream_results": False, "yield_per": 0})
    return result.first() if result.returns_rows else None


def _execute_in_django(connection: Any, statement: str, **values: object) -> Any:
    with connection.cursor() as cursor:
        cursor.execute(_PARAMETER.sub("%s", statement), [values[name] for name in _PARAMETER.findall(statement)])
        return cursor.fetchone() if cursor.description else None


@cache
def _warn_of_deferred_transactions() -> None:
    get_logger(__name__).warning(
        "on SQLite, a transaction that reads before it writes can fail beside another writer, such as the kpi relay",
        help='set `"transaction_mode": "IMMEDIATE"` in the `OPTIONS` of the database',
    )
