"""The KPIs of a process that did not reach the database: those that wait in memory, and the number of lost ones."""

import os
import threading
from collections import Counter
from collections.abc import Callable, Sequence

from sightline_service._kpi_transactions import NotRecordedError, Row
from sightline_telemetry import get_logger, shutdown

MAX_WAITING = 10_000
RETRY_S = 30.0
LOG_EVERY_S = 60.0
_LAST_ATTEMPT_S = 2.0


def describe(error: object) -> str:
    """Return the first line of an error, which leaves out the statement and its values."""
    return str(error).partition("\n")[0]


class Backlog:
    """Writes rows by `insert`, which raises `NotRecordedError` if it is certain that it wrote nothing."""

    def __init__(self, insert: Callable[[Sequence[Row]], None], clock: Callable[[], float]) -> None:
        self._pid = os.getpid()
        self._insert = insert
        self._clock = clock
        self._lock = threading.RLock()
        self._flushing = threading.Lock()
        self._waiting: list[Row] = []
        self._lost: Counter[str] = Counter()
        self._reason = ""
        self._retry_at = 0.0
        self._log_at = 0.0
        self._closes_at_exit = False

    def add(self, row: Row) -> None:
        """Write a row; during an outage only keep it, so that not every request is delayed."""
        if self._waiting or not self._write([row]):
            self._keep(row)
            # A forked worker may have no relay that flushes.
            if self._clock() >= self._retry_at and not self._flushing.locked():
                self.flush()

    def flush(self) -> None:
        """Try to write the waiting rows, and log the losses that are due."""
        with self._flushing:
            waiting = self._waiting  # `close` may replace the list meanwhile
            rows = waiting.copy()
            if rows and self._write(rows):
                del waiting[: len(rows)]
        self._log_losses()

    def lose(self, names: Sequence[str], reason: object) -> None:
        """Count lost increments. The first loss is logged at once, later ones together."""
        with self._lock:
            self._lost.update(names)
            self._reason = describe(reason)
            self._close_at_exit()
        self._log_losses()

    def close(self) -> None:
        """Try a last time, and log all that is lost."""
        if self._pid != os.getpid():
            return  # a forked child inherits the exit handlers of its parent
        if self._waiting:
            shutdown.run_limited(self.flush, _LAST_ATTEMPT_S)
        with self._lock:
            self._log_at = 0.0
            self._lose_rows(self._waiting, "the process ended before the database was available")
            self._waiting = []
        self._log_losses()

    def _write(self, rows: Sequence[Row]) -> bool:
        """Return False if the rows are to be written again."""
        try:
            self._insert(rows)
        except NotRecordedError as error:
            if not self._waiting:
                get_logger(__name__).warning("kpis wait in memory for the database", reason=describe(error))
            self._retry_at = self._clock() + RETRY_S
            return False
        except Exception as error:  # noqa: BLE001 - a second attempt could count them twice
            self._lose_rows(rows, f"the commit was not confirmed: {error}")
        self._retry_at = 0.0
        return True

    def _keep(self, row: Row) -> None:
        with self._lock:
            self._close_at_exit()
            if len(self._waiting) < MAX_WAITING:
                self._waiting.append(row)
            else:
                self._lose_rows([row], f"{MAX_WAITING} increments already wait for the database")

    def _lose_rows(self, rows: Sequence[Row], reason: str) -> None:
        if rows:
            self.lose([str(row["name"]) for row in rows], reason)

    def _close_at_exit(self) -> None:
        if not self._closes_at_exit:
            self._closes_at_exit = True
            shutdown.at_exit(self.close)

    def _log_losses(self) -> None:
        with self._lock:
            if self._lost and self._clock() >= self._log_at:
                get_logger(__name__).error(
                    "kpis lost", count=self._lost.total(), kpis=dict(self._lost), reason=self._reason
                )
                self._lost.clear()
                self._log_at = self._clock() + LOG_EVERY_S
