"""Jaeger's recorded answers, from the command to the report."""

import itertools
import json
import socket

import duckdb
import pytest
from click.testing import CliRunner
from werkzeug import Response

from sightline_core.errors import SightlineError
from sightline_core.project.model import PrometheusServer
from sightline_investigation.cli import main
from sightline_investigation.model import Window
from sightline_investigation.sources.jaeger import searches
from sightline_investigation.sources.jaeger.api import JaegerApi
from tests.investigation.jaeger.recorded import NO_TRACES, RecordedJaeger, find_times, list_traces, read_recording
from tests.support.mock_server import MockServer


@pytest.fixture(scope="module")
def traces():
    return list_traces(read_recording())


def ask(*arguments):
    result = CliRunner().invoke(main, [*map(str, arguments), "--json"], catch_exceptions=False)
    return json.loads(result.stdout)["data"]


def list_reasons(report):
    return " ".join(f"{gap['signal']}: {gap['reason']}" for gap in report["missing"])


@pytest.mark.slow
@pytest.mark.parametrize("options", [["--service", "storefront"], []])
def test_the_cause_has_a_link_and_says_what_was_not_read(traces, options):
    with RecordedJaeger(traces) as jaeger:
        report = ask("--jaeger", jaeger.url, *options, "--to", find_times(traces)[1])
    cause = report["causes"][0]
    assert (report["source"], cause["service"], cause["confidence"]) == ("jaeger", "payments", "likely")
    assert (
        cause["trace"]["link"] == f"{jaeger.url}/trace/{cause['trace']['trace_id']}?uiFind={cause['trace']['span_id']}"
    )
    assert report["summary"]["impact"].startswith("Failed requests of storefront in the sampled traces rose")
    assert "logs, CPU and memory: not read" in list_reasons(report)
    names = {"query.service_name", "query.start_time_min", "query.start_time_max", "query.num_traces"}
    assert all(set(request.args) == names for request in jaeger.requests[1:])
    assert len(jaeger.requests) <= 282


@pytest.mark.slow
@pytest.mark.parametrize("indent", [None, 2])
def test_a_saved_answer_is_read_as_a_file(tmp_path, indent):
    (tmp_path / "answer.json").write_text(json.dumps(read_recording(), indent=indent))
    report = ask("--files", tmp_path, "--service", "storefront")
    assert report["causes"][0]["service"] == "payments"
    assert "skipped" not in list_reasons(report)


@pytest.mark.slow
@pytest.mark.known_harm
@pytest.mark.parametrize(
    ("response", "reason"),
    [
        (Response('{"error":{"httpCode":500,"message":"shard failed"}}', 500), "status 500: shard failed"),
        (Response("404 page not found", 404), "status 404"),
        (Response('{"result":{"resourceSpans":[{"resource"'), "Jaeger answered only in part: cut off"),
    ],
)
def test_slices_that_fail_during_the_fault_are_neither_health_nor_silence(traces, response, reason):
    onset, end = find_times(traces)
    with RecordedJaeger(traces, lambda start: response if start > onset - 16_000 else None) as jaeger:
        report = ask("--jaeger", jaeger.url, "--service", "storefront", "--to", end)
    assert (report["verdict"], report["causes"]) == ("unknown", [])
    assert reason in list_reasons(report)


def load(url, clock):
    slices = [searches.Search("orders", Window(start, start + 10**13)) for start in range(12)]
    with duckdb.connect() as connection:
        return searches.load_slices(connection, JaegerApi(PrometheusServer(url)), slices, clock)


def test_a_slow_jaeger_is_named_and_left_alone(traces):
    with RecordedJaeger(traces[:1]) as jaeger:
        searched = load(jaeger.url, itertools.count(0, 40).__next__)
    assert searched == searches.Searched(12, 0, 8, "Jaeger is slow, and the searches ended after 60 s")
    assert len(jaeger.requests) == 5


def test_huge_traces_end_the_searches(traces, monkeypatch):
    monkeypatch.setattr(searches, "_MAX_BYTES", 2 * len(json.dumps(traces[0].groups)))
    with RecordedJaeger(traces[:1]) as jaeger:
        searched = load(jaeger.url, lambda: 0)
    assert (searched.unread, searched.problem.startswith("the traces have more than")) == (8, True)


@pytest.mark.parametrize(
    ("response", "message"),
    [
        (Response("<html>Jaeger UI</html>"), "not a Jaeger server"),
        (Response("<html>Forbidden</html>", 403), "Jaeger refused a query: status 403"),
        (Response("missing tenant header", 401), "Jaeger refused a query: status 401: missing tenant header"),
        (Response("{}"), "Jaeger has no traces of `web`"),
    ],
)
def test_another_answer_is_named(response, message):
    with MockServer(lambda _request: response) as server, pytest.raises(SightlineError) as raised:
        ask("--jaeger", server.url, "--service", "web")
    assert raised.value.describe().startswith(message)


def test_a_jaeger_that_is_down_is_named():
    with socket.socket() as unused:
        unused.bind(("127.0.0.1", 0))
        with pytest.raises(SightlineError, match="no response from Jaeger"):
            ask("--jaeger", f"http://127.0.0.1:{unused.getsockname()[1]}", "--service", "web")


@pytest.mark.known_harm
def test_jaeger_gets_its_own_token_and_tenant(monkeypatch):
    monkeypatch.setenv("SIGHTLINE_PROMETHEUS_TOKEN", "of-prometheus")
    with MockServer(lambda _request: Response(NO_TRACES, 404)) as server:
        assert JaegerApi(PrometheusServer(server.url)).search("a&b", Window(0, 1500), 3) is None
        monkeypatch.setenv("SIGHTLINE_JAEGER_TOKEN", "own")
        JaegerApi(PrometheusServer(server.url, (("x-tenant", "shop"),))).search("web", Window(0, 1), 3)
    first, second = server.requests
    assert (first.args["query.service_name"], first.args["query.start_time_max"]) == (
        "a&b",
        "1970-01-01T00:00:01.500+00:00",
    )
    assert "authorization" not in first.headers
    assert (second.headers["authorization"], second.headers["x-tenant"]) == ("Bearer own", "shop")
    with pytest.raises(SightlineError, match=r"TLS|encrypt"):
        JaegerApi(PrometheusServer("http://jaeger.example.com"))
