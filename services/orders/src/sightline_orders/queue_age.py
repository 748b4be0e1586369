"""How long the oldest order has waited for fulfilment. Measured here, because a dead consumer reports nothing."""

import json
import time
from collections.abc import Callable, Mapping

from redis.exceptions import RedisError
from sqlalchemy import select

from sightline_orders.store import SHARED_TABLES, STREAM
from sightline_service.database import OUTAGES, Database
from sightline_telemetry import get_logger
from sightline_telemetry.metrics import Metrics
from sightline_telemetry.signals import QUEUE_AGE

INTERVAL_S = 2.0
GROUP = "fulfilment"
_READ_ERRORS: tuple[type[Exception], ...] = (RedisError, KeyError, ValueError, *OUTAGES)
_log = get_logger(__name__)


class QueueAge:
    """The gauge of one queue. `peek` returns the fields of its oldest message, or None if it is empty."""

    def __init__(
        self,
        metrics: Metrics,
        queue: str,
        peek: Callable[[], Mapping[str, str] | None],
        clock: Callable[[], float] = time.time,
    ) -> None:
        self._metrics = metrics
        self._queue = queue
        self._peek = peek
        self._clock = clock
        self._failing = False

    def report(self) -> None:
        """Set the gauge. If the age cannot be read, send nothing, and warn once per outage."""
        try:
            oldest = self._peek()
            age = 0.0 if oldest is None else max(self._clock() - float(oldest["placed_at"]), 0.0)
        except _READ_ERRORS as error:
            if not self._failing:
                _log.warning("queue age unknown", queue=self._queue, reason=repr(error))
            self._failing = True
            return
        self._failing = False
        self._metrics.gauge(QUEUE_AGE.name, age, {"queue": self._queue})


def peek_outbox(database: Database) -> Mapping[str, str] | None:
    """Return the fields of the oldest order that is not published yet."""
    outbox = SHARED_TABLES.outbox
    query = select(outbox.c.fields).where(outbox.c.stream == STREAM).order_by(outbox.c.id).limit(1)
    with database.read(traced=False) as connection:
        fields = connection.execute(query).scalar()
    return None if fields is None else dict(json.loads(fields))
