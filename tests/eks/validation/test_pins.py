"""Production changes only by a pull request."""

import json
import subprocess
from dataclasses import replace

import pytest

from sightline_core.cli import run
from sightline_core.yaml_document import load_all
from sightline_eks.model.revisions import is_range
from sightline_eks.model.spec import Application
from sightline_eks.validation.pins import check_pin
from tests.eks.fleets import copy_specs
from tests.eks.infrastructure.stacks import vary
from tests.support.tables import table


def check(folder, revision, name="prod"):
    (document,), _ = load_all(f"revision: '{revision}'", str(folder / "prod.yaml"))
    env = replace(vary(name, revision=revision), document=document)
    return [f"{finding.severity}: {finding.message}" for finding in check_pin(env)]


def test_the_forms_of_a_range():
    ranges = ["v1.2.x", "1.2.X", "1.x", "x", "1.x.3", "1.2.x-0", "1.*", "~1.2", "^1", ">=1 <2", "1 - 2", "1||2", "!=1"]
    names = ["v1.2", "1.2.3", "1.2.3-x", "1.2.3-rc.x", "1.2.3.x", "release/1.2.x", "refs/tags/v1.2.x", "next", "xx"]
    assert list(filter(is_range, ranges + names)) == ranges


@pytest.mark.parametrize("revision", ["v1.2.x", "1.2.X-rc.1", "refs/heads/v1.2.0"])
def test_only_production_refuses_what_moves_for_certain(revision, tmp_path):
    (finding,) = check(tmp_path, revision)
    assert finding.startswith("error")
    assert check(tmp_path, revision, "nonprod") == []


@pytest.mark.parametrize("revision", ["release/1.2", "release-1.2.x", "hotfix/1.2.3", "v1.2", "1-2-stable"])
def test_a_name_that_git_does_not_know_may_be_a_branch(revision, tmp_path):
    (finding,) = check(tmp_path, revision)
    assert finding.startswith(f"warning: `{revision}` may be a branch")
    assert check(tmp_path, f"refs/tags/{revision}") == []


OTHER = "https://git.example.com/billing.git"
APPLICATIONS = {
    "tag": ("prod", OTHER, "v1.2.0", ""),
    "commit": ("prod", None, "a" * 40, ""),
    "follows": ("prod", None, None, ""),
    "branch": ("prod", None, "main", "error: an application in production must not follow `main`"),
    "range": ("prod", OTHER, "v1.2.x", "error: `v1.2.x` is a range"),
    "head": ("prod", OTHER, "refs/heads/v1.2.0", "error: `refs/heads/v1.2.0` is not a tag"),
    "uncertain": ("prod", OTHER, "release/1.2", "warning: `release/1.2` may be a branch"),
    "no revision": ("prod", OTHER, None, "error: `billing` needs its own `revision`"),
    "branch outside production": ("nonprod", OTHER, "main", ""),
    "no revision on a branch": ("nonprod", OTHER, None, ""),
}


@table(("name", "repository", "revision", "start"), APPLICATIONS)
def test_the_revision_of_an_application(name, repository, revision, start):
    env = vary(name, applications=(Application("billing", "deploy", repository=repository, revision=revision),))
    found = [f"{finding.severity}: {finding.message}"[: len(start)] for finding in check_pin(env)]
    assert found == ([start] if start else [])


@pytest.mark.slow
def test_the_json_of_render_has_the_warning(tmp_path, capsys):
    """A pipeline that reads only the JSON would otherwise see no finding."""
    copy_specs(tmp_path, prod={"revision": "release/1.2"})
    assert run(["eks", "render", str(tmp_path), "--env", "prod", "--json"]) == 0
    assert "EKS062" in [finding["code"] for finding in json.loads(capsys.readouterr().out)["diagnostics"]]


def test_git_says_what_a_name_is(tmp_path):
    def git(*arguments):
        settings = ("-c", "user.name=test", "-c", "user.email=test@example.com", "-c", "commit.gpgSign=false")
        subprocess.run(["git", "-C", tmp_path, *settings, *arguments], check=True, capture_output=True)

    git("init")
    git("commit", "--allow-empty", "--message=empty")
    for reference in ("tags/release/1.2", "heads/v1.0.0", "tags/v2.0.0", "remotes/origin/v2.0.0", "heads/v3.0.0/fix"):
        git("update-ref", f"refs/{reference}", "HEAD")
    for name in ("release/1.2", "v3.0.0", "a" * 40):
        assert check(tmp_path, name) == []
    for name in ("v1.0.0", "v2.0.0"):
        assert check(tmp_path, name) == [f"warning: `{name}` is a branch: Argo CD would deploy each push to it"]
