"""Follows one request to the span in which it failed or waited, and describes spans."""

from __future__ import annotations

from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping
from typing import Any, NamedTuple

from sightline_core.log_status import ERROR_STATUSES
from sightline_investigation.spans.calls import IS_RENAMED, name_callees
from sightline_investigation.spans.peers import read_targets
from sightline_investigation.spans.sample import SPAN_ERROR
from sightline_local.reads.logs import COLUMNS, log_row
from sightline_local.reads.sql_conditions import hex_id
from sightline_local.store import Store


class Span(NamedTuple):
    """A stored span; `trace` is the low half of its trace's ID, and `service` the one that made it."""

    trace: int
    id: int
    parent: int
    service: str
    resource: str
    start_ns: int
    duration_ns: int
    error: bool


_SPAN = "trace_lo, span_id, parent_id, service, resource, start_ns, duration_ns, error"
_PLACED = """(
    SELECT s.*, p.service <> s.service AS entered, p.kind IN ('server', 'consumer') AS in_handler
    FROM chosen s LEFT JOIN chosen p ON p.trace_lo = s.trace_lo AND p.span_id = s.parent_id)"""
_IS_INNER = f"{IS_RENAMED} OR NOT entered AND kind NOT IN ('server', 'consumer')"
_ROWS = f"SELECT DISTINCT {_SPAN}, {_IS_INNER} FROM ({name_callees(read_targets(_PLACED))})"  # noqa: S608 - only constants
Children = dict[tuple[int, int], list[Span]]


def _list_traces(traces: Iterable[int]) -> str:
    return ", ".join(map(str, set(traces)))


def load_children(store: Store, traces: Iterable[int]) -> Children:
    """Return the spans of at least one trace, by trace and parent."""
    children: Children = defaultdict(list)
    rows = store.rows(f"WITH chosen AS MATERIALIZED (FROM spans WHERE trace_lo IN ({_list_traces(traces)})) {_ROWS}")
    for span in _name_callers({Span(*fields): is_inner for *fields, is_inner in rows}):
        children[span.trace, span.parent].append(span)
    return children


def _name_callers(spans: Mapping[Span, bool]) -> Iterator[Span]:
    """Yield the spans, a call with its caller's service. Each span says whether its parent's service made it."""
    owners: dict[tuple[int, int], str] = {}
    # Parents first, since calls nest: Django's `defaultdb` has psycopg's `postgres` inside.
    for span in sorted(spans, key=lambda span: (span.start_ns, -span.duration_ns)):
        service = owners.get((span.trace, span.parent), span.service) if spans[span] else span.service
        owners[span.trace, span.id] = service
        yield span._replace(service=service)


def find_origin(request: Span, children: Children, *, slow: bool) -> Span:
    """Return the deepest failed span of a request (itself if none), or with `slow` the one with the most self time.

    An error below another service's successful span was handled there, and only counts if the request has not failed.
    """
    depths = {request: 0}
    pending = [request]
    while pending:
        parent = pending.pop()
        for child in children[parent.trace, parent.id]:
            handled = not slow and request.error and child.service != parent.service and not child.error
            # Work that starts after the response, such as a consumer's, did not affect it.
            if child not in depths and not handled and child.start_ns <= request.start_ns + request.duration_ns:
                depths[child] = depths[parent] + 1
                pending.append(child)

    def measure_self_time(span: Span) -> int:
        own, reached, end = span.duration_ns, span.start_ns, span.start_ns + span.duration_ns
        for child in sorted(children[span.trace, span.id], key=lambda child: child.start_ns):
            until = min(child.start_ns + child.duration_ns, end)
            own -= max(until - max(child.start_ns, reached), 0)
            reached = max(reached, until)
        return own

    if slow:
        return max(depths, key=measure_self_time)
    return max(
        (span for span in depths if span.error), key=lambda span: (depths[span], -span.start_ns), default=request
    )


def describe_spans(store: Store, spans: set[Span]) -> dict[Span, dict[str, Any]]:
    """Return the spans in the format of the API, each with the first error that its service logged in the trace."""
    traces = _list_traces(span.trace for span in spans)
    records = store.rows(
        f"SELECT DISTINCT ON (trace_lo, service) trace_lo, service, {COLUMNS} FROM logs WHERE trace_lo IN ({traces}) "  # noqa: S608 - only integers
        f"AND (level IN {ERROR_STATUSES} OR level LIKE 'warn%') ORDER BY level LIKE 'warn%', at_ns"
    )
    logs = {row[:2]: log_row(row[2:]) for row in records}
    described = {}
    by_id = {(span.trace, span.id): span for span in spans}
    rows = store.rows(f"SELECT trace_lo, span_id, trace_hi, {SPAN_ERROR} FROM spans WHERE trace_lo IN ({traces})")  # noqa: S608 - only integers
    for trace, span_id, high, error in rows:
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
            "error": error,
            "log": logs.get((span.trace, span.service)),
        }
    return described
