"""Each way in which a suite disconnects a signal raises, and a healthy service is quiet. The order matters."""

import asyncio
import logging
import socket
import sys
from contextlib import contextmanager
from types import SimpleNamespace
from unittest import mock

import pytest
import structlog.testing
from datadog import DogStatsd
from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics.export import InMemoryMetricReader, PeriodicExportingMetricReader
from opentelemetry.sdk.trace import TracerProvider, sampling
from opentelemetry.sdk.trace.export import SimpleSpanProcessor
from opentelemetry.sdk.trace.export.in_memory_span_exporter import InMemorySpanExporter
from opentelemetry.trace import StatusCode

from sightline_testing import FixtureError

STATEMENTS = {
    "spans": [
        lambda sightline: not sightline.spans("status:error", timeout=0),
        lambda sightline: not sightline.metric("sum:trace.flask.request.errors{*}"),
        lambda sightline: "billing-availability-page-fast" not in sightline.alerts(after="1m", requests=1),
    ],
    "metrics": [
        lambda sightline: sightline.metric("sum:billing.declined{*}") is None,
        lambda sightline: "declined" not in sightline.alerts(after="1m", requests=1),
    ],
    "logs": [
        lambda sightline: not sightline.logs("status:error", timeout=0),
        lambda sightline: not sightline.alerts(after="1m", requests=1, select="error-logs"),
    ],
}


def check(sightline, *, missing=()):
    for signal, statements in STATEMENTS.items():
        for statement in statements:
            if signal in missing:
                with pytest.raises(FixtureError, match=f"the signal `{signal}` is not connected"):
                    statement(sightline)
            else:
                assert statement(sightline)


@contextmanager
def create_tracer(exporter, **options):
    provider = TracerProvider(**options)
    provider.add_span_processor(SimpleSpanProcessor(exporter))
    yield provider.get_tracer("billing")
    provider.shutdown()


@pytest.fixture
def app(request):
    with create_tracer(OTLPSpanExporter()) as tracer:
        parts = SimpleNamespace(tracer=tracer, statsd=DogStatsd(namespace="billing"))
        parts.log = logging.getLogger(request.node.name)
        yield parts
    vars(parts).clear()


def serve(app):
    app.tracer.start_span("pay").end()


def test_a_package_that_is_only_imported_is_no_client(sightline):
    logging.getLogger("billing").warning("one line")
    check(sightline, missing={"spans", "metrics"})


def test_a_sampler_that_drops_everything(sightline):
    logging.getLogger("billing").warning("one line")
    with create_tracer(OTLPSpanExporter(), sampler=sampling.ALWAYS_OFF):
        check(sightline, missing={"spans", "metrics"})


def test_a_meter_that_has_counted_nothing_is_connected(sightline):
    logging.getLogger("billing").warning("one line")
    provider = MeterProvider([PeriodicExportingMetricReader(OTLPMetricExporter())])
    provider.get_meter("billing").create_counter("billing.declined")
    check(sightline, missing={"spans"})
    provider.shutdown()


def test_a_healthy_service_without_metrics_and_logs_is_quiet(sightline, app):
    serve(app)
    with mock.patch.object(app.statsd, "increment", wraps=app.statsd.increment):
        check(sightline)


@pytest.mark.usefixtures("app")
def test_probes_leave_no_data(sightline):
    for _ in range(2):
        assert not sightline.spans(timeout=0)
        assert sightline.metric("sum:billing.declined{*}") is None
    with pytest.raises(FixtureError, match="has sent no telemetry"):
        sightline.alerts()


def test_a_working_tracer_that_no_request_uses(sightline, app):
    app.log.warning("declined")
    check(sightline, missing={"spans"})


def test_a_mocked_counter_that_has_counted_before(sightline, app):
    serve(app)
    provider = MeterProvider([PeriodicExportingMetricReader(OTLPMetricExporter())])
    app.declined = provider.get_meter("billing").create_counter("billing.declined")
    app.declined.add(1)
    sightline.clear()
    serve(app)
    with mock.patch.object(app, "declined"):
        check(sightline, missing={"metrics"})
    provider.shutdown()


def test_spans_in_memory_beside_a_connected_provider(sightline, app):
    serve(app)
    with create_tracer(InMemorySpanExporter()) as app.tracer:
        serve(app)
    check(sightline, missing={"spans"})


@pytest.mark.parametrize(
    ("exporter", "signal"), [(OTLPSpanExporter, "spans"), (OTLPMetricExporter, "metrics")], ids=["spans", "metrics"]
)
def test_an_exporter_that_is_mocked_after_the_first_request(sightline, app, exporter, signal):
    serve(app)
    with mock.patch.object(exporter, "export"):
        serve(app)
    check(sightline, missing={signal})


@pytest.mark.parametrize(("status", "missing"), [(StatusCode.ERROR, {"spans"}), (StatusCode.UNSET, ())])
def test_a_filter_may_drop_any_span_but_a_failed_one(sightline, app, status, missing):
    class Filter(OTLPSpanExporter):
        def export(self, spans):
            return super().export([span for span in spans if span.name == "pay"])

    with create_tracer(Filter()) as app.tracer:
        serve(app)
        with app.tracer.start_as_current_span("health") as span:
            span.set_status(status)
        check(sightline, missing=missing)


def test_a_counter_in_memory_beside_a_connected_client(sightline, app):
    serve(app)
    app.statsd.increment("paid")
    provider = MeterProvider([InMemoryMetricReader()])
    provider.get_meter("billing").create_counter("billing.declined").add(1)
    check(sightline, missing={"metrics"})
    provider.shutdown()


@pytest.mark.parametrize("has_ended", [False, True])
@pytest.mark.parametrize("name", ["socket", "increment", "_report"])
def test_a_mock_in_dogstatsd(sightline, app, name, has_ended):
    serve(app)
    with pytest.MonkeyPatch.context() as monkeypatch:
        monkeypatch.setattr(app.statsd, name, mock.Mock())
        app.statsd.increment("declined")
        if has_ended:
            monkeypatch.undo()
        check(sightline, missing={"metrics"})


@pytest.mark.parametrize(("name", "signal"), [("statsd", "metrics"), ("tracer", "spans"), ("log", "logs")])
def test_a_mock_in_place_of_a_client(sightline, app, name, signal):
    serve(app)
    with mock.patch.object(app, name):
        check(sightline, missing={signal})
    check(sightline, missing={signal})


@pytest.mark.parametrize(
    "settings", [{"disabled": True}, {"level": 100}, {"handlers": [logging.NullHandler()], "propagate": False}]
)
def test_a_silenced_logger(sightline, app, settings):
    serve(app)
    vars(app.log).update(settings)
    app.log.error("declined")
    check(sightline, missing={"logs"})


def test_logging_that_is_switched_off(sightline, app):
    serve(app)
    with structlog.testing.capture_logs():
        check(sightline, missing={"logs"})
    logging.disable()
    check(sightline, missing={"logs"})
    logging.disable(logging.NOTSET)


@pytest.mark.usefixtures("app")
def test_the_clients_of_pytest_say_nothing_about_a_program(sightline):
    sightline.start([sys.executable, "-c", "print('started')"], listens=False).wait()
    check(sightline, missing={"spans", "metrics"})


def test_an_env_that_no_monitor_reads_is_not_quiet(sightline, app):
    app.statsd.constant_tags = ["env:staging"]
    app.statsd.increment("declined")
    with pytest.raises(FixtureError, match="it has env:staging, but the monitors read env:prod"):
        assert "declined" not in sightline.alerts(requests=1)


def test_blocked_sockets_lose_nothing(sightline, app, monkeypatch):
    monkeypatch.setattr(socket, "socket", mock.Mock(side_effect=RuntimeError))
    serve(app)
    app.statsd.increment("declined")
    assert (len(sightline.spans()), sightline.metric("sum:billing.declined{*}")) == (1, 1)


def test_a_read_that_blocks_the_event_loop_says_so(sightline, app):
    async def serve_later():
        await asyncio.sleep(0.01)
        serve(app)

    async def read():
        task = asyncio.create_task(serve_later())
        assert "event loop" in repr(sightline.spans())
        with pytest.raises(FixtureError, match=r"asyncio\.to_thread"):
            sightline.spans(timeout=0.1)
        assert await asyncio.to_thread(sightline.spans, timeout=30)
        await task

    asyncio.run(read())


def test_ddtrace_is_probed_once_it_is_in_use(sightline):
    from ddtrace import patch
    from ddtrace.trace import TraceFilter, tracer

    class Discard(TraceFilter):
        def process_trace(self, _trace):
            return None

    with pytest.raises(FixtureError, match="uses no client"):
        sightline.spans(timeout=0)
    patch(sqlite3=True)
    assert not sightline.spans(timeout=0)
    assert not sightline.spans(timeout=0)
    tracer.configure(trace_processors=[Discard()])
    with pytest.raises(FixtureError, match="ddtrace's tracer"):
        sightline.spans(timeout=0)


def test_a_shared_program_sends_a_metric(sightline, sightline_session):
    code = "import datadog, os, socket; datadog.statsd.increment('started')\n"
    code += "server = socket.create_server(('127.0.0.1', int(os.environ['PORT']))); __import__('signal').pause()"
    sightline_session.start([sys.executable, "-c", code])
    assert sightline.metric("sum:started{*}") == 1


def test_that_program_stays_connected_but_another_is_not(sightline):
    assert sightline.metric("sum:billing.declined{*}") is None
    sightline.start(["true"], listens=False)
    with pytest.raises(FixtureError, match="cannot be probed"):
        sightline.metric("sum:billing.declined{*}")
