"""Alerts are grouped by their causes, and `/investigation` gives the same answer."""

import time

import pytest

from sightline_investigation.model import Gap, Question
from sightline_investigation.spans import comparison
from sightline_investigation.spans.analysis import compare
from sightline_local.reads.investigation import read_stored
from sightline_local.store.arrow_batches import SpanColumns
from tests.local.kit import NOW, add_span, running
from tests.local.test_reads import MS, chain, write
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow
API = "/api/local/v1"


@pytest.fixture(scope="module")
def backend(tmp_path_factory):
    """For a minute, `/pay` has failed in bank and `/mail` in mail; in staging, `/pay` fails in search."""
    now, spans, series = int(time.time()), [], []
    for env, route, service in (("prod", "/pay", "bank"), ("prod", "/mail", "mail"), ("staging", "/pay", "search")):
        for age in range(240, 0, -2):
            message = "no route" if age == 2 and service == "bank" else f"no order {age}"
            shared = {"env": env, "resource": f"GET {route}", "error": age <= 60}
            inner = shared | {"service": service, "tags": f'{{"error.message": "{message}"}}'}
            spans += chain(len(spans) + 1, now - age, shared | {"duration_ns": 2 * MS}, inner)
        tags = ["service:web", f"env:{env}", f"http.route:{route}"]
        series.append({"metric": "failed", "type": 1, "tags": tags, "points": [{"timestamp": now - 30, "value": 9}]})
    with running(tmp_path_factory.mktemp("incidents"), evaluate_every_s=0.2) as found:
        write(found.store, spans)
        found.api("POST", "/api/v2/series", {"series": series})
        deployed = {
            "service": "bank",
            "env": "prod",
            "version": "2",
            "started_at": (now - 90) * 10**9,
            "finished_at": (now - 70) * 10**9,
        }
        found.api("POST", "/api/v2/dora/deployment", {"data": {"attributes": deployed}})
        found.store.flush()
        query = "sum(last_10m):sum:failed{service:web} by {env,http.route}.as_count() > 1"
        found.api("POST", "/api/v1/monitor", {"name": "Failing", "type": "query alert", "query": query})
        wait_until(lambda: found.api("GET", f"{API}/monitors")["monitors"][0]["state"] == "ALERT")
        yield found


def test_each_route_and_environment_has_its_own_cause(backend):
    incidents = {incident["id"]: incident for incident in backend.api("GET", f"{API}/incidents")["incidents"]}
    assert {name: incident["alerts"][0]["group"] for name, incident in incidents.items()} == {
        "service:bank@prod": ["env:prod", "http.route:/pay"],
        "service:mail@prod": ["env:prod", "http.route:/mail"],
        "service:search@staging": ["env:staging", "http.route:/pay"],
    }
    cause = incidents["service:bank@prod"]["cause"]
    assert (cause["kind"], cause["error"], cause["latest"]["error"]) == ("error", "no order 60", "no route")
    assert incidents["service:mail@prod"]["cause"]["latest"] is None
    report = backend.api("GET", f"{API}/investigation?incident=service:bank@prod")
    assert report["causes"][0]["changes"] == cause["changes"]
    assert report["causes"][0]["trace"]["link"] == f"#/traces/{cause['trace_id']}?span={cause['span_id']}"
    assert [event["kind"] for event in report["timeline"]] == ["deployment", "onset", "error", "alert"]
    assert report["missing"][-1] == {"signal": "other incidents", "reason": "mail, search"}


def test_a_monitor_and_an_slo_select_their_requests(backend):
    (monitor,) = backend.api("GET", "/api/v1/monitor")
    total = "sum:all{service:web,env:prod,http.route:/mail}.as_count()"
    query = {"numerator": total.replace("all", "good"), "denominator": total}
    backend.api(
        "POST",
        "/api/v1/slo",
        {"name": "Mail", "type": "metric", "query": query, "thresholds": [{"timeframe": "7d", "target": 99}]},
    )
    reports = [
        backend.api("GET", f"{API}/investigation?{asked}")
        for asked in (f"monitor={monitor['id']}&env=staging", "slo=Mail")
    ]
    assert [[cause["service"] for cause in report["causes"]] for report in reports] == [["search"], ["mail"]]


@pytest.mark.parametrize(
    ("query", "status", "text"),
    [
        ("service=bnak", 404, "did you mean `bank`?"),
        ("env=prdo", 404, "did you mean `prod`?"),
        ("slo=none", 404, "unknown SLO"),
        ("monitor=7", 404, "Monitor not found"),
        ("incident=service:gone", 404, "has ended"),
        ("from=2000&to=1000", 400, "before 'to'"),
    ],
)
def test_an_unknown_subject_is_refused(backend, query, status, text):
    response = backend.send("api", "GET", f"{API}/investigation?{query}")
    assert (response.status, text in response.data.decode()) == (status, True)


def test_spans_that_arrive_during_an_analysis_are_left_to_the_next(store, monkeypatch):
    load_logs = comparison.load_logs

    def store_span_and_load_logs(*databases):
        spans = SpanColumns()
        add_span(spans, at=NOW - 5)
        store.offer_spans(spans)
        store.flush()
        store.maintain()
        return load_logs(*databases)

    monkeypatch.setattr(comparison, "load_logs", store_span_and_load_logs)
    for is_traced in (False, True):
        question = Question(start=(NOW - 60) * 1000, end=NOW * 1000)
        with read_stored(store, question) as past, compare(past, question, live=True) as compared:
            assert (Gap("traces", "none found") not in compared.missing) is is_traced
