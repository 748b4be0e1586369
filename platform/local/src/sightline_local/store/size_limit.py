"""Keeps the data directory within a size, by deleting the oldest data.

DuckDB reuses the freed blocks of its file. The tables get half of the size; the rest is for a table's copy while it is
trimmed, the write-ahead log and the evidence of journeys.
"""

from __future__ import annotations

import logging
from typing import Any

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
