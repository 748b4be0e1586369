"""Each way into the backend gives a log the status that Datadog would, and a hidden level is reported."""

import json
import socket
import uuid

import pytest
from click.testing import CliRunner

from sightline_local import cli
from sightline_local.intake import log_records
from sightline_local.intake.counters import Counter
from sightline_local.intake.log_files import Tail
from sightline_local.reads.logs import LogFilter, find_logs
from sightline_local.store.arrow_batches import LogColumns
from sightline_local.store.hidden_levels import MAX_KINDS, HiddenLevel, HiddenLevels
from tests.support.waiting import wait_until


@pytest.fixture
def service():
    return f"s{uuid.uuid4().hex}"


def read_stored(backend, service):
    """Return the statuses of a service's logs, and the fields that hid a level."""
    backend.store.flush()
    hidden = backend.api("GET", "/api/local/v1/counters")["hidden_levels"]
    logs = find_logs(backend.store, LogFilter(service=service))["logs"]
    return [log["level"] for log in logs], [case["field"] for case in hidden if case["service"] == service]


@pytest.mark.parametrize(
    ("record", "status", "attributes", "hiding"),
    [
        ({"level": "error", "status": 503}, "info", {"level": "error", "status": 503}, ["status"]),
        ({"level": "info", "status": 200}, "info", {"status": 200}, []),
        ({"level": "error", "severity": "low"}, "info", {"level": "error", "severity": "low"}, ["severity"]),
        ({"level": "error", "status": None}, "error", {"status": None}, []),
        ({"status": "cancelled"}, "critical", {"status": "cancelled"}, []),
        ({"status": "WARN"}, "warning", {}, []),
        ({"level": 0}, "emergency", {"level": 0}, []),
        ({"level": 50}, "info", {"level": 50}, ["level"]),
        ({"level": 30}, "info", {"level": 30}, []),
        ({"level": 50, "status": "error"}, "error", {"level": 50}, []),
        ({"level": "panic"}, "info", {"level": "panic"}, ["level"]),
        ({"syslog": {"severity": 3}}, "error", {"syslog": {"severity": 3}}, []),
        ({"levelname": "ERROR"}, "error", {}, []),
    ],
)
def test_the_first_field_decides_and_no_value_is_lost(record, status, attributes, hiding):
    columns = LogColumns()
    log_records.append(columns, record, service="web", now_ns=1)
    assert (columns.level, json.loads(columns.attributes[0])) == ([status], attributes)
    assert [hidden.field for hidden in columns.hidden_levels] == hiding


def test_each_case_warns_once_and_their_number_is_limited(caplog):
    hidden = HiddenLevels()
    hidden.add([HiddenLevel(f"s{number}", "status", "error", "info") for number in range(MAX_KINDS + 1)] * 2)
    assert [case["records"] for case in hidden.as_data()] == [2] * MAX_KINDS
    assert len(caplog.messages) == MAX_KINDS


@pytest.mark.slow
@pytest.mark.parametrize(
    ("record", "status", "hiding"),
    [
        ({"status": "info", "message": '{"level":"error"}'}, "error", []),
        ({"status": "error", "message": '{"user":"a"}'}, "error", []),
        ({"status": "error", "message": '{"level":"error","status":503}'}, "info", ["status"]),
        ({"status": "info", "message": "ERROR [pay] [dd.trace_id=7 dd.span_id=7] - no"}, "error", []),
        ({"level": "error", "ddtags": "status:active,severity:low"}, "error", []),
    ],
)
def test_what_a_shipper_adds_hides_no_level(backend, service, record, status, hiding):
    backend.api("POST", "/api/v2/logs", [{"service": service, **record}])
    assert read_stored(backend, service) == ([status], hiding)


@pytest.mark.slow
def test_tags_do_not_change_the_status_of_events(backend, service):
    tags = [f"service:{service}", "status:done"]
    backend.api("POST", "/api/v1/events", {"title": "a", "text": "b", "alert_type": "error", "tags": tags})
    with socket.socket(type=socket.SOCK_DGRAM) as sender:
        sender.sendto(f"_e{{1,1}}:a|b|t:error|#{','.join(tags)}".encode(), ("127.0.0.1", backend.port("dogstatsd")))
    wait_until(lambda: backend.count("logs", f"service = '{service}'") == 2)
    assert read_stored(backend, service) == (["error", "error"], [])


@pytest.mark.slow
@pytest.mark.parametrize(
    ("attributes", "text", "number", "status", "hiding"),
    [
        ({"Status": "503"}, "ERROR", 17, "info", ["Status"]),
        ({"status": "503", "level": "error"}, "ERROR", 17, "error", []),
        ({}, "SEVERE", 17, "ok", ["severity_text"]),
        ({}, "CRITICAL", 21, "critical", []),
        ({}, "", 20, "error", []),
        ({}, "", 21, "emergency", []),
        ({}, "", 0, "info", []),
    ],
)
def test_otlp_follows_the_agent(backend, service, *, attributes, text, number, status, hiding):
    def encode(values):
        return {"attributes": [{"key": key, "value": {"stringValue": value}} for key, value in values.items()]}

    record = {"severityText": text, "severityNumber": number, **encode(attributes)}
    group = {"resource": encode({"service.name": service}), "scopeLogs": [{"logRecords": [record]}]}
    backend.send("otlp", "POST", "/v1/logs", json.dumps({"resourceLogs": [group]}), content_type="application/json")
    assert read_stored(backend, service) == ([status], hiding)


@pytest.mark.slow
@pytest.mark.parametrize("encoding", ["utf-8", "utf-8-sig"])
def test_the_status_command_names_a_hidden_level_in_a_file(backend, service, tmp_path, encoding):
    path = tmp_path / f"{service}.jsonl"
    path.write_text('{"level":"error","status":503}\n' * 2, encoding)
    tail = Tail(backend.store, [str(path)], Counter())
    tail.step()
    tail.stop()
    assert read_stored(backend, service) == (["info", "info"], ["status"])
    output = CliRunner().invoke(cli.status, ["--url", backend.addresses["api"]]).output
    assert f"warning: in 2 logs of '{service}', `status` turns error into info\n" in output
    assert "help: Datadog takes a log's status from that field" in output


@pytest.mark.slow
def test_a_numbered_level_is_info_with_advice(backend, service, caplog):
    backend.api("POST", "/api/v2/logs", [{"service": service, "level": 50, "msg": "no stock"}])
    assert read_stored(backend, service) == (["info"], ["level"])
    output = CliRunner().invoke(cli.status, ["--url", backend.addresses["api"]]).output
    assert f"warning: in 1 log of '{service}', `level` turns error into info\n" in output
    assert "pino's `formatters.level`" in output
    assert "pino's `formatters.level`" in caplog.text


@pytest.mark.slow
def test_the_consoles_filters_cover_all_statuses(backend, service):
    backend.api("POST", "/api/v2/logs", [{"service": service, "level": level} for level in (*range(8), "ok")])
    backend.store.flush()
    for level, count in {"critical": 3, "error": 4, "warning": 1, "info": 3, "debug": 1}.items():
        assert len(find_logs(backend.store, LogFilter(service=service, level=level))["logs"]) == count
    assert sum(errors for *_, errors in find_logs(backend.store, LogFilter(service=service))["histogram"]) == 4
