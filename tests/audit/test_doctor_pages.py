"""`sightline doctor` against the local backend: would a page reach somebody? `doctor/` has the rules."""

import time

import pytest

from sightline_core.outputs.times import format_timestamp
from tests.project.files import SLO, write, write_monitor, write_project
from tests.slo.backend import Proxy

pytestmark = [pytest.mark.usefixtures("api", "_clean_up"), pytest.mark.slow]
HOUR = 3600


@pytest.fixture
def _clean_up(backend):
    yield
    for path in ("/api/v2/downtime", "/api/v2/monitor/notification_rule"):
        for entry in backend.call("GET", path)["data"]:
            assert Proxy(backend.address).pass_on("DELETE", f"{path}/{entry['id']}", b"")[0] == 204


def read(cli, subject="page", options=""):
    verdicts = cli(f"doctor --json {options}", None).data
    return [verdict for verdict in verdicts if verdict["subject"] == subject]


def assert_only(verdicts, state, words):
    assert [verdict["state"] for verdict in verdicts] == [state]
    assert words in f"{verdicts[0]['message']} {verdicts[0]['help']}"


def mute(backend, scope="*", schedule=None, **selector):
    attributes = {"scope": scope, "monitor_identifier": selector or {"monitor_tags": ["*"]}}
    attributes |= {"schedule": schedule} if schedule else {}
    backend.call("POST", "/api/v2/downtime", {"data": {"type": "downtime", "attributes": attributes}})


def push_monitor(cli, **fields):
    write_project("monitors: monitors")
    write_monitor(**{"query": "avg:queue.depth{env:prod} by {host}", "tags": ["team:a"], **fields})
    cli("push --yes")


def push_slo(cli, spec=SLO):
    write_project("slos: slos")
    write("slos/billing.yaml", spec)
    cli("push --yes")


@pytest.mark.known_harm
def test_muted_pages_with_a_misspelt_handle_fail_and_nothing_is_written(cli, api, backend):
    push_slo(cli, SLO.replace("@ops", "@pagerdooty-billing") + "    guard: {min_events: 10}\n")
    mute(backend, monitor_tags=["service:billing"])
    api.log.clear()
    verdicts = read(cli)
    assert_only(verdicts, "failed", "(without end)")
    alerts = [body for body in backend.monitors() if "@pagerdooty" in body["message"]]
    assert len(alerts) < len(backend.monitors()), "the parts of composites are no alerts"
    assert verdicts[0]["message"].startswith(f"{len(alerts)} of {len(alerts)} alerts: muted by the downtime")
    assert_only(read(cli, "handle"), "failed", "did you mean `@pagerduty-billing`?")
    assert api.changes == []


@pytest.mark.parametrize(("scope", "state"), [("env:prod", "warning"), ("env:staging", "ok")])
def test_the_scope_of_an_slo_alert_is_that_of_its_slo(cli, backend, scope, state):
    push_slo(cli)
    mute(backend, scope)
    assert [verdict["state"] for verdict in read(cli)] == [state]


@pytest.mark.parametrize(
    ("start", "recurring", "state", "words"),
    [(0, False, "failed", "(until"), (HOUR, False, "warning", "will be muted"), (HOUR, True, "warning", "(recurring")],
)
def test_a_downtime_by_id_now_or_later(cli, backend, *, start, recurring, state, words):
    write_monitor("other")
    push_monitor(cli)
    now = time.time()
    schedule = {"start": format_timestamp(now + start) if start else None, "end": format_timestamp(now + 2 * HOUR)}
    if recurring:
        schedule = {"recurrences": [{"rrule": "FREQ=DAILY", "duration": "1h", "start": schedule["start"][:16]}]}
    mute(backend, "*", schedule, monitor_id=next(body["id"] for body in backend.monitors() if body["name"] == "queue"))
    muted = [verdict for verdict in read(cli) if verdict["state"] != "ok"]
    assert_only(muted, state, words)
    assert muted[0]["where"] == "billing/queue"


def test_a_missing_page_fails_only_once_its_slo_is_pushed(cli, backend):
    write_project("slos: slos")
    write("slos/billing.yaml", SLO)
    assert_only(read(cli), "warning", "not pushed yet")
    cli("push --yes")
    page = next(body for body in backend.monitors() if "severity:page" in body["tags"])
    backend.call("DELETE", f"/api/v1/monitor/{page['id']}")
    assert_only([verdict for verdict in read(cli) if verdict["state"] != "ok"], "failed", "but not this page")


def test_a_forgotten_handle_fails_unless_a_rule_matches(cli, backend):
    push_slo(cli, SLO.replace('    alerting: {notify: ["@ops"]}\n', ""))
    for tag, states in (("service:other", {"failed", "warning"}), ("service:billing", {"unknown"})):
        rule = {"name": tag, "recipients": ["slack-a"], "filter": {"tags": [tag]}}
        body = {"data": {"type": "monitor-notification-rule", "attributes": rule}}
        backend.call("POST", "/api/v2/monitor/notification_rule", body)
        assert {verdict["state"] for verdict in read(cli)} == states


def test_a_staging_that_is_quiet_on_purpose_is_no_failure(cli):
    write_project('slos: slos\nenvironments: {staging: {vars: {pager: ""}}, prod: {vars: {pager: "@ops"}}}')
    write("slos/billing.yaml", SLO.replace("@ops", "${pager}"))
    assert_only(read(cli, options="--env staging"), "warning", "no handle is declared")
