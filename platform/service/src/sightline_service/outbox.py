"""Transactional outbox: messages are written in the transaction of their event and published after it."""

import json
from collections.abc import Mapping
from threading import Event
from typing import TYPE_CHECKING

from redis.exceptions import RedisError
from sqlalchemy import Connection, delete, insert, select

from sightline_telemetry import get_logger, inject

if TYPE_CHECKING:
    from sightline_service.database import Database
    from sightline_service.tables import SharedTables
    from sightline_telemetry.broker import Broker

INTERVAL_S = 0.1
BATCH = 100
_log = get_logger(__name__)


def add(connection: Connection, shared_tables: SharedTables, stream: str, fields: Mapping[str, str]) -> None:
    """Add a message to the given transaction, with the current trace context."""
    row = {"stream": stream, "fields": json.dumps(dict(fields)), "carrier": json.dumps(inject())}
    connection.execute(insert(shared_tables.outbox).values(**row))


class OutboxRelay:
    """Publishes the messages of the outbox at least once."""

    def __init__(self, database: Database, shared_tables: SharedTables, broker: Broker) -> None:
        self._database = database
        self._shared_tables = shared_tables
        self._broker = broker

    def run(self, stop: Event) -> None:
        """Publish until stopped; retries while the broker is unavailable."""
        failing = False
        while not stop.is_set():
            try:
                while self.step():
                    pass
                failing = False
            except RedisError as error:
                if not failing:
                    _log.warning("broker unavailable, retrying outbox", reason=str(error))
                failing = True
                stop.wait(1.0)
            stop.wait(INTERVAL_S)

    def step(self) -> int:
        """Publish one batch; return its size."""
        outbox = self._shared_tables.outbox
        with self._database.read(traced=False) as connection:
            rows = connection.execute(select(outbox).order_by(outbox.c.id).limit(BATCH)).all()
        for row in rows:
            # After a crash between these two it is published again; consumers ignore duplicates.
            self._broker.publish(row.stream, json.loads(row.fields), carrier=json.loads(row.carrier))
            with self._database.write(traced=False) as connection:
                connection.execute(delete(outbox).where(outbox.c.id == row.id))
        return len(rows)
