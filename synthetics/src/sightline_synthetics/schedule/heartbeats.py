"""The beats of heartbeat probes, in the database of the schedule."""

import time
from collections.abc import Callable

import sqlalchemy as sql

from sightline_synthetics.schedule.database import HEARTBEATS, Storage


class StoredHeartbeats:
    """The `Heartbeats` of all runners of a database. Every method may raise `UnavailableError`."""

    def __init__(self, storage: Storage, clock: Callable[[], float] = time.time) -> None:
        self._storage = storage
        self._clock = clock

    def record_beat(self, name: str) -> None:
        """Record that the job has reported now."""
        with self._storage.write(f"heartbeat {name}") as connection:
            self._watch(connection, name)
            connection.execute(HEARTBEATS.update().where(HEARTBEATS.c.name == name).values(last_beat=self._clock()))

    def last_beat(self, name: str) -> float | None:
        """Return the Unix time of the latest beat; None if there was none."""
        with self._storage.read() as connection:
            beat: float | None = connection.scalar(sql.select(HEARTBEATS.c.last_beat).where(HEARTBEATS.c.name == name))
            return beat

    def watched_since(self, name: str) -> float:
        """Return the Unix time at which any runner first asked for this heartbeat."""
        with self._storage.write(f"heartbeat {name}") as connection:
            return self._watch(connection, name)

    def _watch(self, connection: sql.Connection, name: str) -> float:
        since = connection.scalar(sql.select(HEARTBEATS.c.watched_since).where(HEARTBEATS.c.name == name))
        if since is None:
            since = self._clock()
            connection.execute(HEARTBEATS.insert().values(name=name, watched_since=since))
        return float(since)
