"""What the store contains: until when it has data, its services, its metrics and their tags."""

from collections import Counter, defaultdict
from collections.abc import Collection
from typing import Any

from sightline_datadog.evaluate.tag_filters import matches
from sightline_datadog.query import tree
from sightline_local.store import Store

MAX_TAG_VALUES = 1000
GENERATED_UNTIL = "generated.until"
"""The key in the table `facts` of the Unix second before which the demo has made up the metrics."""
_POINTS = (
    "(SELECT series, ts FROM counts UNION ALL SELECT series, ts FROM gauges UNION ALL SELECT series, ts FROM samples)"
)


def find_contents(store: Store, now_ms: int) -> dict[str, Any]:
    """Return `now`, `first` and `last` (the data's bounds, or None; Unix milliseconds), `services` and `envs`.

    Services are in the order of their first request, so that a new one does not change the colours of the others.
    `generated_until` is the end of the demo's history, or None; that history is outside the bounds.
    """
    ((generated_s,),) = store.rows("SELECT max(value::BIGINT) FROM facts WHERE key = ?", (GENERATED_UNTIL,))
    ((first_s, last_s),) = store.rows(
        "SELECT min(second), max(second) FROM (SELECT start_ns // 1000000000 AS second FROM spans UNION ALL "  # noqa: S608 - only constants
        f"SELECT at_ns // 1000000000 FROM logs UNION ALL SELECT ts FROM {_POINTS}) WHERE second BETWEEN ? AND ?",
        (generated_s or 0, now_ms // 1000),
    )
    # Runs of journeys are kept longer than their spans and logs.
    ((first_run_s,),) = store.rows("SELECT min(at_ms) // 1000 FROM runs")
    services = store.rows(
        "SELECT service FROM (SELECT service FROM spans UNION SELECT service FROM logs) "
        "LEFT JOIN operations USING (service) WHERE service <> '' "
        "GROUP BY service ORDER BY min(hits) NULLS LAST, service"
    )
    envs = store.rows("FROM (SELECT env FROM spans UNION SELECT env FROM logs) WHERE env <> '' ORDER BY env LIMIT 1000")
    return {
        "now": now_ms,
        "first": None if first_s is None else min(first_s, first_run_s or first_s) * 1000,
        "last": None if last_s is None else (last_s + 1) * 1000,
        "generated_until": generated_s and generated_s * 1000,
        "services": [name for (name,) in services],
        "envs": [name for (name,) in envs],
    }


def find_active_metrics(store: Store, since_s: int, where: tree.Filter) -> list[str]:
    """Return the sorted names of the metrics with a point since a Unix second, in a series that matches the filter."""
    active = _find_active_series(store, since_s)
    return [
        name
        for name in store.index.names()
        if any(series.id in active and matches(where, series.values) for series in store.index.find(name))
    ]


def find_active_tags(store: Store, name: str, since_s: int, having: Collection[str] = ()) -> list[str]:
    """Return the sorted tags of a metric's series that have a point since a Unix second, and all tags of `having`."""
    active = _find_active_series(store, since_s)
    found = [series for series in store.index.find(name) if series.id in active and set(having) <= set(series.tags)]
    return sorted({tag for series in found for tag in series.tags})


def _find_active_series(store: Store, since_s: int) -> set[int]:
    rows = store.rows(f"SELECT DISTINCT series FROM {_POINTS} WHERE ts >= ?", (since_s,))  # noqa: S608 - only constants
    return {identity for (identity,) in rows}


def find_metric_tags(store: Store, name: str) -> list[dict[str, Any]]:
    """Return the tags of a metric, sorted: `key`, its most frequent `values`, and the `count` of all its values."""
    values: dict[str, Counter[str]] = defaultdict(Counter)
    for series in store.index.find(name):
        for key, held in series.values.items():
            values[key].update(held)
    return [
        {"key": key, "values": sorted(value for value, _ in counted.most_common(MAX_TAG_VALUES)), "count": len(counted)}
        for key, counted in sorted(values.items())
    ]
