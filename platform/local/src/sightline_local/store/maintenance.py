"""Retention, compaction, and the size limit of the data directory, for which the oldest data is deleted.

DuckDB reuses the freed blocks of its file. The tables get half of the size; the rest is for a table's copy while it is
trimmed, the write-ahead log and the evidence of journeys.
"""

import logging
from typing import TYPE_CHECKING, Any

from sightline_local.store.arrow_batches import build_table_sql

if TYPE_CHECKING:
    from sightline_local.store.journey_evidence import Evidence
    from sightline_local.store.retention import Retention
    from sightline_local.store.series import SeriesIndex

PERIOD_S = 60
SERIES_PERIOD_S = 3600
"""How often series without values are looked for, which reads all values."""
_SETTLED_S = 3600
_VALUE_TABLES = ("counts", "gauges", "samples", "bins")

LOG_SHARE = 1 / 16
EVIDENCE_SHARE = 1 / 10
_TABLE_SHARE = 0.5
_METRIC_SHARE = 0.4
_MAX_COPIED_ROWS = 1_000_000
_RECORDS = {"spans": "start_ns", "logs": "at_ns"}
_METRICS = {
    "counts": "ts",
    "gauges": "ts",
    "samples": "ts",
    "bins": "ts",
    "cumulatives": "seen",
    "runs": "at_ms / 1000",
}
_LOG = logging.getLogger(__name__)


def prune(cursor: Any, retention: Retention, now: float) -> None:
    """Delete data that is older than its retention."""
    # Counted from the newest record, so that the traces of an old run are still there when it is opened again.
    for table, column, kept_s in (("spans", "start_ns", retention.spans_s), ("logs", "at_ns", retention.logs_s)):
        cursor.execute(
            f"DELETE FROM {table} WHERE {column} < (SELECT least(max({column}), ?) - ? FROM {table})",  # noqa: S608 - only constants
            (int(now * 1e9), kept_s * 10**9),
        )
    oldest = max(int(now - retention.slices_s), 0)
    for table in _VALUE_TABLES:
        cursor.execute(f"DELETE FROM {table} WHERE ts < ?", (oldest,))  # noqa: S608 - only constants
    cursor.execute("DELETE FROM cumulatives WHERE seen < ?", (oldest,))
    cursor.execute("DELETE FROM runs WHERE at_ms < ?", (oldest * 1000,))


def delete_values(cursor: Any, tag: str, start: int, end: int) -> set[int]:
    """Delete the values between two Unix seconds of the series with a tag. Return the IDs of those series."""
    tagged = "SELECT id FROM series WHERE list_contains(tags, ?)"
    for table in _VALUE_TABLES:
        cursor.execute(f"DELETE FROM {table} WHERE ts >= ? AND ts < ? AND series IN ({tagged})", (start, end, tag))  # noqa: S608 - only constants
    return {identity for (identity,) in cursor.execute(tagged, (tag,)).fetchall()}


def prune_evidence(cursor: Any, evidence: Evidence, retention: Retention, now: float) -> None:
    """Delete the evidence that is as old as the log records that have expired."""
    ((newest_ns,),) = cursor.execute("SELECT max(at_ns) FROM logs").fetchall()
    evidence.prune((now if newest_ns is None else min(newest_ns / 1e9, now)) - retention.logs_s)


def prune_series(cursor: Any, index: SeriesIndex, now: float) -> None:
    """Delete the series without values, except those that were just used: their values may still be buffered."""
    cursor.execute("DELETE FROM operations WHERE hits NOT IN (SELECT DISTINCT series FROM counts)")
    # An operation keeps all its series, such as that of errors before the first one.
    used = ["SELECT unnest([hits, errors, duration, latency]) FROM operations"]
    used += [f"SELECT DISTINCT series FROM {table}" for table in _VALUE_TABLES]  # noqa: S608 - only constants
    empty = cursor.execute(" EXCEPT ".join(["SELECT id FROM series", *used])).fetchall()
    if removed := index.remove_unused((identity for (identity,) in empty), since=now - PERIOD_S):
        ids = build_table_sql(["id"], ((identity,) for identity in removed))
        cursor.execute(f"DELETE FROM series WHERE id IN {ids}")  # noqa: S608 - only integers


def compact(cursor: Any, retention: Retention, now: float) -> None:
    """Merge the rows of values that no longer change, and later merge 10-second slices into minutes.

    A value that was sent with its own timestamp keeps it, since it may be sent again.
    """
    settled = int((now - _SETTLED_S) // 3600) * 3600
    coarse = int((now - retention.fine_s) // 3600) * 3600
    done = cursor.execute("SELECT key, CAST(value AS BIGINT) FROM facts WHERE key LIKE 'compacted%'").fetchall()
    marks = dict(done)
    cursor.execute("BEGIN")
    try:
        _merge(cursor, marks.get("compacted.fine", 0), settled, 1)
        _merge(cursor, marks.get("compacted.coarse", 0), coarse, 60)
        for key, value in (("compacted.fine", settled), ("compacted.coarse", coarse)):
            cursor.execute("DELETE FROM facts WHERE key = ?", (key,))
            cursor.execute("INSERT INTO facts VALUES (?, ?)", (key, str(value)))
        cursor.execute("COMMIT")
    except BaseException:
        cursor.execute("ROLLBACK")
        raise


def _merge(cursor: Any, start: int, end: int, width: int) -> None:
    if end <= start:
        return
    window = "ts >= ? AND ts < ?"
    moment = f"CAST(ts // {width} * {width} AS UINTEGER)"
    for table, where, columns in (
        ("counts", f"{window} AND NOT pinned", f"series, {moment} AS ts, sum(value) AS value, false AS pinned"),
        (
            "samples",
            window,
            f"series, {moment} AS ts, sum(n) AS n, sum(total) AS total, min(low) AS low, max(high) AS high",
        ),
        ("bins", window, f"series, {moment} AS ts, low, high, sum(n) AS n"),
        ("gauges", window, f"series, {moment} AS ts, arg_max(value, (ts, seq)) AS value, max(seq) AS seq"),
    ):
        cursor.execute(
            f"CREATE OR REPLACE TEMP TABLE merged AS SELECT {columns} FROM {table} WHERE {where} "  # noqa: S608 - only constants
            "GROUP BY ALL ORDER BY series, ts",
            (start, end),
        )
        cursor.execute(f"DELETE FROM {table} WHERE {where}", (start, end))  # noqa: S608 - only constants
        cursor.execute(f"INSERT INTO {table} FROM merged")
    cursor.execute("DROP TABLE merged")


def trim(cursor: Any, max_bytes: int) -> None:
    """If the tables are too large, delete the older half of spans and logs; of metrics only if these fill them."""
    if _measure_tables(cursor) <= max_bytes * _TABLE_SHARE:
        return
    cursor.execute("CHECKPOINT")  # frees what is already deleted
    if _measure_tables(cursor) <= max_bytes * _TABLE_SHARE:
        return
    tables = _METRICS if _measure_metrics(cursor) > max_bytes * _METRIC_SHARE else _RECORDS
    times = " UNION ALL ".join(f"SELECT {time} AS moment FROM {table}" for table, time in tables.items())  # noqa: S608 - only constants
    ((rows, median),) = cursor.execute(
        f"SELECT count(*), greatest(min(moment), approx_quantile(moment, 0.5)) FROM ({times})"  # noqa: S608 - only constants
    ).fetchall()
    if not rows:
        return
    for table, time in tables.items():
        # Deleting frees only whole groups of 122,880 rows, so small tables are written anew.
        if rows > _MAX_COPIED_ROWS:
            cursor.execute(f"DELETE FROM {table} WHERE {time} <= ?", (median,))  # noqa: S608 - only constants
        else:
            cursor.execute(f"CREATE OR REPLACE TABLE {table} AS FROM {table} WHERE {time} > ?", (median,))
    _LOG.warning(
        "--max-size reached: deleted the older half of %s", "metrics" if tables is _METRICS else "spans and logs"
    )
    cursor.execute("CHECKPOINT")


def _measure_tables(cursor: Any) -> int:
    return int(cursor.execute("SELECT used_blocks * block_size FROM pragma_database_size()").fetchall()[0][0])


def _measure_metrics(cursor: Any) -> int:
    blocks = " UNION ".join(f"SELECT block_id FROM pragma_storage_info('{table}')" for table in _METRICS)  # noqa: S608 - only constants
    query = f"SELECT block_size * (SELECT count(*) FROM ({blocks})) FROM pragma_database_size()"  # noqa: S608 - only constants
    return int(cursor.execute(query).fetchall()[0][0])
