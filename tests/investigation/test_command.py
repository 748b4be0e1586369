"""The command gives the same cause from files and from the local backend."""

import json
import time
from contextlib import closing

import pytest

from sightline_core.cli import run
from sightline_core.http_client import HttpClient
from sightline_datadog import settings
from tests.console.backend import running
from tests.investigation.otlp_json import attributes, message, span
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow


def evaluate_flag(at_ns, *, is_on):
    fields = {"feature_flag.key": "recount", "feature_flag.result.variant": "on" if is_on else "off"}
    return {"name": "feature_flag.evaluation", "timeUnixNano": str(at_ns), "attributes": attributes(fields)}


def write_requests(end_s, slow_s, *, has_flag=False):
    """Return ten minutes of requests, one a second; in the last `slow_s`, stock is slow, and its flag is on."""
    shop, stock = [], []
    for ago in range(1, 601):
        start, ms, trace = (end_s - ago) * 10**9, (300 if ago <= slow_s else 10) + ago % 3, f"{ago:032x}"
        shop += [span(1, start, ms + 20, traceId=trace, kind=2)]
        shop += [span(2, start, ms + 1, traceId=trace, kind=3, parentSpanId=f"{1:016x}")]
        events = [evaluate_flag(start, is_on=ago <= slow_s)] if has_flag else []
        stock += [span(3, start, ms, traceId=trace, kind=2, parentSpanId=f"{2:016x}", events=events)]
    return [message(*shop), message(*stock, resource={"service.name": "stock"})]


@pytest.fixture
def investigate(capsys):
    return lambda *arguments: (run(["investigate", "--json", *arguments]), json.loads(capsys.readouterr().out))


@pytest.fixture(scope="module")
def backend(tmp_path_factory):
    with running(tmp_path_factory.mktemp("investigate") / "data") as started, closing(HttpClient()) as client:
        for body in write_requests(int(time.time()), 120, has_flag=True):
            headers = {"content-type": "application/json"}
            assert client.request("POST", f"{started.otlp}/v1/traces", body=body, headers=headers).ok
        wait_until(lambda: started.ask("/api/local/v1/traces?service=stock")["traces"])
        yield started


@pytest.mark.parametrize(("slow_s", "expected"), [(120, (0, "cause", ["stock"])), (0, (3, "unchanged", []))])
def test_from_files(investigate, tmp_path, slow_s, expected):
    (tmp_path / "data").write_bytes(b"".join(write_requests(1_780_000_000, slow_s)) + b'{"resourceSpans":[')
    code, answer = investigate("--files", str(tmp_path))
    data = answer["data"]
    assert (code, data["verdict"], [cause["service"] for cause in data["causes"]]) == expected
    assert data["missing"][0] == {"signal": "files", "reason": "skipped 1 line: data:3 (cut off)"}


@pytest.mark.parametrize(
    ("host", "options", "source"),
    [(False, (), "local"), (True, ("--source", "local"), "local"), (True, (), "datadog")],
)
def test_the_source_is_chosen_and_named(investigate, backend, monkeypatch, *, host, options, source):
    if host:
        monkeypatch.setenv("DD_HOST", backend.api)
    else:
        monkeypatch.setattr(settings, "LOCAL", backend.api)
    data = investigate("--service", "shop", "--from", "2m", *options)[1]["data"]
    assert (data["source"], data["location"]) == (source, backend.api)
    if source == "local":
        assert data["causes"][0]["service"] == "stock"
        assert data["causes"][0]["trace"]["link"].startswith(f"{backend.api}/#/traces/")


@pytest.mark.parametrize("source", ["files", "local"])
def test_a_flag_that_events_of_spans_evaluate_is_the_trigger(investigate, backend, monkeypatch, tmp_path, source):
    (tmp_path / "data").write_bytes(b"".join(write_requests(1_780_000_000, 120, has_flag=True)))
    monkeypatch.setattr(settings, "LOCAL", backend.api)
    options = ("--files", str(tmp_path)) if source == "files" else ("--source", "local")
    data = investigate("--service", "shop", *options)[1]["data"]
    wanted = {"kind": "flag", "service": "stock", "name": "recount", "previous": "off", "value": "on"}
    assert wanted.items() <= data["causes"][0]["trigger"].items()
    assert data["summary"]["action"] == "Set the flag recount of stock back to off."


def test_a_refusal_of_the_backend_is_an_error(investigate, backend, monkeypatch):
    monkeypatch.setattr(settings, "LOCAL", backend.api)
    code, answer = investigate("--monitor", "77")
    assert code == 2
    assert "monitor" in answer["diagnostics"][0]["message"].lower()
