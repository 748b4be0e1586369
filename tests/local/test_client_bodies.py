"""What Terraform, datadog-sync-cli, dogshell and DogStatsD clients send is accepted, and comes back."""

import json

import pytest

from sightline_datadog.normalise.monitor import normalise
from sightline_local.intake.counters import Counter
from sightline_local.intake.dogstatsd import Dogstatsd
from tests.local import examples
from tests.local.kit import NOW, total

pytestmark = pytest.mark.slow


def test_the_default_for_missing_data_is_kept_and_plans_no_change(backend):
    body = examples.monitor(options={"on_missing_data": "default", "thresholds": {"critical": 5.0}})
    monitor = backend.api("POST", "/api/v1/monitor", body)
    assert monitor["options"]["on_missing_data"] == "default"
    assert backend.api("POST", "/api/v1/monitor", monitor | {"name": "copy"})["options"] == monitor["options"]
    stored_by_an_older_version = {key: value for key, value in monitor["options"].items() if key != "on_missing_data"}
    assert normalise(body) == normalise(monitor) == normalise(monitor | {"options": stored_by_an_older_version})


@pytest.mark.parametrize(
    ("path", "body"),
    [
        ("monitor", {"type": "query alert", "query": "avg(last_5m):avg:jobs.age{*} > 9"}),
        ("slo", examples.slo(description=None, tags=None)),
        ("slo", examples.counted_slo()),
        ("dashboard", {"title": "", "layout_type": "ordered", "widgets": []}),
        ("downtime", {"scope": "env:prod"}),
        ("slo/correction", {"data": {"attributes": {"category": "Other", "start": 1, "end": 2, "slo_query": "a:b"}}}),
    ],
)
def test_an_object_is_accepted_back_unchanged(backend, path, body):
    def read(response):
        found = response["data"][0] if path == "slo" else response
        return found, found.get("data", found)["id"]

    created, key = read(backend.api("POST", f"/api/v1/{path}", body))
    updated, _ = read(backend.api("PATCH" if "/" in path else "PUT", f"/api/v1/{path}/{key}", created))
    before, after = (found.get("data", {}).get("attributes", found) for found in (created, updated))
    changed = {name for name in before if before[name] != after.get(name)}
    assert changed <= {"modified", "modified_at", "created_at", "creator", "modifier", "updater_id", "uuid"}


def test_dogshell_sends_numbers_as_text_and_null_for_what_stays(backend):
    created = backend.api("POST", "/api/v1/downtime", {"scope": "a:b", "start": "1700000000", "end": None})
    change = {"scope": None, "start": None, "end": "4000000000"}
    updated = backend.api("PUT", f"/api/v1/downtime/{created['id']}", change)
    assert (updated["scope"], updated["start"], updated["end"]) == (["a:b"], 1_700_000_000, 4_000_000_000)
    assert backend.send("api", "POST", "/api/v1/downtime", json.dumps({"scope": "a", "start": "soon"})).status == 400
    assert backend.api("POST", "/api/v1/monitor", examples.monitor(name=None, priority="5"))["priority"] == 5


@pytest.mark.parametrize(
    ("version", "name", "series"),
    [
        (1, "null", {"points": [[NOW, 3]], "type": None, "host": None, "device": None}),
        (1, "empty", {"points": [[NOW, 3]], "type": ""}),
        (2, "newer", {"points": [{"timestamp": NOW, "value": 3}], "type": None, "resources": None, "unit": None}),
    ],
)
def test_a_series_without_a_type_is_a_gauge(backend, version, name, series):
    body = {"series": [{"metric": name, "tags": None, "interval": None, **series}]}
    backend.api("POST", f"/api/v{version}/series", body)
    assert total(backend.store, f"sum:{name}{{*}}") == 3
    assert backend.api("GET", f"/api/v1/metrics/{name}")["type"] == "gauge"


def test_optional_fields_of_events_checks_and_logs_may_be_null(backend):
    nulls = dict.fromkeys(("text", "tags", "date_happened", "alert_type", "timestamp", "message", "ddtags", "host"))
    before = backend.count("logs")
    backend.api("POST", "/api/v1/events", {**nulls, "title": "a"})
    backend.api("POST", "/api/v1/check_run", {**nulls, "check": "a", "status": 1, "host_name": None})
    backend.api("POST", "/api/v2/logs", [{**nulls, "service": None, "status": None}])
    assert backend.count("logs") == before + 3
    assert backend.send("api", "POST", "/api/v1/check_run", b'{"check": "a", "status": 1.0}').status == 400


def test_datagrams_are_read_as_the_agent_reads_them(store, clock):
    origin = "|c:ci-abc|e:it-false,cn-web|card:high"
    lines = [
        "_e{7,7}:a — b|Größe|t:error".encode(),
        rb"_e{3,6}:a|b|c\n|t:|t:warning" + origin.encode(),
        "_e{1,5}:a|Größe|t:error".encode(),  # this client counts characters
        b"_e{0,1}:|a",
        b"_e{1,9}:a|b",
        b"_e{1,2}:a|b\xff",
        b"_sc|db|2|m:down|again" + origin.encode(),
        b"\xff\xfe",
        b"jobs:2|c\r",
        b"jobs:3|c|#a:b" + origin.encode(),
    ]
    Dogstatsd(store, clock).datagram(b"\n".join(lines), Counter())
    assert total(store, "sum:jobs{*}.as_count()") == 5
    assert set(store.rows("SELECT message, level FROM logs")) == {
        ("a — b: Größe", "error"),
        ("a|b: c\n|t:", "warning"),
        ("a: Grö\ufffd", "error"),
        ("a: b\ufffd", "info"),
        ("db is CRITICAL down", "error"),
    }
