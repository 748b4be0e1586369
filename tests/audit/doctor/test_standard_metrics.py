"""What `doctor` says of SLOs without data, from the standard metrics in a real Prometheus."""

import time

import pytest

from sightline_audit.doctor.standard_metrics import Server, check_standard_metrics
from sightline_slo.status.prometheus_api import PrometheusApi
from tests.slo.native.texts import compiled, slo
from tests.support.servers.exporter import Exporter
from tests.support.servers.prometheus import Prometheus
from tests.support.tables import table

STABLE = "http_server_request_duration_seconds"
PAY = 'job="shop/pay",http_route="/pay",deployment_environment_name="prod",http_response_status_code="200"'
OLD = 'job="old",http_target="/pay",deployment_environment="prod",http_status_code="200"'
SERIES = (
    f"{STABLE}_count{{{PAY}}}",
    *(f'{STABLE}_bucket{{{PAY},le="{bound}"}}' for bound in ("0.0005", "0.25", "1.0", "+Inf")),
    f'{STABLE}_count{{job="collector",exported_job="scraped",http_response_status_code="200"}}',
    f'{STABLE}_count{{job="bare"}}',
    f'{STABLE}_count{{job="ours",traffic="load",status_class="2xx"}}',
    f'{STABLE}{{job="native"}}',
    f"http_server_duration_milliseconds_count{{{OLD}}}",
    f'http_server_duration_milliseconds_bucket{{{OLD},le="250"}}',
    'traces_span_metrics_calls_total{job="collector",service_name="traced",span_kind="SPAN_KIND_SERVER"}',
    'traces_span_metrics_duration_seconds_count{service_name="traced",span_kind="SPAN_KIND_SERVER"}',
    'traces_spanmetrics_calls_total{service="worker",span_kind="SPAN_KIND_CONSUMER"}',
)
IN_OLD = "service: old, metric: http_server_duration_milliseconds"


class CountingApi(PrometheusApi):
    requests = 0

    def instant(self, query, at):
        self.requests += 1
        return super().instant(query, at)


@pytest.fixture(scope="module")
def server(prometheus_major, tmp_path_factory):
    history = Exporter(dict.fromkeys(SERIES, 1)).make_history(600)
    with Prometheus(tmp_path_factory.mktemp("standard"), prometheus_major, history=history) as started:
        yield started


def explain(api, *slis, age_s=0):
    slos = [compiled(slo(sli)).slos[0] for sli in slis]
    end = int(time.time()) - age_s
    server = Server(api, end - 3600, end)
    return [verdict for each in slos if (verdict := check_standard_metrics(server, each))]


@table(
    ("sli", "message", "fix"),
    {
        "old conventions": (
            "otel: {service: old}",
            "no series of `old`",
            "`metric: http_server_duration_milliseconds`",
        ),
        "a scraped collector": ("otel: {service: scraped}", "exported_job=~", "write `service_label: exported_job` in"),
        "spans": ("otel: {service: traced}", "calls_total", "write `metric: traces_span_metrics_duration_seconds` in"),
        "seconds": (
            "otel: {service: traced, metric: traces_span_metrics_duration_milliseconds, measure: latency, within: 1s}",
            "no series",
            "`metric: traces_span_metrics_duration_seconds`",
        ),
        "a wrong label": ("otel: {service_label: app}", "no series", "`service_label: job`"),
        "another service": ("otel: {service: baer}", "`ours`, `shop/pay`", "did you mean `bare`?"),
        "native": ("otel: {service: native}", f"has `{STABLE}{{", "write `native: true` in"),
        "classic": ("otel: {native: true}", f"has `{STABLE}_count{{", "write `native: false` in"),
        "another native service": ("otel: {service: nativ, native: true}", "is `native`", "did you mean `native`?"),
        "another env": ("otel: {env: production}", "`deployment_environment_name` is `prod`", "correct `env`"),
        "no env": ("otel: {service: bare, env: prod}", "no label", "promote_resource_attributes"),
        "the old env": (f"otel: {{{IN_OLD}, env: prod}}", "no label", "`env_label: deployment_environment`"),
        "another route": ("otel: {env: prod, routes: [/buy]}", "`http_route` is `/pay`", "correct `routes`"),
        "the old route": (f"otel: {{{IN_OLD}, routes: [/pay]}}", "no label", "`route_label: http_target`"),
        "all excluded": ("otel: {exclude_routes: ['/*']}", "`http_route` is `/pay`", "correct `exclude_routes`"),
        "where": ("otel: {where: {tenant: a}}", "no label `tenant`", "send that attribute"),
        "no server spans": (
            "otel: {service: worker, metric: traces_spanmetrics_latency}",
            "`SPAN_KIND_CONSUMER`",
            "only server spans",
        ),
        "no status": ("otel: {service: bare}", "counts as failed", "`http_response_status_code`"),
        "Sightline's telemetry": ("otel: {service: ours}", "counts as failed", "replace `otel:` by `http:`"),
        "no bound": ("otel: {measure: latency, within: 300ms}", "bounds are 250ms, 1000ms", "`within: 250ms`"),
        "no old bound": (f"otel: {{{IN_OLD}, measure: latency, within: 1s}}", "bounds are 250ms", "`within: 250ms`"),
        "no buckets": ("otel: {service: bare, measure: latency, within: 1s}", "counts as slow", "explicit buckets"),
        "http": ("http: {}", "needs Sightline's telemetry", "replace `http:` by `otel:`"),
        "old http": ("http: {service: old}", "standard", "`otel:`, with `metric: http_server_duration_milliseconds`"),
    },
)
def test_it_names_the_cause(server, sli, message, fix):
    (verdict,) = explain(PrometheusApi(server.url), sli)
    assert verdict.state == "failed"
    assert message in verdict.message
    assert fix in verdict.help


@table(
    "sli",
    {
        "it has data": "otel: {}",
        "it has the bucket": "otel: {measure: latency, within: 1s}",
        "any native bound": "otel: {service: native, native: true, measure: latency, within: 300ms}",
        "Sightline's telemetry": "http: {service: ours}",
        "an unknown service": "http: {service: nobody}",
        "another kind": "journey: {name: buy}",
    },
)
def test_it_is_silent_without_a_cause(server, sli):
    assert explain(PrometheusApi(server.url), sli) == []


def test_a_server_without_standard_metrics_is_asked_once(server):
    api = CountingApi(server.url)
    verdicts = explain(api, "otel: {}", "otel: {service: old}", "http: {}", age_s=86400)
    assert ["none of OpenTelemetry's" in verdict.message for verdict in verdicts] == [True, True]
    assert api.requests == 1
