"""Read the points of OTLP metrics."""

import hashlib
import math
from collections.abc import Iterator
from typing import TYPE_CHECKING, Any, NamedTuple

from sightline_local.store.bins import Limits
from sightline_local.store.exponential_histograms import SCALES, Exponential

if TYPE_CHECKING:
    from opentelemetry.proto.collector.metrics.v1.metrics_service_pb2 import ExportMetricsServiceRequest
    from opentelemetry.proto.metrics.v1 import metrics_pb2


MAX_BUCKETS = 2000


class Origin(NamedTuple):
    """What identifies a series of a sender: its resource and scope, and the tags before they are normalised.

    `agent_series` is what the Agent tells series apart by; `leading` marks the first point of a metric.
    """

    sender: str
    tags: tuple[str, ...]
    agent_series: int
    leading: bool


def count_points(request: ExportMetricsServiceRequest) -> int:
    """Return the number of points in a request."""
    return sum(
        1
        for group in request.resource_metrics
        for scope in group.scope_metrics
        for metric in scope.metrics
        for _ in read_points(metric)
    )


def read_points(metric: metrics_pb2.Metric) -> Iterator[Any]:
    """Yield the points of a metric of any type."""
    kind = metric.WhichOneof("data")
    if kind is not None:
        yield from getattr(metric, kind).data_points


def read_number(point: metrics_pb2.NumberDataPoint) -> float:
    """Return the value of a point."""
    return float(point.as_int) if point.WhichOneof("value") == "as_int" else point.as_double


def format_tag(value: Any) -> str:
    """Return an attribute's value as that of a tag."""
    return str(value).lower() if isinstance(value, bool) else str(value)


def build_key(origin: Origin, name: str, kind: str) -> str:
    """Return the key by which the last total of a cumulative series is stored."""
    return hashlib.blake2b(repr((origin.sender, name, kind, origin.tags)).encode(), digest_size=16).hexdigest()


def read_limits(point: metrics_pb2.HistogramDataPoint | metrics_pb2.ExponentialHistogramDataPoint) -> Limits:
    """Return the smallest and the largest value, as far as the sender tells them."""
    low = point.min if point.HasField("min") and math.isfinite(point.min) else -math.inf
    return low, point.max if point.HasField("max") and math.isfinite(point.max) else math.inf


def read_exponential(point: metrics_pb2.ExponentialHistogramDataPoint) -> Exponential | None:
    """Return an exponential histogram; None if its scale or size is invalid."""
    sides = (point.positive, point.negative)
    if point.scale not in SCALES or any(len(side.bucket_counts) > MAX_BUCKETS for side in sides):
        return None
    positive, negative = (
        {index: float(count) for index, count in enumerate(side.bucket_counts, side.offset) if count} for side in sides
    )
    return Exponential(point.scale, float(point.zero_count), positive, negative)


def format_quantile(value: float) -> str:
    """Return the value of the tag `quantile`."""
    return "0" if not value else repr(value)
