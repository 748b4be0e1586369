"""One trace with its spans and log records."""

from typing import Any

import msgspec

from sightline_local.intake.ids import parse_trace_id
from sightline_local.reads.logs import COLUMNS, log_row
from sightline_local.reads.sql_conditions import hex_id
from sightline_local.reads.trace_outline import outline_trace
from sightline_local.store import Store

MAX_SPANS = 20_000
_MAX_LOGS = 2_000
SPAN_FIELDS = (
    "trace_hi, span_id, parent_id, service, name, resource, type, kind, start_ns, duration_ns, error, "
    "status_code, source, tags, entry"
)


def find_trace(store: Store, id_text: str) -> dict[str, Any] | None:
    """Return a trace by its ID, or None if it does not exist.

    The ID has 32 hexadecimal digits; its low 64 bits are also accepted, as 16 digits or in decimal. If several traces
    have the same low 64 bits, the newest is returned. Duplicate spans are removed. `missing_parents` are the IDs of
    parent spans that were not received, except `external_parents`: those of the caller that started the trace.
    """
    key = parse_trace_id(id_text.strip().lower())
    if key is None:
        return None
    low, high = key
    rows = store.rows(
        f"SELECT {SPAN_FIELDS} FROM spans WHERE trace_lo = ? ORDER BY start_ns, duration_ns DESC, span_id LIMIT ?",  # noqa: S608 - only constants
        (low, MAX_SPANS),
    )
    # Tracers with 64-bit trace IDs send no high half; their spans match any high half.
    highs = {row[0] for row in rows} - {0}
    if high and high in highs:
        rows = [row for row in rows if row[0] in {0, high}]
    elif high and highs:
        return None
    elif len(highs) > 1:
        newest = next(row[0] for row in reversed(rows) if row[0])
        rows = [row for row in rows if row[0] in {0, newest}]
    if not rows:
        return None
    spans = {row[1]: row for row in reversed(rows)}
    ordered = sorted(spans.values(), key=lambda row: (row[8], -row[9], row[1]))
    start = ordered[0][8]
    end = max(row[8] + row[9] for row in ordered)
    records = store.rows(
        f"SELECT {COLUMNS} FROM logs WHERE trace_lo = ? ORDER BY at_ns LIMIT ?",  # noqa: S608 - only constants
        (low, _MAX_LOGS),
    )
    orphans = [row for row in ordered if row[2] and row[2] not in spans]
    # A load generator, browser or proxy starts a trace with a header, and sends no span of its own.
    has_root = any(not row[2] for row in ordered)
    external = {row[2] for row in orphans if not has_root and _is_request(row) and row[3] == orphans[0][3]}
    missing = sorted({row[2] for row in orphans} - external)
    return {
        "trace_id": hex_id(max(row[0] for row in ordered) or high, low),
        "start_ns": str(start),
        "duration_ns": end - start,
        "services": sorted({row[3] for row in ordered}),
        **outline_trace(store, low, start, [span_row(row, start) for row in ordered]),
        "logs": [log_row(row) for row in records],
        "missing_parents": [f"{span_id:016x}" for span_id in missing],
        "external_parents": [f"{span_id:016x}" for span_id in sorted(external)],
    }


def _is_request(row: tuple[Any, ...]) -> bool:
    return bool(row[14]) and row[7] not in {"client", "producer"}


def span_row(row: tuple[Any, ...], start: int) -> dict[str, Any]:
    """Return a row of `SPAN_FIELDS` in the format of the API; its offset counts from the Unix nanosecond `start`."""
    _, span_id, parent_id, service, name, resource, kind_type, kind, at, length, error, status, source, tags, _ = row
    return {
        "span_id": f"{span_id:016x}",
        "parent_id": f"{parent_id:016x}" if parent_id else None,
        "service": service,
        "name": name,
        "resource": resource,
        "type": kind_type,
        "kind": kind,
        "start_offset_ns": at - start,
        "duration_ns": length,
        "error": error,
        "status_code": status,
        "source": source,
        "tags": msgspec.json.decode(tags or b"{}"),
    }
