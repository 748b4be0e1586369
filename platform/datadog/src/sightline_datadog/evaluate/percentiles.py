"""Computes `percentile(last_5m)`: a query's percentile of all samples in the window, then the formula.

https://docs.datadoghq.com/metrics/distributions/
"""

from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_datadog.evaluate import pointwise_formulas
from sightline_datadog.evaluate.aggregation import percentile_of
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.formula import refuse_functions
from sightline_datadog.evaluate.series_arithmetic import Lines, split_shift
from sightline_datadog.query import tree

if TYPE_CHECKING:
    from sightline_datadog.evaluate.interface import Group
    from sightline_datadog.evaluate.source import MetricSource

# Points are aligned to Unix time. With this interval, every window has one point, at second 0.
_ALL_TIME_S = 2**40


def compute_percentiles(
    expression: tree.Expression, span: pointwise_formulas.Span, source: MetricSource
) -> dict[Group, float]:
    """Compute an expression returned by `resolve_shifts`, for each group that has a value.

    Raises:
        NotEvaluatedError: a query is not a percentile of a distribution, or a function needs several points.
    """
    refuse_functions(expression, "percentile")
    values = {query: _read_window(query, span, source) for query in tree.queries(expression)}
    result = pointwise_formulas.compute(expression, values, (0,), 0)
    if not isinstance(result, dict):
        raise NotEvaluatedError("the formula has no query")
    return {group: line[0] for group, line in result.items() if line}


def _read_window(leaf: tree.MetricQuery, span: pointwise_formulas.Span, source: MetricSource) -> Lines:
    query, shift = split_shift(leaf)
    if percentile_of(query.aggregator) is None:
        raise NotEvaluatedError(
            f"`percentile` requires a query such as `p95:{query.metric}`, not `{query.aggregator}:`"
        )
    for call in query.calls:
        if call.name not in {"rollup", "fill"}:
            raise NotEvaluatedError(f"unsupported `.{call.name}()` with `percentile`")
    all_series = source.series(replace(query, calls=()), span.start - shift, span.end - shift, _ALL_TIME_S)
    for series in all_series:
        if series.kind not in {"", "distribution"}:
            raise NotEvaluatedError(
                f"`percentile` requires the type `distribution`; `{query.metric}` is a {series.kind}"
            )
    return {tuple(sorted(series.tags)): dict(series.points) for series in all_series}
