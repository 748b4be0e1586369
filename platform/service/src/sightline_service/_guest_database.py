"""The connections of `start_kpis` to a database whose settings and transactions belong to the service."""

import sqlite3
import time
from contextlib import suppress
from typing import Any

from sqlalchemy import Connection, Engine, create_engine, event, inspect
from sqlalchemy.exc import OperationalError

from sightline_service.database import Database

MAX_WAIT_S = 2
_POLL_S = 0.01
# Without these, a connection whose packets are dropped blocks for many minutes.
_TCP_OPTIONS = {"tcp_user_timeout": 5000, "keepalives_idle": 5, "keepalives_interval": 1}


class GuestDatabase(Database):
    """Keeps SQLite's journal mode, and writes between the transactions of others."""

    _journal_is_chosen = False

    def use_wal_if_alone(self) -> None:
        """Give an SQLite file that holds only KPIs the faster journal."""
        if not self.sqlite or self._journal_is_chosen:
            return
        with suppress(OperationalError), self.read(traced=False) as connection:
            if all(name.startswith("kpi_") for name in inspect(connection).get_table_names()):
                connection.exec_driver_sql("PRAGMA journal_mode=WAL").close()
            self._journal_is_chosen = True

    def _engine(self, url: str, options: dict[str, Any]) -> Engine:
        if not self.sqlite:
            return create_engine(url, **{**options, "connect_args": options["connect_args"] | _TCP_OPTIONS})
        engine = create_engine(url, **options, connect_args={"timeout": MAX_WAIT_S})
        event.listen(engine, "begin", _begin)
        return engine


def _begin(connection: Connection) -> None:
    if connection.get_execution_options().get("isolation_level") == "AUTOCOMMIT":
        return
    if connection.exec_driver_sql("PRAGMA journal_mode").scalar_one() == "wal":
        connection.exec_driver_sql("PRAGMA synchronous=NORMAL")
        connection.exec_driver_sql("BEGIN IMMEDIATE")
        return
    # SQLite would hold the write lock while it waits for readers, and a reader that then writes would fail at once.
    give_up_at = time.monotonic() + MAX_WAIT_S
    connection.exec_driver_sql("PRAGMA busy_timeout=0").close()
    try:
        while not _try_to_lock(connection, give_up_at):
            time.sleep(_POLL_S)
    finally:
        connection.exec_driver_sql(f"PRAGMA busy_timeout={MAX_WAIT_S * 1000}").close()


def _try_to_lock(connection: Connection, give_up_at: float) -> bool:
    try:
        connection.exec_driver_sql("BEGIN EXCLUSIVE")
    except OperationalError as error:
        if getattr(error.orig, "sqlite_errorcode", None) != sqlite3.SQLITE_BUSY or time.monotonic() >= give_up_at:
            raise
        return False
    return True
