"""`sightline doctor`: would a page reach somebody?

The local backend has no integrations, so a stand-in gives those answers, as in Datadog's OpenAPI specifications.
"""

import json
import time
from urllib.parse import parse_qs, urlsplit

import pytest

from sightline_core.outputs.times import format_timestamp
from sightline_project.doctor.handles import list_handles
from tests.project.files import SLO, write, write_monitor, write_project
from tests.slo.backend import Proxy, Said

pytestmark = [pytest.mark.usefixtures("api", "_clean_up"), pytest.mark.slow]
FORBIDDEN = Said(403, {"errors": ["Forbidden"]}, {})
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
    assert api.writes == []


@pytest.mark.parametrize(
    ("scope", "tags", "state"),
    [
        ("*", ["team:a"], "failed"),
        ("*", ["team:a", "team:b"], "ok"),
        ("env:prod", ["*"], "failed"),
        ("env:(dev OR pro*)", ["*"], "failed"),
        ("host:* AND (env:prod OR env:qa) AND -host:a", ["*"], "warning"),
        ("-env:staging", ["*"], "failed"),
        ("env:staging", ["*"], "ok"),
        ("-env:prod", ["*"], "ok"),
        ("env:prod AND service:other", ["team:a"], "ok"),
        ("env:staging AND host:a", ["*"], "ok"),
        ("env:prod AND host:web-1", ["*"], "warning"),
        ("-host:a", ["*"], "warning"),
    ],
)
def test_a_downtime_by_tags_and_scope(cli, backend, scope, tags, state):
    push_monitor(cli)
    mute(backend, scope, monitor_tags=tags)
    assert [verdict["state"] for verdict in read(cli)] == [state]


@pytest.mark.parametrize(("envs", "state"), [("env:dev OR env:qa", "ok"), ("env:prod OR env:qa", "failed")])
def test_a_scope_with_alternatives_mutes_only_its_environments(cli, backend, envs, state):
    push_monitor(cli, query="avg:queue.depth{service:web,env:prod}")
    mute(backend, f"service:web AND ({envs})")
    assert [verdict["state"] for verdict in read(cli)] == [state]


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


def test_a_downtime_that_the_project_declares_is_no_failure(cli):
    write("monitors/downtime.quiet.json", json.dumps({"scope": "*", "monitor_identifier": {"monitor_tags": ["*"]}}))
    push_monitor(cli)
    assert_only(read(cli), "warning", "which the project declares")


@pytest.mark.parametrize(
    ("edit", "state", "words"),
    [
        ({"options": {"silenced": {"*": None}}}, "failed", "the option `silenced` (without end)"),
        ({"options": {"silenced": {"*": 1000}}}, "ok", "not muted"),
        ({"draft_status": "draft"}, "failed", "a draft"),
        ({"message": "sightline:billing:monitor:queue"}, "failed", "Datadog has none"),
        ({"message": "{{#is_recovery}}@ops{{/is_recovery}} sightline:billing:monitor:queue"}, "failed", "has none"),
    ],
)
def test_an_edit_in_datadog(cli, api, backend, *, edit, state, words):
    push_monitor(cli)
    listed = Said(200, [body | edit for body in backend.monitors()], {})
    api.before = lambda _, __, path: listed if path.startswith("/api/v1/monitor?") else None
    assert_only(read(cli), state, words)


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


@pytest.mark.parametrize(("path", "state"), [("/api/v2/downtime", "unknown"), ("/api/v1/monitor?", "failed")])
def test_what_cannot_be_read_is_not_green(cli, api, path, state):
    push_monitor(cli)
    api.before = lambda _, __, asked: FORBIDDEN if asked.startswith(path) else None
    assert_only(read(cli), state, "cannot list")


def test_the_local_backend_confirms_no_handle(cli):
    write_project("monitors: monitors")
    write_monitor(message="@pagerduty-billing @slack-a-b @sumologic-x")
    assert_only(read(cli, "handle"), "unknown", "the local backend has no integrations")


def entries(*attributes):
    return {"data": [{"id": f"id{number}", "attributes": given} for number, given in enumerate(attributes)]}


def answer_as_datadog(_number, _method, address):
    path, query = urlsplit(address).path, parse_qs(urlsplit(address).query)
    teams = entries(*({"handle": f"other{number}"} for number in range(100)))
    if query.get("page[number]") == ["1"]:
        teams = entries({"handle": "payments"}, {"handle": "asleep"})
    users = [{"email": "ann@example.com", "status": "Active"}, {"email": "joann@example.com", "status": "Disabled"}]
    found = {
        "v1/integration/pagerduty/configuration/services/billing": {"service_name": "billing"},
        "v1/integration/webhooks/configuration/webhooks/hook": {"name": "hook", "url": "https://a.invalid"},
        "v1/integration/slack/configuration/accounts/acme-eu/channels": [{"name": "#billing-alerts"}],
        "v2/integration/opsgenie/services": entries({"name": "billing"}),
        "v2/integration/ms-teams/configuration/tenant-based-handles": entries(),
        "v2/integration/ms-teams/configuration/workflows-webhook-handles": entries({"name": "billing"}),
        "v2/team": teams,
        "v2/on-call/teams/id0/on-call": {"data": {"relationships": {"responders": {"data": [{"id": "u"}]}}}},
        "v2/on-call/teams/id1/on-call": {"data": {"relationships": {"responders": {"data": []}}}},
        "v2/users": entries(*(user for user in users if query.get("filter", [""])[0] in user["email"])),
    }.get(path.removeprefix("/api/"))
    if found is not None:
        return Said(200, found, {})
    return Said(404, {"errors": ["Not found"]}, {}) if "/integration/" in path or "/local/" in path else None


HANDLES = {
    "@pagerduty-billing": ("ok", ""),
    "@pagerduty-biling": ("failed", ""),
    "@pagerduty": ("unknown", ""),
    "@pagerduty_billing": ("failed", "`@pagerduty-billing`"),
    "@PagerDuty-billing": ("unknown", "`@pagerduty-billing`"),
    "@webhook-hook": ("ok", ""),
    "@webhook-gone": ("failed", ""),
    "@slack-acme-eu-billing-alerts": ("ok", ""),
    "@slack-acme-eu-biling-alerts": ("warning", "`@slack-acme-eu-billing-alerts`"),
    "@slack-billing": ("unknown", "ACCOUNT"),
    "@slack-{{team.name}}": ("unknown", ""),
    "@opsgenie-billing": ("ok", ""),
    "@opsgenie-biling": ("failed", "`@opsgenie-billing`"),
    "@teams-billing": ("ok", ""),
    "@teams-old": ("warning", ""),
    "@team-payments": ("ok", ""),
    "@team-paymnts": ("failed", "`@team-payments`"),
    "@oncall-payments": ("ok", ""),
    "@oncall-asleep": ("warning", ""),
    "@ann@example.com": ("ok", ""),
    "@joann@example.com": ("failed", ""),
    "@list@example.com": ("unknown", ""),
    "@jira-billing": ("unknown", ""),
}


def test_handles_are_looked_up(cli, api, monkeypatch):
    monkeypatch.setattr("sightline_core.quantities._MAX_NAMES", 100)
    write_project("monitors: monitors")
    write_monitor(message=" ".join([*HANDLES, "@pagerduty-resolve"]))
    api.before = answer_as_datadog
    verdicts = {
        handle: verdict for verdict in read(cli, "handle") for handle in verdict["message"].split(": ")[0].split(", ")
    }
    assert {handle: verdict["state"] for handle, verdict in verdicts.items()} == {
        handle: state for handle, (state, _) in HANDLES.items()
    }
    assert [handle for handle, (_, words) in HANDLES.items() if words not in verdicts[handle]["help"]] == []


def test_without_permission_a_handle_is_not_checked_and_not_asked_for_again(cli, api):
    write_project("monitors: monitors")
    write_monitor(message="@pagerduty-a @pagerduty-b")
    api.before = lambda _, __, path: FORBIDDEN if "/integration/" in path or "/local/" in path else None
    assert_only(read(cli, "handle"), "unknown", "integrations_read")
    assert sum("/integration/" in path for _, path in api.log) == 1


def test_only_the_handles_of_an_alert_count():
    message = (
        "{{#is_alert}}@a{{else}}@b{{/is_alert}}{{^is_recovery}}@c{{/is_recovery}}{{#is_warning}}@d{{/is_warning}}"
        '{{#is_match "env" "prod"}}@e{{else}}@f{{/is_match}}{{! @g }} @pagerduty-resolve'
    )
    assert [handle.text for handle in list_handles(message, on_alert=True)] == ["@a", "@c", "@e", "@f"]
