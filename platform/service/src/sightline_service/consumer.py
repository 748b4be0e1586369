"""Handles each message once: its key is stored in the transaction of the changes that it causes."""

import time
from collections.abc import Callable
from threading import Event
from typing import TYPE_CHECKING

from sqlalchemy import Connection, delete, insert, select
from sqlalchemy.exc import OperationalError

from sightline_telemetry import get_logger

if TYPE_CHECKING:
    from sightline_service.database import Database
    from sightline_service.tables import SharedTables
    from sightline_telemetry.broker import Broker, Message

RETENTION_S = 7 * 86400
CLAIM_IDLE_MS = 5_000
BLOCK_MS = 1_000
RETRY_S = 1.0
_log = get_logger(__name__)


class Consumer:
    """Reads a stream as a member of a consumer group.

    Args:
        key: returns the business key of a message; a message published twice has two IDs and one key.
        handle: handles a message in the given transaction; called once per key.
        paused: while it returns true, no messages are read.
    """

    def __init__(
        self,
        database: Database,
        shared_tables: SharedTables,
        broker: Broker,
        *,
        stream: str,
        group: str,
        key: Callable[[Message], str],
        handle: Callable[[Connection, Message], None],
        paused: Callable[[], bool] = lambda: False,
    ) -> None:
        self._database = database
        self._shared_tables = shared_tables
        self._broker = broker
        self._stream = stream
        self._group = group
        self._key = key
        self._handle = handle
        self._paused = paused

    def run(self, stop: Event) -> None:
        """Consume until stopped."""
        self._broker.consume(
            self._stream,
            self._group,
            f"{self._group}-1",
            lambda message: self._handle_with_retry(message, stop),
            stop=stop,
            block_ms=BLOCK_MS,
            claim_idle_ms=CLAIM_IDLE_MS,
            paused=self._paused,
        )

    def _handle_with_retry(self, message: Message, stop: Event) -> None:
        """Retry while the database is unavailable; failing would move the message to the dead letters."""
        waiting = False
        while True:
            try:
                self.once(message)
            except OperationalError as error:
                if stop.is_set():
                    raise
                if not waiting:
                    _log.warning("database unavailable, retrying message", stream=self._stream, reason=str(error.orig))
                waiting = True
                stop.wait(RETRY_S)
            else:
                return

    def once(self, message: Message) -> None:
        """Handle a message unless its key was handled before."""
        seen = self._shared_tables.seen
        key = f"{self._stream}:{self._key(message)}"[:200]
        with self._database.write() as connection:
            if connection.execute(select(seen.c.key).where(seen.c.key == key)).first() is not None:
                return
            connection.execute(insert(seen).values(key=key, at=time.time()))
            self._handle(connection, message)

    def forget(self, now: float) -> None:
        """Delete the keys of messages older than the retention."""
        with self._database.write(traced=False) as connection:
            connection.execute(
                delete(self._shared_tables.seen).where(self._shared_tables.seen.c.at < now - RETENTION_S)
            )
