"""Reads and describes the spans of single traces."""

from collections.abc import Iterable
from typing import Any

from sightline_core.log_status import ERROR_STATUSES
from sightline_investigation.failure_origins import Children, Span
from sightline_investigation.spans.whole_traces import read_children
from sightline_local.reads.logs import COLUMNS, log_row
from sightline_local.reads.sql_conditions import hex_id
from sightline_local.store import Store


def load_children(store: Store, traces: Iterable[int]) -> Children:
    """Return the spans of at least one trace, by trace and parent."""
    return read_children(store.rows, "spans", traces)


def describe_spans(store: Store, spans: set[Span]) -> dict[Span, dict[str, Any]]:
    """Return the spans in the format of the API, each with the first error that its service logged in the trace."""
    traces = ", ".join({str(span.trace) for span in spans})
    records = store.rows(
        f"SELECT DISTINCT ON (trace_lo, service) trace_lo, service, {COLUMNS} FROM logs WHERE trace_lo IN ({traces}) "  # noqa: S608 - only integers
        f"AND (level IN {ERROR_STATUSES} OR level LIKE 'warn%') ORDER BY level LIKE 'warn%', at_ns"
    )
    logs = {row[:2]: log_row(row[2:]) for row in records}
    described = {}
    by_id = {(span.trace, span.id): span for span in spans}
    rows = store.rows(f"SELECT trace_lo, span_id, trace_hi FROM spans WHERE trace_lo IN ({traces})")  # noqa: S608 - only integers
    for trace, span_id, high in rows:
        span = by_id.get((trace, span_id))
        if span is None:
            continue
        described[span] = {
            "service": span.service,
            "resource": span.resource,
            "at": span.start_ns // 1_000_000,
            "duration_ms": span.duration_ns / 1e6,
            "trace_id": hex_id(high, span.trace),
            "span_id": f"{span.id:016x}",
            "error": span.message,
            "log": logs.get((span.trace, span.service)),
        }
    return described
