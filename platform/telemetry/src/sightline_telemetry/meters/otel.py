"""Mode `otel`: metrics of the OpenTelemetry SDK, exported over OTLP/HTTP."""

import os
import threading
import uuid
from collections.abc import Callable, Mapping
from typing import Any

from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import MetricExportResult, MetricsData, PeriodicExportingMetricReader

from sightline_telemetry.meters.zero_points import ZeroPoints
from sightline_telemetry.providers.otel import resource
from sightline_telemetry.settings import Settings
from sightline_telemetry.signals import DEFAULT_BOUNDS, Instrument

Emit = Callable[[float, Mapping[str, str]], None]


class _Exporter(OTLPMetricExporter):
    """Exports the metrics of the process that created it.

    The SDK restarts the export after a fork, so that each child would send its parent's totals again.
    """

    def __init__(self, endpoint: str) -> None:
        super().__init__(endpoint=endpoint, timeout=5)
        self._process = os.getpid()
        self._zero_points = ZeroPoints()

    def export(self, metrics_data: MetricsData, *args: Any, **options: Any) -> MetricExportResult:
        """Export the metrics, or nothing in a forked child."""
        if os.getpid() != self._process:
            return MetricExportResult.SUCCESS
        send = super().export
        return self._zero_points.export(metrics_data, lambda data: send(data, *args, **options))


class OtelMeter:
    """Creates an instrument of the SDK for each metric that is used.

    A forked child starts its own totals, as another instance of the service.
    """

    def __init__(self, settings: Settings, instance: str) -> None:
        self._settings = settings
        self._lock = threading.Lock()
        self._start(instance)

    def _start(self, instance: str) -> None:
        settings = self._settings
        exporter = _Exporter(settings.metrics_endpoint)
        reader = PeriodicExportingMetricReader(
            exporter, export_interval_millis=settings.metrics_interval_s * 1000, export_timeout_millis=5000
        )
        self._provider = MeterProvider([reader], resource=resource(settings, instance), shutdown_on_exit=False)
        self._meter = self._provider.get_meter("sightline_telemetry")
        self._emit: dict[str, Emit] = {}
        self._process = os.getpid()

    def emit(self, instrument: Instrument, value: float, attributes: Mapping[str, str]) -> None:
        """Record a value."""
        if os.getpid() != self._process or instrument.name not in self._emit:
            with self._lock:
                if os.getpid() != self._process:
                    self._start(str(uuid.uuid4()))
                if instrument.name not in self._emit:
                    self._emit[instrument.name] = self._create(instrument)
        self._emit[instrument.name](value, attributes)

    def _create(self, instrument: Instrument) -> Emit:
        named = (instrument.name, instrument.unit, instrument.description)
        if instrument.kind == "distribution":
            bounds = instrument.bounds or DEFAULT_BOUNDS
            return self._meter.create_histogram(*named, explicit_bucket_boundaries_advisory=bounds).record
        if instrument.kind == "gauge":
            return self._meter.create_gauge(*named).set
        return self._meter.create_counter(*named).add

    def flush(self, timeout_s: float) -> None:
        """Export the metrics now."""
        self._provider.force_flush(timeout_s * 1000)

    def shutdown(self, timeout_s: float) -> None:
        """Export the metrics and stop."""
        self._provider.shutdown(timeout_s * 1000)
