"""Spans, traces, logs and metrics from the terminal."""

import json
import time

import pytest

from sightline_core.cli import run
from sightline_local.store.arrow_batches import LogColumns, SpanColumns
from tests.local.kit import add_log, add_span

pytestmark = pytest.mark.slow


@pytest.fixture(scope="module")
def url(backend):
    now = int(time.time()) - 600
    spans = SpanColumns()
    for number, parent in enumerate([0, 1, 2, 1, 99, 7, 6], start=1):  # with an orphan and a circle
        add_span(spans, at=now + number, parent_id=parent, name="op", resource=f"step{number}", error=number == 3)
    add_span(spans, trace_lo=8, span_id=20, at=now - 60, service="shop", resource="GET /list", duration_ns=10**7)
    for row in range(6):
        query = {"kind": "client", "type": "sql", "name": "sqlite.query", "resource": "SELECT a FROM lines"}
        add_span(spans, trace_lo=8, parent_id=20, at=now - 60 + row / 1000, service="shop", entry=False, **query)
    logs = LogColumns()
    add_log(logs, at=now, level="error", trace_lo=1, trace_hi=0, message="no stock\x1b[2J\n::error::x")
    add_log(logs, at=now + 590, message="later")
    backend.store.offer_spans(spans)
    backend.store.offer_logs(logs)
    backend.store.metrics.add(backend.store.index.intern("orders", "count", ("kind:web",)), now, 1_234_567)
    return backend.addresses["api"]


@pytest.fixture
def ask(url, capsys):
    return lambda command, *arguments: (run(["local", command, "--url", url, *arguments]), *capsys.readouterr())


@pytest.mark.parametrize(
    ("arguments", "found"),
    [
        (["status:error"], ["step3"]),
        (["service:web", "step2"], ["step2"]),
        (["--limit=2"], ["step6", "step7"]),
        (["--", "-status:ok"], ["step3"]),
    ],
)
def test_text_and_json_have_the_same_spans(ask, arguments, found):
    code, text, errors = ask("spans", *arguments)
    page = json.loads(ask("spans", "--json", *arguments)[1])["data"]
    assert [line.split()[-1] for line in text.splitlines()[1:]] == [span["resource"] for span in page["spans"]] == found
    assert (code, "--limit" in errors) == (0, page["truncated"]) == (0, len(found) == 2)


def test_a_trace_shows_each_span_once(ask):
    lines = ask("trace", "1")[1].splitlines()
    tree = [line[lines[2].index("span") :].replace("op step", "") for line in lines[3:10]]
    assert tree == ["1", "├─ 2", "│  └─ 3", "└─ 4", "5", "6", "└─ 7"]
    assert lines[10:] == ["incomplete: 1 parent span did not arrive", "log:  error  web  no stock\ufffd[2J ::error::x"]


def test_a_trace_folds_repeated_spans(ask):
    lines = ask("trace", "8")[1].splitlines()
    assert lines[1] == "time: SQLite 60 %, shop 40 %"
    assert " ".join(lines[4].split()[2:]) == "6.0 ms ok 200 shop * └─ 6 times: sqlite.query SELECT a FROM lines"
    assert len(lines) == 5


def test_an_endpoint_has_the_same_answer_as_text_and_as_json(ask):
    code, text, _ = ask("endpoint", "shop", "GET", "/list")
    found = json.loads(ask("endpoint", "--json", "shop", "GET /list")[1])["data"]
    assert (code, text.splitlines()[0]) == (0, "60 % of the time is one query on `lines`, 6 times a request.")
    assert (found["summary"], found["parts"][0]["calls"]) == ([text.splitlines()[0]], 6)
    assert ask("endpoint", "shop")[1].splitlines()[1].endswith("GET /list")
    assert [ask("endpoint", *words)[0] for words in (["shop", "GET /"], ["nobody"])] == [3, 3]
    assert "choose one of 1" in ask("endpoint", "shop", "GET /list", "--version=9")[2]


def test_logs_are_one_line_each(ask):
    assert [line.split()[-1] for line in ask("logs")[1].splitlines()] == ["message", "::error::x", "later"]
    assert "stock" not in ask("logs", "--since=9m")[1]


def test_a_query_shows_each_series(ask):
    query = "sum:orders{*} by {kind}.as_count()"
    assert ask("query", query)[1].splitlines()[1].split()[::5] == ["kind:web", "1234567"]
    [series] = json.loads(ask("query", "--json", query)[1])["data"]["series"]
    assert sum(value for _, value in series["points"]) == 1_234_567


@pytest.mark.parametrize(
    ("arguments", "code", "message"),
    [
        (["spans", "service:other"], 3, "no spans match"),
        (["trace", "2"], 3, "no trace"),
        (["query", "sum:other{*}"], 3, "no value"),
        (["trace", "../logs"], 2, "use an ID"),
        (["logs", "(open"], 2, "expected `)`"),
        (["query", "sum:orders{"], 2, "invalid query"),
        (["logs", "--data=."], 2, "not a data directory"),
    ],
)
def test_nothing_found_differs_from_an_error(ask, arguments, code, message):
    found, output, errors = ask(*arguments)
    assert (found, output, message in errors) == (code, "", True), errors
