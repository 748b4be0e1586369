"""Opens the SQLite file of a spool."""

from __future__ import annotations

import secrets
import sqlite3
from typing import TYPE_CHECKING

from sightline_core.errors import SightlineError

if TYPE_CHECKING:
    from pathlib import Path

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


def connect(path: Path | None) -> tuple[sqlite3.Connection, str]:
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
            "the spool is from a later release of Sightline",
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
