"""`sightline doctor`."""

import json
import time

import pytest

from tests.project.files import (
    write,
    write_monitor,
    write_project,
)
from tests.slo.backend import Said
from tests.support.waiting import wait_until

pytestmark = pytest.mark.usefixtures("api", "metrics")
FORBIDDEN = Said(403, {"errors": ["Forbidden"]}, {})


@pytest.fixture(scope="module")
def metrics(backend):
    point = {"points": [[int(time.time()) - 120, 3]], "tags": ["env:prod", "service:billing"]}
    names = ("trace.flask.request.hits", "queue.depth")
    backend.call("POST", "/api/v1/series", {"series": [{"metric": name, **point} for name in names]})
    wait_until(lambda: "queue.depth" in backend.call("GET", "/api/v1/metrics?from=0")["metrics"])


@pytest.mark.parametrize(
    ("query", "code", "message"),
    [
        ("avg:queue.depth{env:prod} by {service}", 0, "no fault found in the queries of 1 of 1"),
        ("default_zero(avg:queue.dept{*})", 1, "did you mean `queue.depth`"),
        ("avg:queue.depth{env:prd}", 1, "did you mean `env:prod`"),
        ("sum:trace.http.request.errors{service:billing}", 1, "has the operations flask.request"),
    ],
)
def test_a_query_without_data_gets_the_nearest_name(cli, api, query, code, message):
    write_project("monitors: monitors")
    write_monitor(query=query)
    assert message in cli("doctor", code).out
    assert api.changes == []


@pytest.mark.parametrize(
    ("path", "message"),
    [
        ("/api/v2/validate_keys", "DD_APP_KEY is refused"),
        ("/api/v1/query", "the scope `timeseries_query`"),
    ],
)
def test_a_refusal_names_the_key_or_the_permission(cli, api, path, message):
    write_project("monitors: monitors")
    write_monitor()
    api.before = lambda _, __, asked: FORBIDDEN if asked.startswith(path) else None
    assert message in cli("doctor", 1).out


def test_a_missing_program_and_a_missing_site_are_both_reported(cli, monkeypatch):
    write_project("platform: {signing: signing.yaml}")
    monkeypatch.setenv("SIGHTLINE_COSIGN", "missing")
    monkeypatch.setenv("DD_API_KEY", "key")
    monkeypatch.delenv("DD_HOST")
    assert [verdict["subject"] for verdict in cli("doctor --json", 1).data if verdict["state"] == "failed"] == [
        "program",
        "site",
    ]


def write_queries(queries):
    widgets = [{"definition": {"type": "timeseries", "requests": [{"q": query}]}} for query in queries]
    write("monitors/dashboard.a.json", json.dumps({"title": "A", "layout_type": "ordered", "widgets": widgets}))
    write_project("monitors: monitors")


def read_data_verdicts(cli):
    return [verdict["message"] for verdict in cli("doctor --json", 1).data if verdict["subject"] == "data"]


@pytest.mark.slow
def test_a_rate_limit_keeps_the_results_and_says_what_is_left(cli, api):
    write_queries([f"avg:queue.depth{{!host:h{number}}}" for number in range(100)])
    limited = Said(429, {"errors": ["Too many requests"]}, {"X-RateLimit-Reset": "3000"})
    api.before = lambda _, __, path: limited if "h30" in path else None
    passed, left = read_data_verdicts(cli)
    assert passed == "30 of 100 metric queries have data"
    assert left.startswith("70 of 100 queries were not checked")
    before_assumptions = api.log[: api.log.index(("GET", "/api/v1/monitor"))]
    assert before_assumptions.count(("GET", "/api/v1/query")) == 2
