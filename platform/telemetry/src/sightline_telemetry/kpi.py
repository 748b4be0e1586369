"""Business KPIs that match the database exactly, also after crashes.

A service writes a row into its outbox in the same transaction as the order, payment or cart that it counts. A relay
reads the rows after a saved cursor, sends them, and moves the cursor once the receiver has accepted them. Sending twice
does no harm, because values replace earlier ones: over OTLP a value is the total since the outbox was created, over
DogStatsD the total of a ten-second bucket.

Each worker of a service has a relay for the same series. Receivers take a total that decreases for a restart and would
count everything again, so only one relay sends at a time: the one that holds the lease in the outbox.

This module has the protocols of the store (implemented in `sightline_service.kpis`) and the transport (`kpi_otlp`,
`kpi_dogstatsd`), and the relay between them.
"""

import json
import threading
import time
import uuid
from collections.abc import Callable, Iterable, Mapping, Sequence
from dataclasses import dataclass
from functools import lru_cache
from typing import Protocol

from sightline_telemetry import _uwsgi, metric_registry
from sightline_telemetry.logs import get_logger
from sightline_telemetry.process_names import process_name

BUCKET_S = 10
LEASE_S = 10.0
"""After this time a relay on another machine counts as dead; longer than the timeout of any transport."""
_LEASE_POLL_S = 0.05
_FINAL_LEASE_WAIT_S = 2.0
_SENDS = " sends"  # the ends of the names of lease holders
_DISCARDS = " discards"
_MAX_TOTAL = 2**63 - 1
_MIN_BUSY_ROWS = 10

_log = get_logger(__name__)


@dataclass(frozen=True, slots=True, order=True)
class Series:
    """A KPI with its attributes as sorted pairs."""

    name: str
    attributes: tuple[tuple[str, str], ...]

    @classmethod
    def of(cls, name: str, attributes: Mapping[str, str]) -> Series:
        """Return the series of a name and its attributes."""
        return cls(name, tuple(sorted(attributes.items())))


@lru_cache(maxsize=1024)
def _find_series(name: str, *attributes: tuple[str, str]) -> Series:
    return Series.of(name, dict(attributes))


@dataclass(frozen=True, slots=True)
class KpiRow:
    """An increment of the KPI `name` by `value`, an integer (money in minor units), at the Unix time `occurred_at`."""

    id: int
    occurred_at: float
    name: str
    value: int
    attributes: Mapping[str, str]

    @property
    def series(self) -> Series:
        """The series that it increments."""
        return _find_series(self.name, *self.attributes.items())

    @property
    def bucket(self) -> int:
        """The start of its ten-second bucket, in Unix seconds."""
        return int(self.occurred_at // BUCKET_S) * BUCKET_S


class KpiStore(Protocol):
    """The outbox. Each method is one transaction.

    Rows must become visible in the order of their IDs, or the cursor would skip some. SQLite has a single writer;
    PostgreSQL assigns IDs before the commit, so there a row must get its final ID after it has been committed.
    """

    def created_at(self) -> float:
        """Return the Unix time at which the outbox was created, the start time of all totals."""
        ...

    def cursor(self) -> int:
        """Return the ID of the last row that was sent; 0 at first."""
        ...

    def totals(self) -> Mapping[Series, int]:
        """Return the total of each series up to the cursor."""
        ...

    def read_after(self, cursor: int, limit: int) -> Sequence[KpiRow]:
        """Return at most `limit` committed rows after the cursor, ordered by ID."""
        ...

    def read_between(self, start: float, end: float, up_to_id: int) -> Sequence[KpiRow]:
        """Return all rows with `start <= occurred_at < end` and `id <= up_to_id`."""
        ...

    def advance(self, cursor: int, totals: Mapping[Series, int]) -> None:
        """Save the cursor and these totals in one transaction; do nothing if the saved cursor is further."""
        ...

    def lease(self, holder: str, seconds: float) -> bool:
        """Acquire or renew the lease for this time; return False if another holder has it.

        `holder` begins with the name of its process (`process_names`); the lease of a dead process is free.
        """
        ...

    def release(self, holder: str) -> None:
        """Release the lease, if this holder has it."""
        ...


class Transport(Protocol):
    """Sends KPIs to a receiver."""

    def send(self, store: KpiStore, rows: Sequence[KpiRow], totals: Mapping[Series, int]) -> bool:
        """Send the series that `rows` change; `totals` include `rows`. Return whether the receiver accepted them."""
        ...

    def refresh(self, store: KpiStore, totals: Mapping[Series, int]) -> bool:
        """Send the last values again, in case the receiver lost them; called at the start and when idle."""
        ...

    def close(self) -> None:
        """Close the connection."""
        ...


def add_rows(totals: Mapping[Series, int], rows: Iterable[KpiRow]) -> dict[Series, int]:
    """Return the totals after adding the rows."""
    result = dict(totals)
    for row in rows:
        result[row.series] = result.get(row.series, 0) + row.value
    return result


def _countable(totals: Mapping[Series, int], rows: Iterable[KpiRow]) -> list[KpiRow]:
    """Leave out the rows whose total cannot be saved, which would hold up all later rows for ever."""
    running = dict(totals)
    kept = []
    for row in rows:
        series = row.series
        total = running.get(series, 0) + row.value
        fits = series in running or len(json.dumps(series.attributes)) <= metric_registry.MAX_KPI_ATTRIBUTES
        if fits and total <= _MAX_TOTAL:
            running[series] = total
            kept.append(row)
    return kept


class KpiRelay:
    """Sends the rows of a store through a transport, in a background thread."""

    def __init__(
        self,
        store: KpiStore,
        transport: Transport,
        *,
        interval_s: float = 1.0,
        refresh_s: float = 30.0,
        batch: int = 1000,
        clock: Callable[[], float] = time.monotonic,
    ) -> None:
        self._store = store
        self._transport = transport
        self._interval_s = interval_s
        self._refresh_s = refresh_s
        self._batch = batch
        self._clock = clock
        self._stop = threading.Event()
        self._thread: threading.Thread | None = None
        self._refreshed = float("-inf")
        self._last_sent = 0

    def step(self, wait_s: float = 0.0) -> int:
        """Send one batch and return how many rows were accepted; the others are sent in the next step.

        If another relay has the lease, wait up to `wait_s` for it, then return 0.
        """
        # Looking first saves an idle service the writes of the lease. A busy one would only read twice.
        is_busy = self._last_sent >= _MIN_BUSY_ROWS and not wait_s
        self._last_sent = 0
        if not is_busy and not self._store.read_after(self._store.cursor(), 1) and not self._refresh_is_due():
            return 0
        # Unique per step: workers forked after the relay was created would share a name.
        holder = f"{process_name()} {uuid.uuid4().hex}"
        holder += _DISCARDS if type(self._transport) is NoKpiTransport else _SENDS
        expires = self._lease(holder, wait_s)
        if expires is None:
            return 0
        try:
            sent = self._send(expires)
        finally:
            self._store.release(holder)
        self._last_sent = sent
        return sent

    def drain(self, wait_s: float = 0.0) -> int:
        """Send batches until none is left or accepted; return the number of rows sent."""
        taken = 0
        while count := self.step(wait_s):
            taken += count
        return taken

    def start(self) -> None:
        """Start the background thread; under uWSGI, in each worker."""
        _uwsgi.run_in_worker(self._start_thread)

    def stop(self, timeout_s: float = 3.0) -> None:
        """Send the remaining rows within `timeout_s` and stop the thread."""
        self._stop.set()
        if self._thread is not None:
            self._thread.join(timeout_s)
        self._transport.close()

    def _start_thread(self) -> None:
        self._thread = threading.Thread(target=self._run, name="kpi-relay", daemon=True)
        self._thread.start()

    def _refresh_is_due(self) -> bool:
        return self._clock() - self._refreshed >= self._refresh_s and bool(self._store.totals())

    def _lease(self, holder: str, wait_s: float) -> float | None:
        """Acquire the lease and return its end by this relay's clock; None if another relay has it."""
        give_up_at = self._clock() + wait_s
        while True:
            asked = self._clock()
            if self._store.lease(holder, LEASE_S):
                return asked + LEASE_S
            if asked >= give_up_at:
                return None
            time.sleep(_LEASE_POLL_S)

    def _send(self, expires: float) -> int:
        cursor, totals = self._store.cursor(), self._store.totals()
        rows = self._store.read_after(cursor, self._batch)
        counted = _countable(totals, rows)
        after = add_rows(totals, counted)
        if self._store.cursor() != cursor or self._clock() >= expires:
            return 0  # the lease has expired: another relay may have sent newer totals
        if not rows:
            if self._refresh_is_due() and self._transport.refresh(self._store, totals):
                self._refreshed = self._clock()
            return 0
        if counted and not self._transport.send(self._store, counted, after):
            return 0
        touched = {row.series for row in counted}
        self._store.advance(rows[-1].id, {series: after[series] for series in touched})
        if lost := len(rows) - len(counted):
            _log.error("kpis lost", count=lost, reason="the attributes are too long, or the total exceeds 64 bits")
        return len(rows)

    def _run_round(self, *, last: bool) -> None:
        # Not part of `KpiStore`, which others implement.
        if upkeep := getattr(self._store, "_before_relay_round", None):
            upkeep()
        if last:
            # Wait for a relay that may have read before this process wrote its last row.
            self.drain(_FINAL_LEASE_WAIT_S)
            return
        # A busy service always has new rows. Sending them without a pause would take its CPU.
        while self.step() >= self._batch:
            pass

    def _run(self) -> None:
        failing = False
        while True:
            last = self._stop.is_set()
            try:
                self._run_round(last=last)
                failing = False
            except Exception as error:  # noqa: BLE001 - continue after any error of the store or the receiver
                if not failing:
                    _log.warning("kpi relay failed, retrying", reason=str(error))
                failing = True
            if last:
                return
            self._stop.wait(self._interval_s)


class NoKpiTransport:
    """The transport of the mode `none`: the cursor and the totals are updated, but nothing is sent."""

    def send(self, store: KpiStore, rows: Sequence[KpiRow], totals: Mapping[Series, int]) -> bool:
        """Accept the rows."""
        del store, rows, totals
        return True

    def refresh(self, store: KpiStore, totals: Mapping[Series, int]) -> bool:
        """Send nothing."""
        del store, totals
        return True

    def close(self) -> None:
        """Do nothing."""
