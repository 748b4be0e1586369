"""Spreads the metrics of a measured time evenly over another time: the healthy past, or the future of a fault."""

from __future__ import annotations

from typing import Any

SLICE_S = 10
HISTORY = ((86_400, 7200, 1200), (7200, 600, 60), (600, 0, SLICE_S))
"""From and to so many seconds ago, and the step. A day is the longest window of the shop's alerts."""

# By table: what is measured of each series, and a row that stands for the share `weight` of it.
_TABLES = {
    "counts": ("sum(value) AS value", "value * weight AS value, false AS pinned"),
    "gauges": ("arg_max(value, ts) AS value", "value, 0 AS seq"),
    "samples": (
        "sum(n) AS n, sum(total) AS total, min(low) AS low, max(high) AS high",
        "n * weight AS n, total * weight AS total, low, high",
    ),
    "bins": ("low, high, sum(n) AS n", "low, high, n * weight AS n"),
}


class Sample:
    """The metrics from `start` up to `end`, which are the work of `duration_s` seconds.

    `cursor` is a connection to the telemetry database of the local backend, for this sample alone. Trace metrics are
    left out, since they would stand for spans that do not exist.
    """

    def __init__(self, cursor: Any, start: int, end: int, duration_s: float) -> None:
        self._cursor = cursor
        self._duration_s = duration_s
        for table, (measured, _) in _TABLES.items():
            cursor.execute(
                f"CREATE TEMP TABLE sampled_{table} AS SELECT series, {measured} FROM {table} "  # noqa: S608 - only constants
                "WHERE ts >= ? AND ts < ? AND series IN (SELECT id FROM series WHERE name NOT LIKE 'trace.%') "
                "GROUP BY ALL",
                (start, end),
            )
        # The zeros after the last value of a count end after some minutes.
        cursor.execute("DELETE FROM sampled_counts WHERE value = 0")

    def repeat(self, start: int, end: int, step: int = SLICE_S) -> None:
        """Add values at the measured rates from `start` up to `end`."""
        for table, (_, row) in _TABLES.items():
            self._cursor.execute(
                f"INSERT INTO {table} BY NAME SELECT series, ts, {row} FROM sampled_{table}, "  # noqa: S608 - only constants
                "(SELECT range AS ts, ? AS weight FROM range(?, ?, ?)) ORDER BY ts",
                (step / self._duration_s, start, end, step),
            )

    def seed_history(self, end: int) -> None:
        """Fill the day before `end`."""
        for oldest, newest, step in HISTORY:
            self.repeat(end - oldest, end - newest, step)

    def fork(self, end: int) -> None:
        """Give the cursor its own copy of the metrics before `end`: from now on, the database is not changed."""
        for table in _TABLES:
            self._cursor.execute(f"CREATE TEMP TABLE {table} AS FROM {table} WHERE ts < ?", (end,))
