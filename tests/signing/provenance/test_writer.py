"""`sightline slsa provenance`."""

import hashlib
import json
import os
import subprocess

import pytest

from sightline_core.cli import run
from sightline_signing.provenance.platforms import name_repository

GITHUB = {
    "GITHUB_ACTIONS": "true",
    "GITHUB_SERVER_URL": "https://github.com",
    "GITHUB_REPOSITORY": "acme/shop",
    "GITHUB_WORKFLOW_REF": "acme/shop/.github/workflows/release.yml@refs/tags/shop@1",
    "GITHUB_REF": "refs/tags/shop@1",
    "GITHUB_RUN_ID": "3",
    "GITHUB_RUN_ATTEMPT": "1",
    "GITHUB_EVENT_NAME": "push",
    "RUNNER_ENVIRONMENT": "github-hosted",
    "GITHUB_TOKEN": "planted",
}


def git(*arguments):
    """Run git in the working directory."""
    command = ["git", "-c", "user.name=a", "-c", "user.email=a@example.test", "-c", "commit.gpgsign=false", *arguments]
    return subprocess.run(command, capture_output=True, text=True, check=True).stdout.strip()


@pytest.fixture
def commit(tmp_path, monkeypatch):
    """Enter a checkout whose origin has a password, outside any CI job; return its commit."""
    for name in [each for each in os.environ if each.startswith(("GITHUB_", "GITLAB_", "CI_", "GIT_"))]:
        monkeypatch.delenv(name)
    monkeypatch.chdir(tmp_path)
    (tmp_path / "a.lock").write_text("a==1\n")
    git("init", "-b", "main")
    git("remote", "add", "origin", "https://ada:planted@example.test/acme/shop.git")
    git("add", "a.lock")
    git("commit", "-m", "Begin")
    return git("rev-parse", "HEAD")


@pytest.fixture
def write(capsys, monkeypatch):
    """Return a function that runs the command, and returns the definition, the details of the run, and messages."""

    def write(*arguments, **variables):
        for name, value in variables.items():
            monkeypatch.setenv(name, value)
        assert run(["slsa", "provenance", *arguments]) == 0
        out, err = capsys.readouterr()
        assert "planted" not in out + err
        return *json.loads(out).values(), err

    return write


def test_github_has_the_shape_of_its_own_attestations(commit, write):
    """Also with an `@` in the tag."""
    definition, details, said = write(**GITHUB, GITHUB_SHA=commit)
    shop, ref = "https://github.com/acme/shop", "refs/tags/shop@1"
    assert definition == {
        "buildType": "https://actions.github.io/buildtypes/workflow/v1",
        "externalParameters": {"workflow": {"ref": ref, "repository": shop, "path": ".github/workflows/release.yml"}},
        "internalParameters": {"github": {"event_name": "push", "runner_environment": "github-hosted"}},
        "resolvedDependencies": [{"uri": f"git+{shop}@{ref}", "digest": {"gitCommit": commit}}],
    }
    assert details["builder"] == {"id": f"{shop}/.github/workflows/release.yml@{ref}"}
    assert (details["metadata"], said) == ({"invocationId": f"{shop}/actions/runs/3/attempts/1"}, "")


def test_gitlab_names_the_runner_and_the_job(commit, write):
    """The token of the job is not read."""
    job = {"PROJECT_URL": "https://gitlab.com/a/b", "COMMIT_REF_NAME": "v1", "COMMIT_TAG": "v1", "COMMIT_SHA": commit}
    job |= {"JOB_ID": "7", "JOB_NAME": "build", "RUNNER_ID": "9", "RUNNER_VERSION": "18.0.0", "JOB_TOKEN": "planted"}
    definition, details, _ = write(GITLAB_CI="true", **{f"CI_{name}": value for name, value in job.items()})
    assert definition["resolvedDependencies"][0]["uri"] == "git+https://gitlab.com/a/b@refs/tags/v1"
    assert details["builder"] == {"id": "https://gitlab.com/a/b/-/runners/9"}


def test_a_checkout_gives_source_and_dependencies(commit, write, tmp_path):
    """Without the password of the origin, and without the path of the checkout."""
    definition, _, _ = write("--dependency", str(tmp_path / "a.lock"), "--dependency", f"debian:12@sha256:{'a' * 64}")
    assert definition["resolvedDependencies"] == [
        {"uri": "git+https://example.test/acme/shop@refs/heads/main", "digest": {"gitCommit": commit}},
        {"name": "a.lock", "digest": {"sha256": hashlib.sha256(b"a==1\n").hexdigest()}},
        {"uri": "oci://docker.io/library/debian:12", "digest": {"sha256": "a" * 64}},
    ]


def test_a_tree_that_is_not_the_commit_is_said(commit, write, tmp_path):
    """Another commit and a changed file are dirty; an untracked file is only counted."""
    definition, _, said = write("--commit", "b" * 40)
    assert definition["resolvedDependencies"][0]["annotations"] == {"dirty": True, "checkedOut": commit}
    (tmp_path / "new").touch()
    assert write()[0]["resolvedDependencies"][0]["annotations"] == {"untrackedFiles": 1}
    (tmp_path / "a.lock").write_text("a==2\n")
    definition, _, said = write()
    assert definition["resolvedDependencies"][0]["annotations"]["dirty"]
    assert "changed files: 1" in said


@pytest.mark.parametrize("arguments", [["--commit", "abc"], ["--dependency", "debian:12"], ["--repository", "/a"]])
@pytest.mark.usefixtures("commit")
def test_what_is_not_exact_is_refused(arguments, capsys):
    """Nothing is written."""
    assert run(["slsa", "provenance", *arguments]) == 2
    out, err = capsys.readouterr()
    assert (out, "internal error" in err) == ("", False)


@pytest.mark.parametrize(
    ("url", "expected"),
    [
        ("git@github.com:acme/shop.git", "https://github.com/acme/shop"),
        ("ssh://git@example.test:2222/acme/shop.git", "https://example.test/acme/shop"),
        ("https://token@example.test:8443/shop/?key=secret", "https://example.test:8443/shop"),
        ("https://ada:12/34@example.test/shop", ""),
        ("/home/ada/shop", ""),
        ("file:///home/ada/shop", ""),
    ],
)
def test_a_repository_has_no_credentials_and_no_path(url, expected):
    """A URL that cannot be split safely is left out."""
    assert name_repository(url) == expected
