"""Store OTLP metrics: deltas are added, cumulative values are converted to deltas, gauges keep their last value.

The tags of a series are the service, environment and version of the resource and the attributes of the point, as with
DogStatsD. The last total of a cumulative series is stored by all resource attributes and the start time, so that
instances of a service are counted separately.
"""

import math
from itertools import pairwise
from typing import TYPE_CHECKING, Any

from opentelemetry.proto.metrics.v1 import metrics_pb2

from sightline_datadog.names import normalize_metric
from sightline_local.intake.agent_differences import AgentCounts
from sightline_local.intake.bodies import IntakeError
from sightline_local.intake.ids import MAX_TIME_NS
from sightline_local.intake.metric_tags import build_tags
from sightline_local.intake.otlp_common import (
    check_shared_text,
    read_attributes,
    read_host,
    read_identity,
    read_resource_tags,
)
from sightline_local.intake.otlp_points import (
    MAX_BUCKETS,
    Origin,
    build_key,
    format_quantile,
    format_tag,
    read_exponential,
    read_limits,
    read_number,
    read_points,
)
from sightline_local.store import Store
from sightline_local.store.bins import build_bins, summarise
from sightline_local.store.metric_buffer import floor_to_slice
from sightline_local.store.series import Kind

if TYPE_CHECKING:
    from opentelemetry.proto.collector.metrics.v1.metrics_service_pb2 import ExportMetricsServiceRequest


_CUMULATIVE = metrics_pb2.AGGREGATION_TEMPORALITY_CUMULATIVE
_NO_VALUE = metrics_pb2.DATA_POINT_FLAGS_NO_RECORDED_VALUE_MASK
_NO_SERIES = "too many series, or a metric without a valid name"


class MetricIntake:
    """Stores the points of one request. `stored` counts them, `refused` counts the rejected ones by reason."""

    def __init__(self, store: Store, agent: AgentCounts | None = None) -> None:
        self._agent = agent or AgentCounts(store.clock)
        self._store = store
        self.stored = 0
        self.refused: dict[str, int] = {}

    def take(self, request: ExportMetricsServiceRequest) -> None:
        """Store all points of the request."""
        check_shared_text(
            (group.resource, scope.scope, sum(1 for metric in scope.metrics for _ in read_points(metric)))
            for group in request.resource_metrics
            for scope in group.scope_metrics
        )
        for group in request.resource_metrics:
            try:
                resource = read_attributes(group.resource.attributes)
            except IntakeError as error:
                for scope in group.scope_metrics:
                    self._refuse(error.reason, sum(1 for metric in scope.metrics for _ in read_points(metric)))
                continue
            service, env, version = read_identity(resource)
            pairs = {"service": service, "env": env, "version": version}
            own = [f"{key}:{value}" for key, value in pairs.items() if value]
            added = [f"host:{read_host(resource)}", *read_resource_tags(resource)]
            instance = str(resource.get("service.instance.id", ""))
            for scope in group.scope_metrics:
                origin = repr((sorted(resource.items(), key=str), scope.scope.name, scope.scope.version))
                for metric in scope.metrics:
                    stored = self.stored
                    for position, point in enumerate(read_points(metric)):
                        try:
                            self._point(metric, point, own, added, origin, instance=instance, leading=not position)
                        except IntakeError as error:
                            self._refuse(error.reason)
                    if metric.unit and self.stored > stored:
                        self._store.units.record(normalize_metric(metric.name), metric.unit)

    def _point(
        self,
        metric: metrics_pb2.Metric,
        point: Any,
        own: list[str],
        added: list[str],
        sender: str,
        *,
        instance: str,
        leading: bool,
    ) -> None:
        if point.flags & _NO_VALUE:
            self.stored += 1  # a point without a value
            return
        if not 0 < point.time_unix_nano < MAX_TIME_NS:
            self._refuse("invalid timestamp")
            return
        details = read_attributes(point.attributes)
        sent = tuple(sorted({*own, *(f"{key}:{format_tag(value)}" for key, value in details.items())}))
        tags = build_tags([*added, *sent])
        origin = Origin(sender, sent, hash((metric.name, instance, *added, *sent)), leading)
        second = floor_to_slice(point.time_unix_nano // 1_000_000_000)
        match metric.WhichOneof("data"):
            case "sum":
                self._sum(metric, point, tags, second, origin)
            case "gauge":
                self._gauge(metric.name, point, tags, second)
            case "histogram":
                self._histogram(metric, point, tags, second, origin)
            case "exponential_histogram":
                self._exponential(metric, point, tags, second, origin)
            case _:
                self._summary(metric, point, tags, second, origin)

    def _sum(
        self,
        metric: metrics_pb2.Metric,
        point: metrics_pb2.NumberDataPoint,
        tags: tuple[str, ...],
        second: int,
        origin: Origin,
    ) -> None:
        data = metric.sum
        value = read_number(point)
        if not math.isfinite(value):
            self._refuse("infinite or NaN value")
        elif data.aggregation_temporality != _CUMULATIVE:
            series = self._series(metric.name, "count", tags)
            if series is not None:
                self._store.metrics.add(series, second, value)
                self._compare(metric, point, origin, value)
        elif not data.is_monotonic:
            self._gauge(metric.name, point, tags, second)  # a non-monotonic sum is a gauge
        else:
            series = self._series(metric.name, "count", tags)
            if series is not None:
                key = (build_key(origin, metric.name, "sum"), point.start_time_unix_nano)
                added = self._store.metrics.add_cumulative(key, point.time_unix_nano, value, (series, second))
                self._compare(metric, point, origin, added)

    def _gauge(self, name: str, point: metrics_pb2.NumberDataPoint, tags: tuple[str, ...], second: int) -> None:
        value = read_number(point)
        if not math.isfinite(value):
            self._refuse("infinite or NaN value")
            return
        series = self._series(name, "gauge", tags)
        if series is not None:
            self._store.metrics.set_gauge(series, second, value)

    def _histogram(
        self,
        metric: metrics_pb2.Metric,
        point: metrics_pb2.HistogramDataPoint,
        tags: tuple[str, ...],
        second: int,
        origin: Origin,
    ) -> None:
        # Without buckets, a histogram only has a count and a sum: that is one bucket for all values.
        bounds, counts = list(point.explicit_bounds), [float(count) for count in point.bucket_counts or [point.count]]
        if (
            len(counts) != len(bounds) + 1
            or len(counts) > MAX_BUCKETS
            or not math.isfinite(point.sum)
            or not all(map(math.isfinite, bounds))
            or any(low >= high for low, high in pairwise(bounds))
        ):
            self._refuse("invalid bounds or counts of a histogram")
            return
        series = self._series(metric.name, "distribution", tags)
        if series is None:
            return
        metrics, limits, added = self._store.metrics, read_limits(point), float(point.count)
        if metric.histogram.aggregation_temporality == _CUMULATIVE:
            key = (build_key(origin, metric.name, repr(bounds)), point.start_time_unix_nano)
            added = metrics.add_histogram(
                key, point.time_unix_nano, bounds, counts, point.sum, limits=limits, to=(series, second)
            )
        elif bins := build_bins(bounds, counts):
            metrics.add_bins(series, second, bins, summarise(bins, point.sum, limits))
        self._compare(metric, point, origin, added)

    def _exponential(
        self,
        metric: metrics_pb2.Metric,
        point: metrics_pb2.ExponentialHistogramDataPoint,
        tags: tuple[str, ...],
        second: int,
        origin: Origin,
    ) -> None:
        histogram = read_exponential(point)
        try:
            bins = histogram.bins() if histogram and math.isfinite(point.sum) else None
        except OverflowError:
            bins = None
        if histogram is None or bins is None:
            self._refuse("invalid scale or counts of an exponential histogram")
            return
        series = self._series(metric.name, "distribution", tags)
        if series is None:
            return
        metrics, limits, added = self._store.metrics, read_limits(point), float(point.count)
        if metric.exponential_histogram.aggregation_temporality == _CUMULATIVE:
            key = (build_key(origin, metric.name, "exponential"), point.start_time_unix_nano)
            added = metrics.add_exponential(
                key, point.time_unix_nano, histogram, point.sum, limits=limits, to=(series, second)
            )
        elif bins:
            metrics.add_bins(series, second, bins, summarise(bins, point.sum, limits))
        self._compare(metric, point, origin, added)

    def _summary(
        self,
        metric: metrics_pb2.Metric,
        point: metrics_pb2.SummaryDataPoint,
        tags: tuple[str, ...],
        second: int,
        origin: Origin,
    ) -> None:
        """Store a summary as Datadog does: `.count` and `.sum`, and `.quantile` by the tag `quantile`."""
        name = metric.name
        values = [
            ("quantile", f"quantile:{format_quantile(entry.quantile)}", entry.value) for entry in point.quantile_values
        ]
        if not math.isfinite(point.sum) or len(values) > MAX_BUCKETS:
            self._refuse("invalid sum or quantiles of a summary")
            return
        for suffix, total in (("count", float(point.count)), ("sum", point.sum)):
            series = self._store.index.intern(normalize_metric(f"{name}.{suffix}"), "count", tags)
            if series is None:
                self._refuse(_NO_SERIES)
                return
            key = (build_key(origin, name, suffix), point.start_time_unix_nano)
            added = self._store.metrics.add_cumulative(key, point.time_unix_nano, total, (series, second))
            if suffix == "count":
                self._compare(metric, point, origin, added)
        for suffix, tag, value in values:
            series = self._store.index.intern(normalize_metric(f"{name}.{suffix}"), "gauge", build_tags([*tags, tag]))
            if series is not None and math.isfinite(value):
                self._store.metrics.set_gauge(series, second, value)
        self.stored += 1

    def _compare(self, metric: metrics_pb2.Metric, point: Any, origin: Origin, added: float) -> None:
        self._agent.compare(metric, point, origin.agent_series, added, leading=origin.leading)

    def _series(self, name: str, kind: Kind, tags: tuple[str, ...]) -> int | None:
        stored = normalize_metric(name)
        series = self._store.index.intern(stored, kind, tags) if stored else None
        if series is None:
            self._refuse(_NO_SERIES)
        else:
            self.stored += 1
        return series

    def _refuse(self, reason: str, points: int = 1) -> None:
        self.refused[reason] = self.refused.get(reason, 0) + points
