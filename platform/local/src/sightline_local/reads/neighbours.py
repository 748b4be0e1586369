"""The callers and dependencies of a service, and the statements of a store. They take longer than its own figures."""

# ruff: noqa: S608 - only constants are formatted into the query

from typing import Any

from sightline_investigation.spans.calls import STATEMENT
from sightline_investigation.stores import name_store
from sightline_local.reads.calls import IN_RANGE, query_calls
from sightline_local.reads.endpoints import WORST_FIRST
from sightline_local.reads.service_map import EDGE
from sightline_local.store import Store

_MAX_STATEMENTS = 1000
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
), edges AS (
    SELECT edge, coalesce(time_ns, 0) / 1e6 AS time_ms, name, system, database FROM (
        SELECT callee, {EDGE} AS edge, min(name) AS name, min(system) FILTER (callee_kind <> 'service') AS system,
            if(min(database) = max(database), min(database), NULL) AS database FROM nearby GROUP BY caller, callee)
    LEFT JOIN waiting ON target = hash(callee)
), made AS (FROM nearby WHERE callee = $5 AND callee_kind <> 'service'), texts AS (
    SELECT system, statement, {STATEMENT} AS text FROM (SELECT DISTINCT system, resource AS statement FROM made)
), statements AS (
    SELECT text, count(*) AS calls, count_if(failed) AS errors, sum(duration_ns) / 1e6 AS time_ms,
        quantile_cont(duration_ns, 0.95) / 1e6 AS p95_ms, list_sort(list(DISTINCT caller)) AS callers,
        max_by(struct_pack(trace_lo, span_id), (failed, duration_ns)) AS worst
    FROM made JOIN texts ON texts.system IS NOT DISTINCT FROM made.system AND statement = resource GROUP BY text
), worst_statements AS (
    SELECT text AS statement, calls, errors, time_ms, p95_ms, callers, printf('%016x', worst.trace_lo) AS trace_id,
        printf('%016x', worst.span_id) AS span_id
    FROM statements ORDER BY {WORST_FIRST}, text LIMIT {_MAX_STATEMENTS}
)
SELECT ARRAY(SELECT (edge, time_ms, name, system, database) FROM edges ORDER BY time_ms DESC, edge.calls DESC, edge),
    ARRAY(SELECT row FROM worst_statements row), (SELECT count(*) FROM statements)
"""


def find_neighbours(store: Store, name: str, now_ms: int, window_s: int, env: str | None = None) -> dict[str, Any]:
    """Return `callers` and `dependencies` as edges of the map; the latter have `time_ms`, for which requests waited.

    Calls that overlap share that time equally. What a call lasts longer than its request is not counted. `to_title`
    has a store's kind and name. A store or a host also has its worst `statements`, each with its worst call.
    """
    bounds = ((now_ms - window_s * 1000) * 1_000_000, now_ms * 1_000_000, env)
    ((rows, statements, count),) = query_calls(store, _NEIGHBOURS, bounds, name)
    callers = []
    dependencies = []
    for edge, time_ms, peer, system, database in rows:
        edge["to_title"] = name_store(peer, system, database).replace("`", "") if system else edge["to"]
        if edge["to"] == name:
            callers.append(edge)
        else:
            dependencies.append(edge | {"time_ms": time_ms})
    return {"callers": callers, "dependencies": dependencies, "statements": statements, "statement_count": count}
