"""Applies formulas to each point of a window. Datadog calls this `classic_eval_path`.

https://docs.datadoghq.com/monitors/guide/as-count-in-monitor-evaluations/
"""

import sys
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sightline_datadog.evaluate import functions, interpolation
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interpolation import Fill
from sightline_datadog.evaluate.series_arithmetic import Line, Lines, Value, combine, split_shift
from sightline_datadog.query import tree

if TYPE_CHECKING:
    from sightline_datadog.evaluate.interface import Group
    from sightline_datadog.evaluate.source import MetricSource, Series


@dataclass(frozen=True, slots=True)
class Span:
    """A window from `start` up to but not including `end`, with a point every `interval` seconds; `known` is now."""

    start: int
    end: int
    interval: int
    known: int


def default_interval(window_s: int) -> int:
    """Return the interval of points for a window, in seconds, if the query has no `.rollup(…)`.

    Datadog documents that longer windows have longer intervals, but not their values for monitors. These divide the
    evaluation interval, so that an evaluation never sees an incomplete point.
    """
    if window_s <= 3600:
        return 10
    if window_s < 24 * 3600:
        return 60
    return 300 if window_s < 48 * 3600 else 600


def rollup_s(query: tree.MetricQuery) -> int:
    """Return the seconds of `.rollup(…)` after a query; 0 if there are none."""
    for call in query.calls:
        if call.name == "rollup":
            texts = (text.strip("\"' ") for text in call.arguments)
            # `"²".isdigit()` is true, but `int("²")` fails.
            return next((int(text) for text in texts if text.isascii() and text.isdigit()), 0)
    return 0


def bucketed(query: tree.MetricQuery, span: Span) -> tuple[int, int]:
    """Return the start and end to request for a query, extended to whole buckets of its rollup.

    Buckets start at multiples of their length in Unix time. The last one may be incomplete.
    """
    width = rollup_s(query)
    if not width:
        return span.start, span.end
    return span.start - span.start % width, max(span.end, min(span.end + -span.end % width, span.known))


def lines(expression: tree.Expression, span: Span, source: MetricSource) -> Lines:
    """Compute an expression returned by `resolve_shifts`, for each group.

    Raises:
        NotEvaluatedError: it contains something that is not supported, or no query.
    """
    leaves = list(dict.fromkeys(tree.queries(expression)))
    # Many metrics report once a minute, whatever interval is requested.
    lookback = functions.lookback_s(expression, max(60, span.interval, *map(rollup_s, leaves)))
    asked = {leaf: _read_series(leaf, span, source, lookback, alone=len(leaves) == 1) for leaf in leaves}
    starts = {leaf: bucketed(leaf, span)[0] for leaf in leaves}
    start = min(starts.values(), default=span.start)
    moments = _moments(asked, expression, start - lookback, span)
    union = sorted(
        {moment for all_series in asked.values() for line in _tagged(all_series).values() for moment in line}
    )
    values: dict[tree.MetricQuery, Lines] = {}
    for leaf, all_series in asked.items():
        fill = interpolation.fill_of(leaf)
        ready = {}
        for group, line in _tagged(all_series).items():
            if fill is not None:
                line = interpolation.fill_gaps(line, moments, fill)  # noqa: PLW2901 - the same line, without its gaps
            elif len(leaves) > 1 and _is_interpolated(leaf, all_series):
                line = interpolation.fill_gaps(line, union, Fill("linear"))  # noqa: PLW2901 - as above
            ready[group] = line if lookback else interpolation.crop(line, starts[leaf], bucketed(leaf, span)[1])
        values[leaf] = ready
    result = compute(expression, values, moments, start)
    if not isinstance(result, dict):
        raise NotEvaluatedError("the formula has no query")
    return {group: interpolation.crop(line, start, max(span.end, span.known)) for group, line in result.items()}


def _read_series(
    leaf: tree.MetricQuery, span: Span, source: MetricSource, lookback: int, *, alone: bool
) -> list[Series]:
    query, shift = split_shift(leaf)
    fill = interpolation.fill_of(leaf)
    before = lookback + (fill.limit_s if fill else 0 if alone else interpolation.DEFAULT_LIMIT_S)
    start, end = bucketed(leaf, span)
    width = rollup_s(leaf)
    start -= before + (-before % width if width else 0)
    all_series = source.series(query, start - shift, end - shift, span.interval)
    if not shift:
        return all_series
    return [replace(series, points=tuple((at + shift, value) for at, value in series.points)) for series in all_series]


def _tagged(all_series: Sequence[Series]) -> Lines:
    return {tuple(sorted(series.tags)): dict(series.points) for series in all_series}


def _is_interpolated(leaf: tree.MetricQuery, all_series: Sequence[Series]) -> bool:
    return any(series.kind == "gauge" for series in all_series) and not leaf.has("as_count") and not leaf.has("as_rate")


def _moments(
    asked: Mapping[tree.MetricQuery, Sequence[Series]], expression: tree.Expression, start: int, span: Span
) -> list[int]:
    if not any(interpolation.fill_of(leaf) for leaf in asked) and not fills(expression):
        return []
    interval = max((rollup_s(leaf) for leaf in asked), default=0) or span.interval
    points: list[tuple[Line, int]] = [
        (dict(series.points), series.step) for all_series in asked.values() for series in all_series
    ]
    return interpolation.expected_times(points, start, span.end, interval)


def fills(expression: tree.Expression) -> bool:
    """Whether an expression contains a function that fills gaps."""
    return any(isinstance(node, tree.Function) and node.name in functions.FILLING for node in tree.walk(expression))


def compute(
    node: tree.Expression, values: Mapping[tree.MetricQuery, Lines], moments: Sequence[int], start: int
) -> Value:
    """Compute an expression from the lines of its queries. Gaps are filled at `moments`; `cumsum` begins at `start`."""
    match node:
        case tree.Number(value=value):
            return value
        case tree.MetricQuery():
            return values[tree.queries(node)[0]]
        case tree.Arithmetic(operator=operator, left=left, right=right):
            return combine(operator, compute(left, values, moments, start), compute(right, values, moments, start))
        case tree.Function(name=name, arguments=arguments):
            inner = [
                compute(argument, values, moments, start)
                for argument in arguments
                if not isinstance(argument, tree.Text)
            ]
            texts = [argument.value for argument in arguments if isinstance(argument, tree.Text)]
            if name in functions.FILLING and inner and inner[0] == {} and not grouped(arguments[0]):
                empty: Group = ()
                inner[0] = {empty: {}}
            if name == "cumsum" and inner and isinstance(inner[0], dict):
                inner[0] = {group: interpolation.crop(line, start, sys.maxsize) for group, line in inner[0].items()}
            return functions.apply(name, inner, texts, moments)
        case _:
            raise NotEvaluatedError("unexpected string in a formula")


def grouped(expression: tree.Expression) -> bool:
    """Whether the result of an expression has groups."""
    match expression:
        case tree.MetricQuery(by=by):
            return bool(by)
        case tree.Arithmetic(left=left, right=right):
            return grouped(left) or grouped(right)
        case tree.Function(name=name, arguments=arguments):
            return name not in functions.COUNTS and any(grouped(argument) for argument in arguments)
        case _:
            return False
