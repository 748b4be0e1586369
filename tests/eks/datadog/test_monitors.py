"""The monitors and SLOs, checked by the project's checks and its evaluator."""

import json
import re
from pathlib import Path

import pytest
from click.testing import CliRunner

from sightline_datadog.commands.check import command as check
from sightline_datadog.commands.test import command as evaluate
from sightline_eks.components import datadog
from sightline_eks.components.datadog.monitors import link_runbook, list_monitors
from tests.eks.datadog.scenarios import AFTER, BEFORE, DURING, SCENARIOS
from tests.eks.fleets import ENVIRONMENTS, SPECS, copy_specs, environment, fleet_of
from tests.support import fast_yaml as yaml

ROOT = Path(__file__).resolve().parents[3]
END = BEFORE + DURING + AFTER


def list_files(env):
    files = {Path(path): text for part in datadog.build(env) for path, text in part.files.items()}
    return {path.name: text for path, text in files.items() if path.parent.name == "datadog"}


def write_files(env, folder):
    folder.mkdir()
    for name, text in list_files(env).items():
        (folder / name).write_text(text)
    return folder


def send_from(name, scenario):
    return [each | {"tags": [*each["tags"], f"kube_cluster_name:{name}", f"env:{name}"]} for each in scenario]


def find_owner(key):
    return "hub" if key == "sync-reports" else "prod"


def run(tmp_path, key, series, **expected):
    """Evaluate a monitor, with the SLO that it refers to."""
    files = {name: json.loads(text) for name, text in list_files(environment(find_owner(key))).items()}
    slo = key.removesuffix("-page-fast")
    test = {"name": key, "lasts": f"{END}m", "series": series, "expect": [{"monitor": key, **expected}]}
    slos = {slo: files[f"slo.{slo}.json"]} if slo != key else {}
    file = tmp_path / "test.yaml"
    file.write_text(json.dumps({"monitors": {key: files[f"monitor.{key}.json"]}, "slos": slos, "tests": [test]}))
    done = CliRunner().invoke(evaluate, [str(file)])
    assert done.exit_code == 0, done.output


@pytest.mark.slow
@pytest.mark.parametrize("name", ENVIRONMENTS)
def test_the_documents_have_no_finding(tmp_path, name):
    """By `sightline datadog check`, without a warning."""
    done = CliRunner().invoke(check, [str(write_files(environment(name), tmp_path / name))])
    assert re.fullmatch(r"\d+ documents checked\n", done.output), done.output


def test_each_monitor_has_a_scenario():
    """So the tests below miss none."""
    assert {monitor.key for name in ENVIRONMENTS for monitor in list_monitors(environment(name))} <= SCENARIOS.keys()


@pytest.mark.slow
@pytest.mark.parametrize("key", SCENARIOS)
def test_a_monitor_triggers_and_recovers(tmp_path, key):
    """It notifies twice, and has the link to its runbook."""
    trouble = "NO DATA" if key == "cluster-silent" else "ALERT"
    states = {f"{BEFORE + 70}m..{BEFORE + DURING}m": trouble, f"{BEFORE + DURING + 70}m..{END}m": "OK"}
    first = {"at": f"{BEFORE + 1}m..{BEFORE + 70}m", "state": trouble, "contains": "/docs/runbooks/eks/"}
    body = json.loads(list_files(environment(find_owner(key)))[f"monitor.{key}.json"])
    repeats = {} if "renotify_interval" in body["options"] else {"notifications": [first, {"state": "OK"}]}
    run(tmp_path, key, send_from(find_owner(key), SCENARIOS[key]), states=states, **repeats)


@pytest.mark.slow
@pytest.mark.parametrize("key", SCENARIOS)
def test_trouble_elsewhere_triggers_no_monitor(tmp_path, key):
    """All environments send to one organisation."""
    run(tmp_path, key, send_from("nonprod", SCENARIOS[key]), never="ALERT")


@pytest.mark.slow
@pytest.mark.parametrize("key", ["nodes-not-ready", "pods-pending", "pods-crashing", "applications-out-of-sync"])
def test_a_short_trouble_triggers_no_monitor(tmp_path, key):
    """Each new node and each rollout has such minutes."""
    series = [each | {"values": "_x60 1x2 _x300"} for each in SCENARIOS[key] if each["values"].startswith("_")]
    run(tmp_path, key, send_from("prod", series), never="ALERT")


@pytest.mark.slow
def test_each_monitor_notifies_and_links_to_a_runbook(tmp_path):
    """The runbook exists, and each query of an SLO counts one environment."""
    hub = yaml.safe_load((SPECS / "hub.yaml").read_text())["hub"] | {"notify": ["@pagerduty-eks", "@ops@acme.com"]}
    (env,) = fleet_of(copy_specs(tmp_path, hub={"hub": hub})).select(["prod"])
    bodies = {name: json.loads(text) for name, text in list_files(env).items()}
    messages = [body["message"] for name, body in bodies.items() if name.startswith("monitor.")]
    messages = [message for message in messages if not message.startswith("A part of the monitor")]
    assert all(each.endswith("\n@pagerduty-eks @ops@acme.com") for each in messages)
    links = {re.search(r"https://git.example.com/sightline/blob/HEAD/(\S+)", each)[1] for each in messages}
    assert [link for link in links if not (ROOT / link).is_file()] == []
    slos = [body["sli_specification"]["count"] for name, body in bodies.items() if name.startswith("slo.")]
    queries = [query["query"] for slo in slos for query in slo["queries"]]
    assert len(slos) > 2
    assert [query for query in queries if not re.search(r"\{(env|kube_cluster_name):prod[,}]", query)] == []


@pytest.mark.parametrize(
    "repository",
    [
        "https://github.com/acme/eks",
        "https://user:token@github.com/acme/eks.git/",
        "git@github.com:acme/eks.git",
        "ssh://git@github.com:2222/acme/eks.git",
    ],
)
def test_each_form_of_a_repository_gives_a_page(repository):
    """Without credentials or the port of SSH."""
    assert link_runbook(repository, "restore") == "https://github.com/acme/eks/blob/HEAD/docs/runbooks/eks/restore.md"
