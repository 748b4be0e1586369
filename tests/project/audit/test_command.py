"""`sightline audit` on the local backend, behind a proxy."""

import json
import re
from pathlib import Path

import datadog_api_client
import pytest

from sightline_datadog import settings
from sightline_datadog.monitors import build_monitor
from sightline_datadog.transport import ClientTransport
from sightline_project.audit import runner
from sightline_project.audit.checkpoint import Checkpoint
from sightline_project.audit.text import list_details
from tests.project.audit.organisation import CASES, EXPECTED, fill
from tests.project.files import write, write_project
from tests.slo.backend import Backend, Proxy, Said

FORBIDDEN = Said(403, {"errors": ["Forbidden"]}, {})
VERDICTS = {name: expected.partition(":")[0] for name, expected in EXPECTED.items()}
AUDIT = "audit --json --no-replay"


@pytest.fixture(scope="module")
def organisation(tmp_path_factory):
    backend = Backend.start(tmp_path_factory.mktemp("audit"), "--retention", "30d", evaluate_every="1h")
    try:
        fill(backend)
        yield backend
    finally:
        backend.stop()


@pytest.fixture
def proxy(organisation, monkeypatch):
    with Proxy(organisation.address) as started:
        monkeypatch.setenv("DD_HOST", started.address)
        yield started


@pytest.fixture(scope="module")
def report(organisation):
    transport = ClientTransport(settings.resolve({"DD_HOST": organisation.address}))
    return runner.Audit(transport, runner.Request("here"), Checkpoint(None, 0), lambda _text: None).run()


def read_verdicts(data):
    return {entry["name"]: entry["verdict"] for entry in data["entries"]}


@pytest.mark.parametrize("name", EXPECTED)
def test_each_object_gets_its_verdict_with_the_evidence(report, name):
    (entry,) = (entry for entry in report.entries if entry.name == name)
    verdict, _, words = EXPECTED[name].partition(": ")
    details = " ".join(list_details(entry))
    assert entry.health == verdict, details
    assert words in details
    for finding in entry.findings:
        assert not finding.health.is_fault or (finding.fix and (finding.chart or name == "deleted part")), finding


def test_a_service_whose_only_page_is_dead_is_unwatched(report):
    assert [(service.name, service.env) for service in report.unwatched] == [("mail", "prod")]
    assert report.is_complete


@pytest.mark.slow
def test_it_only_reads_by_operations_of_datadogs_client(cli, proxy):
    data = cli("audit --json -o a.html -o a.md", 1).data
    assert read_verdicts(data) == VERDICTS
    assert next(entry for entry in data["entries"] if entry["name"] == "steady")["replay"]["nearest"] == 3
    assert sorted(path.name for path in Path().glob("[!.]*")) == ["a.html", "a.md"]
    client = "".join(path.read_text() for path in Path(datadog_api_client.__file__).parent.glob("v?/api/*.py"))
    operations = re.findall(r'"endpoint_path": "(\S+)",\s+"operation_id": "(\w+)",\s+"http_method": "(\w+)"', client)
    reads = [
        re.sub(r"\{\w+\}", "[^/]+", f"{method} {path}")
        for path, name, method in operations
        if name.startswith(("get_", "list_", "search_", "query_", "aggregate_"))
    ]
    assert [sent for sent in set(proxy.log) if not re.fullmatch("|".join(reads), " ".join(sent))] == []


@pytest.mark.slow
@pytest.mark.parametrize(
    ("closed", "answer", "affected", "words"),
    [
        ("/v1/query", FORBIDDEN, "steady", "timeseries_query"),
        ("/metrics", FORBIDDEN, "mistyped tag", "metrics_read"),
        ("/slo", FORBIDDEN, "its alert", "slos_read"),
        ("/logs/", FORBIDDEN, "no error log", "logs_read_data"),
        ("/integration/", FORBIDDEN, "no failed span", "integrations_read"),
        ("/v2/events/", FORBIDDEN, None, "events_read"),
        ("/notification_rule", FORBIDDEN, "routed", "notification_rules"),
        ("backup.duration", Said(400, {"errors": ["too large"]}, {}), "nightly", "too large (1 not"),
        ("backup.duration", Said(200, {"status": "error", "error": "slow"}, {}), "nightly", "slow (1 not"),
        ("/v1/query", Said(200, "<html>", {}), "steady", "unexpected form"),
        (
            "/logs/",
            Said(200, {"data": {"buckets": []}, "meta": {"status": "timeout"}}, {}),
            "renamed logs",
            "incomplete",
        ),
    ],
)
def test_a_failed_request_makes_nothing_dead_or_healthy(cli, proxy, *, closed, answer, affected, words):
    proxy.before = lambda _, __, path: answer if closed in path else None
    data = cli(AUDIT, 2).data
    changed = {name: verdict for name, verdict in read_verdicts(data).items() if verdict != VERDICTS[name]}
    assert set(changed.values()) <= {"not checked"}
    assert affected is None or affected in changed
    assert words in " ".join(data["left_out"])
    assert not data["complete"]


@pytest.mark.slow
@pytest.mark.parametrize("code", [2, 130])
def test_it_goes_on_after_a_rate_limit_or_ctrl_c(cli, proxy, monkeypatch, code):
    monkeypatch.setattr(runner, "BATCH_SIZE", 20)
    original = ClientTransport.request

    def request(self, method, path, *, query=(), body=None):
        if code == 130 and "web.errors" in str(query):
            raise KeyboardInterrupt
        return original(self, method, path, query=query, body=body)

    limited = Said(429, {"errors": ["Too many requests"]}, {"X-RateLimit-Reset": "3000"})
    proxy.before = lambda _, __, path: limited if "web.errors" in path else None
    with monkeypatch.context() as patch:
        patch.setattr(ClientTransport, "request", request)
        first = cli(AUDIT, code)
    assert "again within a day" in first.text
    assert [read_verdicts(first.data)[name] for name in ("nightly", "ratio")] == ["no fault found", "not checked"]
    asked = []
    proxy.before = lambda _, __, path: asked.append(path)
    assert read_verdicts(cli(AUDIT, 1).data) == VERDICTS
    assert "backup.duration" not in str(asked)
    cli(AUDIT, 1)
    assert "backup.duration" in str(asked)


@pytest.mark.usefixtures("proxy")
@pytest.mark.parametrize(
    ("selection", "code", "words"),
    [
        ("--team logs", 1, "10 monitors, 0 SLOs: 3 cannot fire, 4 not checked, 3 no fault found"),
        ("--team web --tag case:nightly --all", 0, "no fault found: nightly"),
        ("--tag case:its-alert", 1, "shop.orders.failures"),
        ("--tag case:check", 3, "1 not checked"),
        ("--team lgos", 3, "did you mean `team:logs`?"),
        ("-o a.pdf", 2, "must end with"),
        ("-o missing/a.md", 2, "does not exist"),
    ],
)
def test_the_selection_and_the_exit_code(cli, selection, code, words):
    assert words in cli(f"audit --no-replay {selection}", code).text


@pytest.mark.usefixtures("proxy")
def test_a_report_that_cannot_be_written_is_still_printed(cli):
    result = cli(f"audit --no-replay --tag case:ratio -o {'a' * 250}.md", 2)
    assert "cannot write the report" in result.text
    assert "1 cannot fire" in result.out


def test_without_the_list_of_monitors_there_is_no_report(cli, proxy):
    proxy.before = lambda *_: FORBIDDEN
    result = cli("audit", 2)
    assert "monitors_read" in result.text
    assert not result.out


@pytest.mark.slow
@pytest.mark.usefixtures("proxy")
@pytest.mark.parametrize("name", ["ratio", "full window", "mistyped field", "renamed errors", "weekly"])
def test_doctor_has_the_same_checks(cli, name):
    query, expected, options = CASES[name]
    write_project("monitors: monitors")
    body = build_monitor(name, query, "@slack-a", tags=[], priority=None, options=options)
    write("monitors/monitor.a.json", json.dumps(body))
    verdicts = cli("doctor --json", 0 if name == "weekly" else 1).data
    (failed,) = (verdict for verdict in verdicts if verdict["state"] != "ok" and "monitor a" in verdict["where"])
    assert expected.partition(": ")[2] in failed["help"]
