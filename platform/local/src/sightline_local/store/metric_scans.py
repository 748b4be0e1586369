"""The SQL that reads metric values. One scan answers many queries, since it passes over all series of its time."""

from collections import defaultdict
from collections.abc import Callable, Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.query.tree import MetricQuery
from sightline_local.store.arrow_batches import build_table_sql
from sightline_local.store.bins import build_count_sql, compute_quantile

if TYPE_CHECKING:
    from sightline_local.store.series import Kind, SeriesRow

type Rows = Callable[..., list[tuple[Any, ...]]]

_DOGSTATSD_S = 10
_LAST_SECOND = 2**32 - 1
# The seconds that a stored value of a rate stands for: maintenance merges old slices into minutes.
_SECONDS_OF_VALUE = (
    "greatest(seconds, CASE WHEN pinned OR ts >= (SELECT coalesce(max(CAST(value AS BIGINT)), 0) FROM facts "
    "WHERE key = 'compacted.coarse') THEN 1 ELSE 60 END)"
)
_SUMMARY = {
    "avg": "sum(total) / sum(n)",
    "min": "min(low)",
    "max": "max(high)",
    "last": "sum(total) / sum(n)",
    "stddev": "NULL",
    "count_nonzero": "count(*)",
}


@dataclass(frozen=True, slots=True)
class Aggregation:
    """How the values from `start` up to `end` become points of `interval` seconds, whatever their series.

    Attributes:
        over_time: the SQL function for the values of a series within a point; empty for the default of the kind.
        over_series: the aggregator of the query.
        per_second: whether counts are read as rates.
        summand: the result of `find_summand`.
        percentile: from 0 to 1, if the aggregator is one.
    """

    kind: Kind
    start: int
    end: int
    interval: int
    over_time: str
    over_series: str
    per_second: bool
    summand: tuple[str, str] | None
    percentile: float | None


def scan_sums(
    rows: Rows,
    summand: tuple[str, str],
    groups: Mapping[int, Sequence[SeriesRow]],
    windows: Mapping[int, tuple[int, int, int]],
) -> dict[int, float | None]:
    """Return the sum of each window (group, start, end) with data, by its key."""
    table, value = summand
    bounds = [(key, group, _clamp(start), _clamp(end)) for key, (group, start, end) in windows.items()]
    members = [(group, row.id) for group in {group for group, _, _ in windows.values()} for row in groups[group]]
    # Without MATERIALIZED, DuckDB may first join the values with all windows, by time alone.
    values = rows(
        f"WITH wanted AS MATERIALIZED (FROM {build_table_sql(('g', 'series'), members)} "  # noqa: S608 - only integers and constants
        f"JOIN {build_table_sql(('request', 'g', 'since', 'until'), bounds)} USING (g)) "
        f"SELECT request, sum({value}) FROM {table} JOIN wanted USING (series) "
        "WHERE ts >= ? AND ts < ? AND ts >= since AND ts < until GROUP BY request",
        (min(start for _, _, start, _ in bounds), max(end for _, _, _, end in bounds)),
    )
    return dict(values)


def scan_points(rows: Rows, aggregation: Aggregation, groups: Sequence[Sequence[SeriesRow]]) -> list[tuple[Any, ...]]:
    """Return (position of the group, second, value or None) of each point, sorted."""
    members = build_table_sql(
        ("g", "series", "seconds"),
        ((number, row.id, row.interval_s or _DOGSTATSD_S) for number, group in enumerate(groups) for row in group),
    )
    joined = f"JOIN {members} USING (series) WHERE ts >= {_clamp(aggregation.start)} AND ts < {_clamp(aggregation.end)}"
    moment = f"CAST(ts // {aggregation.interval} * {aggregation.interval} AS BIGINT) AS moment"
    if aggregation.kind != "distribution":
        return rows(_build_scalar_sql(aggregation, moment, joined))
    if aggregation.percentile is None:
        summand = aggregation.summand
        if not summand and aggregation.over_series not in _SUMMARY:
            raise NotEvaluatedError(f"unsupported aggregator `{aggregation.over_series}` for a distribution")
        table, value = (summand[0], f"sum({summand[1]})") if summand else ("samples", _SUMMARY[aggregation.over_series])
        return rows(f"SELECT g, {moment}, {value} FROM {table} {joined} GROUP BY g, moment ORDER BY g, moment")  # noqa: S608 - only integers and constants
    bins: dict[tuple[int, int], list[tuple[float, float, float]]] = defaultdict(list)
    for number, second, low, high, count in rows(
        f"SELECT g, {moment}, low, high, sum(n) FROM bins {joined} GROUP BY ALL ORDER BY g, moment, high, low"  # noqa: S608 - only integers and constants
    ):
        bins[(number, second)].append((low, high, count))
    return [(*key, compute_quantile(values, aggregation.percentile)) for key, values in bins.items()]


def _build_scalar_sql(aggregation: Aggregation, moment: str, joined: str) -> str:
    if aggregation.kind == "gauge":
        table, value, default = "gauges", "arg_max(value, seq)", "avg"
    elif aggregation.per_second:
        table, value, default = "counts", f"sum(value) / any_value({_SECONDS_OF_VALUE})", "avg"
    else:
        table, value, default = "counts", "sum(value)", "sum"
    over_time, over_series = aggregation.over_time or default, _space(aggregation.over_series, aggregation.kind)
    return (
        f"WITH slices AS (SELECT g, series, ts, {value} AS value FROM {table} {joined} GROUP BY g, series, ts), "  # noqa: S608 - only integers and constants
        f"lines AS (SELECT g, series, {moment}, {over_time}(value) AS value FROM slices GROUP BY ALL) "
        f"SELECT g, moment, {over_series} FROM lines GROUP BY g, moment ORDER BY g, moment"
    )


def find_summand(query: MetricQuery, kind: Kind) -> tuple[str, str] | None:
    """Return the table and the expression whose sum is the result of the query; None if it is not a sum."""
    if query.condition is not None:
        return "bins", build_count_sql(query.condition)
    if kind == "distribution":
        return {"sum": ("samples", "total"), "count": ("samples", "n")}.get(query.aggregator)
    if kind == "count" and query.aggregator == "sum" and not query.has("as_rate"):
        return "counts", "value"
    return None


def read_percentile(query: MetricQuery) -> float | None:
    """Return the percentile that a query asks for, from 0 to 1; None for other aggregators."""
    if query.aggregator == "median":
        return 0.5
    if query.aggregator.startswith("p") and query.aggregator[1:2].isdigit():
        return float(query.aggregator[1:]) / 100
    return None


def _space(aggregator: str, kind: Kind) -> str:
    known = {
        "avg": "avg(value)",
        "min": "min(value)",
        "max": "max(value)",
        "stddev": "stddev_pop(value)",
        "count": "count(value)",
        "last": "sum(value)" if kind == "count" else "avg(value)",
        "count_nonzero": "count_if(value <> 0)",
    }
    return known.get(aggregator, "sum(value)")


def _clamp(second: int) -> int:
    return min(max(int(second), 0), _LAST_SECOND)
