"""The workflows, held to what the commands know and to what each job may do."""

import re
from itertools import takewhile
from pathlib import Path
from typing import Any

import pytest
import yaml

from sightline_kube.runbooks.markdown import read_page
from sightline_kube.runbooks.shell import Unreadable, read_script
from sightline_kube.runbooks.sightline_commands import wrong_call

ROOT = Path(__file__).resolve().parents[2]
WORKFLOWS = {path.name: yaml.safe_load(path.read_text()) for path in sorted((ROOT / ".github/workflows").glob("*.yml"))}
TEMPLATES = {
    path.name: yaml.safe_load(path.read_text()) for path in ROOT.glob("platform/project/src/*/templates/*workflow.tmpl")
}
JOBS = [
    pytest.param(file, name, job, id=f"{file}-{name}")
    for file, workflow in WORKFLOWS.items()
    for name, job in workflow["jobs"].items()
]
WRITES = {
    ("slo.yml", "comment"): {"pull-requests"},
    ("datadog.yml", "comment"): {"pull-requests"},
    ("datadog.yml", "issue"): {"issues"},
    ("datadog.yml", "keep"): {"contents"},
    ("release.yml", "sign"): {"attestations", "id-token", "packages"},
    ("release.yml", "publish"): {"contents"},
}
"""All jobs that may write, and what."""
SECRETS = {("datadog.yml", "apply"), ("datadog.yml", "drift")}
"""All jobs that see a secret."""


def calls(script: str) -> list[tuple[str, ...]]:
    """Return the arguments of each `sightline` command in a shell script."""
    found = []
    for block in read_page(f"```console\n{script}\n```\n", "workflow").blocks:
        for each in read_script(block):
            assert not isinstance(each, Unreadable), each
            if each.words[0].endswith("/sightline"):
                found.append(each.words[1:])
    return found


def test_every_sightline_command_exists() -> None:
    """Sub-commands and options of every step."""
    scripts = [step.get("run", "") for job in JOBS for step in job.values[2]["steps"]]  # type: ignore[index]
    ours = [words for script in scripts for words in calls(script)]
    assert len(ours) > 12
    assert [wrong_call(words) for words in ours if wrong_call(words)] == []
    (wrong,) = calls("code=0\n.venv/bin/sightline datadog plan build --project a --fromat junit > x || code=$?")
    assert wrong_call(wrong)


@pytest.mark.parametrize(("file", "name", "job"), JOBS)
def test_a_job_has_minimal_permissions(file: str, name: str, job: dict[str, Any]) -> None:
    """It also has a timeout and runs no untrusted text. A job with write access gets no secret."""
    permissions = job["permissions"]
    assert {each for each, what in permissions.items() if what != "read"} == WRITES.get((file, name), set())
    assert job["timeout-minutes"] <= 90
    secret = "secrets." in str(job)
    assert secret == ((file, name) in SECRETS)
    assert not secret or (job["environment"] == "datadog" and "pull_request" not in job["if"])
    for step in job["steps"]:
        assert "${{" not in step.get("run", "")
        if step.get("uses", "").startswith("actions/checkout") and name != "keep":
            assert step["with"]["persist-credentials"] is False


@pytest.mark.parametrize("file", [*WORKFLOWS, *TEMPLATES])
def test_a_job_sets_up_python_before_it_needs_it(file):
    """The runners' own Python is too old."""
    for job in (WORKFLOWS | TEMPLATES)[file]["jobs"].values():
        steps = [step.get("uses", "") + step.get("run", "") for step in job["steps"]]
        before = "\n".join(takewhile(lambda step: not step.startswith("actions/setup-python@"), steps))
        assert re.findall(r"\bmake\b|\bpipx\b|\.ci/run|\.venv", before) == []


def test_a_fork_needs_no_secrets() -> None:
    """A pull request is planned against a snapshot; what posts is skipped for a fork, and the summary has its plan."""
    jobs = WORKFLOWS["datadog.yml"]["jobs"]
    planning = [step["run"] for step in jobs["plan"]["steps"] if "sightline plan" in step.get("run", "")]
    for words in calls("\n".join(planning)):
        assert "--snapshot" in words
    assert "GITHUB_STEP_SUMMARY" in planning[0]
    assert not [step for step in jobs["plan"]["steps"] if "env" in step]
    assert "head.repo.full_name == github.repository" in jobs["comment"]["if"]
    assert "pull_request_target" not in str(WORKFLOWS)


def test_the_scheduled_job_fails_on_drift() -> None:
    """It has the command's exit code, and updates the issue whenever there is a result."""
    workflow = WORKFLOWS["datadog.yml"]
    (schedule,) = workflow[True]["schedule"]  # YAML reads `on` as a truth value
    assert re.fullmatch(r"\d+ \d+ \* \* \S+", schedule["cron"])
    (look,) = [step for step in workflow["jobs"]["drift"]["steps"] if step.get("id") == "look"]
    assert look["run"].rstrip().endswith('exit "$code"')
    condition = workflow["jobs"]["issue"]["if"]
    assert "!cancelled()" in condition
    assert "'2'" not in condition
