"""What Datadog refuses of single objects: restricted ones, and SLOs of the wrong monitors."""

from dataclasses import replace

import pytest

from sightline_core.cli import run
from sightline_datadog.checks import check
from sightline_datadog.document_files import write
from sightline_datadog.documents import Document, Kind
from sightline_datadog.transport_protocol import Answer
from tests.datadog.organisation import install
from tests.datadog.test_sync import board, monitor, slo


@pytest.mark.parametrize(("method", "status"), [("PUT", 403), ("POST", 403), ("DELETE", 403), ("PUT", 401)])
def test_a_forbidden_change_fails_alone(monkeypatch, tmp_path, capsys, method, status):
    """Only invalid keys end the push."""
    there = install(monkeypatch, tmp_path)
    kept = [slo(f"kept{number}") for number in range(12)]
    old, new = ([slo(f"s{number}", target) for number in range(12)] for target in (99, 98))
    write(tmp_path / "old", kept + old * (method != "POST"))
    write(tmp_path / "new", kept + new * (method != "DELETE"))
    assert run(["datadog", "push", "old"]) == 0
    request, refusals = there.request, iter([Answer(status, {"errors": ["Forbidden"]}, {})])

    def refuse_once(verb, path, **more):
        return (verb == method and next(refusals, None)) or request(verb, path, **more)

    monkeypatch.setattr(there, "request", refuse_once)
    assert run(["datadog", "push", "new", "--yes", "--allow-deletes", "all"]) == (1 if status == 403 else 2)
    err = capsys.readouterr().err
    assert ("1 of 12 changes failed" in err and "may be restricted" in err) == (status == 403)
    assert ("DD_API_KEY" in err) == (status == 401)


def test_an_object_that_may_not_be_read_is_named(monkeypatch, tmp_path, capsys):
    """There is no safe plan without it."""
    there = install(monkeypatch, tmp_path)
    write(tmp_path / "all", [slo(), board()])
    assert run(["datadog", "push", "all"]) == 0
    request = there.request

    def refuse(verb, path, **more):
        return Answer(403, None, {}) if "/dashboard/" in path else request(verb, path, **more)

    monkeypatch.setattr(there, "request", refuse)
    capsys.readouterr()
    assert run(["datadog", "plan", "all"]) == 2
    err = capsys.readouterr().err
    assert "(board shop)" in err
    assert "may be restricted" in err


@pytest.mark.parametrize(
    ("monitor_type", "query", "found"),
    [
        ("query alert", "avg(last_5m):avg:a{*} > 1", []),
        ("service check", '"up".over("*").by("host").last(2).count_by_status()', ["DDC011"]),
        ("log alert", 'logs("a").index("*").rollup("count").last("5m") > 1', ["DDC015", "DDC011"]),
        ("composite", "1 && 2", ["DDC015", "DDC011"]),
    ],
)
def test_monitors_of_an_slo_and_of_its_alerts(monitor_type, query, found):
    """An SLO takes more types of monitors than its alerts do."""
    watched = Document(Kind.MONITOR, "m", {"name": "m", "type": monitor_type, "query": query})
    body = {"name": "up", "type": "monitor", "monitor_ids": ["${monitor:m}"], "thresholds": slo().body["thresholds"]}
    findings = check([watched, Document(Kind.SLO, "pay", body), monitor()])
    assert [finding.code for finding in findings if finding.is_error] == found


@pytest.mark.parametrize(("long", "found"), [("90m", [("DDC011", "warning")]), ("120m", [])])
def test_a_long_window_is_whole_hours(long, found):
    """Only a warning, because no refusal by Datadog is recorded."""
    alert = monitor()
    alert = replace(alert, body={**alert.body, "query": alert.body["query"].replace("1h", long)})
    assert [(finding.code, finding.severity) for finding in check([slo(), alert])] == found
