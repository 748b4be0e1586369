"""OTLP over gRPC, spoken by OpenTelemetry's own exporters."""

import socket
from pathlib import Path
from typing import Any

import grpc
import pytest
from opentelemetry import trace
from opentelemetry.exporter.otlp.proto.grpc.metric_exporter import OTLPMetricExporter
from opentelemetry.exporter.otlp.proto.grpc.trace_exporter import OTLPSpanExporter
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import PeriodicExportingMetricReader
from opentelemetry.sdk.resources import Resource
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import SimpleSpanProcessor

from sightline_core.errors import SightlineError
from sightline_local.store.writer import Writer
from tests.local.kit import Running, running, total
from tests.support.servers import ports
from tests.support.versions import is_older
from tests.support.waiting import DEADLINE_S

if is_older("opentelemetry-sdk", "1.46"):
    from opentelemetry._logs import LogRecord, SeverityNumber
    from opentelemetry.exporter.otlp.proto.grpc._log_exporter import OTLPLogExporter
    from opentelemetry.sdk._logs import LoggerProvider
    from opentelemetry.sdk._logs.export import SimpleLogRecordProcessor
else:
    from opentelemetry.exporter.otlp.proto.grpc.log_exporter import OTLPLogExporter
    from opentelemetry.logs import LogRecord, SeverityNumber
    from opentelemetry.sdk.logs import LoggerProvider
    from opentelemetry.sdk.logs.export import SimpleLogRecordProcessor


EXPORT = "/opentelemetry.proto.collector.trace.v1.TraceService/Export"


def build_warning(body: str) -> LogRecord:
    """Return a record of the current span."""
    return LogRecord(body=body, severity_number=SeverityNumber.WARN)


@pytest.mark.parametrize("compression", [grpc.Compression.NoCompression, grpc.Compression.Gzip])
def test_all_signals_of_the_sdk_arrive(backend: Running, compression: grpc.Compression) -> None:
    """Spans, metrics and logs are stored as those over HTTP, packed or not."""
    service = f"grpc-{compression.name.lower()}"
    resource = Resource.create({"service.name": service})
    to: Any = {"endpoint": backend.addresses["otlp_grpc"], "compression": compression}
    tracers, loggers = TracerProvider(resource=resource), LoggerProvider(resource=resource)
    tracers.add_span_processor(SimpleSpanProcessor(OTLPSpanExporter(**to)))
    loggers.add_log_record_processor(SimpleLogRecordProcessor(OTLPLogExporter(**to)))
    meters = MeterProvider([PeriodicExportingMetricReader(OTLPMetricExporter(**to))], resource=resource)
    with tracers.get_tracer("test").start_as_current_span("hello", kind=trace.SpanKind.SERVER):
        meters.get_meter("test").create_counter("greeted").add(2)
        loggers.get_logger("test").emit(build_warning("said hello"))
    for provider in (tracers, loggers, meters):
        provider.shutdown()
    assert backend.count("spans", f"service = '{service}'") == 1
    assert backend.count("logs", f"service = '{service}' AND message = 'said hello' AND trace_lo IS NOT NULL") == 1
    assert total(backend.store, f"sum:greeted{{service:{service}}}.as_count()") == 2


def call(backend: Running, body: bytes) -> grpc.StatusCode:
    """Send a request of bytes and return its status."""
    with grpc.insecure_channel(backend.addresses["otlp_grpc"].removeprefix("http://")) as channel:
        try:
            channel.unary_unary(EXPORT)(body, timeout=DEADLINE_S)
        except grpc.RpcError as error:
            return error.code()
    return grpc.StatusCode.OK


def test_errors_are_statuses_that_clients_understand(backend: Running, monkeypatch: pytest.MonkeyPatch) -> None:
    """Invalid data is not sent again, data for a full store is, and both are counted."""
    before = backend.counters["otlp.traces"]["rejected"]
    assert call(backend, b"\xff\xff") is grpc.StatusCode.INVALID_ARGUMENT
    assert backend.counters["otlp.traces"]["rejected"] == before + 1
    assert call(backend, ExportTraceServiceRequest().SerializeToString()) is grpc.StatusCode.OK
    assert call(backend, bytes(33 << 20)) is grpc.StatusCode.RESOURCE_EXHAUSTED
    monkeypatch.setattr(Writer, "offer_spans", lambda *_: False)
    assert call(backend, ExportTraceServiceRequest().SerializeToString()) is grpc.StatusCode.UNAVAILABLE


def test_a_port_in_use_is_an_error_only_if_it_was_asked_for(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch, caplog: pytest.LogCaptureFixture
) -> None:
    """Two backends whose other ports differ can run; a chosen port is that port or an error that names the option."""
    with socket.socket() as taken:
        taken.bind(("127.0.0.1", 0))
        taken.listen()
        port = taken.getsockname()[1]
        with pytest.raises(SightlineError) as caught, running(tmp_path / "a", otlp_grpc_port=port):
            pass
        assert "--otlp-grpc-port" in caught.value.help
        assert caught.value.why == "Address already in use"
        monkeypatch.setattr("sightline_local.server.OTLP_GRPC_PORT", port)
        (other,) = ports.free(1)
        with running(tmp_path / "b", otlp_port=other) as found:
            assert found.port("otlp_grpc") not in {port, 0}
            assert call(found, b"") is grpc.StatusCode.OK
            found.addresses["otlp_grpc"] = found.addresses["otlp"]
            assert call(found, b"") is grpc.StatusCode.UNAVAILABLE
    assert "OTLP over gRPC has its own port" in caplog.text
