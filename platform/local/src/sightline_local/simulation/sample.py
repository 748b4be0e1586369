"""The telemetry of a measured time, which can be repeated over another time."""

from collections.abc import Sequence
from dataclasses import dataclass
from typing import Any

from sightline_local.store import Store
from sightline_local.store.arrow_batches import build_batch, transpose
from sightline_local.store.metric_buffer import SLICE_S
from sightline_local.store.schema import LOG_COLUMNS, SPAN_COLUMNS, TIME_COLUMNS

type Row = tuple[Any, ...]

# By table: the columns of a sample, how they are measured, and a row that stands for the share `weight` of them.
_METRICS = {
    "counts": (("value",), "sum(value)", "value * weight AS value, false AS pinned"),
    "gauges": (("value",), "arg_max(value, (ts, seq))", "value, 0 AS seq"),
    "samples": (
        ("n", "total", "low", "high"),
        "sum(n), sum(total), min(low), max(high)",
        "n * weight AS n, total * weight AS total, low, high",
    ),
    "bins": (("low", "high", "n"), "low, high, sum(n)", "low, high, n * weight AS n"),
}
_RECORDS = {"logs": LOG_COLUMNS, "spans": SPAN_COLUMNS}


@dataclass(frozen=True, slots=True)
class Sample:
    """Rows by table. Those of metrics begin with the series, and have its total, or a gauge's last value."""

    counts: Sequence[Row] = ()
    gauges: Sequence[Row] = ()
    samples: Sequence[Row] = ()
    bins: Sequence[Row] = ()
    logs: Sequence[Row] = ()
    spans: Sequence[Row] = ()


def read_sample(store: Store, start: int, end: int) -> Sample:
    """Return the telemetry from `start` up to `end`, in Unix seconds."""
    tables = {}
    with store.source.transaction():
        for table, (_, measured, _) in _METRICS.items():
            sql = f"SELECT series, {measured} FROM {table} WHERE ts >= ? AND ts < ? GROUP BY ALL"  # noqa: S608 - only constants
            tables[table] = store.rows(sql, (start, end))
        for table, columns in _RECORDS.items():
            time = TIME_COLUMNS[table]
            sql = f"SELECT {', '.join(columns)} FROM {table} WHERE {time} >= ? AND {time} < ? ORDER BY {time}, rowid"  # noqa: S608 - only constants
            tables[table] = store.rows(sql, (start * 10**9, end * 10**9))
    return Sample(**tables)


def write_metrics(cursor: Any, sample: Sample, per_second: float, start: int, end: int, *, step: int = SLICE_S) -> None:
    """Add a value every `step` seconds from `start` up to `end`, as if the sample recurred `per_second` times."""
    for table, (columns, _, row) in _METRICS.items():
        if rows := getattr(sample, table):
            cursor.register("sampled", build_batch(("series", *columns), transpose(rows)))
            cursor.execute(
                f"INSERT INTO {table} BY NAME SELECT series, ts, {row} FROM sampled, "  # noqa: S608 - only constants
                "(SELECT range AS ts, ?::DOUBLE AS weight FROM range(?, ?, ?)) ORDER BY ts",
                (step * per_second, start, end, step),
            )
            cursor.unregister("sampled")


def write_records(cursor: Any, sample: Sample, second: int) -> None:
    """Add each log record and span once, in their order, within one second."""
    for table, names in _RECORDS.items():
        if rows := getattr(sample, table):
            columns = transpose(rows)
            columns[names.index(TIME_COLUMNS[table])] = [second * 10**9 + number for number in range(len(rows))]
            cursor.register("sampled", build_batch(names, columns))
            cursor.execute(f"INSERT INTO {table} BY NAME FROM sampled")
            cursor.unregister("sampled")
