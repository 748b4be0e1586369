"""Requests, errors and durations of every service, from its entry spans."""

from collections import defaultdict
from typing import Any

from sightline_investigation.spans.calls import IS_REQUEST
from sightline_local.store import Store

SPARKS = 30
_MIN_ACTIVE_S = 10
_PAUSE_S = 60
_PAUSE_GAPS = 10


def find_overview(store: Store, now_ms: int, window_s: int) -> dict[str, Any]:
    """Return `now`, `window_s` and `services`, most requests first; `spark` has the requests of 30 equal intervals.

    `rate_per_s` is over `active_s`, the seconds of the window in which the service had traffic. `silent_s` is the
    length of a pause that lasts to the window's end, else 0.
    """
    start_ns, end_ns = (now_ms - window_s * 1000) * 1_000_000, now_ms * 1_000_000
    rows = store.rows(
        "SELECT service, list_sort(list_distinct(list(source))), count(*), count_if(error), "  # noqa: S608 - a constant
        "quantile_cont(duration_ns, [0.5, 0.95, 0.99]), max(start_ns) FROM spans "
        f"WHERE start_ns >= ? AND start_ns < ? AND {IS_REQUEST} GROUP BY service ORDER BY count(*) DESC, service",
        (start_ns, end_ns),
    )
    parts: dict[str, list[int]] = defaultdict(lambda: [0] * SPARKS)
    width = max((end_ns - start_ns) // SPARKS, 1)
    for service, part, count in store.rows(
        "SELECT service, least((start_ns - ?) // ?, ?) AS part, count(*) FROM spans "
        "WHERE start_ns >= ? AND start_ns < ? AND entry GROUP BY ALL",
        (start_ns, width, SPARKS - 1, start_ns, end_ns),
    ):
        parts[service][part] = count
    active = _measure_active_time(store, start_ns, end_ns)
    services = []
    for service, sources, requests, errors, (p50, p95, p99), last_ns in rows:
        # A single request says nothing about a shorter time than the window.
        active_s = min(max(active.get(service) or 0, _MIN_ACTIVE_S), window_s) if requests > 1 else window_s
        silent_s = (end_ns - last_ns) // 10**9
        services.append(
            {
                "service": service,
                "source": sources,
                "requests": requests,
                "rate_per_s": requests / active_s,
                "active_s": active_s,
                "silent_s": silent_s if silent_s > max(_PAUSE_S, _PAUSE_GAPS * active_s / requests) else 0,
                "errors": errors,
                "error_ratio": errors / requests,
                "p50_ms": p50 / 1e6,
                "p95_ms": p95 / 1e6,
                "p99_ms": p99 / 1e6,
                "spark": parts[service],
            }
        )
    return {"now": now_ms, "window_s": window_s, "services": services}


def _measure_active_time(store: Store, start_ns: int, end_ns: int) -> dict[str, float | None]:
    """Return the seconds from each service's first request to its last, without pauses; None for a single second.

    A pause is a gap that is far longer than the usual one, so that a job of every five minutes has none.
    """
    rows = store.rows(
        "WITH seconds AS (SELECT DISTINCT service, start_ns // 1000000000 AS second FROM spans "
        "WHERE start_ns >= ? AND start_ns < ? AND entry), "
        "gaps AS (SELECT service, second - lag(second) OVER (PARTITION BY service ORDER BY second) AS gap "
        "FROM seconds), usual AS (SELECT service, median(gap) AS usual_gap FROM gaps GROUP BY service) "
        "SELECT service, sum(if(gap <= greatest(?, ? * usual_gap), gap, usual_gap)) "
        "FROM gaps JOIN usual USING (service) GROUP BY service",
        (start_ns, end_ns, _PAUSE_S, _PAUSE_GAPS),
    )
    return dict(rows)
