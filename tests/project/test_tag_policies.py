"""A push that a tag policy would stop writes nothing."""

import pytest

from sightline_datadog.sync.tag_policies import TagPolicy
from tests.project.files import SLO, write, write_monitor, write_parts, write_project
from tests.slo.backend import Said

POLICY = "/api/v2/monitor/policy"
TEST = """\
name: home
type: api
subtype: http
message: "@ops"
locations: ["aws:eu-west-1"]
options: {tick_every: 60}
config:
  request: {method: GET, url: "https://example.com"}
  assertions: [{type: statusCode, operator: is, target: 200}]
"""


@pytest.mark.parametrize(
    ("policy", "tags", "violation"),
    [
        (TagPolicy("team", is_required=True), ["team:a"], ""),
        (TagPolicy("team", is_required=True), ["team", "teams:a"], "requires the tag `team`"),
        (TagPolicy("team", is_required=True, values=("a", "b")), ["team:b"], ""),
        (TagPolicy("team", is_required=True, values=("a",)), ["team:a", "team:ab"], "does not allow `team:ab`"),
        (TagPolicy("env", is_required=False, values=("prod",)), [], ""),
        (TagPolicy("env", is_required=False, values=("prod",)), ["env:qa"], "does not allow `env:qa`"),
    ],
)
def test_a_policy_requires_a_key_or_limits_its_values(policy, tags, violation):
    assert policy.find_violation(tags) == violation


def require_team(api, *values):
    tag = {"tag_key": "team", "tag_key_required": True, "valid_tag_values": values}
    policies = [{"policy_type": "downtime", "policy": {"max_duration_ms": 1}}, {"policy_type": "tag", "policy": tag}]
    said = Said(200, {"data": [{"attributes": policy} for policy in policies]}, {})
    api.before = lambda _number, _method, path: said if path == POLICY else None


@pytest.mark.known_harm
@pytest.mark.slow
def test_no_route_writes_until_the_tag_is_added(cli, api):
    write_parts()
    write_project()
    cli("plan --out saved.json", 1)
    require_team(api, "*")
    api.log.clear()
    for command in ("plan --allow-changes", "push", "slo push slos --project billing", "datadog apply saved.json"):
        assert "set `labels: {team: ...}` in the SLO's spec" in cli(command, 1).text
    assert "set `team:...` in `tags`" in cli("datadog push monitors --project billing", 1).text
    assert {method for method, _ in api.log} == {"GET"}

    write("slos/billing.yaml", SLO + "labels: {team: a}\n")
    write_monitor(tags=["team:b"])
    cli("push")


@pytest.mark.slow
def test_only_changed_monitors_count_and_a_test_gets_a_warning(cli, api):
    write_monitor()
    write_project("monitors: monitors")
    cli("push")
    require_team(api, "a", "b")
    write_monitor("new", tags=["team:a"])
    write("monitors/synthetics.home.yaml", TEST)
    assert "warning[DDP010]: Datadog may refuse synthetics home" in cli("push").text
    write_monitor(message="@others")
    assert "the valid values are a, b" in cli("push", 1).text


@pytest.mark.slow
def test_policies_that_cannot_be_read_are_reported_as_not_checked(cli, api, backend):
    write_parts()
    write_project()
    api.before = lambda _number, _method, path: Said(403, {"errors": ["Forbidden"]}, {}) if path == POLICY else None
    assert "the tag policies were not checked: status 403" in cli("push").text
    assert backend.monitors()


@pytest.mark.slow
def test_a_monitor_is_validated_although_its_message_links_a_new_slo(cli, api):
    write("slos/billing.yaml", SLO + "    expect_traffic: {within: 15m}\n")
    write_project("slos: slos")
    refusal = Said(400, {"errors": ["no"]}, {})
    api.before = lambda _number, _method, path: refusal if path.endswith("/validate") else None
    assert "Datadog refuses monitor billing-availability-traffic: no" in cli("push", 1).text
    assert [path for method, path in api.log if method != "GET"] == ["/api/v1/monitor/validate"]
