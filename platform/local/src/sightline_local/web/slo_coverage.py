"""How much of its timeframe an SLO has data for."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.slo import MetricSlo
from sightline_datadog.evaluate.slos import read_slo
from sightline_datadog.evaluate.time_slice import TimeSliceSli
from sightline_datadog.query import tree
from sightline_local.store.metrics import SLICE_S
from sightline_local.store.source import StoreSource

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from sightline_datadog.evaluate.slo import Status
    from sightline_datadog.evaluate.source import MetricSource

_NEARLY_ALL = 0.9


def find_partial_data(
    slos: Sequence[Mapping[str, Any]], measured: Mapping[str, list[Status] | str], now: int, source: MetricSource
) -> dict[str, int]:
    """Return by ID the seconds from first to last data, of the SLOs whose status rests on a part of their timeframe."""
    if not isinstance(source, StoreSource):
        return {}
    counts = {key: found[0].count for key, found in measured.items() if found and not isinstance(found, str)}
    queries = {slo["id"]: _list_queries(slo) for slo in slos if slo["id"] in counts}
    extents = source.find_extents((query for of_slo in queries.values() for query in of_slo), now)
    partial = {}
    for key, count in counts.items():
        if not queries[key]:  # a monitor SLO counts the seconds in which states are known
            seconds = int(count.total or 0)
        elif moments := [at for query in queries[key] for at in extents.get(query, ())]:
            seconds = max(max(moments) + SLICE_S - max(min(moments), count.start), 0)
        else:
            seconds = 0
        if count.total and seconds < _NEARLY_ALL * (count.end - count.start):
            partial[key] = seconds
    return partial


def _list_queries(body: Mapping[str, Any]) -> Sequence[tree.MetricQuery]:
    sli = read_slo(body).sli
    if isinstance(sli, MetricSlo):
        return sli.queries
    return tree.queries(sli.expression) if isinstance(sli, TimeSliceSli) else ()
