"""The builders of monitors."""

import pytest

from sightline_datadog.monitors import RunbookMonitor, build_check_query, build_monitor

QUERY = "max(last_5m):max:up{env:prod} < 1"
CHECK = build_check_query("vault.unsealed", "env:prod,service:vault", 2)


def build_body(query=QUERY, notify=("@ops",), **fields):
    return RunbookMonitor("down", "it is down", query, "Nothing answers.", "outage", **fields).build_body(
        "Shop",
        runbook_url="https://example.com",
        notify=notify,
        tags=["team:a"],
        defaults={"on_missing_data": "resolve"},
    )


@pytest.mark.parametrize(
    ("query", "kind", "thresholds"),
    [
        (QUERY, "query alert", {"critical": 1}),
        ("change(avg(last_5m),last_1h):avg:logs{*} < -1e-05", "query alert", {"critical": -0.00001}),
        ('logs("a b").index("*").rollup("count").last("1h") > 0', "log alert", {"critical": 0}),
        ('error_budget("${slo:a}").over("30d") >= 99.5', "slo alert", {"critical": 99.5}),
        (CHECK, "service check", {"critical": 2, "ok": 1}),
        ("${monitor:a} && ${monitor:b}", "composite", None),
    ],
)
def test_type_and_thresholds_follow_from_the_query(query, kind, thresholds):
    body = build_monitor("name", query, "message", tags=(), priority=None, options={})
    assert (body["type"], body["options"].get("thresholds")) == (kind, thresholds)
    assert "priority" not in body


def test_a_page_repeats_while_data_is_missing():
    body = build_body(page=True, alert_on_no_data=True, warning=2)
    assert body["priority"] == 1
    assert body["options"] == {
        "thresholds": {"critical": 1, "warning": 2},
        "on_missing_data": "show_and_notify_no_data",
        "require_full_window": False,
        "renotify_interval": 60,
        "renotify_statuses": ["alert", "no data"],
    }


def test_a_ticket_notifies_once():
    body = build_body()
    assert body["priority"] == 3
    assert body["options"] == {
        "thresholds": {"critical": 1},
        "on_missing_data": "resolve",
        "require_full_window": False,
    }


def test_a_service_check_has_no_window():
    assert "require_full_window" not in build_body(CHECK)["options"]


@pytest.mark.parametrize(("notify", "end"), [((), ""), (("@a", "@b"), "\n\n@a @b")])
def test_the_message_ends_with_the_runbook_and_the_recipients(notify, end):
    assert build_body(notify=notify)["message"] == f"Nothing answers.\n\nRunbook: https://example.com{end}"
