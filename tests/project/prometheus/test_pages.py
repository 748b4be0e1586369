"""From a project's files to a page and a gate, with the `sightline` command, Prometheus and Alertmanager."""

import json
import os
import subprocess
import time
from contextlib import contextmanager

import pytest
import yaml

from tests.support.paths import SIGHTLINE
from tests.support.servers.alertmanager import Alertmanager
from tests.support.servers.exporter import Exporter
from tests.support.servers.fixtures import require
from tests.support.servers.prometheus import Prometheus

DAY = 86_400
# As with the default intervals, windows that begin to fire a few evaluations apart arrive within the first wait.
TIMING = {"group_wait": "6s", "group_interval": "1s"}
FLAGS = ["--rules.alert.resend-delay=10s", "--rules.alert.for-grace-period=1s"]
IMPACT = "Customers cannot pay."
RUNBOOK = "https://runbooks.example/pay"
POLICY = """\
version: sightline/gate-v1
rules:
  - {name: spent, when: {budget_remaining_below: 0}}
  - {name: paging, when: {alerting: page}}
  - {name: blind, when: {no_data: true}}
  - {name: low, when: {budget_remaining_below: 50}, action: warn}
"""


def sightline(folder, *arguments):
    """Run the command in a project, without any of Datadog's variables."""
    environment = {name: value for name, value in os.environ.items() if not name.startswith(("DD_", "SIGHTLINE_"))}
    command = [SIGHTLINE, *arguments]
    return subprocess.run(command, cwd=folder, env=environment, capture_output=True, text=True, check=False)


def write_spec(folder, service, *, matchers="", grouping="", **fields):
    selector = f'app="{service}"{matchers}'
    queries = {
        "error_query": f'sum{grouping}(rate(requests_total{{{selector},code="500"}}[{{{{.window}}}}]))',
        "total_query": f"sum{grouping}(rate(requests_total{{{selector}}}[{{{{.window}}}}]))",
    }
    slo = {"name": "availability", "objective": 99.9, "sli": {"events": {"prometheus": queries}}, **fields}
    (folder / "slos").mkdir(exist_ok=True)
    spec = {"version": "sightline/v1", "service": service, "slos": [slo]}
    (folder / f"slos/{service}.yaml").write_text(yaml.safe_dump(spec))


def requests(app, code, **labels):
    pairs = {"app": app, "code": code, **labels}
    return "requests_total{" + ",".join(f'{name}="{value}"' for name, value in pairs.items()) + "}"


def write_project(folder, major, environments):
    """Write the project and its rules, and return its server, which has yet to be started."""
    rule_files = [folder / "rules" / name / "*.yaml" for name in environments]
    server = Prometheus(folder / "servers", major, rule_files=rule_files, external_labels={"env": "eu"}, flags=FLAGS)
    project = {
        "version": "sightline/project/v1",
        "name": "shop",
        "environments": {name: {} for name in environments},
        "prometheus": {"url": server.url},
        "slos": {"path": "slos", "backend": "prometheus"},
    }
    (folder / "sightline.yaml").write_text(yaml.safe_dump(project))
    (folder / "gate.yaml").write_text(POLICY)
    written = sightline(folder, "render", "--out", "rules")
    assert written.returncode == 0, written.stderr
    return server


@contextmanager
def serving(folder, server, exporter):
    """Start the servers, and give the Alertmanager, which has the printed configuration."""
    require("alertmanager")
    printed = sightline(folder, "render", "--format", "alertmanager")
    assert printed.returncode == 0, printed.stderr
    with exporter, Alertmanager(folder / "servers", printed.stdout, TIMING) as alertmanager:
        server.targets = [exporter.url]
        server.alertmanager = alertmanager.url
        with server:
            server.wait_for_scrape()
            server.wait_for_alertmanager()
            yield alertmanager


def collect_pages(server, alertmanager, count):
    """Wait for so many pages, and then long enough for any further notification about the alerts that fire."""
    alertmanager.wait_for_notifications("pager", count)
    server.wait_for_evaluation(4)
    assert server.list_failing_rules() == []
    return alertmanager.list_notifications("pager")


def ask_gate(folder, environment):
    """Return the exit code, and the rules that apply."""
    done = sightline(folder, "slo", "gate", "--env", environment, "--policy", "gate.yaml", "--json")
    assert done.returncode in {0, 1}, done.stderr
    return done.returncode, {verdict["rule"] for verdict in json.loads(done.stdout)["data"]["verdicts"]}


@pytest.mark.known_harm
def test_an_outage_in_one_of_three_environments_pages_once_and_freezes_only_that_one(tmp_path, prometheus_major):
    """All three are in one server, whose external label `env` stays on the page. `dev` has 30 % of its budget left."""
    failures = {"dev": 0.007, "staging": 0, "prod": 0}
    fields = {"labels": {"env": "${env}"}, "runbook": RUNBOOK, "alerting": {"impact": IMPACT}}
    write_spec(tmp_path, "pay", matchers=',stage="${env}"', **fields)
    server = write_project(tmp_path, prometheus_major, failures)
    exporter = Exporter(
        {requests("pay", 200, stage=name): 10 for name in failures}
        | {requests("pay", 500, stage=name): rate for name, rate in failures.items()}
    )
    server.history = exporter.make_history(31 * DAY, step=120)
    with serving(tmp_path, server, exporter) as alertmanager:
        server.wait_for_evaluation(2)
        assert ask_gate(tmp_path, "prod") == (0, set())
        assert alertmanager.list_alerts() == []

        # So many requests fail that a month's budget is gone within a second.
        exporter.set_rates({requests("pay", 200, stage="prod"): 0, requests("pay", 500, stage="prod"): 100_000})
        alertmanager.wait_for_notifications("pager")
        gates = {name: ask_gate(tmp_path, name) for name in failures}
        (page,) = collect_pages(server, alertmanager, 1)
        firing = server.list_firing_alerts()
        assert alertmanager.list_notifications("tickets") == []

    assert gates == {"dev": (0, {"low"}), "staging": (0, set()), "prod": (1, {"spent", "paging", "low"})}
    assert {alert["sightline_env"] for alert in firing} == {"prod"}
    assert {alert["window"] for alert in firing} >= {"fast", "medium", "slow"}
    assert [alert["labels"]["window"] for alert in page["alerts"]] == ["fast"]
    assert page["commonLabels"].items() >= {"slo": "pay-availability", "sightline_env": "prod", "env": "eu"}.items()
    assert page["commonAnnotations"].items() >= {"impact": IMPACT, "runbook": RUNBOOK}.items()
    assert "pay-availability in prod" in page["commonAnnotations"]["title"]


def add_pending_alert(history, rule_file, name, **labels):
    """Add Prometheus' own record of an alert that was pending before a restart, which spares the wait of its `for`."""
    rules = [rule for group in yaml.safe_load(rule_file.read_text())["groups"] for rule in group["rules"]]
    (rule,) = [rule for rule in rules if rule.get("alert") == name]
    pairs = ",".join(f'{key}="{value}"' for key, value in {"alertname": name, **rule["labels"], **labels}.items())
    now = int(time.time())
    return f"ALERTS_FOR_STATE{{{pairs}}} {now - 600} {now - 60}\n{history}"


@pytest.mark.known_harm
def test_each_service_and_each_small_cluster_gets_its_page(tmp_path, prometheus_major):
    """All alerts have the default name. Beside a large healthy cluster, one small one fails and one falls silent."""
    write_spec(tmp_path, "pay")
    write_spec(tmp_path, "cart")
    write_spec(tmp_path, "search", grouping=" by (cluster) ")
    write_spec(tmp_path, "mail", grouping=" by (cluster) ", by=["cluster"], expect_traffic={"within": "5m"})
    server = write_project(tmp_path, prometheus_major, ["prod"])
    silent = requests("mail", 200, cluster="small")
    exporter = Exporter({silent: 1} | {requests(app, 200, cluster="large"): 10_000 for app in ("search", "mail")})
    history = exporter.make_history(3600, changes={1200: {silent: None}})
    server.history = add_pending_alert(
        history, tmp_path / "rules/prod/mail.yaml", "availabilityNoTraffic", cluster="small"
    )
    with serving(tmp_path, server, exporter) as alertmanager:
        failing = [requests("pay", 500), requests("cart", 500), requests("search", 500, cluster="small")]
        exporter.set_rates(dict.fromkeys(failing, 1))
        pages = collect_pages(server, alertmanager, 4)

    labels = [page["commonLabels"] for page in pages]
    assert sorted((each["service"], each["alertname"], each.get("cluster")) for each in labels) == [
        ("cart", "availability", None),
        ("mail", "availabilityNoTraffic", "small"),
        ("pay", "availability", None),
        ("search", "availability", "small"),
    ]
    assert len({page["groupKey"] for page in pages}) == 4
    assert all(page["commonLabels"]["slo"] in page["commonAnnotations"]["title"] for page in pages)
