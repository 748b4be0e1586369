import logging
import socket
import time
from datetime import timedelta

import pytest
from ddtrace.trace import tracer
from opentelemetry.exporter.otlp.proto.http.metric_exporter import OTLPMetricExporter
from opentelemetry.sdk.metrics import MeterProvider
from opentelemetry.sdk.metrics._internal import instrument as metric_instruments
from opentelemetry.sdk.metrics._internal import metric_reader_storage as metric_storage
from opentelemetry.sdk.metrics.export import PeriodicExportingMetricReader
from traffic import serve, serve_ten, statsd

from sightline_testing import FixtureError

RATE = "120/m"
UNSUPPORTED = ["anomaly*", "browser-errors", "*.computed*"]
meters = MeterProvider([PeriodicExportingMetricReader(OTLPMetricExporter())])
refunds = meters.get_meter("checkout").create_counter("checkout.refunds")


def break_after_baseline(sightline, after):
    serve_ten(broken=False)
    sightline.baseline(rate=RATE)
    serve_ten(broken=True)
    return sightline.alerts(after=after, rate=RATE)


def test_healthy_traffic_alerts_nobody(sightline):
    serve_ten(broken=False)
    assert not sightline.alerts(rate=RATE, ignore=UNSUPPORTED)


def test_windows_groups_and_delays_of_a_new_service(sightline):
    serve_ten(broken=True)
    alerts = sightline.alerts(after="12m", rate=RATE, ignore=UNSUPPORTED)
    assert "10 requests, repeated at 120/m; before it: no traffic" in alerts.assumption
    assert {key: alerts[key].after_s // 60 for key in alerts} == {
        "errors": 2,
        "error-ratio-full-window": 5,
        "queue-full-window": 3,
        "queue-by-host": 6,
        "declined-by-provider": 3,
        "latency-delayed": 3,
        "timeouts-in-logs": 3,
        "failed-spans": 3,
        "provider-down": 1,
        "errors-and-queue": 3,
        "burn": 1,
        "uptime-budget": 7,
        "long-queue": 10,
    }
    assert alerts["declined-by-provider"].groups == alerts["provider-down"].groups == ["provider:acme"]
    assert alerts["errors-and-queue"].reason == "errors is ALERT, queue-full-window is ALERT"
    assert alerts["failed-spans"].groups == ["@provider:acme"]


def test_the_rate_and_the_number_of_requests_decide_a_count(sightline):
    serve_ten(broken=True)
    assert "errors" in sightline.alerts(rate="101/m")
    assert "errors" not in sightline.alerts(rate="99/m")
    assert "errors" in sightline.alerts(rate="11/m", requests=1)


def test_a_healthy_past_delays_a_burn_rate(sightline):
    # Half of the requests fail, so 14.4 % of an hour's have failed after 17.3 minutes.
    alerts = break_after_baseline(sightline, "20m")
    assert alerts["burn"].after_s == 18 * 60
    assert "burn" not in sightline.alerts(after="17m", rate=RATE)
    assert "before it: the telemetry of 10 requests" in alerts.assumption


def test_a_baseline_has_old_groups_a_last_week_and_data_that_can_stop(sightline):
    alerts = break_after_baseline(sightline, "15m")
    expected = {"queue-by-host": 1, "queue-since-last-week": 2, "heartbeat-missing": 2, "paid-too-few": 2}
    assert {key: alerts[key].after_s // 60 for key in expected} == expected
    assert alerts["heartbeat-missing"].state == "NO DATA"


def test_an_alert_that_has_recovered_has_still_alerted(sightline):
    alerts = break_after_baseline(sightline, "15m")
    assert "jump-of-queue" in alerts
    assert alerts["jump-of-queue"].state == "OK"


def test_the_empty_past_of_a_new_service_is_no_alert(sightline):
    serve_ten(broken=False)
    assert "few-requests" not in sightline.alerts(rate=RATE)


def test_an_slo_of_monitors_has_the_past_of_the_baseline(sightline):
    # Half of the budget is 21.6 minutes, and the monitor alerts after one.
    assert break_after_baseline(sightline, "30m")["uptime-budget"].after_s == 23 * 60


def test_a_count_at_its_threshold(sightline):
    for number in range(14):
        serve("acme", broken=number < 7)
    alerts = sightline.alerts(rate="200/m")
    assert (alerts["any-error"].after_s, alerts["busy"].after_s) == (60, 300)
    assert "any-error" not in sightline.alerts(rate="198/m")
    with pytest.raises(FixtureError, match=r"99\.5 on average, so some hold 100"):
        assert "any-error" not in sightline.alerts(rate="199/m")


def test_silence_with_a_gauge_that_stays(sightline):
    serve_ten(broken=False)
    sightline.baseline(rate=RATE)
    statsd.gauge("checkout.queue", 5)
    assert "few-requests" in sightline.alerts()


def test_a_gauge_alone_is_telemetry_also_with_its_earlier_value(sightline):
    statsd.gauge("checkout.queue", 5)
    sightline.clear()
    statsd.gauge("checkout.queue", 5)
    assert "errors" not in sightline.alerts()


def test_silence_and_recovery(sightline):
    serve_ten(broken=True)
    sightline.baseline(rate=RATE)
    assert "few-requests" in sightline.alerts()
    serve_ten(broken=True)
    assert sightline.alerts(rate=RATE)["errors"].after_s == 0
    sightline.clear()
    serve_ten(broken=False)
    assert "errors" not in sightline.alerts(rate=RATE)


@pytest.mark.parametrize(
    ("key", "reason"),
    [
        ("anomaly", "anomalies"),
        ("anomaly-or-errors", "NOT EVALUATED"),
        ("browser-errors", "`rum` are not supported"),
        ("datadog_monitor.computed_query", "unknown or sensitive values: query"),
        ("datadog_monitor_json.computed", "unknown until apply"),
        ("staging-only", "it is for env:staging, but the tests have env:prod"),
        ("europe", "it is for env:prod-eu"),
        ("not-production", "it is for another env"),
        ("draft", "notifies nobody"),
        ("erors", "did you mean `errors`"),
    ],
)
def test_what_cannot_be_evaluated_is_never_quiet(sightline, key, reason):
    serve_ten(broken=False)
    with pytest.raises(FixtureError, match=reason):
        assert key not in sightline.alerts()


@pytest.mark.parametrize("ask", [bool, list, len, lambda alerts: alerts == set(), lambda alerts: alerts != []])
def test_a_list_of_alerts_needs_all_monitors(sightline, ask):
    serve_ten(broken=False)
    with pytest.raises(FixtureError, match=r"anomaly.*(.|\n)*ignore"):
        ask(sightline.alerts(after="1m"))


def test_select_and_ignore(sightline):
    serve_ten(broken=True)
    assert sightline.alerts(rate=RATE, select="*errors", ignore=UNSUPPORTED) == {"errors"}
    with pytest.raises(FixtureError, match="unknown monitor `eror"):
        bool(sightline.alerts(select="eror*"))
    with pytest.raises(FixtureError, match="no monitor is selected"):
        bool(sightline.alerts(select="staging-only"))


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({"after": "30s"}, "use 1m to 7d"),
        ({"after": "8d"}, "use 1m to 7d"),
        ({"after": 15}, "invalid duration 15"),
        ({"after": timedelta(minutes=5)}, "invalid duration"),
        ({"rate": "0/m"}, "invalid rate"),
        ({"rate": 200}, "invalid rate 200"),
        ({"requests": 0}, "invalid number of requests"),
    ],
)
def test_invalid_arguments(sightline, arguments, message):
    serve("acme", broken=False)
    with pytest.raises(FixtureError, match=message):
        sightline.alerts(**arguments)


def test_no_telemetry_is_no_answer(sightline):
    with pytest.raises(FixtureError, match="has sent no telemetry"):
        sightline.alerts()
    statsd.increment("checkout.declined", tags=["provider:acme"])
    with pytest.raises(FixtureError, match="requests=20"):
        sightline.alerts()
    assert "declined-by-provider" in sightline.alerts(requests=1)


def test_incomplete_telemetry_is_never_quiet(sightline):
    serve_ten(broken=True)
    with socket.socket(type=socket.SOCK_DGRAM) as client:
        client.sendto(b"checkout.paid:many|c", (statsd.host, statsd.port))
    with tracer.trace("web.request"):
        alerts = sightline.alerts(rate=RATE)
        with pytest.raises(FixtureError, match="1 unfinished span"):
            assert not sightline.spans("@provider:other")
    with pytest.raises(FixtureError, match="1 by dogstatsd"):
        assert sightline.metric("sum:checkout.other{*}") is None
    assert "errors" in alerts
    with pytest.raises(FixtureError, match=r"1 unfinished span(.|\n)*1 by dogstatsd"):
        assert "too-many-errors" not in alerts


def test_calls_within_the_application_are_not_requests(sightline):
    with tracer.trace("sqlite.query", span_type="sql"):
        pass
    with tracer.trace("http.request", service="tests", span_type="http"):
        for _ in range(2):
            with tracer.trace("web.request", service="front", span_type="web"), tracer.trace("http.request"):
                serve("acme", broken=False)
    assert "of 2 requests" in sightline.alerts().assumption


@pytest.mark.parametrize("round_number", range(2))
def test_each_test_has_only_its_own_metrics(sightline, round_number):
    serve_ten(broken=bool(round_number))
    statsd.histogram("checkout.items", 10 - round_number)
    statsd.set("checkout.users", f"user{round_number}")
    assert sightline.metric("sum:trace.web.request.hits{*}") == 10
    assert sightline.metric("sum:checkout.paid{provider:acme}") == [5, None][round_number]
    assert sightline.metric("max:checkout.paid{provider:zenith}") == 5
    [statsd.increment, statsd.distribution][round_number]("checkout.changed_kind", 3)
    assert sightline.metric("sum:checkout.changed_kind{*}") == 3
    assert sightline.metric("max:checkout.items.max{*}") == 10 - round_number
    assert sightline.metric("avg:checkout.users{*}") == 1
    assert sightline.metric("p95:checkout.latency{*}") == pytest.approx([0.2, 3][round_number], rel=0.01)


def test_a_span_that_began_earlier_is_not_in_the_metrics(sightline):
    span = tracer.start_span("web.request", span_type="web")
    time.sleep(0.002)
    sightline.clear()
    span.finish()
    serve("acme", broken=False)
    assert sightline.metric("sum:trace.web.request.hits{*}") == len(sightline.spans()) == 1


@pytest.mark.parametrize("offset_s", [-1, -(10**8), 10**8, 0])
def test_a_stopped_clock_loses_nothing(sightline, monkeypatch, offset_s):
    now_ns = time.time_ns() + offset_s * 10**9
    monkeypatch.setattr(time, "time", lambda: now_ns / 10**9)
    for module in (time, metric_storage, metric_instruments):
        monkeypatch.setattr(module, "time_ns", lambda: now_ns, raising=False)
    logging.getLogger("checkout").error("stopped")
    for total in (1, 2):
        refunds.add(1)
        assert sightline.metric("sum:checkout.refunds{*}") == total
    assert sightline.logs("stopped")


def test_there_is_no_limit_of_searches(sightline):
    serve("acme", broken=True)
    for _ in range(301):
        [span] = sightline.spans("@provider:acme")
    [log] = sightline.logs(f"trace_id:{span.trace_id} env:prod")
    assert (log.span_id, log.status, log.attributes["reason"]) == (span.span_id, "error", "timeout")
    assert (span.tags["env"], span.parent_id, span.error) == ("prod", None, True)
