"""Traces with a span that matches a filter."""

from contextlib import suppress
from dataclasses import dataclass, replace
from typing import Any

from sightline_core.errors import SightlineError
from sightline_local.intake.ids import parse_status_code, parse_trace_id
from sightline_local.reads.sql_conditions import ROUTE_TAG, Where, hex_id
from sightline_local.reads.trace_details import SPAN_FIELDS, span_row
from sightline_local.search.conditions import compile_console_search
from sightline_local.search.facets import count_facets
from sightline_local.search.tables import SPANS
from sightline_local.store import Store

_AROUND_NS = 3600 * 1_000_000_000
_QUEUED_S = 1.0
_FULL_ID = 16


@dataclass(frozen=True, slots=True)
class TraceFilter:
    """A filter for spans. Without `q` and `error`, only entry spans match.

    Attributes:
        service: name of the service.
        error: whether the span has an error.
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
    """Return a page of `traces`, `truncated`, whether there are more, and `next`, the cursor of the next page."""
    limit = max(1, min(wanted.limit, 1000))
    matches = _select(store, wanted, limit + 1)
    if not matches:
        # The first trace of a service may still be queued: whoever has sent it looks for it at once.
        with suppress(SightlineError):
            store.flush(_QUEUED_S)
        matches = _select(store, wanted, limit + 1)
    chosen = matches[:limit]
    if not chosen:
        return {"traces": [], "truncated": False, "next": None}
    first = min(start for _, _, start, _ in chosen) - _AROUND_NS
    last = max(at for _, at, _, _ in chosen) + _AROUND_NS
    listed = ", ".join(str(int(trace)) for trace, *_ in chosen)
    order = "row(parent_id <> 0, NOT entry, start_ns)"
    rows = store.rows(
        "SELECT trace_lo, max(trace_hi), "  # noqa: S608 - only integers and constants
        f"arg_min(row(service, name, resource, status_code), {order}), "
        "min(start_ns), max(start_ns + duration_ns), count(DISTINCT span_id), list_sort(list(DISTINCT service)), "
        f"bool_or(error), max(fault) FROM spans WHERE start_ns BETWEEN ? AND ? AND trace_lo IN ({listed}) "
        "GROUP BY trace_lo",
        (first, last),
    )
    by_trace = {row[0]: _row(row) for row in rows}
    return {
        "traces": [by_trace[trace] for trace, *_ in chosen if trace in by_trace],
        "truncated": len(matches) > limit,
        "next": f"{chosen[-1][3]}_{chosen[-1][0]}" if len(matches) > limit else None,
    }


def find_spans(store: Store, wanted: TraceFilter) -> dict[str, Any]:
    """Return the newest matching `spans`, and `truncated`, whether there are more."""
    where = _where(wanted)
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
    where = _where(replace(wanted, q=wanted.q or "*"))
    return count_facets(store, SPANS, str(where), where.parameters)


def _select(store: Store, wanted: TraceFilter, limit: int) -> list[tuple[Any, ...]]:
    """Return the ID, the start of the last and of the first span, and the sort key of each trace of a page."""
    where, key = _where(wanted), "max(start_ns)"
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
    low, high, root, start, end, spans, services, error, fault = row
    service, name, resource, status = root.values() if isinstance(root, dict) else root
    return {
        "trace_id": hex_id(high, low),
        "root_service": service,
        "root_name": name,
        "resource": resource,
        "start": start // 1_000_000,
        "duration_ms": (end - start) / 1e6,
        "spans": spans,
        "services": services,
        "error": error,
        "status_code": status,
        "fault": fault,
    }


def _where(wanted: TraceFilter) -> Where:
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
    if not wanted.q and not wanted.error:
        where.add("entry")
    equal = (
        ("service = ?", wanted.service),
        ("env = ?", wanted.env),
        ("error = ?", wanted.error),
        (f"? IN (route, {ROUTE_TAG})", wanted.route),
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
