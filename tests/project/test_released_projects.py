"""A project that an earlier release wrote and pushed keeps every ID when today's code pushes it."""

import os
import subprocess
import sys
from pathlib import Path

import pytest

from tests.project.files import PROBE, read_objects, write
from tests.support.releases import extract_release

JOURNEY = """\
from sightline_synthetics.journeys import journey


@journey("sign-in", every="5m")
def sign_in(visit, page):
    with visit.step("open"):
        page.goto("/")
"""
JOURNEYS = """\
journeys:
  - {path: journeys, project: "journeys-${env}", notify: ["@pagerduty-billing"]}
  - {path: probes, project: "site-${env}", combine_as: site, locations: [eu, us], notify: ["@pagerduty-billing"]}
"""
MAIN = "import sys; from sightline_core.cli import main; sys.exit(main())"


def run_release(release, line):
    packages = os.pathsep.join(str(path) for pattern in ("*/src", "*/*/src") for path in release.glob(pattern))
    command = [sys.executable, "-c", MAIN, *line.split()]
    done = subprocess.run(
        command, env=os.environ | {"PYTHONPATH": packages}, capture_output=True, text=True, check=False
    )
    assert done.returncode == 0, done.stdout + done.stderr


def read_names(backend):
    return {key: body.get("name") or body["title"] for key, body in read_objects(backend).items()}


@pytest.mark.slow
@pytest.mark.usefixtures("api")
@pytest.mark.parametrize("commit", ["23fcf26c", "b2428af7", "33395463"], ids=["0.4.0", "0.5.0", "0.6.0"])
def test_a_push_keeps_every_id(cli, backend, tmp_path, commit):
    release = extract_release(commit, tmp_path / "release")
    run_release(release, "init --service billing --env staging --env prod --notify @pagerduty-billing")
    write("sightline.yaml", Path("sightline.yaml").read_text() + JOURNEYS)
    write("journeys/sign_in.py", JOURNEY)
    write("journeys/probes.yaml", PROBE)
    write("probes/probes.yaml", PROBE.replace("health,", "front-page,"))
    environments = ("staging", "prod")
    for env in environments:
        run_release(release, f"push --env {env} --yes")
    before = read_names(backend)
    assert [word for word in ("billing", "sign-in", "health", "front-page") if word not in str(before)] == []

    for env in environments:
        changes = cli(f"plan --env {env} --json", None).data["changes"]
        assert {change["action"] for change in changes} <= {"update"}
        cli(f"push --env {env} --yes")
        cli(f"plan --env {env}")
    assert read_names(backend) == before
