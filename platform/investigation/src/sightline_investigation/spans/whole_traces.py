"""Reads the spans of single traces, for `failure_origins`."""

from collections.abc import Callable, Iterable
from typing import Any

from sightline_investigation.failure_origins import Children, Span, list_children
from sightline_investigation.spans.calls import IS_RENAMED, name_callees
from sightline_investigation.spans.peers import read_targets
from sightline_investigation.spans.sample import SPAN_ERROR

_SPAN = f"trace_lo, span_id, parent_id, service, resource, start_ns, duration_ns, error, status_code, {SPAN_ERROR}"
_PLACED = """(
    SELECT s.*, p.service <> s.service AS entered, p.kind IN ('server', 'consumer') AS in_handler
    FROM chosen s LEFT JOIN chosen p ON p.trace_lo = s.trace_lo AND p.span_id = s.parent_id)"""
_IS_INNER = f"{IS_RENAMED} OR NOT entered AND kind NOT IN ('server', 'consumer')"
_ROWS = f"SELECT DISTINCT {_SPAN}, {_IS_INNER} FROM ({name_callees(read_targets(_PLACED))})"


def read_children(query: Callable[[str], list[Any]], table: str, traces: Iterable[int]) -> Children:
    """Return the spans of at least one trace, by trace and parent. `query` returns the rows of a statement."""
    listed = ", ".join(map(str, set(traces)))
    rows = query(f"WITH chosen AS MATERIALIZED (FROM {table} WHERE trace_lo IN ({listed})) {_ROWS}")
    return list_children({Span(*fields): is_inner for *fields, is_inner in rows})
