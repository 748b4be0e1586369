"""The monitors and SLOs of admission, tested with the project's checks and its evaluator."""

import json
import re
from pathlib import Path

import pytest
from click.testing import CliRunner

from sightline_datadog.commands.check import command as check
from sightline_datadog.commands.test import command as evaluate
from sightline_signing.monitoring.files import SLOS, TESTS, render_monitoring
from sightline_signing.monitoring.monitors import Routing
from sightline_slo.cli import main as slo
from tests.signing.policies import make_policy
from tests.support import fast_yaml as yaml

RUNBOOKS = Path(__file__).resolve().parents[3] / "docs/runbooks/signing"
BOTH = {"shop": "enforce", "blog": "audit"}


def render(folder, clusters=("prod",), routing=None, **admission):
    signers = {"ci": {"github": {"repository": "acme/shop", "workflow": "release.yml", "ref": "refs/tags/v*"}}}
    rules = [{"name": "shop", "images": ["ghcr.io/acme/*"], "signers": ["ci"]}]
    files = render_monitoring(make_policy(folder, signers=signers, rules=rules, admission=admission), clusters, routing)
    for name, text in files.items():
        (folder / name).parent.mkdir(exist_ok=True)
        (folder / name).write_text(text)
    return files


def read_monitors(files):
    return {name.split("-")[1]: json.loads(text) for name, text in files.items() if name.startswith("datadog/")}


def run(command, *arguments):
    done = CliRunner().invoke(command, list(map(str, arguments)), standalone_mode=False)
    assert (done.exception, done.return_value or 0) == (None, 0), done.output
    return done.output


@pytest.mark.slow
@pytest.mark.parametrize(
    ("namespaces", "on_failure", "version"),
    [(BOTH, "deny", "1.18.2"), ({"shop": "enforce"}, "allow", "1.18.2"), (BOTH, "deny", "1.20.0")],
)
def test_each_monitor_triggers_for_its_trouble_alone(tmp_path, namespaces, on_failure, version):
    """The rendered tests pass, and each monitor has one in which it is not OK."""
    files = render(tmp_path, namespaces=namespaces, on_failure=on_failure, kyverno=version)
    run(evaluate, tmp_path / TESTS)
    expected = [each for test in yaml.safe_load(files[TESTS])["tests"] for each in test["expect"]]
    triggered = {each["monitor"].split("-")[1] for each in expected if {*each["states"].values()} != {"OK"}}
    assert triggered == read_monitors(files).keys()


@pytest.mark.slow
def test_the_files_of_two_clusters_have_no_finding(tmp_path):
    """By `sightline datadog check`, and by `sightline slo test`, which validates first."""
    render(tmp_path, ["prod", "nonprod"], Routing(("@pagerduty-eks",)), namespaces=BOTH)
    assert run(check, tmp_path / "datadog") == "12 documents checked\n"
    assert "warning" not in run(slo, "test", tmp_path / SLOS)


@pytest.mark.parametrize(("on_failure", "text"), [("deny", "shop are refused"), ("allow", "shop start unverified")])
def test_a_message_says_what_a_failure_does(tmp_path, on_failure, text):
    """In each monitor about availability."""
    monitors = read_monitors(render(tmp_path, namespaces=BOTH, on_failure=on_failure))
    assert {name for name, monitor in monitors.items() if text in monitor["message"]} == {
        "unanswered",
        "silent",
        "errors",
        "slow",
    }


def test_each_monitor_counts_one_cluster_and_links_a_runbook(tmp_path):
    """The runbook exists, and the recipients end the message."""
    for monitor in read_monitors(
        render(tmp_path, routing=Routing(("@ops",), "https://x.example/"), namespaces=BOTH)
    ).values():
        assert (RUNBOOKS / re.search(r"https://x\.example/(\S+)\n\n@ops$", monitor["message"])[1]).is_file()
        assert {*re.findall(r"\{([^,}]*)", monitor["query"])} == {"kube_cluster_name:prod"}


def test_an_audit_wakes_nobody(tmp_path):
    """And without a checked namespace there is nothing to watch."""
    monitors = read_monitors(render(tmp_path, namespaces={"shop": "audit"}))
    assert ({monitor["priority"] for monitor in monitors.values()}, "refused" in monitors) == ({3}, False)
    assert render(tmp_path) == {}
