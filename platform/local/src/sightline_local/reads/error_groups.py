"""The errors of a service, grouped by type and message."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_investigation.spans.sample import SPAN_ERROR
from sightline_local.reads.calls import IN_RANGE
from sightline_local.reads.where import hex_id

if TYPE_CHECKING:
    from sightline_local.store import Store

_MAX_GROUPS = 20
# Only numbers are aggregated: a million different messages would not fit into the memory.
_GROUPS = f"""
WITH failed AS (
    SELECT rowid AS position, trace_lo, start_ns, entry OR kind <> 'internal' AS is_request, {SPAN_ERROR} AS message,
        if(message = '', hash(resource, status_code),
            hash(regexp_replace(message, '[\\w-]*\\d[\\w-]*', '0', 'g'))) AS key
    FROM spans WHERE {IN_RANGE} AND service = $4 AND error
), grouped AS (
    SELECT count(DISTINCT trace_lo) AS traces, min(start_ns) AS first_ns, arg_max(position, start_ns) AS newest
    FROM failed WHERE message <> '' OR is_request GROUP BY key ORDER BY traces DESC, first_ns LIMIT {_MAX_GROUPS + 1}
)
SELECT {SPAN_ERROR}, resource, status_code, traces, first_ns, start_ns, trace_hi, trace_lo, span_id
FROM grouped JOIN spans ON spans.rowid = newest ORDER BY traces DESC, first_ns
"""  # noqa: S608 - only constants


def find_error_groups(store: Store, name: str, bounds: tuple[int, int, str | None]) -> dict[str, Any]:
    """Return the most frequent `error_groups`, each with its newest span, and whether there are `more_error_groups`.

    Words with digits do not set messages apart. Errors without a message are grouped by resource and status. A group
    counts traces, since an exception marks each span that it passes.
    """
    rows = store.rows(_GROUPS, (*bounds, name))
    groups = [
        {
            "error": error or (f"HTTP {status}" if status else "Error without a message"),
            "resource": resource,
            "traces": traces,
            "first": first_ns // 1_000_000,
            "last": last_ns // 1_000_000,
            "trace_id": hex_id(high, low),
            "span_id": f"{span:016x}",
        }
        for error, resource, status, traces, first_ns, last_ns, high, low, span in rows
    ]
    return {"error_groups": groups[:_MAX_GROUPS], "more_error_groups": len(groups) > _MAX_GROUPS}
