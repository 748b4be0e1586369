"""What the console's API says of a monitor: its downtimes, its parts, its message and its chart."""

import pytest

from tests.local.kit import running
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow
MONITORS = "/api/local/v1/monitors"
FAILED = "sum:jobs.failed{*}.as_count()"
TRIED = "sum:jobs.tried{*}.as_count()"


@pytest.fixture
def backend(tmp_path):
    """On each of two hosts, 10 of 200 jobs failed two minutes ago."""
    with running(tmp_path, evaluate_every_s=0.2) as running_backend:
        at = running_backend.backend.now_s() - 120
        series = [
            {"metric": metric, "type": 1, "tags": [f"host:{host}"], "points": [{"timestamp": at, "value": value}]}
            for metric, value in (("jobs.failed", 10), ("jobs.tried", 200))
            for host in "ab"
        ]
        running_backend.api("POST", "/api/v2/series", {"series": series})
        running_backend.store.flush()
        yield running_backend


def create(backend, query, kind="query alert", name="Jobs fail", **fields):
    created = backend.api("POST", "/api/v1/monitor", {"name": name, "type": kind, "query": query, **fields})["id"]
    wait_until(lambda: show(backend, created)["evaluation"]["at"])
    return created


def show(backend, monitor):
    return backend.api("GET", f"{MONITORS}/{monitor}?cause=false")


def test_a_monitor_is_muted_only_when_all_its_firing_groups_are(backend):
    query = "sum(last_10m):sum:jobs.failed{*} by {host}.as_count() > 1"
    monitor = create(backend, query, options={"new_group_delay": 0})
    now = backend.backend.now_s()
    backend.api("POST", "/api/v1/downtime", {"monitor_id": monitor, "scope": ["*"], "start": now + 3600})
    own = backend.api("POST", "/api/v1/downtime", {"monitor_id": monitor, "scope": ["host:a"], "end": now + 600})
    page = show(backend, monitor)
    assert [(group["group"], group["muted"]) for group in page["groups"]] == [
        (["host:b"], None),
        (["host:a"], {"until": (now + 600) * 1000}),
    ]
    assert (page["muted"], page["can_mute"]) == (None, True)

    backend.api("POST", "/api/v1/downtime", {"scope": ["host:b"]})
    daily = {"end": now + 60, "recurrence": {"type": "days", "period": 1}}
    backend.api("POST", "/api/v1/downtime", {"monitor_id": monitor, "scope": ["host:b"], **daily})
    page = show(backend, monitor)
    assert {group["group"][0]: group["muted"] for group in page["groups"]}["host:b"] == {"until": None}
    assert (page["can_mute"], page["own_downtimes"]) == (False, [own["uuid"]])
    assert backend.api("GET", MONITORS)["monitors"][0]["muted"] == page["muted"] is not None


@pytest.mark.parametrize("is_muted", [False, True])
def test_a_muted_change_of_state_claims_no_notification(backend, is_muted):
    options = {"silenced": {"*": None}} if is_muted else {}
    page = show(backend, create(backend, f"sum(last_10m):{FAILED} > 1", options=options))
    assert [(change["to"], change["notified"]) for change in page["transitions"]] == [("ALERT", not is_muted)]
    assert page["muted"] == ({"until": None} if is_muted else None)


def test_reasons_name_parts_by_their_names(backend):
    failing = create(backend, f"sum(last_10m):{FAILED} > 1")
    silent = create(backend, "avg(last_10m):avg:jobs.age{*} > 1", name="Jobs wait")
    page = show(backend, create(backend, f"{failing} || {silent}", "composite"))
    reason = "“Jobs fail” is ALERT, “Jobs wait” is NO DATA"
    assert page["reason"] == page["transitions"][0]["reason"] == reason
    assert backend.api("GET", "/api/local/v1/events")["events"][0]["text"] == reason


@pytest.mark.parametrize(
    ("thresholds", "text", "is_current"),
    [
        ({"critical": 5}, "20 failed", True),
        ({"critical": 50, "warning": 5}, "Some failed", True),
        ({"critical": 50}, "20 failed", False),
    ],
)
def test_the_message_is_that_of_the_state_or_else_of_an_alert(backend, thresholds, text, is_current):
    message = "{{#is_alert}}{{value}} failed{{/is_alert}}{{#is_warning}}Some failed{{/is_warning}}"
    query = f"sum(last_10m):{FAILED} > {thresholds['critical']}"
    monitor = create(backend, query, message=message, options={"thresholds": thresholds})
    assert show(backend, monitor)["message"] == {"text": text, "is_current": is_current}


@pytest.mark.parametrize(
    ("query", "values", "unit"),
    [
        ('burn_rate("ID").over("7d").long_window("1h").short_window("5m") > 4', [5, 5], ""),
        ('error_budget("ID").over("7d") > 4', [500], "percent"),
    ],
)
def test_an_slo_alert_has_a_chart_with_its_threshold(backend, query, values, unit):
    slo = {"name": "Jobs", "type": "metric", "query": {"numerator": f"{TRIED} - {FAILED}", "denominator": TRIED}}
    (created,) = backend.api("POST", "/api/v1/slo", {**slo, "thresholds": [{"timeframe": "7d", "target": 99}]})["data"]
    monitor = create(backend, query.replace("ID", created["id"]), "slo alert", options={"thresholds": {"critical": 4}})
    history = backend.api("GET", f"{MONITORS}/{monitor}/history")
    assert [line["values"][-1] for line in history["lines"]] == pytest.approx(values)
    assert [line["values"][0] for line in history["lines"]] == [None] * len(values)
    assert (history["scale"]["critical"], history["scale"]["unit"]["name"]) == (4, unit)
