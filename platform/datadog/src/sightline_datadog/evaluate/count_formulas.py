"""Computes formulas with `as_count`: each query is summed over the window first, then the formula is applied."""

import math
from collections.abc import Mapping
from typing import TYPE_CHECKING

from sightline_datadog.evaluate import interpolation, pointwise_formulas
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.formula import compute_on_sums
from sightline_datadog.evaluate.pointwise_formulas import Span
from sightline_datadog.evaluate.series_arithmetic import match_groups, split_shift
from sightline_datadog.evaluate.source import MetricSource, SumRequest
from sightline_datadog.query import tree

if TYPE_CHECKING:
    from sightline_datadog.evaluate.interface import Group

type Sums = Mapping[tree.MetricQuery, Mapping[Group, float]]

# Sums do not depend on the interval. Other aggregators over series are applied to each point.
_COARSE_S = 86400


def sums(expression: tree.Expression, span: Span, source: MetricSource) -> dict[Group, float]:
    """Compute an expression returned by `resolve_shifts`, for each group that has a value.

    Raises:
        NotEvaluatedError: it contains something that is not supported on sums.
    """
    leaves = list(dict.fromkeys(tree.queries(expression)))
    for leaf in leaves:
        fill = interpolation.fill_of(leaf)
        if fill is not None and fill.method in {"last", "linear"}:
            raise NotEvaluatedError(f"unsupported `.fill({fill.method})` with `as_count`")
    whole = [leaf for leaf in leaves if not leaf.by and not pointwise_formulas.rollup_s(leaf)]
    requests = [_request(leaf, span) for leaf in whole]
    alone = dict(zip(whole, source.sums(requests), strict=True)) if requests else {}
    by_query: dict[tree.MetricQuery, dict[Group, float]] = {}
    for leaf in leaves:
        if leaf in alone:
            value = alone[leaf]
            by_query[leaf] = {} if value is None else {(): value}
        else:
            by_query[leaf] = _sum_by_group(leaf, span, source)
    table = _join(by_query, _list_finest_groups(by_query) if pointwise_formulas.grouped(expression) else [()])
    values = {group: compute_on_sums(expression, row) for group, row in table.items()}
    return {group: value for group, value in values.items() if value is not None}


def _list_finest_groups(by_query: Sums) -> list[Group]:
    groups = [group for by_group in by_query.values() for group in by_group]
    most_tags = max(map(len, groups), default=0)
    return [group for group in groups if len(group) == most_tags]


def _join(by_query: Sums, groups: list[Group]) -> dict[Group, dict[tree.MetricQuery, float | None]]:
    """Return the sum of each query for each group, which may have more tags than the query's own groups."""
    table: dict[Group, dict[tree.MetricQuery, float | None]] = {group: dict.fromkeys(by_query) for group in groups}
    for query, by_group in by_query.items():
        for larger, group, own in match_groups(table, by_group):
            if larger == group and table[group][query] is None:
                table[group][query] = by_group[own]
    return table


def _request(leaf: tree.MetricQuery, span: Span) -> SumRequest:
    query, shift = split_shift(leaf)
    return SumRequest(query, span.start - shift, span.end - shift)


def _sum_by_group(leaf: tree.MetricQuery, span: Span, source: MetricSource) -> dict[Group, float]:
    query, shift = split_shift(leaf)
    start, end = pointwise_formulas.bucketed(leaf, span)
    interval = _COARSE_S if query.aggregator == "sum" else span.interval
    all_series = source.series(query, start - shift, end - shift, interval)
    return {
        tuple(sorted(series.tags)): math.fsum(value for _, value in series.points)
        for series in all_series
        if series.points
    }
