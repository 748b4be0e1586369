"""Names, metadata and units of metrics, and what the console's API says about monitors over them."""

import json
import time
from contextlib import closing
from urllib.parse import quote

import pytest

from sightline_local.metric_metadata import guess_unit
from sightline_local.store.arrow_batches import SpanColumns
from tests.local.datadog_client import Client
from tests.local.kit import add_span, running
from tests.support.waiting import wait_until

COUNT, GAUGE = 1, 3


@pytest.fixture(scope="module")
def backend(tmp_path_factory):
    sent = [
        ("invoices.sent", COUNT, 100, 7, ["service:billing", "env:prod", "host:a"]),
        ("invoices.sent", COUNT, 100, 90, ["service:portal", "env:prod"]),
        ("queue.age", GAUGE, 7200, 5, ["env:test"]),
        ("shop.orders.revenue", COUNT, 100, 1250, ["currency:eur"]),
    ]
    series = [
        {"metric": name, "type": kind, "tags": tags, "points": [{"timestamp": int(time.time()) - age, "value": value}]}
        for name, kind, age, value, tags in sent
    ]
    with running(tmp_path_factory.mktemp("metrics"), evaluate_every_s=0.1) as found:
        found.api("POST", "/api/v2/series", {"series": series})
        found.store.flush()
        yield found


@pytest.fixture
def vendor(backend):
    client = Client(backend.addresses["api"])
    yield client
    client.close()


def test_the_tags_of_a_metric_are_listed(vendor):
    assert "host:a" in vendor("v2", "list_tags_by_metric_name", metric_name="invoices.sent").data.attributes.tags


def test_active_metrics_are_listed_by_time_host_and_tags(backend, vendor):
    def list_names(since=0, **filters):
        return vendor("v1", "list_active_metrics", _from=since, **filters).metrics

    assert list_names(int(time.time()) - 3600) == ["invoices.sent", "shop.orders.revenue"]
    assert list_names(host="a") == ["invoices.sent"]
    assert list_names(tag_filter="env IN (test, prod) AND NOT service:*") == ["queue.age"]
    assert backend.send("api", "GET", "/api/v1/metrics?from=0&tag_filter=(a").status == 400


@pytest.mark.slow
def test_services_are_listed_by_environment(tmp_path):
    spans = SpanColumns()
    add_span(spans, service="billing", env="prod", at=time.time())
    add_span(spans, service="blog", env=None, at=time.time())
    with running(tmp_path) as backend, closing(Client(backend.addresses["api"])) as vendor:
        backend.store.offer_spans(spans)
        backend.store.flush()
        for env, services in {"*": ["billing", "blog"], "prod": ["billing"], "none": ["blog"], "qa": []}.items():
            assert vendor("v2", "get_service_list", filter_env=env).data.attributes.services == services
        assert backend.send("api", "GET", "/api/v2/apm/services").status == 400


@pytest.mark.slow
def test_dependencies_are_listed_by_environment_and_time(tmp_path):
    spans, now = SpanColumns(), int(time.time())
    for trace, (callee, env, age) in enumerate([("billing", "prod", 9), ("blog", "qa", 9), ("old", "prod", 7200)]):
        add_span(spans, trace_lo=trace, span_id=1, env=env, at=now - age)
        add_span(spans, trace_lo=trace, span_id=2, parent_id=1, service=callee, env=env, at=now - age)
    with running(tmp_path) as backend:
        backend.store.offer_spans(spans)
        backend.store.flush()
        path = "/api/v1/service_dependencies"
        assert backend.api("GET", f"{path}?env=prod") == {"web": {"calls": ["billing"]}, "billing": {"calls": []}}
        assert backend.api("GET", f"{path}?env=prod&end={now - 7000}")["web"] == {"calls": ["old"]}
        assert backend.send("api", "GET", path).status == 400


def test_a_unit_can_be_set(backend, vendor):
    vendor("v1", "update_metric_metadata", {"unit": "minute"}, metric_name="queue.age")
    assert vendor("v1", "get_metric_metadata", metric_name="queue.age").to_dict() == {"type": "gauge", "unit": "minute"}
    assert backend.api("GET", "/api/local/v1/unit?query=avg:queue.age{*}")["name"] == "minute"


@pytest.mark.parametrize(
    ("query", "unit"),
    [
        ("sum:invoices.sent{*}.as_count()", "invoice"),
        ("sum:invoices.sent{*}.as_rate()", "invoice second"),
        ("100 * sum:invoices.sent{env:prod} / sum:invoices.sent{*}", "percent"),
        ("sum:shop.orders.revenue{*}.as_count()", "minor unit EUR"),
        ("sum:shop.orders.revenue{*} / 100", ""),
        ("p95:trace.flask.request{*}", "second"),
        ("count:trace.flask.request{*}", ""),
        ("avg:process.memory_bytes{*}", "byte"),
        ("sum:db.queries{*}", "query"),
        ("avg:job.status{*}", ""),
        ("avg:orders.speed{*}", ""),
    ],
)
def test_the_unit_of_a_query(backend, query, unit):
    found = backend.api("GET", f"/api/local/v1/unit?query={quote(query)}")
    assert " ".join(filter(None, [found["name"], found["per"], found["currency"]])) == unit


@pytest.mark.slow
def test_the_unit_of_an_otlp_metric_outlives_a_restart(tmp_path):
    point = {"timeUnixNano": str(time.time_ns()), "asDouble": 3}
    metric = {"name": "heap-size", "unit": "By", "gauge": {"dataPoints": [point]}}
    body = json.dumps({"resourceMetrics": [{"scopeMetrics": [{"metrics": [metric]}]}]})
    with running(tmp_path) as first:
        assert first.send("otlp", "POST", "/v1/metrics", body, content_type="application/json").status == 200
    with running(tmp_path) as second:
        second.store.maintain()
        second.store.flush()
        assert second.api("GET", "/api/v1/metrics/heap_size")["unit"] == "byte"
        assert second.store.write_failures == (0, "")


def test_our_metrics_have_their_declared_units():
    signals = pytest.importorskip("sightline_telemetry.signals", reason="the extra `service` is not installed")
    for name, instrument in signals.INSTRUMENTS.items():
        declared = "second" if instrument.unit == "s" else instrument.unit.strip("{}").replace("_", " ")
        assert guess_unit(name) == declared, name


@pytest.mark.slow
def test_a_monitor_has_its_groups_history_and_incident(backend):
    query = "sum(last_10m):sum:invoices.sent{*} by {service}.as_count() > 50"
    created = backend.api("POST", "/api/v1/monitor", {"name": "Many", "type": "query alert", "query": query})
    path = f"/api/local/v1/monitors/{created['id']}"
    wait_until(lambda: backend.api("GET", path)["state"] == "ALERT")
    groups = backend.api("GET", path)["groups"]
    assert [(group["evidence"]["service"], group["measurement"]["value"]) for group in groups] == [
        ("portal", 90),
        ("billing", 7),
    ]
    lines = backend.api("GET", f"{path}/history")["lines"]
    assert [(line["values"][0], line["values"][-1]) for line in lines] == [(None, 90), (None, 7)]
    (incident,) = backend.api("GET", "/api/local/v1/incidents")["incidents"]
    assert (incident["service"], incident["cause"], len(incident["alerts"])) == ("portal", None, 1)


def test_several_queries_in_one_request_and_top(backend):
    lowest = "top(sum:invoices.sent{*} by {service}.as_count(), 1, 'max', 'asc')"
    query = "sum:nothing{*},sum:invoices.sent{*}.as_count()," + lowest
    series = backend.api("GET", f"/api/v1/query?query={quote(query)}")["series"]
    assert [(line["query_index"], line["pointlist"][0][1]) for line in series] == [(1, 97), (2, 7)]


@pytest.mark.slow
def test_a_guarded_alert_is_an_incident_and_its_parts_are_not(backend):
    def create(**body):
        created = backend.api("POST", "/api/v1/monitor", {"name": "Guarded", **body})["id"]
        wait_until(lambda: backend.api("GET", f"/api/local/v1/monitors/{created}")["state"] == "ALERT")
        return created

    def list_alerts():
        incidents = backend.api("GET", "/api/local/v1/incidents")["incidents"]
        return {alert["id"] for incident in incidents for alert in incident["alerts"] if alert["name"] == "Guarded"}

    query = "sum(last_10m):sum:invoices.sent{*}.as_count() > 1"
    first, second = (create(type="query alert", query=query, tags=[tag]) for tag in ("part:events", "part:failures"))
    assert list_alerts() == set()
    whole = create(type="composite", query=f"{first} && {second}")
    assert list_alerts() == {whole}


@pytest.mark.slow
def test_an_slo_lists_its_alert_on_traffic_but_not_that_of_another_project(backend):
    count, tags = "sum:invoices.sent{*}.as_count()", ["slo:invoices", "sightline_project:prod"]
    slo = {"name": "Invoices", "type": "metric", "query": {"numerator": count, "denominator": count}, "tags": tags}
    (created,) = backend.api("POST", "/api/v1/slo", {**slo, "thresholds": [{"timeframe": "7d", "target": 99}]})["data"]
    for name, own in {"Own": tags, "Part": [*tags, "part:events"], "Other": [tags[0], "sightline_project:dev"]}.items():
        body = {"name": name, "type": "query alert", "query": f"sum(last_10m):{count} < 1000000", "tags": own}
        path = f"/api/local/v1/monitors/{backend.api('POST', '/api/v1/monitor', body)['id']}"
        wait_until(lambda path=path: backend.api("GET", path)["state"] == "ALERT")
    for query in ("", f"?id={created['id']}"):
        assert [row["alerting"] for row in backend.api("GET", f"/api/local/v1/slos{query}")["slos"]] == [["Own"]]
