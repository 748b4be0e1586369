"""Sends a zero ahead of each new cumulative series.

Datadog's Agent and Prometheus' `rate()` count the differences between points, so a series' first value would be lost.
"""

from collections.abc import Callable, Hashable
from dataclasses import replace
from typing import Any

from opentelemetry.sdk.metrics.export import (
    AggregationTemporality,
    Histogram,
    HistogramDataPoint,
    Metric,
    MetricExportResult,
    MetricsData,
    Sum,
)

_MILLISECOND_NS = 10**6  # Prometheus refuses two values within one
_MAX_AGE_NS = 60 * 10**9  # and old values, as after an outage


class ZeroPoints:
    """Remembers the series whose zero was accepted, with its time, which is their start time."""

    def __init__(self) -> None:
        self._starts: dict[Hashable, int] = {}

    def export(self, data: MetricsData, send: Callable[[MetricsData], MetricExportResult]) -> MetricExportResult:
        """Send the zeros of new series, and once they are accepted, the data.

        These are two requests, so that a zero that is sent again never follows a value.
        """
        new: dict[Hashable, int] = {}

        def find_zeros(metric: Metric) -> list[Any]:
            zeros = []
            for point in metric.data.data_points if _is_cumulative(metric) else ():
                if (key := _identify(metric, point)) not in self._starts:
                    new[key] = max(point.start_time_unix_nano, point.time_unix_nano - _MAX_AGE_NS) - _MILLISECOND_NS
                    zeros.append(_build_zero(point, new[key]))
            return zeros

        zeros = _replace_points(data, find_zeros)
        if new and send(zeros) is not MetricExportResult.SUCCESS:
            return MetricExportResult.FAILURE
        self._starts.update(new)
        return send(_replace_points(data, self._start_at_zero))

    def _start_at_zero(self, metric: Metric) -> list[Any]:
        points: list[Any] = list(metric.data.data_points)
        if not _is_cumulative(metric):
            return points
        return [replace(point, start_time_unix_nano=self._starts[_identify(metric, point)]) for point in points]


def _is_cumulative(metric: Metric) -> bool:
    data = metric.data
    return isinstance(data, Sum | Histogram) and data.aggregation_temporality == AggregationTemporality.CUMULATIVE


def _identify(metric: Metric, point: Any) -> Hashable:
    return metric.name, frozenset(point.attributes.items())


def _build_zero(point: Any, at_ns: int) -> Any:
    values: dict[str, Any] = {"value": 0}
    if isinstance(point, HistogramDataPoint):
        values = {"count": 0, "sum": 0, "bucket_counts": [0] * len(point.bucket_counts), "min": None, "max": None}
    return replace(point, start_time_unix_nano=at_ns, time_unix_nano=at_ns, exemplars=[], **values)


def _replace_points(data: MetricsData, choose: Callable[[Metric], list[Any]]) -> MetricsData:
    """Return the data with the points chosen for each metric, and without the metrics that have none."""
    resources = []
    for resource in data.resource_metrics:
        scopes = []
        for scope in resource.scope_metrics:
            metrics = [
                replace(metric, data=replace(metric.data, data_points=points))  # type: ignore[arg-type]  # of its own kind
                for metric in scope.metrics
                if (points := choose(metric))
            ]
            scopes.append(replace(scope, metrics=metrics))
        resources.append(replace(resource, scope_metrics=scopes))
    return MetricsData(resources)
