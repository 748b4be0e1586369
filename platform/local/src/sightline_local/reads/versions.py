"""The versions of a service, and when they were deployed."""

# ruff: noqa: S608 - only constants are formatted into the queries

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_datadog.naming import normalize_service, normalize_tag
from sightline_local.reads.calls import IN_ENV, IN_RANGE

if TYPE_CHECKING:
    from collections.abc import Iterable, Mapping

    from sightline_local.store import Store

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


def find_versions(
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
