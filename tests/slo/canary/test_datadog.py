"""The command against the local backend, with no files."""

import json
import time

import pytest

from sightline_core.cli import run
from sightline_core.project.discovery import DISABLE_VARIABLE
from tests.slo.backend import Proxy, Said
from tests.slo.canary.builders import Traffic
from tests.slo.canary.conftest import send_spans
from tests.support.tables import table

pytestmark = pytest.mark.slow


@pytest.fixture
def canary(releases, tmp_path, monkeypatch, capsys):
    monkeypatch.chdir(tmp_path)
    monkeypatch.delenv(DISABLE_VARIABLE, raising=False)
    monkeypatch.setenv("DD_HOST", releases.addresses["api"])

    def call(service, *options, version="1.1"):
        capsys.readouterr()
        code = run(["canary", "--service", service, "--version", version, "--json", *options])
        out, err = capsys.readouterr()
        return code, json.loads(out)["data"] if code != 2 else err

    return call


def add_slo(backend, service, numerator, denominator, *tags):
    query = {"numerator": numerator, "denominator": denominator}
    body = {"name": f"{service} {numerator}", "type": "metric", "tags": [f"service:{service}", *tags]}
    backend.api("POST", "/api/v1/slo", body | {"query": query, "thresholds": [{"timeframe": "30d", "target": 95}]})


@table(
    ("service", "code", "verdicts"),
    {
        "good": ("good", 0, ["no_worse", "no_worse"]),
        "errors": ("failing", 1, ["worse", "no_worse"]),
        "latency": ("slow", 1, ["no_worse", "worse"]),
        "4xx": ("rejecting", 1, ["no_worse", "no_worse"]),
        "one route": ("one-route", 1, ["worse", "no_worse"]),
        "only probes": ("probed", 3, []),
        "few requests": ("quiet", 3, ["too_little_data", "too_little_data"]),
        "only in staging": ("staged", 3, []),
        "no SLO": ("unknown", 3, []),
    },
)
def test_exit_codes(canary, service, code, verdicts):
    found, data = canary(service)
    assert (found, [slo["verdict"] for slo in data["slos"]]) == (code, verdicts)
    assert (data["requests_needed"] is not None) == (service == "quiet")


@pytest.mark.parametrize(
    ("service", "counted"), [("failing", "failed requests"), ("slow", "requests slower than 300 ms")]
)
def test_the_verdict_names_what_became_worse(canary, service, counted):
    assert f"it has more {counted} in {service}-" in canary(service)[1]["summary"]


def test_rejections_are_found_beside_an_slo_of_latency(canary):
    code, data = canary("rejecting", "--slo", "rejecting-latency")
    assert (code, "(100 %) with 4xx" in data["summary"]) == (1, True)


@table(
    ("service", "scope"),
    {
        "commas": ("commas", ",env:prod,!http.status_code:401"),
        "a list": ("listed", " AND env:prod AND http.status_code NOT IN (401,403)"),
        "alternatives": ("either", " AND (http.status_code:2* OR http.status_code:5*) AND env IN (prod)"),
        "a negation": ("negated", " AND NOT (http.status_code:401 OR http.status_code:403) AND env:prod"),
    },
)
def test_rejections_are_found_although_the_slo_leaves_them_out(canary, releases, service, scope):
    send_spans(releases, service, [Traffic("1.0", 30, 1, 20), Traffic("1.1", 15, 1, 40, rejected=20)])
    hits = f"sum:trace.flask.request.hits{{service:{service}{scope}}}.as_count()"
    add_slo(releases, service, f"{hits} - {hits.replace('hits', 'errors')}", hits)
    code, data = canary(service)
    assert (code, "(50 %) with 4xx" in data["summary"]) == (1, True)


@table(
    ("service", "code", "said"),
    {
        "longer on average": ("slow", 3, "its requests take 678 ms on average, against 10 ms in 1.0"),
        "a few that stall": ("stalling", 3, "(2 %) of its requests take longer than 60 ms"),
        "a silent route": ("silent", 3, "requests expected on post_/a"),
        "redirects": ("redirecting", 1, "(100 %) with 3xx"),
        "rejected calls by gRPC": ("grpc", 1, "(100 %) with 4xx"),
    },
)
def test_what_an_slo_of_availability_does_not_count(canary, service, code, said):
    found, data = canary(service, "--slo", f"{service}-availability")
    assert (found, said in data["summary"]) == (code, True), data


@table(
    ("service", "version", "old", "new"),
    {
        "by the tag": ("dying", "1.1", "version:1.0", "version:1.1"),
        "by the hash in the pod's name": ("hashed", "84d5cc", "version:1.0", "version:1.0"),
    },
)
def test_restarts_in_the_metrics_of_kubernetes(canary, releases, *, service, version, old, new):
    assert canary(service, version=version)[1]["signals"][0]["verdict"] == "not_judged"
    now = int(time.time())
    pods = [(old, f"6b7f9c-{name}", [0] * 50) for name in "abc"] + [(new, "84d5cc-d", [0] * 9 + [1, 1, 2, 2, 3, 3])]
    series = [
        {
            "metric": "kubernetes.containers.restarts",
            "type": 3,
            "tags": [f"service:{service}", "env:prod", tag, f"pod_name:api-{pod}", "kube_container_name:api"],
            "points": [{"timestamp": now - 60 * ago, "value": count} for ago, count in enumerate(counts[::-1], 1)],
        }
        for tag, pod, counts in pods
    ]
    releases.api("POST", "/api/v2/series", {"series": series})
    releases.store.flush()
    code, data = canary(service, version=version)
    assert (code, "restarted 3 times" in data["summary"]) == (1, True)


def test_a_small_service_passes_on_timeout_with_the_exit_code_0(canary, releases):
    send_spans(releases, "small", [Traffic("1.0", 50, 1, 18), Traffic("1.1", 30, 1, 2)])
    assert canary("small")[0] == 3
    code, data = canary("small", "--pass-on-timeout")
    assert (code, data["verdict"]) == (0, "no_harm_found")


def test_a_tenth_of_the_traffic_fails_three_in_ten_requests(canary, releases, tmp_path, capsys):
    """The whole service's burn rate does not page for it. The project is that of `init`."""
    assert run(["init", "--service", "billing", "--operation", "flask.request", "--notify", "@pagerduty-billing"]) == 0
    assert run(["push", "--yes"]) == 0
    traffic = [Traffic("1.0.0", 70, 11, 100), Traffic("1.0.0", 10, 1, 90), Traffic("1.1.0", 10, 1, 10, 3)]
    send_spans(releases, "billing", traffic)
    code, data = canary("billing", version="1.1.0")
    (slo,) = data["slos"]
    assert (code, slo["new"], slo["stable"]) == (1, {"bad": 24, "total": 80}, {"bad": 0, "total": 720})
    assert canary("billing", version="1.0.0")[0] == 3
    assert run(["canary", "--service", "billing", "--version", "1.1.0"]) == 1
    row = "billing-availability  worse    failed requests  24 of 80 (30 %)  0 of 720 (0 %)  +0.3 points"
    assert row in capsys.readouterr().out
    assert (tmp_path / "sightline.yaml").exists()


@table(
    ("service", "version", "key", "endpoint", "condition"),
    {
        "errors": ("failing", "1.1", 0, "post_/refund", "error"),
        "latency": ("slow", "1.1", 1, "post_/pay", "duration_ns > 3e8"),
        "a version that Datadog spells otherwise": ("built", "1.1+Build 7", 0, "post_/pay", "error"),
    },
)
def test_the_evidence_has_the_endpoint_and_a_bad_trace(canary, releases, *, service, version, key, endpoint, condition):
    slo = canary(service, version=version)[1]["slos"][key]
    assert (slo["verdict"], slo["endpoint"]["name"]) == ("worse", endpoint)
    assert releases.count("spans", f"trace_lo = {slo['trace']['id']} AND service = '{service}' AND {condition}") == 1
    path = slo["trace"]["link"].removeprefix(releases.addresses["api"])
    assert releases.send("api", "GET", path).headers["location"].startswith("/#/traces/")


@table(
    ("service", "env"),
    {"none": ("theirs", ""), "any": ("any", " AND env:*"), "both": ("both", " AND env IN (prod,staging)")},
)
def test_an_slo_of_several_environments_needs_one(canary, releases, service, env):
    send_spans(releases, service, [Traffic("1.0", 30, 1, 20), Traffic("1.1", 15, 1, 20, env="staging")])
    hits = f"sum:trace.flask.request.hits{{service:{service}{env}}}.as_count()"
    add_slo(releases, service, f"{hits} - {hits.replace('hits', 'errors')}", hits)
    code, message = canary(service)
    assert code == 2
    assert "prod, staging" in message
    code, data = canary(service, "--env", "prod")
    assert (code, "sent nothing" in data["summary"]) == (3, True)


def test_an_slo_is_found_by_the_environment_of_its_tag_or_its_queries(canary, releases):
    send_spans(releases, "spelled", [Traffic("1.0", 30, 1, 20), Traffic("1.1", 15, 1, 20, 20)])
    hits = "sum:trace.flask.request.hits{service:spelled,env:prod}.as_count()"
    add_slo(releases, "spelled", f"{hits} - {hits.replace('hits', 'errors')}", hits, "env:production")
    assert [canary("spelled", "--env", env)[0] for env in ("prod", "production", "staging")] == [1, 1, 3]


def test_a_tag_does_not_make_the_queries_of_staging_count_for_production(canary, releases):
    send_spans(releases, "copied", [Traffic("1.0", 30, 1, 20, env="staging"), Traffic("1.1", 15, 1, 20, env="staging")])
    hits = "sum:trace.flask.request.hits{service:copied,env:staging}.as_count()"
    add_slo(releases, "copied", f"{hits} - {hits.replace('hits', 'errors')}", hits, "env:prod")
    assert [canary("copied", "--env", env)[0] for env in ("staging", "prod")] == [0, 3]


def test_a_version_that_has_long_run_alone_needs_the_start_of_its_rollout(canary, releases):
    send_spans(releases, "settled", [Traffic("1.0", 60, 41, 20), Traffic("1.1", 40, 1, 20)])
    hits = "sum:trace.flask.request.hits{service:settled,env:prod}.as_count()"
    add_slo(releases, "settled", f"{hits} - {hits.replace('hits', 'errors')}", hits)
    assert "give the release a new version" in canary("settled", "--wait")[1]["summary"]
    code, data = canary("settled", "--since", "45m")
    assert (code, data["compared_with_before"]) == (0, True)


def test_slos_that_cannot_be_split_are_named(canary, releases):
    send_spans(releases, "mixed", [Traffic("1.0", 30, 1, 20), Traffic("1.1", 15, 1, 20)])
    send_spans(releases, "balancer", [Traffic("", 30, 1, 20)])
    hits = "sum:trace.flask.request.hits{service:mixed,env:prod}.as_count()"
    untagged = hits.replace("mixed", "balancer")
    for total in (hits, untagged):
        add_slo(releases, "mixed", f"{total} - default_zero({total.replace('hits', 'errors')})", total)
    add_slo(releases, "mixed", f"{hits} / 2", hits)
    add_slo(releases, "mixed", hits, hits)
    code, data = canary("mixed")
    assert code == 0, data
    reasons = {slo["reason"] for slo in data["slos"] if slo["verdict"] == "not_judged"}
    assert reasons == {
        "its events have no version; set DD_VERSION, or name another tag with --version-label",
        "its queries are not sums of counts",
        "its good events are all its events, so none can be bad",
    }


@table(
    ("service", "failure_tags", "code", "reason"),
    {
        "no environment": ("plain", ["version:1.1"], 1, ""),
        "failures without a version": ("half", [], 3, "only some of its metrics have a version"),
    },
)
def test_custom_metrics(canary, releases, *, service, failure_tags, code, reason):
    minutes = Traffic("", 15, 1, 0).list_minutes(int(time.time()))
    series = [
        {"metric": f"{service}.{name}", "type": 1, "tags": tags, "points": [{"timestamp": at, "value": count}]}
        for at in minutes
        for name, tags, count in (("all", ["version:1.0"], 90), ("all", ["version:1.1"], 10), ("bad", failure_tags, 8))
    ]
    releases.api("POST", "/api/v2/series", {"series": series})
    releases.store.flush()
    total = f"sum:{service}.all{{*}}.as_count()"
    add_slo(releases, service, f"{total} - sum:{service}.bad{{*}}.as_count()", total)
    found, data = canary(service)
    assert (found, data["slos"][0]["reason"]) == (code, reason)


DISABLED = "configuration error :: type: disabled_tags :: location: group_by"


@table(
    ("service", "part", "said", "code"),
    {
        "no list of SLOs": ("good", "/api/v1/slo", Said(403, {"errors": ["Forbidden"]}, {}), 2),
        "no metrics": ("good", "/api/v1/query", Said(403, {"errors": ["Forbidden"]}, {}), 2),
        "a failed query with status 200": ("good", "count", Said(200, {"status": "error", "error": "late"}, {}), 2),
        "empty metrics": ("good", "/api/v1/query", Said(200, {"status": "ok", "series": []}, {}), 3),
        "no tag `version`": ("good", "version", Said(400, {"errors": [DISABLED]}, {}), 3),
        "no tag for endpoints": ("good", "resource_name", Said(400, {"errors": [DISABLED]}, {}), 0),
        "no restarts": ("good", "kubernetes", Said(200, {"status": "error", "error": "late"}, {}), 2),
        "no spans": ("failing", "/api/v2/spans", Said(403, {"errors": ["Forbidden"]}, {}), 1),
    },
)
def test_a_failing_source(canary, releases, monkeypatch, *, service, part, said, code):
    with Proxy(releases.addresses["api"], lambda _number, _method, path: said if part in path else None) as proxy:
        monkeypatch.setenv("DD_HOST", proxy.address)
        found, data = canary(service)
    assert (found, proxy.changes) == (code, [])
    assert code > 1 or data["notes"]
