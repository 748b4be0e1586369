"""Requests, errors and durations of one service over time and by resource, from its entry spans."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_local.reads.calls import IN_RANGE
from sightline_local.reads.dependencies import find_neighbours
from sightline_local.reads.error_groups import find_error_groups
from sightline_local.reads.versions import find_versions

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from sightline_local.store import Store

PARTS = 60
_MAX_RESOURCES = 50
_REQUESTS = f"FROM spans WHERE {IN_RANGE} AND service = $4 AND entry"


def find_service(
    store: Store,
    name: str,
    now_ms: int,
    window_s: int,
    *,
    env: str | None = None,
    deployments: Iterable[Mapping[str, Any]] = (),
) -> dict[str, Any]:
    """Return `points` (second, requests, errors, p50, p95, p99) of the intervals with requests, and `resources`.

    Intervals are aligned to Unix time, so that a point does not change when the window moves. `time_ms` is the
    duration of all requests together. Versions, neighbours and error groups are added.
    """
    width_s = max((window_s + PARTS - 1) // PARTS, 1)
    start_s = (now_ms // 1000 - window_s) // width_s * width_s
    bounds = (start_s * 1_000_000_000, now_ms * 1_000_000, env)
    points = store.rows(
        "SELECT start_ns // $5 AS part, count(*), count_if(error), quantile_cont(duration_ns, [0.5, 0.95, 0.99]), "
        f"sum(duration_ns) {_REQUESTS} GROUP BY part ORDER BY part",
        (*bounds, name, width_s * 1_000_000_000),
    )
    resources = store.rows(
        "SELECT resource, count(*), count_if(error), quantile_cont(duration_ns, [0.5, 0.95]) "
        f"{_REQUESTS} GROUP BY resource ORDER BY count(*) DESC, resource LIMIT $5",
        (*bounds, name, _MAX_RESOURCES),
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
        "resources": [
            {"resource": resource, "requests": requests, "errors": errors, "p50_ms": p50 / 1e6, "p95_ms": p95 / 1e6}
            for resource, requests, errors, (p50, p95) in resources
        ],
        "time_ms": sum(point[-1] for point in points) / 1e6,
        **find_versions(store, name, bounds, deployments),
        **find_neighbours(store, name, bounds),
        **find_error_groups(store, name, bounds),
    }
