"""The routes and inhibit rules of `--backend alertmanager`, in a real Alertmanager and with the rules' own labels."""

import subprocess
from dataclasses import replace
from datetime import UTC, datetime

import pytest
import yaml

from sightline_core.cli import run
from sightline_slo.backends.output import output
from sightline_slo.backends.prometheus.rules import groups
from sightline_slo.compiler import Options, compile_specs
from sightline_slo.model import Backend
from tests.support.servers.alertmanager import Alertmanager
from tests.support.servers.fixtures import require
from tests.support.servers.program import need
from tests.support.tables import table

TIMING = {"group_wait": "1s", "group_interval": "1s"}
SAME_NAMES = [
    {"name": "burn", "severity": "page", "long": "1h", "short": "5m", "burn_rate": 14},
    {"name": "burn", "severity": "ticket", "long": "1d", "short": "2h", "burn_rate": 3},
]


def write_spec(service="pay", grouping="by (shard)", **fields):
    queries = {f"{kind}_query": f"sum {grouping} (rate({kind}_total[{{{{.window}}}}]))" for kind in ("error", "total")}
    slo = {"name": "success", "objective": 99.9, "sli": {"events": {"prometheus": queries}}, **fields}
    return yaml.safe_dump({"version": "sightline/v1", "service": service, "windows": "google", "slos": [slo]})


def compile_spec(environment="prod", **fields):
    options = Options(backends=(Backend.PROMETHEUS,), environment=environment)
    result = compile_specs({"a.yaml": write_spec(**fields)}, options)
    assert not result.broken, result.findings
    return result.specs[0]


def configure(*specs):
    return output("alertmanager").text(specs)


def make_alerts(spec, **labels):
    """Return each alert of the rules by its window, or else by its name."""
    rules = [rule for group in groups(spec.slos[0]) for rule in group["rules"] if "alert" in rule]
    return {
        rule["labels"].get("window", rule["alert"]): {
            "labels": {"alertname": rule["alert"], **rule["labels"], **labels}
        }
        for rule in rules
    }


def end(alert):
    return {**alert, "endsAt": datetime.now(UTC).isoformat()}


def find_receiver(server, alert):
    """Return where an alert goes; None if it is inhibited."""
    (found,) = [each for each in server.list_alerts() if each["labels"] == alert["labels"]]
    return None if found["status"]["inhibitedBy"] else found["receivers"][0]["name"]


def wait_for_inhibition(server, alert):
    """Alertmanager takes alerts in order, so it then knows all that were sent before the inhibiting one."""
    server.until(lambda: find_receiver(server, alert) is None, what="inhibit an alert")


def summarize(notification):
    return notification["status"], {alert["labels"]["window"]: alert["status"] for alert in notification["alerts"]}


@pytest.fixture
def _alertmanager():
    require("alertmanager", "amtool")


@pytest.mark.real_servers
@pytest.mark.usefixtures("_alertmanager")
@table(
    "alerting",
    {
        "ordinary": {"budget_alert": {"used": 90}},
        "no alerts": {"page_alert": {"disable": True}, "ticket_alert": {"disable": True}},
    },
)
def test_the_printed_configuration_is_valid_once_it_has_receivers(alerting, tmp_path, capsys):
    """An empty receiver would drop each page without an error."""
    (tmp_path / "a.yaml").write_text(write_spec(alerting=alerting))
    assert run(["slo", "compile", str(tmp_path / "a.yaml"), "--backend", "alertmanager"]) == 0
    printed = capsys.readouterr().out
    for receivers, code in (("", 1), ("receivers: [{name: pager}, {name: tickets}]\n", 0)):
        (tmp_path / "alertmanager.yml").write_text(printed + receivers)
        command = [need("amtool"), "check-config", tmp_path / "alertmanager.yml"]
        assert subprocess.run(command, check=False).returncode == code


@pytest.mark.real_servers
@pytest.mark.usefixtures("_alertmanager")
@table(
    "alerting",
    {
        "default": {},
        "own severities": {
            "page_alert": {"labels": {"severity": "critical"}},
            "ticket_alert": {"labels": {"severity": "warning"}},
        },
        "one severity": {"labels": {"severity": "high"}},
    },
)
def test_a_page_inhibits_only_its_own_slower_alerts(alerting, tmp_path):
    """The routes stand before a team's own, whose alerts look alike."""
    fields = {"alerting": {**alerting, "budget_alert": {"used": 90, "severity": "ticket"}}}
    pay = compile_spec(**fields)
    staging = compile_spec("staging", **fields)
    cart = compile_spec(service="cart", **fields)
    merged = yaml.safe_load(configure(pay, staging, cart))
    merged["route"]["routes"].append({"receiver": "team"})
    own = make_alerts(pay, shard="a")
    others = [
        make_alerts(pay, shard="b"),
        make_alerts(pay, shard="a", region="us"),
        make_alerts(staging, shard="a"),
        make_alerts(cart, shard="a"),
    ]
    foreign = [{"labels": {**alert["labels"], "alertname": "Theirs"}} for alert in own.values()]
    with Alertmanager(tmp_path, yaml.safe_dump(merged)) as server:
        server.send(*foreign, *(alerts["slow"] for alerts in others), *own.values())
        wait_for_inhibition(server, own["medium"])
        assert {name: find_receiver(server, alert) for name, alert in own.items()} == {
            "fast": "pager",
            **dict.fromkeys(["medium", "slow", "slowest", "successBudget"]),
        }
        assert [find_receiver(server, alerts["slow"]) for alerts in others] == ["tickets"] * 4
        server.send(*(alerts["medium"] for alerts in others))
        assert [find_receiver(server, alerts["medium"]) for alerts in others] == ["pager"] * 4
        assert {find_receiver(server, alert) for alert in foreign} == {"team"}


@pytest.mark.costly
@pytest.mark.real_servers
@pytest.mark.usefixtures("_alertmanager")
def test_the_slower_window_takes_over_the_incident(tmp_path):
    """A pager knows an incident by the group's key, and closes it at `resolved`. The ticket follows the page."""
    spec = compile_spec()
    alerts = make_alerts(spec)
    with Alertmanager(tmp_path, configure(spec), TIMING) as server:
        server.send(*alerts.values())
        server.wait_for_notifications("pager")
        server.send(end(alerts["fast"]))
        server.wait_for_notifications("pager", 2)
        assert server.list_notifications("tickets") == []
        server.send(end(alerts["medium"]))
        pages = server.wait_for_notifications("pager", 3)
        tickets = server.wait_for_notifications("tickets")
    assert [summarize(page) for page in pages] == [
        ("firing", {"fast": "firing"}),
        ("firing", {"fast": "resolved", "medium": "firing"}),
        ("resolved", {"medium": "resolved"}),
    ]
    assert len({page["groupKey"] for page in pages}) == 1
    assert [summarize(ticket) for ticket in tickets] == [("firing", {"slow": "firing", "slowest": "firing"})]


@pytest.mark.costly
@pytest.mark.real_servers
@pytest.mark.usefixtures("_alertmanager")
def test_a_used_budget_does_not_swallow_the_next_outage(tmp_path):
    """Its page lasts for weeks, so it mutes no ticket, and an outage is another incident. Silence is the same one."""
    spec = compile_spec(alerting={"budget_alert": {"used": 90, "severity": "page"}}, expect_traffic={"within": "5m"})
    alerts = make_alerts(spec)
    with Alertmanager(tmp_path, configure(spec), TIMING) as server:
        server.send(alerts["successBudget"], alerts["slow"])
        server.wait_for_notifications("tickets")
        server.send(alerts["fast"])
        server.wait_for_notifications("pager", 2)
        server.send(alerts["successNoTraffic"])
        keys = [page["groupKey"] for page in server.wait_for_notifications("pager", 3)]
    assert sorted(keys.count(key) for key in set(keys)) == [1, 2]


@pytest.mark.real_servers
@pytest.mark.usefixtures("_alertmanager")
@pytest.mark.parametrize("name", ['a "b", c\\d', "a.*|(b-c} #", "Zahlung für\nalle\\"])
def test_names_stay_text(name, tmp_path):
    spec = compile_spec(alerting={"budget_alert": {"used": 90, "severity": "ticket"}})
    spec = replace(spec, slos=(replace(spec.slos[0], alert_name=name, environment=name),))
    alerts = make_alerts(spec)
    with Alertmanager(tmp_path, configure(spec)) as server:
        server.send(alerts["slow"])
        assert find_receiver(server, alerts["slow"]) == "tickets"
        server.send(alerts["fast"])
        wait_for_inhibition(server, alerts["slow"])


@table(
    ("severity", "receiver"),
    {"demoted": ("ticket", "tickets"), "renamed": ("critical", "pager"), "a template": ("{{ $labels.a }}", "pager")},
)
def test_the_receiver_of_a_page_with_its_own_severity(severity, receiver):
    spec = compile_spec(alerting={"page_alert": {"labels": {"severity": severity}}})
    route = yaml.safe_load(configure(spec))["route"]["routes"][0]
    assert route["receiver"] == receiver
    assert "{{" not in str(route["matchers"])


@table(
    ("fields", "reason"),
    {
        "unknown labels": ({"grouping": "without (pod)"}, "labels are not listed"),
        "a label of all alerts": ({"grouping": "by (severity)"}, "label `severity` the alerts replace"),
        "a label of the spec": ({"alerting": {"labels": {"shard": "all"}}}, "label `shard` the alerts replace"),
        "equal windows": ({"windows": SAME_NAMES, "alerting": {"labels": {"severity": "a"}}}, "the same `window`"),
    },
)
def test_alerts_that_cannot_be_told_apart_are_routed_but_not_inhibited(fields, reason):
    spec = compile_spec(**fields)
    configuration = yaml.safe_load(configure(spec))
    assert len(configuration["route"]["routes"]) == 2
    assert not configuration["inhibit_rules"]
    assert [(reason in loss.what, loss.whole) for loss in output("alertmanager").losses(spec.slos[0])] == [
        (True, False)
    ]


def test_the_severity_tells_windows_of_one_name_apart():
    (rule,) = yaml.safe_load(configure(compile_spec(windows=SAME_NAMES)))["inhibit_rules"]
    assert set(rule["source_matchers"]) ^ set(rule["target_matchers"]) == {'severity="page"', 'severity="ticket"'}


def test_a_label_that_hides_the_alerts_from_their_route_is_refused(tmp_path, capsys):
    (tmp_path / "a.yaml").write_text(write_spec(alerting={"labels": {"slo": "other"}}))
    assert run(["slo", "compile", str(tmp_path / "a.yaml"), "--backend", "alertmanager"]) == 1
    printed = capsys.readouterr()
    assert "does not support the label `slo` in `alerting`" in printed.err
    assert printed.out == ""
