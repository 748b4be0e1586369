"""`sightline check`."""

from pathlib import Path

import pytest

from tests.project.files import (
    SLO,
    TWO_ENVIRONMENTS,
    write,
    write_board,
    write_monitor,
    write_project,
)

ROOT = Path(__file__).parents[2]
TEST = """\
documents: .
tests:
  - name: grows
    lasts: 20m
    series: [{metric: queue.depth, tags: ["env:%s"], type: gauge, interval: 1m, values: 9x20}]
    expect: [{monitor: queue, states: {15m: ALERT}}]
"""
MANIFEST = """\
apiVersion: datadoghq.com/v1alpha1
kind: DatadogMonitor
metadata: {name: queue}
spec:
  {name: Queue, type: metric alert, message: "@ops", query: "avg(last_5m):avg:queue.depth{*} > 5",
   options: {thresholds: {critical: "%d"}}}
"""


def test_monitors_are_tested_in_each_environment(cli):
    write_project(TWO_ENVIRONMENTS + "monitors: monitors")
    write_monitor(query="avg:queue.depth{env:${env}}", message="@ops run `ls ${HOME}`")
    write("monitors/queue.test.yaml", TEST % "${env}")
    assert [part["counts"]["test"] for part in cli("check --json").data] == [1, 1]
    cli("datadog test monitors/queue.test.yaml")
    write("monitors/queue.test.yaml", TEST % "prod")
    result = cli("check --json", 1)
    assert [part["passed"] for part in result.data] == [False, True]
    assert "(in staging)" in result.out


def test_a_variable_of_another_environment_is_not_left_as_text(cli):
    write_project("environments: {staging: {vars: {pager: '@ops'}}, prod: {}}\nmonitors: monitors")
    write_monitor(message="${pager}")
    assert "PRJ004" in cli("check --json", 1).codes


@pytest.mark.parametrize(("text", "code"), [("${pagr}", 1), ("${runbook}", 0)])
def test_an_unknown_variable_is_named_and_a_misspelt_one_refused(cli, text, code):
    write_project("vars: {pager: '@ops'}\nmonitors: monitors")
    write_monitor(message=text)
    assert "PRJ004" in cli("check --json", code).codes


def test_environments_do_not_silently_change_the_env_of_a_spec(cli):
    write("slos/billing.yaml", SLO)
    write_project(TWO_ENVIRONMENTS + "slos: slos")
    assert "env:staging" not in cli("slo compile slos").out
    write_project("environments: {live: {}}\nslos: slos")
    for command in ("check", "slo compile slos", "slo push slos --project billing-live"):
        assert "would replace `env: prod`" in cli(command, 1).text
    write_project("environments: {live: {vars: {env: live}}}\nslos: slos")
    assert "env:live" in cli("slo compile slos").out


def test_a_dashboard_in_a_subfolder_is_named(cli):
    write_project("dashboards: boards")
    write_board()
    write_board("nested", "boards/team")
    assert "`boards/team` are not read" in cli("check --strict", 1).text


def test_all_parts_are_reported_together(cli):
    write_project()
    write("slos/billing.yaml", SLO.replace("99.9", "101"))
    write_monitor(folder="monitors/team", type="nonsense")
    write("boards/broken.py", "1 / 0")
    assert [part["passed"] for part in cli("check --json", 1).data] == [False] * 3


def test_nothing_to_check_is_no_success(cli):
    Path("slos").mkdir()
    for text, code in (("", 3), ("slos: slos", 3), ("external: slos", 1), ("platform: {kube: slos}", 1)):
        write_project(text)
        cli("check", code)


def test_manifests_are_checked_and_tested_but_never_pushed(cli):
    write_project("external: deploy")
    write("deploy/queue.yaml", MANIFEST % 5)
    write("deploy/queue.test.yaml", TEST % "prod")
    assert cli("check --json").data[0]["counts"] == {"monitor": 1, "test": 1}
    assert "nothing to push" in cli("push", 3).text
    write("deploy/queue.yaml", MANIFEST % 6)
    cli("check", 1)
    write_project("monitors: deploy")
    assert cli("push --json", 1).codes == ["DDC050"]


@pytest.mark.slow
@pytest.mark.parametrize("area", ["compliance", "kube", "signing", "vault"])
def test_an_invalid_spec_of_the_platform_fails(cli, area):
    write_project(f"platform: {{{area}: spec.yaml}}")
    write("spec.yaml", "version: [")
    assert "--> spec.yaml:" in cli("check", 1).text


@pytest.mark.slow
def test_this_repository_passes(cli, monkeypatch):
    monkeypatch.chdir(ROOT / "docs")
    assert [part["area"] for part in cli("check --json").data] == ["slos", "dashboards", "journeys", "signing", "vault"]
