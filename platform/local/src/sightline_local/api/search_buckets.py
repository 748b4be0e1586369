"""Computes the buckets of an aggregation of logs or spans."""

import math
from typing import Any

from sightline_core.durations import parse_seconds
from sightline_local.api.search_bodies import DURATION, Aggregation, Compute, GroupBy, invalid
from sightline_local.api.search_records import format_time
from sightline_local.search.tables import Table, quote
from sightline_local.store import Store

MAX_BUCKETS = 10_000
MAX_POINTS = 100_000
_DEFAULT_POINTS = 150


def compute_buckets(
    store: Store, table: Table, where: str, wanted: Aggregation, length_ms: int
) -> list[tuple[dict[str, Any], dict[str, Any]]]:
    """Return the facets' values and the results (`c0`, `c1`, …) of each bucket, in the requested order."""
    if math.prod(group.limit for group in wanted.group_by) > MAX_BUCKETS:
        raise invalid("group_by", f"the product of limits must not exceed {MAX_BUCKETS}")
    by_step: dict[int, dict[str, str]] = {}
    for number, compute in enumerate(wanted.compute or [Compute("count")]):
        function = _aggregate(table, compute.aggregation, compute.metric)
        by_step.setdefault(_read_step_ms(compute, length_ms), {})[f"c{number}"] = function
    source, depth = _select_groups(table, where, wanted.group_by), len(wanted.group_by)
    groups, ranks = ("".join(f"{name}{level}, " for level in range(depth)) for name in "gr")
    buckets: dict[tuple[Any, ...], dict[str, Any]] = {}
    for step, functions in by_step.items():
        moment = f"{table.time} // 1000000 // {step} * {step}" if step else "0"
        rows = store.rows(
            f"SELECT {groups}{moment} AS moment, {', '.join(functions.values())} FROM ({source}) "  # noqa: S608 - texts are quoted
            f"GROUP BY {groups}{ranks}moment ORDER BY {ranks}moment LIMIT {MAX_POINTS + 1}"
        )
        if len(rows) > MAX_POINTS:
            raise invalid("compute.interval", f"more than {MAX_POINTS} points: use a longer interval")
        for row in rows:
            results = buckets.setdefault(row[:depth], {})
            for name, value in zip(functions, row[depth + 1 :], strict=True):
                if value is not None and step:
                    results.setdefault(name, []).append({"time": format_time(row[depth] * 10**6), "value": value})
                elif value is not None:
                    results[name] = value
    facets = [group.facet for group in wanted.group_by]
    return [(dict(zip(facets, values, strict=True)), results) for values, results in buckets.items()]


def _select_groups(table: Table, where: str, groups: tuple[GroupBy, ...]) -> str:
    """Return SQL for the rows with their values (`g0`, …) and ranks (`r0`, …). Each limit holds within its parent."""
    rows, joins = f"FROM {table.name} WHERE {where}", ""
    for level, group in enumerate(groups):
        sort = group.sort
        if group.total is not False:
            raise invalid("group_by.total", "not supported by the local backend")
        if (sort.type == "measure") != bool(sort.aggregation):
            raise invalid("group_by.sort", "the type 'measure' and an aggregation require each other")
        values = table.values(group.facet)
        if group.missing is not None:
            values = f"coalesce(nullif({values}, []), [{quote(str(group.missing))}])"
        rows = f"SELECT *, unnest({values}) AS g{level} FROM ({rows})"  # noqa: S608 - texts are quoted
        keys = [f"g{depth}" for depth in range(level + 1)]
        order = f"g{level} {sort.order or 'asc'}"
        if sort.aggregation:
            order = f"{_aggregate(table, sort.aggregation, sort.metric)} {sort.order or 'desc'}, g{level}"
        listed, parents = ", ".join(keys), ", ".join(keys[:-1]) or "NULL"
        joins += (
            f" JOIN (SELECT {listed}, row_number() OVER (PARTITION BY {parents} ORDER BY {order}) AS r{level} "  # noqa: S608 - as above
            f"FROM ({rows}) GROUP BY {listed} QUALIFY r{level} <= {group.limit}) USING ({listed})"
        )
    return f"FROM ({rows}){joins}"


def _aggregate(table: Table, function: str, metric: str | None) -> str:
    if function == "count" and metric in {None, "count", "*"}:
        return "count(*)"
    if metric is None:
        raise invalid("metric", f"required for the aggregation '{function}'")
    value = table.value(metric)
    if function in {"count", "cardinality"}:
        return f"count(DISTINCT {value})" if function == "cardinality" else f"count({value})"
    number = f"try_cast({value} AS DOUBLE)"
    return f"quantile_cont({number}, 0.{function[2:]})" if function.startswith("pc") else f"{function}({number})"


def _read_step_ms(compute: Compute, length_ms: int) -> int:
    """Return the interval of a series; 0 for a total."""
    if compute.type == "total":
        return 0
    if compute.interval is None:
        return max(length_ms // _DEFAULT_POINTS // 1000, 1) * 1000
    seconds = parse_seconds(compute.interval, DURATION)
    if not seconds:
        raise invalid("compute.interval", "use a duration such as 30s or 5m")
    return seconds * 1000
