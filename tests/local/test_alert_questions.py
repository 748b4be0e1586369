"""What a monitor or an SLO measures, and that it fires, reaches the analysis."""

import time

import pytest

from sightline_local.web.alert_groups import Investigator
from tests.local.kit import running
from tests.local.test_reads import MS, write
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow
API = "/api/local/v1"
REQUESTS = "trace.http.request{service:web,env:prod}"
MONITORS = {
    "tail": f"percentile(last_10m):p99:{REQUESTS} > 0.001",
    "balancer": "sum(last_10m):sum:balancer.5xx{*}.as_count() > 1",
}


@pytest.fixture(scope="module")
def backend(tmp_path_factory):
    """The requests are as they always were, and both monitors fire."""
    now = int(time.time())
    with running(tmp_path_factory.mktemp("questions"), evaluate_every_s=0.2) as found:
        shared = {"env": "prod", "name": "http.request", "duration_ns": 9 * MS}
        write(found.store, [{"trace_lo": age + 300, "at": now - age, **shared} for age in range(-120, 240)])
        series = {"metric": "balancer.5xx", "type": 1, "points": [{"timestamp": now - 30, "value": 9}]}
        found.api("POST", "/api/v2/series", {"series": [series]})
        found.store.flush()
        for name, query in MONITORS.items():
            tags = ["sightline_project:web", f"slo:{name}"]
            found.api("POST", "/api/v1/monitor", {"name": name, "type": "query alert", "query": query, "tags": tags})
        wait_until(lambda: {row["state"] for row in found.api("GET", f"{API}/monitors")["monitors"]} == {"ALERT"})
        yield found


@pytest.fixture
def questions(monkeypatch):
    asked = []
    investigate = Investigator.investigate

    def record(self, question):
        asked.append(question)
        return investigate(self, question)

    monkeypatch.setattr(Investigator, "investigate", record)
    return asked


def test_a_firing_monitor_is_never_unchanged(backend, questions):
    """Also if it is on another metric, and if it began before or after the range."""
    tail, balancer = sorted(backend.api("GET", f"{API}/monitors")["monitors"], key=lambda row: row["id"])
    since = max(tail["since"], balancer["since"])
    wait_until(lambda: time.time() * 1000 > since + 2000)
    earlier = f"from={since - 90_000}&to={since - 30_000}"
    assert backend.api("GET", f"{API}/investigation?service=web&{earlier}")["verdict"] == "unchanged"
    for query in (f"monitor={balancer['id']}&{earlier}", f"from={since + 1}", f"monitor={tail['id']}&from={since + 1}"):
        report = backend.api("GET", f"{API}/investigation?{query}")
        assert (report["verdict"], questions[-1].is_alerting) == ("unknown", True), query
    assert (questions[-1].symptom, questions[-1].percentile, questions[-1].slow_ms) == ("latency", 0.99, None)


def test_a_latency_slo_says_which_requests_are_slow(backend, questions):
    query = {"numerator": f"count(v: v<0.25):{REQUESTS}.as_count()", "denominator": f"count:{REQUESTS}.as_count()"}
    slo = {"name": "Fast", "type": "metric", "query": query, "thresholds": [{"timeframe": "7d", "target": 99}]}
    backend.api("POST", "/api/v1/slo", slo)
    backend.api("GET", f"{API}/investigation?slo=Fast")
    assert (questions[-1].services, questions[-1].slow_ms) == (("web",), 250)


@pytest.mark.parametrize(("project", "alerts"), [("web", ["balancer"]), ("other", [])])
def test_an_slo_has_the_alerts_of_metric_monitors_with_its_tags(backend, questions, project, alerts):
    query = {"numerator": "sum:good{service:web}.as_count()", "denominator": "sum:all{service:web}.as_count()"}
    slo = {"name": project, "type": "metric", "query": query, "thresholds": [{"timeframe": "7d", "target": 99}]}
    backend.api("POST", "/api/v1/slo", slo | {"tags": [f"sightline_project:{project}", "slo:balancer"]})
    backend.api("GET", f"{API}/investigation?slo={project}")
    assert [event.text for event in questions[-1].events] == alerts


def test_the_watchers_answer_says_that_reports_were_searched_too(backend):
    symptom = {"env": "prod", "service": "web", "route": "", "kind": "errors", "has_requests": True}
    alert = {"monitor": 1, "group": "*", "name": "web", "since": int(time.time() * 1000), "symptom": symptom}
    (group,) = backend.api("POST", f"{API}/incidents", {"env": "prod", "alerts": [alert]})["groups"]
    assert group["report"]["searched"][:2] == ["deployments", "change events"]
