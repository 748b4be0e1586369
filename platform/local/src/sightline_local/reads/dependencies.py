"""The callers of a service, and how the time of its requests divides among what it calls."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_local.reads.calls import IN_RANGE, query_calls
from sightline_local.reads.service_map import EDGE

if TYPE_CHECKING:
    from sightline_local.store import Store

# A sweep over the starts (+1) and ends (-1) in each trace. `clock` advances by the share of the waiting requests' time
# that one open call has, so the time of a call is the clock at its end less the clock at its start.
_NEIGHBOURS = f"""
, nearby AS MATERIALIZED (FROM calls WHERE $5 IN (caller, callee)), events AS (
    SELECT trace_lo, target, unnest([start_ns, start_ns + waited_ns]) AS at_ns, unnest([1, -1]) AS step FROM (
        SELECT trace_lo, hash(callee) AS target, start_ns, waited_ns FROM nearby WHERE caller = $5
        UNION ALL SELECT trace_lo, NULL, start_ns, duration_ns FROM spans WHERE {IN_RANGE} AND entry AND service = $5)
), counted AS (
    SELECT *, lead(at_ns) OVER sweep - at_ns AS gap_ns, sum(if(target IS NULL, step, 0)) OVER sweep AS requests,
        sum(if(target IS NULL, 0, step)) OVER sweep AS open_calls
    FROM events WINDOW sweep AS (PARTITION BY trace_lo ORDER BY at_ns)
), waiting AS (
    SELECT target, sum(-step * clock) AS time_ns FROM (
        SELECT target, step, sum(gap_ns * least(requests / greatest(open_calls, 1), 1))
            OVER (PARTITION BY trace_lo ORDER BY at_ns RANGE BETWEEN UNBOUNDED PRECEDING AND 1 PRECEDING) AS clock
        FROM counted
    ) GROUP BY target
)
SELECT edge, coalesce(time_ns, 0) FROM (SELECT callee, {EDGE} AS edge FROM nearby GROUP BY caller, callee)
LEFT JOIN waiting ON target = hash(callee) ORDER BY 2 DESC, edge.calls DESC, edge
"""  # noqa: S608 - only constants


def find_neighbours(store: Store, name: str, bounds: tuple[int, int, str | None]) -> dict[str, Any]:
    """Return `callers` and `dependencies` as edges of the map; the latter have `time_ms`, for which requests waited.

    Calls that overlap share that time equally. What a call lasts longer than its request is not counted.
    """
    rows = query_calls(store, _NEIGHBOURS, bounds, name)
    return {
        "callers": [edge for edge, _ in rows if edge["to"] == name],
        "dependencies": [{**edge, "time_ms": time_ns / 1e6} for edge, time_ns in rows if edge["from"] == name],
    }
