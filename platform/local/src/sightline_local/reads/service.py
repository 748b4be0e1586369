"""The page of one service: requests over time and by endpoint, versions and errors."""

# ruff: noqa: S608 - only constants are formatted into the queries

from collections.abc import Iterable, Mapping
from typing import Any

from sightline_datadog.names import normalize_service, normalize_tag
from sightline_investigation.spans.sample import SPAN_ERROR
from sightline_local.reads.calls import IN_ENV, IN_RANGE
from sightline_local.reads.endpoints import REQUESTS, list_endpoints
from sightline_local.reads.sql_conditions import hex_id
from sightline_local.store import Store

PARTS = 60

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
    `time_ms` is the duration of all requests together. Versions and error groups are added.
    """
    width_s = max((window_s + PARTS - 1) // PARTS, 1)
    bounds = ((now_ms - window_s * 1000) * 1_000_000, now_ms * 1_000_000, env)
    points = store.rows(
        "SELECT start_ns // $5 AS part, count(*), count_if(error), quantile_cont(duration_ns, [0.5, 0.95, 0.99]), "
        f"sum(duration_ns) {REQUESTS} GROUP BY part ORDER BY part",
        (*bounds, name, width_s * 1_000_000_000),
    )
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
        **_find_error_groups(store, name, bounds),
    }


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
