"""A store that holds the telemetry of one test at a time."""

import time
from collections.abc import Mapping
from itertools import compress
from pathlib import Path
from typing import Any

from sightline_core.errors import SightlineError
from sightline_local.store.arrow_batches import LogColumns, SpanColumns
from sightline_local.store.schema import TIME_COLUMNS
from sightline_local.store.series import Kind
from sightline_testing.server.cardinality import is_custom
from sightline_testing.server.run_store import RunStore

CURRENT = (86_400, 2**32 - 1)
"""The Unix seconds of the current test's data, whatever its clock says. Other data is moved to the second 0."""
_SECOND_NS = 10**9
_LAST_GAUGES = "SELECT series, arg_max(value, (ts, seq)) FROM gauges WHERE ts > 0 GROUP BY series"


class ClearableStore(RunStore):
    """Its clock stands at the last `clear`, so that a test's DogStatsD values are in one slice, and no zeros follow.

    Attributes:
        marks: what has arrived, as `signals` explains.
        earlier_gauges: the value that each series of a gauge had at the last `clear`.
        started_ns: when pytest started. An earlier time is that of a clock that a test has set back.
    """

    def __init__(self, directory: Path, lock: Any, connection: Any, _clock: object, retention: Any) -> None:
        self.marks: set[str] = set()
        self.earlier_gauges: dict[int, float] = {}
        self._cleared_ns = time.time_ns()
        self.started_ns = self._cleared_ns
        self._late_until_ns = 0
        super().__init__(directory, lock, connection, lambda: self._cleared_ns / _SECOND_NS, retention)

    def clear(self, *, archive: bool, now_ns: int | None = None) -> None:
        """Delete the current data, or move it to the second 0. The index keeps its series.

        `now_ns` is the time by the test's clock, which may have been stopped a moment ago.

        Raises:
            SightlineError: the database cannot be written.
        """
        self.sent_envs.clear()
        self._cleared_ns = time.time_ns()
        # Some tracers have only milliseconds.
        self._late_until_ns = min(self._cleared_ns, now_ns or self._cleared_ns) // 10**6 * 10**6 - 1000
        self.metrics.forget()

        def remove(cursor: Any) -> None:
            self._slices.forget()
            self.earlier_gauges = dict(cursor.execute(_LAST_GAUGES).fetchall())
            for table, column in TIME_COLUMNS.items():
                moved = f"UPDATE {table} SET {column} = 0 WHERE {column} > 0"  # noqa: S608 - only constants
                cursor.execute(moved if archive else f"DELETE FROM {table}")  # noqa: S608 - as above

        try:
            self.write(remove)
        except SightlineError as error:
            raise SightlineError("cannot delete the previous test's telemetry", why=error.why) from error

    def offer_spans(self, columns: SpanColumns) -> bool:
        """Queue spans. One that began before the last `clear` is not current, and neither are its trace metrics."""
        # A span without a duration is from a stopped clock, whose time says nothing.
        times = zip(columns.start_ns, columns.duration_ns, strict=True)
        columns.start_ns = [0 if duration_ns and self._is_late(at_ns) else at_ns for at_ns, duration_ns in times]
        self.marks.update(f"span:{span_id}" for span_id in columns.span_id)
        is_taken = super().offer_spans(columns)
        if any(columns.start_ns):  # the probes have been removed
            self.marks.add("spans")
        return is_taken

    def offer_logs(self, columns: LogColumns, offsets: Mapping[str, tuple[str, int]] | None = None) -> bool:
        """Queue log records, as `offer_spans` does. A time in whole seconds is too coarse to tell."""
        columns.at_ns = [0 if at_ns % _SECOND_NS and self._is_late(at_ns) else at_ns for at_ns in columns.at_ns]
        return super().offer_logs(columns, offsets)

    def _queue_logs(self, columns: LogColumns, offsets: Mapping[str, tuple[str, int]] | None = None) -> bool:
        # Events and service checks are stored as logs.
        current = compress(columns.attributes, columns.at_ns)
        self.marks.update("metrics" if '"dogstatsd":"' in attributes else "logs" for attributes in current)
        return super()._queue_logs(columns, offsets)

    def _retag(self, name: str, kind: Kind, tags: tuple[str, ...]) -> tuple[str, ...]:
        self.marks.add(f"metric:{name}")
        if is_custom(name):
            self.marks.add("metrics")
        return super()._retag(name, kind, tags)

    def _is_late(self, at_ns: int) -> bool:
        return self.started_ns <= at_ns < self._late_until_ns
