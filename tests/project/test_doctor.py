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
from tests.support.service import wait_for

pytestmark = pytest.mark.usefixtures("api", "metrics")
FORBIDDEN = Said(403, {"errors": ["Forbidden"]}, {})


@pytest.fixture(scope="module")
def metrics(backend):
    point = {"points": [[int(time.time()) - 120, 3]], "tags": ["env:prod", "service:billing", "outcome:good"]}
    foreign = {**point, "metric": "http.server.requests", "tags": ["service:java", "outcome:server_error"]}
    names = ("trace.flask.request.hits", "http.server.requests", "queue.depth")
    backend.call(
        "POST",
        "/api/v1/series",
        {"series": [foreign, *({"metric": name, **point} for name in names)]},
    )
    wait_for(lambda: "queue.depth" in backend.call("GET", "/api/v1/metrics?from=0")["metrics"])


@pytest.mark.parametrize(
    ("query", "code", "message"),
    [
        ("avg:queue.depth{env:prod} by {service}", 0, "1 of 1 metric queries have data"),
        ("sum:trace.flask.request.errors{env:prod}", 0, "no request has failed"),
        ("sum:http.server.requests{env:prod,outcome:bad}", 0, "no request has failed"),
        ("sum:http.server.requests{outcome:bad,env:prd}", 1, "did you mean `env:prod`"),
        ("sum:http.server.requests{service:java,outcome:bad}", 1, "no series matches"),
        ("default_zero(avg:queue.dept{*})", 1, "the nearest is `queue.depth`"),
        ("avg:queue.depth{env:prd}", 1, "did you mean `env:prod`"),
        ("avg:queue.depth{servce:billing}", 1, "did you mean `service:billing`"),
        ("avg:queue.depth{*} by {servce}", 1, "did you mean `service`"),
        ("sum:trace.http.request.errors{service:billing}", 1, "has the operations flask.request"),
    ],
)
def test_a_query_without_data_gets_the_nearest_name(cli, api, query, code, message):
    write_project("monitors: monitors")
    write_monitor(query=query)
    assert message in cli("doctor", code).out
    assert api.writes == []


def test_template_variables_match_all_and_logs_are_named_as_not_checked(cli):
    requests = [{"q": "avg:queue.depth{$env,service:billing}"}, {"log_query": {"index": "*"}}]
    board = {"title": "A", "layout_type": "ordered", "template_variables": [{"name": "env", "prefix": "env"}]}
    write(
        "monitors/dashboard.a.json",
        json.dumps(board | {"widgets": [{"definition": {"type": "timeseries", "requests": requests}}]}),
    )
    write_project("monitors: monitors")
    assert [verdict["state"] for verdict in cli("doctor --json").data if verdict["subject"] == "data"] == [
        "ok",
        "unknown",
    ]


@pytest.mark.parametrize(
    ("path", "message"),
    [
        ("/api/v1/validate", "DD_API_KEY is refused"),
        ("/api/v2/validate_keys", "DD_APP_KEY is refused"),
        ("/api/v1/monitor", "monitors_read is missing"),
        ("/api/v1/query", "timeseries_query is missing"),
    ],
)
def test_a_refusal_names_the_key_or_the_permission(cli, api, path, message):
    write_project("monitors: monitors")
    write_monitor()
    api.before = lambda _, __, asked: FORBIDDEN if asked.startswith(path) else None
    assert message in cli("doctor", 1).out


@pytest.mark.parametrize(
    ("role", "key", "state"),
    [
        ("monitors_write", {"scopes": None}, "ok"),
        ("monitors_write", {"scopes": ["monitors_read"]}, "failed"),
        ("monitors_read", {"scopes": None}, "failed"),
        ("monitors_write", {"last4": "else"}, "unknown"),
    ],
)
def test_writing_needs_both_the_role_and_the_scope(cli, api, monkeypatch, *, role, key, state):
    monkeypatch.setenv("DD_APP_KEY", "key-1234")
    answers = {
        "status": FORBIDDEN,
        "current_user": Said(200, {"included": [{"type": "permissions", "attributes": {"name": role}}]}, {}),
        "application_keys": Said(
            200, {"data": [{"type": "application_keys", "attributes": {"last4": "1234", **key}}]}, {}
        ),
    }
    api.before = lambda _, __, path: answers.get(path.partition("?")[0].rpartition("/")[2])
    assert [verdict["state"] for verdict in cli("doctor --json", 1).data if "monitors_write" in verdict["message"]] == [
        state
    ]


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
def test_all_queries_are_checked_in_batches_and_a_refused_one_hides_no_other(cli, api):
    queries = [f"avg:queue.depth{{!host:h{number}}}" for number in range(510)]
    queries[7] = "avg:queue.depth{host:refused}"
    queries[8] = "avg:queue.depth{host:h8}"
    queries[505] = "avg:queue.depth{host:h505}"
    write_queries(queries)
    api.before = lambda _, __, path: Said(400, {"errors": ["no"]}, {}) if "refused" in path else None
    assert read_data_verdicts(cli) == [
        f"{queries[7]} is refused: no",
        f"no data for {queries[8]}",
        f"no data for {queries[505]}",
        "507 of 510 metric queries have data",
    ]
    assert api.log.count(("GET", "/api/v1/query")) <= 17 + 10


@pytest.mark.slow
def test_a_rate_limit_keeps_the_results_and_says_what_is_left(cli, api):
    write_queries([f"avg:queue.depth{{!host:h{number}}}" for number in range(100)])
    limited = Said(429, {"errors": ["Too many requests"]}, {"X-RateLimit-Reset": "3000"})
    api.before = lambda _, __, path: limited if "h30" in path else None
    passed, left = read_data_verdicts(cli)
    assert passed == "30 of 100 metric queries have data"
    assert left.startswith("70 of 100 queries were not checked")
    assert api.log.count(("GET", "/api/v1/query")) == 2


def test_tags_that_cannot_be_listed_are_not_checked(cli, api):
    write_queries(["avg:queue.depth{*} by {servce}"])
    api.before = lambda _, __, path: FORBIDDEN if "all-tags" in path else None
    assert [verdict["state"] for verdict in cli("doctor --json").data if verdict["subject"] == "data"] == ["unknown"]
