"""Finds the OTLP metrics that Datadog's Agent would count differently from this backend.

The rules are those of its package `opentelemetry-mapping-go/otlp/metrics` v0.86.0 with the default settings, for one
Agent that started with this backend.
"""

import logging
import math
import threading
from collections import OrderedDict
from collections.abc import Callable
from typing import Any

from opentelemetry.proto.metrics.v1 import metrics_pb2

from sightline_local.intake.otlp_points import read_number
from sightline_local.store.series import MAX_SERIES

_EXPIRY_S = 3600  # `delta_ttl`
_USE_DELTA = "OTEL_EXPORTER_OTLP_METRICS_TEMPORALITY_PREFERENCE=delta"
_LOG = logging.getLogger(__name__)


class AgentCounts:
    """Counts points as the Agent does, and keeps the differences. Thread-safe."""

    def __init__(self, clock: Callable[[], float]) -> None:
        self._clock = clock
        self._started_ns = clock() * 1e9
        self._lock = threading.Lock()
        self._last: OrderedDict[int, tuple[int, int, float, float]] = OrderedDict()
        self._differences: dict[str, float] = {}

    def differences(self) -> dict[str, float]:
        """Return by metric how much more the Agent would have counted; negative if less."""
        with self._lock:
            return dict(sorted(self._differences.items()))

    def compare(self, metric: metrics_pb2.Metric, point: Any, series: int, stored: float, *, leading: bool) -> None:
        """Compare what was `stored` of a point. `leading`: it is the first of its metric in the request."""
        with self._lock:
            counted = self._count(metric, point, series, leading=leading)
            if not math.isclose(counted, stored):
                if metric.name not in self._differences:
                    _LOG.warning(
                        "Datadog's Agent would miscount %r; send it with delta temporality, by %s",
                        metric.name,
                        _USE_DELTA,
                    )
                self._differences[metric.name] = self._differences.get(metric.name, 0.0) + counted - stored

    def _count(self, metric: metrics_pb2.Metric, point: Any, series: int, *, leading: bool) -> float:
        kind = str(metric.WhichOneof("data"))
        value = read_number(point) if kind == "sum" else float(point.count)
        if kind != "summary":
            temporality = getattr(metric, kind).aggregation_temporality
            if temporality == metrics_pb2.AGGREGATION_TEMPORALITY_DELTA:
                return value
            if temporality != metrics_pb2.AGGREGATION_TEMPORALITY_CUMULATIVE or kind == "exponential_histogram":
                return 0.0
        start_ns, at_ns, now = point.start_time_unix_nano, point.time_unix_nano, self._clock()
        last_start_ns, last_ns, last, expires = self._last.get(series, (0, 0, 0.0, -math.inf))
        known = now < expires
        if known and at_ns <= last_ns:
            return 0.0
        self._last[series] = (start_ns, at_ns, value, now + _EXPIRY_S)
        self._last.move_to_end(series)
        if len(self._last) > MAX_SERIES:
            self._last.popitem(last=False)
        if start_ns == at_ns:
            return 0.0
        if known and start_ns in {0, last_start_ns} and value >= last:
            return value - last
        return value if kind != "histogram" and leading and start_ns > self._started_ns else 0.0
