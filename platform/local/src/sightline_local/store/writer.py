"""The thread that writes queued data to the database, every `INTERVAL_S` or `BATCH_ROWS` rows.

Accepted data is kept until it is committed: if a write fails (disk full), it is retried while the queue fills up and
rejects new data. Rows that the database rejects would block all others, so they are found by writing smaller parts,
skipped, counted and logged.
"""

import contextlib
import logging
import threading
from collections.abc import Callable, Mapping
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

import duckdb
from arro3.core import RecordBatch, Table

from sightline_core.errors import SightlineError
from sightline_local.store.journey_runs import copy_runs
from sightline_local.store.metric_buffer import MetricBuffer, Pending
from sightline_local.store.schema import LOG_COLUMNS, SPAN_COLUMNS

if TYPE_CHECKING:
    from sightline_local.store.metric_writer import SliceWriter
    from sightline_local.store.series import SeriesIndex, SeriesRow
    from sightline_local.store.trace_metrics import OperationWriter

INTERVAL_S = 0.25
BATCH_ROWS = 20_000
QUEUE_ROWS = 80_000
_SPANS = ", ".join(SPAN_COLUMNS)
_LOGS = ", ".join(LOG_COLUMNS)

RETRY_S = 1.0
_LOG = logging.getLogger(__name__)
_RETRYABLE = (
    duckdb.IOException,
    duckdb.OutOfMemoryException,
    duckdb.TransactionException,
    duckdb.InternalException,
    duckdb.FatalException,
    duckdb.InterruptException,
    OSError,
    MemoryError,
)
"""Errors that are retried. Any other error is caused by the rows."""

Offsets = dict[str, tuple[str, int]]


@dataclass(slots=True)
class _Load:
    """The data of one transaction."""

    spans: list[RecordBatch] = field(default_factory=list)
    measured: list[RecordBatch] = field(default_factory=list)
    logs: list[RecordBatch] = field(default_factory=list)
    offsets: Offsets = field(default_factory=dict)
    rows: int = 0
    metrics: Pending = field(default_factory=Pending)
    series: list[SeriesRow] = field(default_factory=list)

    def __bool__(self) -> bool:
        return bool(self.rows or self.measured or self.offsets or len(self.metrics) or self.series)

    def parts(self) -> list[_Load]:
        """Return the data split into the smallest parts. File positions come last, after the records of their files."""
        loads = [_Load(series=self.series), _Load(metrics=self.metrics)]
        loads += [_Load(spans=[batch], rows=batch.num_rows) for batch in self.spans]
        loads += [_Load(measured=[batch]) for batch in self.measured]
        loads += [_Load(logs=[batch], rows=batch.num_rows) for batch in self.logs]
        loads += [_Load(offsets=self.offsets)]
        return [load for load in loads if load]


class Writer:
    """The writer thread and its queue."""

    def __init__(
        self,
        cursor: Any,
        index: SeriesIndex,
        metrics: MetricBuffer,
        slices: SliceWriter,
        operations: OperationWriter,
        *,
        after_write: Callable[[Any], None] | None = None,
    ) -> None:
        self._after_write = after_write
        self._cursor = cursor
        self._index = index
        self._metrics = metrics
        self._slices = slices
        self._operations = operations
        self._condition = threading.Condition()
        self._queue = _Load()
        self._in_flight = 0
        self._started = 0
        self._finished = 0
        self._write_now = False
        self._closing = False
        self._jobs: list[Any] = []
        self.failures = 0
        self.last_failure = ""
        self.failing = False
        self.lost = 0
        self._thread = threading.Thread(target=self._run, name="store-writer", daemon=True)
        self._thread.start()

    def offer_spans(self, batch: RecordBatch, measured: RecordBatch) -> bool:
        """Queue spans. Return False if the queue is full."""
        return self._offer(batch, measured, None)

    def offer_logs(self, batch: RecordBatch, offsets: Mapping[str, tuple[str, int]] | None = None) -> bool:
        """Queue log records with the positions in their files. Return False if the queue is full."""
        return self._offer(batch, None, offsets)

    def has_room(self, rows: int) -> bool:
        """Return whether that many rows would be accepted now."""
        with self._condition:
            waiting = self._queue.rows + self._in_flight
            return not self._closing and (not waiting or waiting + rows <= QUEUE_ROWS)

    def run_job(self, work: Any) -> None:
        """Run `work(cursor)` in the writer thread, after the data that is already queued."""
        with self._condition:
            self._jobs.append(work)
            self._write_now = True
            self._condition.notify_all()

    def flush(self, timeout_s: float) -> None:
        """Wait until all queued data is committed.

        Raises:
            SightlineError: timeout.
        """
        with self._condition:
            ticket = self._started + 1
            self._write_now = True
            self._condition.notify_all()
            if not self._condition.wait_for(lambda: self._finished >= ticket, timeout_s):
                raise SightlineError(
                    "timeout while writing to the database",
                    why=self.last_failure or f"not done after {timeout_s:g} s",
                    help="check that the disk has space",
                )

    def close(self) -> None:
        """Write the queued data and stop the thread."""
        with self._condition:
            self._closing = True
            self._condition.notify_all()
        self._thread.join(30)

    def _offer(
        self, batch: RecordBatch, measured: RecordBatch | None, offsets: Mapping[str, tuple[str, int]] | None
    ) -> bool:
        rows = batch.num_rows
        with self._condition:
            if not self.has_room(rows):
                return False
            queue = self._queue
            if rows:
                (queue.logs if measured is None else queue.spans).append(batch)
            if measured is not None and measured.num_rows:
                queue.measured.append(measured)
            queue.rows += rows
            if offsets:
                queue.offsets.update(offsets)
            if queue.rows >= BATCH_ROWS:
                self._condition.notify_all()
            return True

    def _run(self) -> None:
        while True:
            with self._condition:
                self._condition.wait_for(
                    lambda: self._closing or self._write_now or self._queue.rows >= BATCH_ROWS, INTERVAL_S
                )
                self._write_now = False
                self._started += 1
                closing = self._closing
                load, self._queue = self._queue, _Load()
                self._in_flight = load.rows
                jobs, self._jobs = self._jobs, []
            load.metrics = self._metrics.take()
            done = self._persist(load)
            if load and self._after_write:
                jobs.append(self._after_write)
            for work in jobs:
                self._attempt(lambda work=work: work(self._cursor))
            with self._condition:
                self._in_flight = 0
                self._finished = self._started
                self._condition.notify_all()
            if closing or not done:
                return

    def _persist(self, load: _Load) -> bool:
        """Write with retries. Return False if the store was closed before a write succeeded."""
        last = False
        while (error := self._attempt(lambda: self._write(load))) is not None:
            if not isinstance(error, _RETRYABLE):
                return self._persist_parts(load, error)
            if last:
                return False
            self.failing = True
            with self._condition:
                last = self._condition.wait_for(lambda: self._closing, RETRY_S)
        self.failing = False
        return True

    def _persist_parts(self, load: _Load, error: Exception) -> bool:
        parts = load.parts()
        if len(parts) > 1:
            return all(self._persist(part) for part in parts)
        self.lost += max(load.rows, 1)
        _LOG.error("skipped %d rows that cannot be written: %s", max(load.rows, 1), error)
        return True

    def _attempt(self, work: Any) -> Exception | None:
        try:
            work()
        except Exception as error:  # noqa: BLE001 - the thread must not stop after an error
            if not self.failing:
                _LOG.warning("write failed: %s", error)
            self.failures += 1
            self.last_failure = str(error)
            return error
        return None

    def _write(self, load: _Load) -> None:
        load.series += self._index.take_unsaved()
        if not load:
            return
        cursor = self._cursor
        cursor.execute("BEGIN")
        try:
            if load.spans:
                cursor.register("spans_in", _join(load.spans))
                cursor.execute(f"INSERT INTO spans SELECT {_SPANS} FROM spans_in")  # noqa: S608 - only constants
                cursor.unregister("spans_in")
            if load.measured:
                cursor.register("measured_in", _join(load.measured))
                self._operations.write(cursor)
                cursor.unregister("measured_in")
                load.series += self._index.take_unsaved()
            if load.logs:
                cursor.register("logs_in", _join(load.logs))
                cursor.execute(f"INSERT INTO logs SELECT {_LOGS} FROM logs_in")  # noqa: S608 - only constants
                copy_runs(cursor)
                cursor.unregister("logs_in")
            self._slices.save_series(cursor, load.series)
            self._slices.write(cursor, load.metrics)
            for path, (identity, position) in load.offsets.items():
                cursor.execute("DELETE FROM offsets WHERE path = ?", (path,))
                cursor.execute("INSERT INTO offsets VALUES (?, ?, ?)", (path, identity, position))
            cursor.execute("COMMIT")
        except BaseException:
            with contextlib.suppress(duckdb.Error):  # a failed commit is rolled back already
                cursor.execute("ROLLBACK")
            raise
        self._slices.mark_committed(load.metrics)


def _join(batches: list[RecordBatch]) -> Table:
    """Return the batches as one table with one chunk, which DuckDB scans faster than many small ones."""
    return Table.from_batches(batches).combine_chunks()
