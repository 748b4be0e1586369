import logging
import os
from importlib.util import find_spec
from unittest import mock

import pytest
import responses
from common_cases import *  # noqa: F403 - its tests and fixtures
from opentelemetry import context, trace
from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.instrumentation.flask import FlaskInstrumentor
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import PeriodicExportingMetricReader
from opentelemetry.sdk.resources import Resource
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor, SimpleSpanProcessor
from plain_app import app

from sightline_testing import FixtureError

if find_spec("opentelemetry.sdk.logs"):
    from opentelemetry.exporter.otlp.proto.http.log_exporter import OTLPLogExporter
    from opentelemetry.instrumentation.logging.handler import LoggingHandler
    from opentelemetry.sdk.logs import LoggerProvider
    from opentelemetry.sdk.logs.export import BatchLogRecordProcessor
else:  # before 1.46
    from opentelemetry.exporter.otlp.proto.http._log_exporter import OTLPLogExporter
    from opentelemetry.sdk._logs import LoggerProvider, LoggingHandler
    from opentelemetry.sdk._logs.export import BatchLogRecordProcessor

REAL_URL = os.environ["REAL_URL"]
NEVER_MS = 600_000
os.environ["OTEL_EXPORTER_OTLP_LOGS_ENDPOINT"] = f"{REAL_URL}/v1/logs"

provider = TracerProvider(resource=Resource({"service.name": "billing"}))
provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter(), schedule_delay_millis=NEVER_MS))
trace.set_tracer_provider(provider)
FlaskInstrumentor().instrument_app(app)
meters = MeterProvider([PeriodicExportingMetricReader(OTLPMetricExporter(f"{REAL_URL}/v1/metrics"), NEVER_MS)])
orders = meters.get_meter("billing").create_counter("orders.placed")


@pytest.fixture
def start_span():
    return lambda name: context.attach(trace.set_span_in_context(trace.get_tracer("test").start_span(name)))


@pytest.mark.parametrize("count", [3, 2])
def test_a_cumulative_counter_has_the_total_of_the_test(sightline, count):
    orders.add(count)
    assert sightline.metric("sum:orders.placed{env:prod}") == count


@pytest.mark.parametrize("protocol", ["http", "grpc"])
def test_an_exporter_with_its_own_address_that_sends_at_once(sightline, protocol):
    module = pytest.importorskip(f"opentelemetry.exporter.otlp.proto.{protocol}.trace_exporter")
    own = TracerProvider()
    own.add_span_processor(SimpleSpanProcessor(module.OTLPSpanExporter(REAL_URL)))
    own.get_tracer("test").start_span("own").end()
    assert sightline.spans("env:prod resource_name:own")


def test_a_mock_of_requests_does_not_see_the_export(sightline):
    with responses.RequestsMock() as mocked:
        provider.get_tracer("test").start_span("own").end()
        assert sightline.spans("resource_name:own")
        assert not mocked.calls


def test_a_failed_export_is_a_gap(sightline):
    provider.get_tracer("test").start_span("lost").end()
    with mock.patch("_socket.socket", side_effect=RuntimeError), pytest.raises(FixtureError, match="has failed"):
        sightline.spans(timeout=0)


def test_a_disabled_sdk_is_a_gap(sightline, monkeypatch):
    monkeypatch.setenv("OTEL_SDK_DISABLED", "true")
    with pytest.raises(FixtureError, match="OTEL_SDK_DISABLED"):
        sightline.spans(timeout=0)


def test_a_resource_is_not_changed():
    assert not TracerProvider(resource=Resource.get_empty()).resource.attributes


def test_an_address_that_a_module_has_set_is_undone():
    assert "OTEL_EXPORTER_OTLP_LOGS_ENDPOINT" not in os.environ


def test_a_record_that_goes_out_by_otlp_counts_once(sightline):
    logs = LoggerProvider()
    exporter = OTLPLogExporter(f"{REAL_URL}/v1/logs")
    logs.add_log_record_processor(BatchLogRecordProcessor(exporter, schedule_delay_millis=NEVER_MS))
    logger = logging.getLogger("exported")
    logger.handlers = [logging.StreamHandler(), LoggingHandler(logger_provider=logs)]
    logger.error("once")
    assert [log.message for log in sightline.logs()] == ["once"]


def test_a_record_that_only_goes_out_by_otlp_arrives(sightline):
    logs = LoggerProvider(Resource({"service.name": "exporting"}))
    exporter = OTLPLogExporter(f"{REAL_URL}/v1/logs")
    logs.add_log_record_processor(BatchLogRecordProcessor(exporter, schedule_delay_millis=NEVER_MS))
    logger = logging.getLogger("only-exported")
    logger.handlers = [LoggingHandler(logger_provider=logs)]
    logger.error("sent")
    assert [log.message for log in sightline.logs("service:exporting")] == ["sent"]


def test_a_mocked_log_exporter_is_a_gap(sightline):
    with mock.patch.object(OTLPLogExporter, "export"), pytest.raises(FixtureError, match="export"):
        sightline.logs(timeout=0)
