"""The status page shows states and availability, and nothing that is internal."""

import time

import pytest

from sightline_core.cli import run
from tests.local.run_records import record

API = "/api/local/v1"
INTERNAL = {
    "summary": "GET internal",
    "owner": "@internal",
    "runbook": "https://internal/",
    "tags": ["public", "internal"],
}


@pytest.fixture(scope="module", autouse=True)
def _runs(backend):
    now = time.time()
    failure = {"error": "internal", "url": "http://internal/", "location": "internal", "trace_id": "cd" * 16}
    records = [
        *(record("checkout", now - days * 86_400, check=INTERNAL, env="prod") for days in (1, 2, 20, 40)),
        record("checkout", now - 3 * 86_400, "runner_fault", env="prod"),
        record("checkout", now - 5, "failed", check=INTERNAL, env="prod", **failure),
        record("<b>search", now - 5, check={"tags": ["public"]}, env="prod"),
        record("admin", now - 900, env="prod"),
        record("checkout", now - 5),
    ]
    backend.api("POST", "/api/v2/logs", records)
    backend.store.flush()


def test_states_and_history(backend):
    status = backend.api("GET", f"{API}/status?env=prod")
    assert status["headline"] == "Some systems are down"
    found = [(row["name"], row["state"], row["availability"]) for row in status["journeys"]]
    assert found == [("<b>search", "operational", 1), ("admin", "unknown", 1), ("checkout", "down", 0.75)]
    history = status["journeys"][2]["history"]
    assert (len(history), [bar for bar in history if any(bar)]) == (30, [[1, 0], [1, 0], [1, 0], [0, 1]])


@pytest.mark.parametrize(
    ("query", "names", "state"),
    [
        ("tag=public", ["<b>search", "checkout"], "down"),
        ("tag=public,internal", ["checkout"], "down"),
        ("env=staging&days=1", ["checkout"], "operational"),
        ("tag=none", [], "unknown"),
        ("days=90", ["<b>search (prod)", "admin (prod)", "checkout (prod)", "checkout (staging)"], "down"),
    ],
)
def test_filters(backend, query, names, state):
    status = backend.api("GET", f"{API}/status?{query}")
    assert ([row["name"] for row in status["journeys"]], status["state"]) == (names, state)


@pytest.mark.parametrize("path", ["status", "status.html"])
def test_nothing_internal_is_in_it(backend, path):
    text = backend.send("api", "GET", f"{API}/{path}?tag=internal").data.decode()
    assert "checkout" in text
    assert [word for word in ("internal", "cdcd", "http:", "https:", "<script") if word in text] == []


@pytest.mark.parametrize("query", ["days=0", "days=91", "title=" + "x" * 201, "tag=a&tag=b"])
def test_invalid_parameters_are_refused(backend, query):
    assert backend.send("api", "GET", f"{API}/status.html?{query}").status == 400


def test_the_command_writes_the_page_and_keeps_it_after_an_error(backend, tmp_path, capsys):
    out = tmp_path / "www" / "index.html"
    command = ["local", "status-page", "--url", backend.addresses["api"], "--out", str(out), "--tag", "public"]
    assert run([*command, "--title", "R&D </title>"]) == 0
    page = out.read_text()
    assert "<title>R&amp;D &lt;/title&gt;</title>" in page
    assert "&lt;b&gt;search" in page
    assert "admin" not in page
    assert run([*command, "--title", "x" * 201]) == 2
    assert "at most 200 characters" in capsys.readouterr().err
    assert out.read_text() == page
