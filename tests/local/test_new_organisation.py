"""Events, routing and missing slices as a new organisation has them, against the strict backend."""

import gzip
import json
import time
from contextlib import closing
from pathlib import Path

import pytest

from sightline_audit.doctor.event_intake import check_event_intake
from sightline_core.cli import run
from sightline_datadog.alert_events import AlertEvent
from sightline_datadog.intake import Connection, SendResult
from sightline_datadog.settings import Target
from sightline_synthetics.delivery.intake import IntakeClient
from sightline_synthetics.delivery.items import Kind, State
from sightline_synthetics.delivery.spool import Spool
from tests.local.kit import running

pytestmark = pytest.mark.slow
RULE_TYPE = "monitor-notification-rule"
RELEASED_SPOOL = Path(__file__).parents[1] / "released/33395463/stored/runner/spool.db.gz"


@pytest.fixture(scope="module")
def backend(tmp_path_factory):
    with running(tmp_path_factory.mktemp("backend"), is_strict=True) as found:
        yield found


@pytest.fixture
def target(backend, monkeypatch):
    monkeypatch.setenv("DD_HOST", backend.addresses["api"])
    return Target(backend.addresses["api"], "key", "")


def search(backend, query):
    backend.store.flush()
    found = backend.api("POST", "/api/v2/events/search", {"filter": {"query": query}})
    return [event["attributes"] for event in found["data"]]


def post_slo(backend, name, strategy):
    """Create an SLO whose every value is good, so that only silence can be downtime."""
    query = {
        "formulas": [{"formula": "abs(q)"}],
        "queries": [{"data_source": "metrics", "name": "q", "query": "max:up{*}"}],
    }
    condition = {"comparator": ">=", "threshold": 0, "query": query, "no_data_strategy": strategy}
    slo = {"name": name, "type": "time_slice", "thresholds": [{"timeframe": "7d", "target": 99}]}
    backend.api("POST", "/api/v1/slo", slo | {"sli_specification": {"time_slice": condition}})


@pytest.mark.known_harm
def test_an_alert_arrives_although_the_old_route_is_closed(backend, target):
    """It is no change, so it neither marks a chart nor becomes the cause of an incident."""
    assert backend.send("api", "POST", "/api/v1/events", b'{"title": "a"}').status == 403
    event = AlertEvent("Blind", "No answer.", "warning", "blind:buy", ["source:sightline"], int(time.time()) - 60)
    with closing(Connection(target, time.time)) as connection:
        assert connection.send_event(event).outcome is SendResult.TAKEN
    (found,) = search(backend, "source:sightline status:warn @evt.category:alert")
    details = found["attributes"]
    assert (details["title"], found["message"], details["aggregation_key"]) == ("Blind", "No answer.", "blind:buy")
    assert details["timestamp"] == event.date_happened * 1000
    assert search(backend, "@evt.category:change") == []
    assert [event["title"] for event in backend.api("GET", "/api/local/v1/events")["events"]] == ["Blind"]


def test_an_event_in_the_spool_of_the_last_release_is_delivered(target, tmp_path, monkeypatch):
    (tmp_path / "spool.db").write_bytes(gzip.decompress(RELEASED_SPOOL.read_bytes()))
    with closing(Spool(tmp_path / "spool.db")) as spool:
        (item,) = [item for item in spool.list_items([State.WAITING]) if item.kind is Kind.EVENT]
    monkeypatch.setattr("sightline_local.api.change_events.MAX_AGE_S", time.time() - item.at + 3600)
    with closing(IntakeClient(target, time.time)) as client:
        assert client.send(Kind.EVENT, [item]).outcome is SendResult.TAKEN


def test_doctor_tries_the_route_without_an_event(backend, target):
    before = search(backend, "*")
    assert check_event_intake(target).state == "ok"
    assert search(backend, "*") == before
    blocked = check_event_intake(Target(f"{target.host}/unknown", "key", ""))
    assert (blocked.state, target.host in blocked.help, target.host in blocked.message) == ("warning", True, False)
    assert check_event_intake(Target(target.host, "", "")).state == "unknown"


@pytest.mark.usefixtures("target")
def test_a_rule_and_an_slo_are_imported_and_pushed_without_drift(backend, tmp_path):
    rule = {
        "name": "owners",
        "filter": {"tags": ["env:prod"]},
        "dynamic_recipients": {"type": "team", "fallback_recipients": ["slack-ops"]},
        "rule_options": {"is_threaded": True},
    }
    body = {"data": {"type": RULE_TYPE, "attributes": rule}}
    backend.api("POST", "/api/v2/monitor/notification_rule", body)
    for strategy in ("COUNT_AS_UPTIME", "COUNT_AS_DOWNTIME"):
        post_slo(backend, strategy, strategy)
    assert run(["datadog", "import", "--all", "--out", str(tmp_path / "documents")]) == 0
    documents = [str(tmp_path / "documents"), "--project", "a"]
    assert run(["datadog", "push", *documents, "--adopt", "--yes"]) == 0
    assert run(["datadog", "plan", *documents]) == 0
    (written,) = (tmp_path / "documents").glob("notification_rule.*")
    assert json.loads(written.read_text()).items() >= rule.items()
    assert json.dumps(backend.api("GET", "/api/v1/slo")).count('"no_data_strategy": "COUNT_AS_DOWNTIME"') == 1
    assert run(["slo", "import", "datadog", "--service", "sensor", "-o", str(tmp_path / "slos")]) == 0
    assert (tmp_path / "slos/sensor.yaml").read_text().count("no_data: downtime") == 1


@pytest.mark.usefixtures("target")
def test_audit_calls_neither_a_routed_monitor_nor_a_silent_sensor_dead(backend, tmp_path, monkeypatch):
    """The backend has no data, so `not checked` is the best verdict."""
    monkeypatch.chdir(tmp_path)
    owners = {"type": "service", "fallback_recipients": ["slack-ops"]}
    rule = {"name": "services", "filter": {"tags": ["env:test"]}, "dynamic_recipients": owners}
    backend.api("POST", "/api/v2/monitor/notification_rule", {"data": {"type": RULE_TYPE, "attributes": rule}})
    for name, tags in {"owned": ["env:test", "service:web"], "fallback": ["env:test"], "lost": ["env:dev"]}.items():
        monitor = {"name": name, "type": "query alert", "query": "avg(last_5m):avg:a{*} > 1", "tags": tags}
        backend.api("POST", "/api/v1/monitor", monitor)
    for name, strategy in {"sensor": "COUNT_AS_DOWNTIME", "blind": "COUNT_AS_UPTIME"}.items():
        post_slo(backend, name, strategy)
    run(["audit", "--no-replay", "-o", "audit.json"])
    verdicts = {
        entry["name"]: entry["verdict"] for entry in json.loads(Path("audit.json").read_text())["data"]["entries"]
    }
    assert [verdicts[name] for name in ("owned", "fallback", "sensor")] == ["not checked"] * 3
    assert (verdicts["lost"], verdicts["blind"]) == ("reaches nobody", "cannot fire")
