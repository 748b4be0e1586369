"""The page of one service: requests over time and by endpoint, versions, callers, dependencies and errors."""

# ruff: noqa: S608 - only constants are formatted into the queries

from collections.abc import Iterable, Mapping
from typing import Any

from sightline_datadog.names import normalize_service, normalize_tag
from sightline_investigation.spans.calls import STATEMENT
from sightline_investigation.spans.sample import SPAN_ERROR
from sightline_investigation.stores import name_store
from sightline_local.reads.calls import IN_ENV, IN_RANGE, query_calls
from sightline_local.reads.endpoints import WORST_FIRST, list_endpoints
from sightline_local.reads.service_map import EDGE
from sightline_local.reads.sql_conditions import hex_id
from sightline_local.store import Store

PARTS = 60
_REQUESTS = f"FROM spans WHERE {IN_RANGE} AND service = $4 AND entry"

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
SELECT edge, coalesce(time_ns, 0), name, system, database FROM (
    SELECT callee, {EDGE} AS edge, min(name) AS name, min(system) FILTER (callee_kind <> 'service') AS system,
        if(min(database) = max(database), min(database), NULL) AS database FROM nearby GROUP BY caller, callee)
LEFT JOIN waiting ON target = hash(callee) ORDER BY 2 DESC, edge.calls DESC, edge
"""

_MAX_STATEMENTS = 1000
_STATEMENTS = f"""
, made AS MATERIALIZED (FROM calls WHERE callee = $5), texts AS (
    SELECT system, statement, {STATEMENT} AS text FROM (SELECT DISTINCT system, resource AS statement FROM made)
), grouped AS (
    SELECT text, count(*) AS calls, count_if(failed) AS errors, sum(duration_ns) / 1e6 AS time_ms,
        quantile_cont(duration_ns, 0.95) / 1e6 AS p95_ms, list_sort(list(DISTINCT caller)) AS callers,
        max_by(struct_pack(trace_lo, span_id), (failed, duration_ns)) AS worst
    FROM made JOIN texts ON texts.system IS NOT DISTINCT FROM made.system AND statement = resource GROUP BY text)
SELECT count(*) OVER (), {{
    'statement': text, 'calls': calls, 'errors': errors, 'time_ms': time_ms, 'p95_ms': p95_ms, 'callers': callers,
    'trace_id': printf('%016x', worst.trace_lo), 'span_id': printf('%016x', worst.span_id)
}} FROM grouped ORDER BY {WORST_FIRST}, text LIMIT {_MAX_STATEMENTS}
"""

_MAX_GROUPS = 20
# Only numbers are aggregated: a million different messages would not fit into the memory.
_GROUPS = f"""
WITH failed AS (
    SELECT * EXCLUDE (message), message <> '' AS has_message FROM (
        SELECT rowid AS position, trace_lo, start_ns, duration_ns, entry, kind, {SPAN_ERROR} AS message,
            if(message = '', hash(resource, status_code),
                hash(regexp_replace(message, '[\\w-]*\\d[\\w-]*', '0', 'g'))) AS key
        FROM spans WHERE {IN_RANGE} AND service = $4 AND error)
), once AS (
    -- An exception marks each span that it passes, and ddtrace gives the request's own span no message.
    SELECT key, min(start_ns) AS start_ns, arg_min(position, start_ns + duration_ns) AS origin FROM (
        FROM failed QUALIFY has_message OR kind IN ('client', 'producer') OR (entry OR kind <> 'internal')
            AND NOT bool_or(has_message AND kind = 'internal') OVER (PARTITION BY trace_lo)
    ) GROUP BY key, trace_lo
), grouped AS (
    SELECT count(*) AS traces, min(start_ns) AS first_ns, arg_max(origin, start_ns) AS newest
    FROM once GROUP BY key ORDER BY traces DESC, first_ns LIMIT {_MAX_GROUPS + 1}
), examples AS (
    SELECT {SPAN_ERROR} AS message, resource, status_code, traces, first_ns, start_ns, trace_hi, trace_lo, span_id
    FROM grouped JOIN spans ON spans.rowid = newest
)
SELECT message, coalesce(r.resource, e.resource), e.status_code, traces, first_ns, e.start_ns, e.trace_hi, e.trace_lo,
    e.span_id
FROM examples e ASOF LEFT JOIN (FROM spans SEMI JOIN examples USING (trace_lo) WHERE service = $4 AND entry) r
    ON r.trace_lo = e.trace_lo AND r.start_ns <= e.start_ns
ORDER BY traces DESC, first_ns
"""

_MAX_ROWS = 50
_VERSIONS = f"""
SELECT {{
    'version': nullif(version, ''), 'requests': count_if(start_ns >= $1), 'errors': count_if(start_ns >= $1 AND error),
    'p50_ms': quantile_cont(duration_ns, 0.5) FILTER (start_ns >= $1) / 1e6,
    'p95_ms': quantile_cont(duration_ns, 0.95) FILTER (start_ns >= $1) / 1e6,
    'first_seen': min(start_ns) // 1000000, 'last_seen': max(start_ns) // 1000000
}} FROM spans WHERE start_ns < $2 AND {IN_ENV} AND service = $4 AND entry
GROUP BY nullif(version, '') HAVING max(start_ns) >= $1 ORDER BY min(start_ns) DESC LIMIT {_MAX_ROWS}
"""
# The first version of an environment only shows when its data begins.
_NEW_VERSIONS = f"""
SELECT start_ns, version, 'spans' FROM (
    SELECT env, version, min(start_ns) AS start_ns FROM spans WHERE service = $4 AND entry GROUP BY ALL
) QUALIFY start_ns > min(start_ns) OVER (PARTITION BY env) AND version <> '' AND {IN_RANGE}
ORDER BY start_ns DESC LIMIT {_MAX_ROWS}
"""


def find_service(
    store: Store,
    name: str,
    now_ms: int,
    window_s: int,
    *,
    env: str | None = None,
    deployments: Iterable[Mapping[str, Any]] = (),
) -> dict[str, Any]:
    """Return `points` (second, requests, errors, p50, p95, p99) of the intervals with requests, and `endpoints`.

    Intervals are aligned to Unix time, so that a point does not change when the window moves; the first may be cut.
    `time_ms` is the duration of all requests together. Versions, neighbours and error groups are added. A store or
    a host has no requests, but `statements`.
    """
    width_s = max((window_s + PARTS - 1) // PARTS, 1)
    bounds = ((now_ms - window_s * 1000) * 1_000_000, now_ms * 1_000_000, env)
    points = store.rows(
        "SELECT start_ns // $5 AS part, count(*), count_if(error), quantile_cont(duration_ns, [0.5, 0.95, 0.99]), "
        f"sum(duration_ns) {_REQUESTS} GROUP BY part ORDER BY part",
        (*bounds, name, width_s * 1_000_000_000),
    )
    neighbours = _find_neighbours(store, name, bounds)
    is_callee = any(edge["to_kind"] != "service" for edge in neighbours["callers"])
    return {
        "service": name,
        "now": now_ms,
        "window_s": window_s,
        "width_s": width_s,
        "points": [
            [part * width_s, requests, errors, *(value / 1e6 for value in durations)]
            for part, requests, errors, durations, _ in points
        ],
        **list_endpoints(store, name, bounds),
        "time_ms": sum(point[-1] for point in points) / 1e6,
        **_find_versions(store, name, bounds, deployments),
        **neighbours,
        **(_find_statements(store, name, bounds) if is_callee else {"statements": [], "statement_count": 0}),
        **_find_error_groups(store, name, bounds),
    }


def _find_neighbours(store: Store, name: str, bounds: tuple[int, int, str | None]) -> dict[str, Any]:
    """Return `callers` and `dependencies` as edges of the map; the latter have `time_ms`, for which requests waited.

    Calls that overlap share that time equally. What a call lasts longer than its request is not counted. `to_title`
    has a store's kind and name.
    """
    rows = [
        (edge | {"to_title": name_store(peer, system, database).replace("`", "") if system else edge["to"]}, time_ns)
        for edge, time_ns, peer, system, database in query_calls(store, _NEIGHBOURS, bounds, name)
    ]
    return {
        "callers": [edge for edge, _ in rows if edge["to"] == name],
        "dependencies": [{**edge, "time_ms": time_ns / 1e6} for edge, time_ns in rows if edge["from"] == name],
    }


def _find_statements(store: Store, name: str, bounds: tuple[int, int, str | None]) -> dict[str, Any]:
    """Return the worst `statements` of a store or operations of a host, each with its worst call, and their number."""
    rows = query_calls(store, _STATEMENTS, bounds, name)
    return {"statements": [row for _, row in rows], "statement_count": rows[0][0] if rows else 0}


def _find_error_groups(store: Store, name: str, bounds: tuple[int, int, str | None]) -> dict[str, Any]:
    """Return the most frequent `error_groups`, and whether there are `more_error_groups`.

    Words with digits do not set messages apart. Errors without a message are grouped by resource and status. A group
    counts traces, and has the span in which its newest error arose, with the `resource` of that request.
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


def _find_versions(
    store: Store, name: str, bounds: tuple[int, int, str | None], deployments: Iterable[Mapping[str, Any]]
) -> dict[str, Any]:
    """Return the `versions` with requests in the range, newest first, and its `deployments`, oldest first.

    These are the first requests of new versions, and the ends of the given DORA deployments. One of the latter without
    an environment is shown in all.
    """
    start_ns, end_ns, env = bounds
    moments = store.rows(_NEW_VERSIONS, (*bounds, name)) + [
        (fields["finished_at"], fields.get("version", ""), "dora")
        for fields in (deployment["attributes"] for deployment in deployments)
        if start_ns <= fields["finished_at"] < end_ns
        and normalize_service(fields["service"]) == name
        and (env is None or normalize_tag(fields.get("env", env)) == normalize_tag(env))
    ]
    return {
        "versions": [row for (row,) in store.rows(_VERSIONS, (*bounds, name))],
        "deployments": [
            {"at": at_ns // 1_000_000, "version": version or None, "source": source}
            for at_ns, version, source in sorted(moments)[-_MAX_ROWS:]
        ],
    }
