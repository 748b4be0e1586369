"""The SQLite store of the items that wait for the intake, and of those that stay local."""

import secrets
import sqlite3
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager, suppress
from dataclasses import astuple
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_synthetics.delivery.items import KEPT, HealthRecord, Item, Kind, State
from sightline_synthetics.delivery.report import Tally
from sightline_synthetics.run_metrics import Health

MAX_BYTES = 256 * 2**20
KEEP_S = 7 * 86_400
MARGIN_S = 10
"""An item expires this much earlier, because a request takes time and Datadog drops late points silently."""
_SENT_KEPT_S = 2 * 3600
_DROP_BATCH_SIZE = 100
_INSERT = """INSERT INTO items VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?, ?) ON CONFLICT (key) DO UPDATE
    SET total = total + excluded.total, runs = trim(runs || ' ' || excluded.runs), body = excluded.body,
        state = 'waiting' WHERE kind = 'count'"""
# A count that has grown meanwhile still waits.
_MARK = """UPDATE items SET state = :state, why = :why, body = CASE :state WHEN 'sent' THEN '' ELSE body END
    WHERE key = :key AND total = :total"""

_SIZE = """SELECT (page_count - freelist_count) * page_size
    FROM pragma_page_count, pragma_freelist_count, pragma_page_size"""
# Counts that were sent stay, because the next run may add to their totals.
_OLDEST = """rowid IN (
    SELECT rowid FROM items WHERE state = ? AND (state, kind) != ('sent', 'count') ORDER BY rowid LIMIT ?)"""
# In batches: after a pause all items are old at once, and the results of new runs would wait for them.
_OLDER = "rowid IN (SELECT rowid FROM items WHERE state = ? AND kind = ? AND at < ? LIMIT 2000)"

VERSION = 1
_BUSY_S = 2.0
_TABLES = (
    "CREATE TABLE spool (version INTEGER NOT NULL, id TEXT NOT NULL)",
    """CREATE TABLE items (
        kind TEXT NOT NULL, key TEXT NOT NULL UNIQUE, at REAL NOT NULL, body TEXT NOT NULL, journey TEXT NOT NULL,
        location TEXT NOT NULL, runs TEXT NOT NULL, total INTEGER NOT NULL, state TEXT NOT NULL, why TEXT NOT NULL)""",
    "CREATE INDEX items_by_state ON items (state, kind, at, journey, total)",
    """CREATE TABLE standings (
        env TEXT, journey TEXT, location TEXT, failures TEXT NOT NULL, unanswered INTEGER NOT NULL,
        updated REAL NOT NULL, until REAL NOT NULL, PRIMARY KEY (env, journey, location))""",
    """CREATE TABLE deleted (
        kind TEXT, state TEXT, journey TEXT, total INTEGER NOT NULL, first REAL NOT NULL, last REAL NOT NULL,
        PRIMARY KEY (kind, state, journey))""",
)


class Spool:
    """A spool in a file, or in memory if `path` is None. Thread-safe; several processes may open one file.

    Methods raise `sqlite3.Error` if the file fails, unless they say otherwise.
    """

    def __init__(self, path: Path | None, max_bytes: int = MAX_BYTES) -> None:
        self._connection, self.id = _connect(path)
        self._max_bytes = max_bytes
        self._lock = threading.RLock()
        self._unsaved: dict[str, dict[str, Any]] = {}

    @property
    def saved(self) -> bool:
        """Whether the file knows all that was sent."""
        return not self._unsaved

    def close(self) -> None:
        """Close the file."""
        with self._lock:
            self.mark((), State.SENT)
            self._connection.close()

    def add(self, items: Sequence[Item], records: Sequence[HealthRecord] = ()) -> None:
        """Store all or nothing. If the spool is full, the oldest items are deleted, and counted."""
        with self._transaction() as connection:
            connection.executemany(_INSERT, map(astuple, items))
            for record in records:
                failures = "".join(str(int(failed)) for failed in record.health.failures)
                row = (record.env, record.journey, record.location, failures, record.health.unanswered, record.updated)
                connection.execute("REPLACE INTO standings VALUES (?, ?, ?, ?, ?, ?, ?)", (*row, record.until))
            self._make_room()

    def has(self, key: str) -> bool:
        """Whether an item is known. Those that were sent are forgotten after two hours."""
        return bool(self._read("SELECT 1 FROM items WHERE key = ?", key))

    def find_health_record(self, env: str, journey: str, location: str) -> list[HealthRecord]:
        """Return the record of a check at a location, if it has one."""
        rows = self._read("SELECT * FROM standings WHERE (env, journey, location) = (?, ?, ?)", env, journey, location)
        return [_read_health_record(row) for row in rows]

    def list_health_records(self, now: float = 0) -> list[HealthRecord]:
        """Return the records that are still reported at this time."""
        return [_read_health_record(row) for row in self._read("SELECT * FROM standings WHERE until >= ?", now)]

    def list_due(self, kind: Kind, now: float, limit: int, *, newest: bool) -> list[Item]:
        """Return the newest or the oldest waiting items that the intake still accepts."""
        sql = "SELECT * FROM items WHERE state = 'waiting' AND kind = ? AND at >= ? ORDER BY at"
        sql += " DESC LIMIT ?" if newest else " LIMIT ?"
        with self._lock:
            items = map(_read_item, self._read(sql, kind, _find_oldest(kind, now), limit + len(self._unsaved)))
            return [item for item in items if self._unsaved.get(item.key, {}).get("total") != item.total][:limit]

    def list_items(self, states: Sequence[State], limit: int = -1) -> list[Item]:
        """Return the items in these states, the newest first."""
        sql = f"SELECT * FROM items WHERE state IN ({','.join('?' * len(states))}) ORDER BY at DESC, key LIMIT ?"  # noqa: S608 - only placeholders
        return [_read_item(row) for row in self._read(sql, *states, limit)]

    def mark(self, items: Sequence[Item], state: State, why: str = "") -> None:
        """Set the state of items. Never raises: what the file does not take is remembered, and written later."""
        with self._lock:
            self._unsaved |= {
                item.key: {"key": item.key, "total": item.total, "state": state, "why": why} for item in items
            }
            with suppress(sqlite3.Error):
                if self._unsaved:
                    with self._transaction() as connection:
                        connection.executemany(_MARK, self._unsaved.values())
                    self._unsaved.clear()
            if state is State.WAITING and self._unsaved:
                self._forget_waiting(items)

    def recover(self) -> None:
        """Settle what a killed process was sending. Only the process that may send calls it."""
        self.mark((), State.SENT)
        if self.saved:
            self.mark(self.list_items([State.SENDING]), State.UNCONFIRMED, "the runner ended while sending it")

    def expire(self, now: float) -> None:
        """Mark a batch of what is too old for the intake, and delete one of what has been kept long enough."""
        with self._transaction() as connection:
            for kind in Kind:
                why = f"older than {kind.max_age_s // 3600} h before the intake took it"
                sql = f"UPDATE items SET state = 'expired', why = ? WHERE {_OLDER}"  # noqa: S608 - a constant
                connection.execute(sql, (why, State.WAITING, kind, _find_oldest(kind, now)))
                self._delete(_OLDER, State.SENT, kind, now - _SENT_KEPT_S)
                for state in KEPT:
                    self._delete(_OLDER, state, kind, now - KEEP_S)
            connection.execute("DELETE FROM standings WHERE until < ?", (now - KEEP_S,))

    def count(self) -> list[Tally]:
        """Return the numbers of the items that were not sent, also of deleted ones."""
        rows = self._read(
            """SELECT state, kind, journey, sum(total), min(first), max(last) FROM (
                SELECT state, kind, journey, total, at AS first, at AS last FROM items
                WHERE state IN ('waiting', 'sending', 'expired', 'rejected', 'unconfirmed')
                UNION ALL SELECT state, kind, journey, total, first, last FROM deleted)
            GROUP BY state, kind, journey ORDER BY state, journey, kind"""
        )
        return [Tally(State(state), Kind(kind), *rest) for state, kind, *rest in rows]

    def _forget_waiting(self, items: Sequence[Item]) -> None:
        """Let items be due again that the file still has as waiting."""
        with suppress(sqlite3.Error):
            for item in items:
                if self._read("SELECT 1 FROM items WHERE key = ? AND state = 'waiting'", item.key):
                    del self._unsaved[item.key]

    def _make_room(self) -> None:
        for state in (*KEPT, State.SENT, State.WAITING):
            while self._read(_SIZE)[0][0] > self._max_bytes and self._delete(_OLDEST, state, _DROP_BATCH_SIZE):
                pass

    def _delete(self, condition: str, *values: object) -> int:
        self._connection.execute(
            f"""INSERT INTO deleted SELECT kind, replace(state, 'waiting', 'dropped'), journey, total, at, at
            FROM items WHERE state != 'sent' AND {condition} ON CONFLICT (kind, state, journey) DO UPDATE
            SET total = total + excluded.total, first = min(first, excluded.first), last = max(last, excluded.last)""",  # noqa: S608 - conditions are constants
            values,
        )
        return self._connection.execute(f"DELETE FROM items WHERE {condition}", values).rowcount  # noqa: S608 - as above

    def _read(self, sql: str, *values: object) -> list[Any]:
        with self._lock:
            return self._connection.execute(sql, values).fetchall()

    @contextmanager
    def _transaction(self) -> Iterator[sqlite3.Connection]:
        with self._lock, self._connection:
            self._connection.execute("BEGIN IMMEDIATE")
            yield self._connection


def _find_oldest(kind: Kind, now: float) -> float:
    return now - kind.max_age_s + MARGIN_S


def _read_item(row: Sequence[Any]) -> Item:
    kind, key, at, body, journey, location, runs, total, state, why = row
    return Item(Kind(kind), key, at, body, journey, location, runs, total, State(state), why)


def _read_health_record(row: Sequence[Any]) -> HealthRecord:
    env, journey, location, failures, unanswered, updated, until = row
    return HealthRecord(
        env, journey, location, Health(tuple(digit == "1" for digit in failures), unanswered), updated, until
    )


def _connect(path: Path | None) -> tuple[sqlite3.Connection, str]:
    """Open or create a spool, in memory if `path` is None; return the connection and the spool's random ID.

    Raises:
        SightlineError: a later release has written the file.
        sqlite3.Error: the file is no database, or cannot be written.
        OSError: the file cannot be created.
    """
    if path is not None:
        path.parent.mkdir(parents=True, exist_ok=True)
        if not path.exists():  # closing a file would release the locks that SQLite has on it
            path.touch(mode=0o600)
    connection = sqlite3.connect(path or ":memory:", timeout=_BUSY_S, isolation_level=None, check_same_thread=False)
    try:
        # The journal keeps its space, so that items can usually be marked as sent on a full disk.
        connection.execute("PRAGMA journal_mode = PERSIST")
        if not _has_tables(connection):
            _create_tables(connection)
        version, spool_id = connection.execute("SELECT version, id FROM spool").fetchone()
    except sqlite3.Error:
        connection.close()
        raise
    if version > VERSION:
        connection.close()
        raise SightlineError(
            "the send queue is from a later release of Sightline",
            where=str(path),
            why=f"it has version {version}; this release reads version {VERSION}",
            help="upgrade Sightline, or use another file",
        )
    return connection, spool_id


def _has_tables(connection: sqlite3.Connection) -> bool:
    return bool(connection.execute("SELECT 1 FROM sqlite_master WHERE name = 'spool'").fetchall())


def _create_tables(connection: sqlite3.Connection) -> None:
    with connection:
        connection.execute("BEGIN IMMEDIATE")
        if not _has_tables(connection):  # another process may have been faster
            for statement in _TABLES:
                connection.execute(statement)
            connection.execute("INSERT INTO spool VALUES (?, ?)", (VERSION, secrets.token_hex(6)))
