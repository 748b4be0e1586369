"""Traces with a span that matches a filter."""

from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any, NamedTuple

from sightline_core.errors import SightlineError
from sightline_local.intake.ids import parse_status_code, parse_trace_id
from sightline_local.reads.calls import query_calls
from sightline_local.reads.sql_conditions import ROUTE_TAG, Where, hex_id
from sightline_local.reads.trace_details import SPAN_FIELDS, span_row
from sightline_local.search.conditions import compile_console_search
from sightline_local.search.facets import count_facets
from sightline_local.search.tables import SPANS, quote
from sightline_local.store import Store

_AROUND_NS = 3600 * 1_000_000_000
_QUEUED_S = 1.0
_FULL_ID = 16
_LAST_MS = 2**42
_KEY = "hash(trace_lo, span_id)"
_CALLS = f"SELECT string_agg({_KEY}), string_agg({_KEY}) FILTER (failed) FROM calls WHERE callee = $5"  # noqa: S608 - a constant
# A browser or a journey starts a trace and sends no span, so each of its requests has a parent that is not there.
_IS_OUTERMOST = """(s.parent_id = 0 OR s.kind = 'consumer'
    OR s.entry AND NOT EXISTS (FROM spans p WHERE p.trace_lo = s.trace_lo AND p.span_id = s.parent_id))"""
_ROWS = f"""
WITH spans AS MATERIALIZED (FROM main.spans WHERE start_ns BETWEEN ? AND ? AND trace_lo IN ({{traces}})),
marked AS (
    SELECT * REPLACE ({{failed}} AS error), error AS is_marked, {_IS_OUTERMOST} AND kind <> 'consumer' AS is_root,
        ({{requests}}) IS true AS is_request FROM spans s)
SELECT trace_lo, max(trace_hi),
    arg_min(struct_pack(span_id, service, name, resource),
        (parent_id <> 0, NOT is_root, NOT is_marked, NOT entry, start_ns)),
    arg_min(struct_pack(span_id, service, status_code, error := error AND is_request),
        (NOT is_request, NOT error, parent_id <> 0, NOT is_root, start_ns)),
    min(start_ns), max(start_ns + duration_ns), count(DISTINCT span_id), list_sort(list(DISTINCT service)),
    bool_or(is_marked), max(fault)
FROM marked GROUP BY trace_lo
"""  # noqa: S608 - only constants


class _Scope(NamedTuple):
    """SQL conditions on `spans s`: those that can match, those that decide a trace's outcome, and the failed ones."""

    spans: str
    requests: str
    failed: str


@dataclass(frozen=True, slots=True)
class TraceFilter:
    """A filter for spans. Without `q`, only entry spans match.

    Attributes:
        service: name of the service; or of a store or host, whose calls then match.
        error: whether the trace's request has failed: one of the `service` and `route`, else one for which nothing in
            the trace waited. Of a store or host, whether a call has failed.
        status: HTTP status code, or a class such as `5xx`.
        route: HTTP route.
        q: a trace ID, or a search in Datadog's syntax; words are looked for in the resource, operation, service and
            tags. With a full ID (16 characters or more), the time range and the other filters are ignored.
        from_ms: start, inclusive (Unix milliseconds).
        to_ms: end, exclusive (Unix milliseconds).
        min_ms: minimum duration.
        traffic: customer, synthetic or load.
        sort: `time` for the newest first, `duration` for the longest first.
        after: the sort key and the ID of the last trace of the previous page.
        limit: maximum number of traces.
        env: name of the environment.
    """

    service: str | None = None
    error: bool | None = None
    status: str | None = None
    route: str | None = None
    q: str | None = None
    from_ms: int | None = None
    to_ms: int | None = None
    min_ms: float | None = None
    traffic: str | None = None
    sort: str = "time"
    after: tuple[int, int] | None = None
    limit: int = 50
    env: str | None = None


def find_traces(store: Store, wanted: TraceFilter) -> dict[str, Any]:
    """Return a page of `traces`, `truncated`, whether there are more, and `next`, the cursor of the next page.

    `error` and `status_code` are those of the request that `TraceFilter.error` is about, the failed one of several. If
    that is not the root, `outcome_of` is its service. `has_errors` says whether any span has failed.
    """
    limit = max(1, min(wanted.limit, 1000))
    scope = _choose_scope(store, wanted)
    matches = _select(store, wanted, scope, limit + 1)
    if not matches:
        # The first trace of a service may still be queued: whoever has sent it looks for it at once.
        with suppress(SightlineError):
            store.flush(_QUEUED_S)
        scope = _choose_scope(store, wanted)
        matches = _select(store, wanted, scope, limit + 1)
    chosen = matches[:limit]
    if not chosen:
        return {"traces": [], "truncated": False, "next": None}
    first = min(start for _, _, start, _ in chosen) - _AROUND_NS
    last = max(at for _, at, _, _ in chosen) + _AROUND_NS
    listed = ", ".join(str(int(trace)) for trace, *_ in chosen)
    rows = store.rows(_ROWS.format(traces=listed, requests=scope.requests, failed=scope.failed), (first, last))
    by_trace = {row[0]: _row(row) for row in rows}
    return {
        "traces": [by_trace[trace] for trace, *_ in chosen if trace in by_trace],
        "truncated": len(matches) > limit,
        "next": f"{chosen[-1][3]}_{chosen[-1][0]}" if len(matches) > limit else None,
    }


def find_spans(store: Store, wanted: TraceFilter) -> dict[str, Any]:
    """Return the newest matching `spans`, and `truncated`, whether there are more."""
    where = _where(wanted, _choose_scope(store, wanted))
    rows = store.rows(
        f"SELECT trace_hi, trace_lo, start_ns, env, {SPAN_FIELDS} FROM spans WHERE {where} "  # noqa: S608 - only constants, values are parameters
        "ORDER BY start_ns DESC LIMIT ?",
        [*where.parameters, wanted.limit + 1],
    )
    spans = []
    for high, low, start_ns, env, *fields in rows[: wanted.limit]:
        span = span_row(tuple(fields), start_ns)
        del span["start_offset_ns"]
        spans.append({"trace_id": hex_id(high, low), "start_ns": str(start_ns), "env": env, **span})
    return {"spans": spans, "truncated": len(rows) > wanted.limit}


def find_trace_facets(store: Store, wanted: TraceFilter) -> dict[str, Any]:
    """Return the most frequent values among the matching spans (`count_facets`)."""
    # Not only entry spans are counted, since the search for a value finds all.
    where = _where(replace(wanted, q=wanted.q or "*"), _choose_scope(store, wanted))
    return count_facets(store, SPANS, str(where), where.parameters)


def _select(store: Store, wanted: TraceFilter, scope: _Scope, limit: int) -> list[tuple[Any, ...]]:
    """Return the ID, the start of the last and of the first span, and the sort key of each trace of a page."""
    where, key = _where(wanted, scope), "max(start_ns)"
    condition = str(where)
    if wanted.sort == "duration":
        # The duration is that of the whole trace, as it is shown, not that of the matching spans.
        condition = f"trace_lo IN (SELECT trace_lo FROM spans WHERE {where})"  # noqa: S608 - only constants
        key = "max(start_ns + duration_ns) - min(start_ns)"
    page = Where()
    if wanted.after is not None:
        page.add("sort_key < ? OR sort_key = ? AND trace_lo < ?", wanted.after[0], *wanted.after)
    return store.rows(
        f"SELECT trace_lo, max(start_ns), min(start_ns), {key} AS sort_key FROM spans WHERE {condition} "  # noqa: S608 - only constants, values are parameters
        f"GROUP BY trace_lo HAVING {page} ORDER BY sort_key DESC, trace_lo DESC LIMIT ?",
        [*where.parameters, *page.parameters, limit],
    )


def _row(row: tuple[Any, ...]) -> dict[str, Any]:
    low, high, root, outcome, start, end, spans, services, has_errors, fault = row
    return {
        "trace_id": hex_id(high, low),
        "root_service": root["service"],
        "root_name": root["name"],
        "resource": root["resource"],
        "start": start // 1_000_000,
        "duration_ms": (end - start) / 1e6,
        "spans": spans,
        "services": services,
        "error": outcome["error"],
        "status_code": outcome["status_code"],
        "outcome_of": None if outcome["span_id"] == root["span_id"] else outcome["service"],
        "has_errors": has_errors,
        "fault": fault,
    }


def _choose_scope(store: Store, wanted: TraceFilter) -> _Scope:
    if wanted.service and not store.rows("SELECT 1 FROM spans WHERE service = ? LIMIT 1", (wanted.service,)):
        bounds = ((wanted.from_ms or 0) * 1_000_000, (wanted.to_ms or _LAST_MS) * 1_000_000, wanted.env)
        ((calls, failed),) = query_calls(store, _CALLS, bounds, wanted.service)
        return _Scope(_select_spans(calls), _select_spans(calls), _select_spans(failed))
    conditions = []
    if wanted.service:
        conditions.append(f"service = {quote(wanted.service)}")
    if wanted.route:
        conditions.append(f"{quote(wanted.route)} IN (route, {ROUTE_TAG})")
    if not conditions:
        return _Scope("true", _IS_OUTERMOST, "error")
    selected = " AND ".join(conditions)
    return _Scope(selected, f"entry AND {selected}", "error")


def _select_spans(keys: str | None) -> str:
    return f"{_KEY} IN (SELECT try_cast(unnest(string_split('{keys or ''}', ',')) AS UBIGINT))"


def _where(wanted: TraceFilter, scope: _Scope) -> Where:
    where = Where()
    text = (wanted.q or "").strip()
    key = parse_trace_id(text)
    if key is not None and len(text) >= _FULL_ID:
        where.add("trace_lo = ?", key[0])
        return where
    if wanted.from_ms is not None:
        where.add("start_ns >= ?", wanted.from_ms * 1_000_000)
    if wanted.to_ms is not None:
        where.add("start_ns < ?", wanted.to_ms * 1_000_000)
    where.add(scope.spans)
    if not wanted.q:
        where.add(scope.requests if wanted.service else "entry")
    if wanted.error is not None:
        failed = f"SELECT trace_lo FROM spans s WHERE {scope.failed} AND {scope.requests}"  # noqa: S608 - texts are quoted
        where.add(f"trace_lo {'IN' if wanted.error else 'NOT IN'} ({failed})")
    equal = (
        ("env = ?", wanted.env),
        ("traffic = ?", wanted.traffic),
        ("duration_ns >= ?", None if wanted.min_ms is None else int(wanted.min_ms * 1e6)),
    )
    for condition, value in equal:
        if value not in {None, ""}:
            where.add(condition, value)
    if wanted.status:
        _add_status(where, wanted.status)
    if text:
        # A short number may be a decimal ID, but is more often a status code or the number of an order.
        where.add(compile_console_search(SPANS, text) + (f" OR trace_lo = {key[0]}" if key else ""))
    return where


def _add_status(where: Where, text: str) -> None:
    number = parse_status_code(text)
    if number is not None:
        where.add("status_code = ?", number)
    elif len(text) == 3 and text[0] in "12345" and text[1:].lower() == "xx":
        where.add("status_code // 100 = ?", int(text[0]))
    else:
        where.add("false")
