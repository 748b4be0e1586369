"""Evaluates metric alerts: `avg(last_5m):sum:errors{*} by {service} > 5`, also with cumulative windows and changes.

As Datadog documents, there are two ways to compute a formula. With `as_count` in it, each query is summed over the
window, and the formula is applied to the sums. Otherwise it is applied to each point, and the results are aggregated.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import Any

from sightline_core.durations import format_duration
from sightline_datadog.evaluate import count_formulas, pointwise_formulas, windows
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.formula import refuse_functions
from sightline_datadog.evaluate.functions import refuse_unknown
from sightline_datadog.evaluate.interface import Group, MonitorResult, Sources
from sightline_datadog.evaluate.no_data import evaluate_no_data, no_data_delay_s
from sightline_datadog.evaluate.percentiles import compute_percentiles
from sightline_datadog.evaluate.pointwise_formulas import Span
from sightline_datadog.evaluate.series_arithmetic import aggregate_window, resolve_shifts
from sightline_datadog.evaluate.source import MetricSource
from sightline_datadog.evaluate.states import Evaluation
from sightline_datadog.evaluate.thresholds import Thresholds, evaluate_value, read_thresholds
from sightline_datadog.query import tree

INTERVAL_S = 10
MAX_EMPTY_BUCKETS = 3
"""The number of empty buckets that a full window may have. https://docs.datadoghq.com/monitors/types/metric/#data-window"""


@dataclass(frozen=True, slots=True)
class MetricWatch:
    """A parsed metric alert."""

    expression: tree.Expression
    window: windows.Window
    thresholds: Thresholds
    options: Mapping[str, Any]
    counts: bool
    grouped: bool

    def evaluate(self, sources: Sources, now: int) -> MonitorResult:
        """Evaluate each group that has a value.

        Raises:
            NotEvaluatedError: something in it is not supported.
        """
        start, end = windows.bounds(self.window, self.options, now)
        interval = pointwise_formulas.default_interval(self.window.length_s)
        span = Span(start, end, interval, now)
        values = _values(self, span, sources.metrics)
        evaluations = {group: evaluate_value(self.thresholds, value) for group, value in values.items()}
        if self.options.get("require_full_window") is True:
            evaluations = _where_full(self, span, sources.metrics, evaluations)
        reason = f"no data in the last {format_duration(end - start, several=True)}"
        no_data = evaluate_no_data(self.options, reason, _zero(self))
        delay_s = no_data_delay_s(self.options, 2 * self.window.length_s)
        if delay_s is not None:
            waiting = Evaluation(
                None, f"{reason}; NO DATA after {format_duration(delay_s, several=True)}", missing=True
            )
            recent = _values(self, Span(end - delay_s, end, interval, now), sources.metrics)
            if delay_s < end - start:
                evaluations = {
                    group: evaluation if group in recent else no_data for group, evaluation in evaluations.items()
                }
            else:
                evaluations = {**dict.fromkeys(recent, waiting), **evaluations}
        if self.grouped:
            return MonitorResult(evaluations, now, no_data)
        return MonitorResult({(): evaluations.get((), no_data)}, now, no_data)


def read_metric_alert(query: tree.MetricAlert, options: Mapping[str, Any]) -> MetricWatch:
    """Parse a metric alert.

    Raises:
        NotEvaluatedError: it is not supported.
    """
    window = windows.read_window(query)
    refuse_unknown(query.expression)
    expression = resolve_shifts(query.expression)
    if window.shift_s:
        before = resolve_shifts(query.expression, window.shift_s)
        change = tree.Arithmetic("-", expression, before)
        expression = change
        if window.percent:
            expression = tree.Arithmetic("*", tree.Arithmetic("/", change, before), tree.Number(100.0))
    counts = any(leaf.has("as_count") for leaf in tree.queries(expression))
    if counts:
        if window.aggregator != "sum":
            raise NotEvaluatedError(f"unsupported aggregator `{window.aggregator}` over counts; use `sum`")
        refuse_functions(expression)
    thresholds = read_thresholds(query.comparator, query.threshold, options)
    return MetricWatch(expression, window, thresholds, options, counts, pointwise_formulas.grouped(expression))


def _values(watch: MetricWatch, span: Span, source: MetricSource) -> dict[Group, float]:
    if watch.counts:
        return count_formulas.sums(watch.expression, span, source)
    if watch.window.aggregator == "percentile":
        return compute_percentiles(watch.expression, span, source)
    lines = pointwise_formulas.lines(watch.expression, span, source)
    values = {group: aggregate_window(watch.window.aggregator, line) for group, line in lines.items()}
    return {group: value for group, value in values.items() if value is not None}


def _zero(watch: MetricWatch) -> Any:
    # With `default_zero()`, a missing value means a missing group, which keeps its state.
    if not watch.counts or pointwise_formulas.fills(watch.expression):
        return None
    return lambda: evaluate_value(watch.thresholds, 0.0)


def _where_full(
    watch: MetricWatch, span: Span, source: MetricSource, evaluations: Mapping[Group, Evaluation]
) -> dict[Group, Evaluation]:
    lines = pointwise_formulas.lines(watch.expression, Span(span.start, span.end, INTERVAL_S, span.known), source)
    width = watch.window.bucket_s
    buckets = -(-(span.end - span.start) // width)
    result = {}
    for group, evaluation in evaluations.items():
        filled = {(moment - span.start) // width for moment in lines.get(group, {}) if moment < span.end}
        if (
            min(filled, default=0) > 0
            or buckets - len({bucket for bucket in filled if bucket >= 0}) > MAX_EMPTY_BUCKETS
        ):
            result[group] = Evaluation(
                None, "incomplete window (`require_full_window`); state unchanged", evaluation.values
            )
        else:
            result[group] = evaluation
    return result
