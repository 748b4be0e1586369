"""The endpoints of a service, and the analysis of one."""

# ruff: noqa: S608 - only constants are formatted into the queries

from collections.abc import Sequence
from statistics import median
from typing import Any, NamedTuple

from sightline_core.lookup_indexes import group_by
from sightline_investigation.spans.calls import IS_REQUEST
from sightline_investigation.spans.endpoints.analysis import EndpointQuestion, analyse_endpoint
from sightline_investigation.spans.endpoints.model import Endpoint
from sightline_investigation.spans.endpoints.versions import choose_baseline, choose_current
from sightline_local.reads.calls import IN_RANGE
from sightline_local.reads.investigation import open_input
from sightline_local.store import Store

WORST_FIRST = (
    "least(rank() OVER (ORDER BY time_ms DESC), if(errors > 0, rank() OVER (ORDER BY errors DESC), NULL)), time_ms DESC"
)
"""An SQL order whose beginning has both the rows with the most `time_ms`, and those with the most `errors`."""
_MAX_ENDPOINTS = 1000
_MAX_COMPARED = 50
"""So many requests at each end of a version's time are read."""
_MIN_COMPARED = 5
_MIN_FACTOR = 1.25
_MIN_RISE_NS = 1_000_000
_MIN_SLOWER_SHARE = 0.8
"""Of the later requests, so many must exceed the earlier median. By chance, half of them do."""
REQUESTS = f"FROM spans WHERE {IN_RANGE} AND service = $4 AND {IS_REQUEST}"
"""SQL for the requests of a service, which is the parameter after those of `IN_RANGE`."""
_TOTALS = f"""
SELECT count(*) OVER (), * FROM (
    SELECT resource, count(*), count_if(error) AS errors, sum(duration_ns) / 1e6 AS time_ms,
        quantile_cont(duration_ns, [0.5, 0.95]) {REQUESTS} GROUP BY resource
) ORDER BY {WORST_FIRST}, resource LIMIT {_MAX_ENDPOINTS}
"""
_ENDS = f"""
SELECT resource, nullif(version, ''), count(*), min(start_ns), max(start_ns),
    min_by(duration_ns, start_ns, {_MAX_COMPARED}), max_by(duration_ns, start_ns, {_MAX_COMPARED})
{REQUESTS} AND resource IN (SELECT unnest($5::VARCHAR[])) GROUP BY ALL
"""


class _VersionEnds(NamedTuple):
    """The durations of a version's first requests, the oldest first, and of its last, the newest first."""

    resource: str
    name: str | None
    requests: int
    first_seen: int
    last_seen: int
    oldest: list[int]
    newest: list[int]


def list_endpoints(store: Store, service: str, bounds: tuple[int, int, str | None]) -> dict[str, Any]:
    """Return the worst `endpoints` by `WORST_FIRST`, and the `endpoint_count`.

    One that got `slower` has its medians before and after, and the `version` if that is what they compare.
    """
    rows = store.rows(_TOTALS, (*bounds, service))
    ends = store.rows(_ENDS, (*bounds, service, [row[1] for row in rows]))
    versions = group_by(map(_VersionEnds._make, ends), lambda version: version.resource)
    endpoints = [
        {
            "resource": resource,
            "requests": requests,
            "errors": errors,
            "time_ms": time_ms,
            "p50_ms": p50 / 1e6,
            "p95_ms": p95 / 1e6,
            "slower": _find_slowdown(versions[resource]) if resource in versions else None,
        }
        for _, resource, requests, errors, time_ms, (p50, p95) in rows
    ]
    return {"endpoints": endpoints, "endpoint_count": rows[0][0] if rows else 0}


def find_endpoint(store: Store, question: EndpointQuestion) -> Endpoint | None:
    """Return the result of `analyse_endpoint` for the stored spans."""
    with open_input(store) as cursor:
        return analyse_endpoint(cursor, question)


def _find_slowdown(versions: Sequence[_VersionEnds]) -> dict[str, Any] | None:
    """Compare the running version's last requests with its own first ones, or else with the previous version's last."""
    current = choose_current(versions)
    half = current.requests // 2
    if slowdown := _compare(current.oldest[:half], current.newest[:half], None):
        return slowdown
    baseline = choose_baseline(versions, current)
    if baseline is None or baseline.first_seen > current.first_seen:
        return None
    return _compare(baseline.newest, current.newest, current.name)


def _compare(before: Sequence[int], after: Sequence[int], version: str | None) -> dict[str, Any] | None:
    if min(len(before), len(after)) < _MIN_COMPARED:
        return None
    before_ns = median(before)
    after_ns = median(after)
    if after_ns < max(_MIN_FACTOR * before_ns, before_ns + _MIN_RISE_NS):
        return None
    if sum(duration > before_ns for duration in after) < _MIN_SLOWER_SHARE * len(after):
        return None
    return {"before_ms": before_ns / 1e6, "after_ms": after_ns / 1e6, "version": version}
