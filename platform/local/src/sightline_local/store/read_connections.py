"""Read access to the database, for any number of threads."""

import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from typing import Any

import duckdb

# DuckDB fixes what a transaction sees when it first reads a table, not at BEGIN.
_BEGIN = "BEGIN TRANSACTION READ ONLY; FROM facts LIMIT 0"


class Readers:
    """A pool of cursors that read committed data."""

    def __init__(self, connection: Any) -> None:
        self._connection = connection
        self._idle: list[Any] = []
        self._lock = threading.Lock()
        self._thread = threading.local()

    def rows(self, sql: str, parameters: Sequence[Any] = ()) -> list[tuple[Any, ...]]:
        """Return the rows of a query."""
        cursor = getattr(self._thread, "cursor", None)
        if cursor is None:
            with self._borrow_cursor() as cursor:
                return _fetch(cursor, sql, parameters)
        try:
            return _fetch(cursor, sql, parameters)
        except duckdb.Error:
            # An error aborts the transaction, which would fail all further queries.
            cursor.execute(f"ROLLBACK; {_BEGIN}")
            raise

    @contextmanager
    def transaction(self) -> Iterator[None]:
        """Let all queries of this thread see the data as it is now. Can be nested.

        Good and total events are read by different queries: a write between them would look like bad events.
        After a failed query, the next ones see newer data.
        """
        if getattr(self._thread, "cursor", None) is not None:
            yield
            return
        with self._borrow_cursor() as cursor:
            self._thread.cursor = cursor
            try:
                cursor.execute(_BEGIN)
                yield
            finally:
                self._thread.cursor = None
                cursor.execute("ROLLBACK")

    @contextmanager
    def _borrow_cursor(self) -> Iterator[Any]:
        with self._lock:
            cursor = self._idle.pop() if self._idle else self._connection.cursor()
        try:
            yield cursor
        finally:
            with self._lock:
                self._idle.append(cursor)


def _fetch(cursor: Any, sql: str, parameters: Sequence[Any]) -> list[tuple[Any, ...]]:
    rows: list[tuple[Any, ...]] = cursor.execute(sql, parameters).fetchall()
    return rows
