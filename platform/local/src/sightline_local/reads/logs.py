"""Log records that match a filter, and their number over time."""

from collections import defaultdict
from dataclasses import dataclass
from typing import Any

import msgspec

from sightline_core.log_status import CRITICAL_STATUSES, ERROR_STATUSES
from sightline_investigation.spans.sample import SPAN_ERROR
from sightline_local.intake.ids import parse_trace_id
from sightline_local.reads.sql_conditions import Where, hex_id
from sightline_local.search.conditions import compile_console_search
from sightline_local.search.facets import count_facets
from sightline_local.search.tables import LOGS
from sightline_local.store import Store

_BARS = 60
# The access log is written just after the span has ended.
_AFTER_REQUEST_NS = 20_000_000
_LEVELS = {
    "critical": CRITICAL_STATUSES,
    "error": ERROR_STATUSES,
    "warning": ("warning", "warn"),
    "info": ("info", "notice", "ok"),
}
COLUMNS = "at_ns, service, level, message, trace_lo, trace_hi, span_id, attributes"


@dataclass(frozen=True, slots=True)
class LogFilter:
    """A filter for log records.

    Attributes:
        q: a search in Datadog's syntax; words are looked for in the message and the attributes.
        service: name of the service.
        level: `error` and `critical` include the more severe statuses, and `info` includes `notice` and `ok`.
        trace_id: 32 or 16 hexadecimal digits, or decimal.
        from_ms: start, inclusive (Unix milliseconds).
        to_ms: end, exclusive (Unix milliseconds).
        before_ns: only older records (Unix nanoseconds), for the next page. The histogram ignores it.
        limit: maximum number of records.
        env: name of the environment.
        before_row: also the records at `before_ns` that were stored before this row.
    """

    q: str | None = None
    service: str | None = None
    level: str | None = None
    trace_id: str | None = None
    from_ms: int | None = None
    to_ms: int | None = None
    before_ns: int | None = None
    limit: int = 100
    env: str | None = None
    before_row: int = 0


def find_logs(store: Store, wanted: LogFilter) -> dict[str, Any]:
    """Return `logs`, newest first; a `histogram` of (ms, records, errors); and `truncated`, whether there are more.

    `next` is `before_ns` and `before_row` of the next page, joined by `_`.
    """
    where = _where(wanted)
    limit = max(1, min(wanted.limit, 1000))
    page, parameters = str(where), list(where.parameters)
    if wanted.before_ns is not None:
        page += " AND at_ns <= ? AND (at_ns < ? OR rowid < ?)"
        parameters += [wanted.before_ns, wanted.before_ns, wanted.before_row]
    rows = store.rows(
        f"SELECT {COLUMNS}, rowid FROM logs WHERE {page} ORDER BY at_ns DESC, rowid DESC LIMIT ?",  # noqa: S608 - only constants, values are parameters
        [*parameters, limit + 1],
    )
    records = _add_requests(store, rows[:limit])
    return {
        "logs": records,
        "histogram": _histogram(store, wanted, where),
        "truncated": len(rows) > limit,
        "next": records[-1]["id"] if len(rows) > limit else None,
    }


def find_log_facets(store: Store, wanted: LogFilter) -> dict[str, Any]:
    """Return the most frequent values among the matching records (`count_facets`)."""
    where = _where(wanted)
    return count_facets(store, LOGS, str(where), where.parameters)


def log_row(row: tuple[Any, ...]) -> dict[str, Any]:
    """Return a row of `COLUMNS` in the format of the API."""
    at_ns, service, level, message, low, high, span, attributes = row
    return {
        "at": at_ns // 1_000_000,
        "at_ns": str(at_ns),
        "service": service,
        "level": level,
        "message": message,
        "trace_id": None if low is None else hex_id(high, low),
        "span_id": None if span is None else f"{span:016x}",
        "attributes": msgspec.json.decode(attributes or b"{}"),
    }


def _add_requests(store: Store, rows: list[tuple[Any, ...]]) -> list[dict[str, Any]]:
    """Return records with the `request` that their service was serving: most lines do not name it themselves."""
    traces = ", ".join({str(int(row[4])) for row in rows if row[4] is not None}) or "NULL"
    requests = defaultdict(list)
    for trace, service, start, end, *values in store.rows(
        "SELECT trace_lo, service, start_ns, start_ns + duration_ns, "  # noqa: S608 - only integers
        "coalesce(tags ->> '/http.request.method', tags ->> '/http.method'), route, status_code, "
        # The innermost span of the service usually has the exception; it is the last to start.
        f"if(error, arg_max({SPAN_ERROR}, start_ns) FILTER (error) OVER (PARTITION BY trace_lo, service), '') "
        f"FROM spans WHERE trace_lo IN ({traces}) AND (entry OR error) QUALIFY entry AND route IS NOT NULL"
    ):
        request = dict(zip(("method", "route", "status", "error"), values, strict=True))
        requests[trace, service].append((start, end + _AFTER_REQUEST_NS, request))
    records = []
    for row in rows:
        running = [request for start, end, request in requests[row[4], row[1]] if start <= row[0] <= end]
        record = {**log_row(row[:-1]), "id": f"{row[0]}_{row[-1]}"}
        records.append({**record, "request": running[0] if len(running) == 1 else None})
    return records


def _histogram(store: Store, wanted: LogFilter, where: Where) -> list[list[int]]:
    start, end = wanted.from_ms, wanted.to_ms
    if start is None or end is None:
        ((low, high),) = store.rows(f"SELECT min(at_ns), max(at_ns) FROM logs WHERE {where}", where.parameters)  # noqa: S608 - as above
        if low is None:
            return []
        start = low // 1_000_000 if start is None else start
        end = high // 1_000_000 + 1 if end is None else end
    width = max((end - start + _BARS - 1) // _BARS, 1)
    rows = store.rows(
        f"SELECT (at_ns // 1000000 - ?) // ? AS bar, count(*), count_if(level IN {ERROR_STATUSES}) "  # noqa: S608 - as above
        f"FROM logs WHERE {where} AND at_ns < ? GROUP BY bar ORDER BY bar",
        [start, width, *where.parameters, end * 1_000_000],
    )
    return [[start + bar * width, count, errors] for bar, count, errors in rows]


def _where(wanted: LogFilter) -> Where:
    where = Where()
    if wanted.from_ms is not None:
        where.add("at_ns >= ?", wanted.from_ms * 1_000_000)
    if wanted.to_ms is not None:
        where.add("at_ns < ?", wanted.to_ms * 1_000_000)
    if wanted.service:
        where.add("service = ?", wanted.service)
    if wanted.env:
        where.add("env = ?", wanted.env)
    if wanted.level:
        level = wanted.level.lower()
        where.add("list_contains(?, level)", list(_LEVELS.get(level, (level,))))
    if wanted.trace_id:
        key = parse_trace_id(wanted.trace_id)
        where.add("trace_lo = ?", key[0] if key else 0)
    if wanted.q:
        where.add(compile_console_search(LOGS, wanted.q))
    return where
