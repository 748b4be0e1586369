"""Tests without requests, after one that has left OpenTelemetry's gauges behind. Their order matters."""

import itertools
from pathlib import Path

import pytest
from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.instrumentation.flask import FlaskInstrumentor
from opentelemetry.metrics import Observation
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import PeriodicExportingMetricReader
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from plain_app import app

from sightline_testing import FixtureError

PAGE = "billing-availability-page-fast"
QUEUE_MONITOR = """---
kind: monitor
key: long-queue
name: The queue is long
type: query alert
query: avg(last_5m):avg:billing.queue{env:${env}} > 50
message: Add workers. @slack-billing
options: {thresholds: {critical: 50}, require_full_window: false}
"""
with Path("monitors.yaml").open("a") as monitors:
    monitors.write(QUEUE_MONITOR)

tracers = TracerProvider()
tracers.add_span_processor(SimpleSpanProcessor(OTLPSpanExporter()))
meters = MeterProvider([PeriodicExportingMetricReader(OTLPMetricExporter(), 600_000)])
FlaskInstrumentor().instrument_app(app, tracer_provider=tracers, meter_provider=meters)
queue = meters.get_meter("billing").create_up_down_counter("billing.queue")
memory = itertools.count()
meters.get_meter("billing").create_observable_gauge("process.memory", [lambda _: [Observation(next(memory))]])


def test_with_a_request(sightline):
    app.test_client().post("/pay").close()
    queue.add(5)
    assert not sightline.alerts(after="5m")


@pytest.mark.parametrize("has_baseline", [False, True])
def test_without_requests_no_monitor_is_quiet(sightline, has_baseline):
    if has_baseline:
        sightline.baseline()
    alerts = sightline.alerts(after="5m")
    with pytest.raises(FixtureError, match="has sent no telemetry"):
        assert PAGE not in alerts
    with pytest.raises(FixtureError, match="has sent no telemetry"):
        assert not alerts
    assert "long-queue" not in alerts, "its gauge has a value"


def test_cleared_requests_do_not_count(sightline):
    app.test_client().post("/pay").close()
    sightline.clear()
    with pytest.raises(FixtureError, match="has sent no telemetry"):
        assert PAGE not in sightline.alerts(after="5m", requests=20)


def test_silence_after_a_baseline_is_an_answer(sightline):
    app.test_client().post("/pay").close()
    sightline.baseline()
    assert PAGE not in sightline.alerts(after="5m")


def test_a_change_of_a_monitored_gauge_is_telemetry(sightline):
    queue.add(100)
    assert sightline.alerts(after="5m") == {"long-queue"}
