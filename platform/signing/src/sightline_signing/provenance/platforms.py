"""Describes the running build and its git checkout. Only the variables that are named here are read."""

import re
from collections.abc import Mapping
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any
from urllib.parse import urlsplit

from sightline_core.errors import SightlineError
from sightline_core.git import query_git, run_git
from sightline_core.identifiers import IDENTIFIER_BASE
from sightline_core.programs import require_program

_SCP = re.compile(r"(?:[^/]*@)?([\w.-]{2,}):(?!//)/?([^@\\]+)")
"""Git's short form for SSH, as in `git@github.com:acme/shop.git`."""

GITHUB_BUILD = "https://actions.github.io/buildtypes/workflow/v1"
GITLAB_BUILD = "https://gitlab.com/gitlab-org/gitlab-runner/-/blob/v{}/PROVENANCE.md"
OTHER_BUILD = f"{IDENTIFIER_BASE}/blob/main/docs/slsa.md#other-builds"
UNNAMED_BUILDER = "urn:sightline:builder:unnamed"


@dataclass(frozen=True, slots=True)
class Checkout:
    """A working tree. `repository` and `ref` are empty if git does not know them."""

    repository: str
    ref: str
    commit: str
    changed: int = 0
    """The number of tracked files that differ from the commit."""
    untracked: int = 0
    """The number of files and folders that are neither tracked nor ignored."""


def read_checkout(folder: Path) -> Checkout:
    """Return the state of the working tree that contains a folder.

    Raises:
        SightlineError: Git is missing, or the folder is not in a repository with a commit.
    """
    require_program("git", fix="give --repository and --commit, install git")
    commit = _read_git(folder, "rev-parse", "--verify", "HEAD")
    status = _read_git(folder, "status", "--porcelain", "--untracked-files=normal").splitlines()
    untracked = sum(line.startswith("??") for line in status)
    ref = query_git(folder, "symbolic-ref", "--quiet", "HEAD")
    tags = query_git(folder, "for-each-ref", "--points-at=HEAD", "--format=%(refname)", "refs/tags")
    origin = query_git(folder, "config", "--get", "remote.origin.url")
    return Checkout(name_repository(origin), ref or tags.partition("\n")[0], commit, len(status) - untracked, untracked)


def name_repository(url: str) -> str:
    """Return the web address of a repository, without credentials; empty for a path or anything unreadable."""
    url = url.strip().removeprefix("git+")
    if "://" not in url and (short := _SCP.fullmatch(url)):
        url = f"ssh://{short[1]}/{short[2]}"
    try:
        parts = urlsplit(url)
        host, port = parts.hostname, parts.port
    except ValueError:
        return ""
    # An `@` behind the host is the end of a password with a slash, `?` or `#`, whose beginning was taken for the host.
    if not host or parts.scheme not in {"http", "https", "ssh", "git"} or "@" in url.partition(parts.netloc)[2]:
        return ""
    host = f"[{host}]" if ":" in host else host
    path = parts.path.rstrip("/").removesuffix(".git")
    if parts.scheme in {"ssh", "git"}:
        return f"https://{host}{path}"
    return f"{parts.scheme}://{host}{f':{port}' if port else ''}{path}"


def _read_git(folder: Path, *arguments: str) -> str:
    result = run_git(folder, *arguments)
    if result.returncode:
        why = result.stderr.strip().partition("\n")[0]
        fix = "run it in a checkout, or give --repository and --commit"
        raise SightlineError("cannot find the commit", where=str(folder), why=why, help=fix)
    return result.text.rstrip()


@dataclass(frozen=True, slots=True)
class Build:
    """One run of a build platform."""

    build_type: str
    builder: str
    repository: str
    ref: str
    commit: str
    external: Mapping[str, Any]
    internal: Mapping[str, Any] = field(default_factory=dict)
    invocation: str = ""


def detect_build(environ: Mapping[str, str]) -> Build | None:
    """Return the job of GitHub Actions or GitLab CI; None elsewhere.

    Raises:
        SightlineError: A variable of the platform is missing.
    """
    if environ.get("GITHUB_ACTIONS") == "true":
        return _describe_github(environ)
    if environ.get("GITLAB_CI") == "true":
        return _describe_gitlab(environ)
    return None


def describe_other(repository: str, ref: str, commit: str) -> Build:
    """Return a build of which only the source is known."""
    source = {"repository": repository, "ref": ref}
    return Build(OTHER_BUILD, UNNAMED_BUILDER, repository, ref, commit, {"source": _drop_empty(source)})


def _describe_github(environ: Mapping[str, str]) -> Build:
    """Follow `buildSLSAProvenancePredicate` of actions/toolkit, which has the same values from the job's token."""
    names = ("SERVER_URL", "REPOSITORY", "WORKFLOW_REF", "REF", "SHA", "RUN_ID", "RUN_ATTEMPT")
    server, name, workflow, ref, commit, run, attempt = (_need(environ, f"GITHUB_{suffix}") for suffix in names)
    server = name_repository(server)
    repository = f"{server}/{name}"
    path, _, workflow_ref = workflow.removeprefix(f"{name}/").partition("@")
    internal = {
        "event_name": environ.get("GITHUB_EVENT_NAME"),
        "repository_id": environ.get("GITHUB_REPOSITORY_ID"),
        "repository_owner_id": environ.get("GITHUB_REPOSITORY_OWNER_ID"),
        "runner_environment": environ.get("RUNNER_ENVIRONMENT"),
    }
    return Build(
        GITHUB_BUILD,
        f"{server}/{workflow}",
        repository,
        ref,
        commit,
        {"workflow": {"ref": workflow_ref, "repository": repository, "path": path}},
        {"github": _drop_empty(internal)},
        f"{repository}/actions/runs/{run}/attempts/{attempt}",
    )


def _describe_gitlab(environ: Mapping[str, str]) -> Build:
    """Follow the provenance of GitLab Runner, without its list of the names of all variables."""
    names = ("PROJECT_URL", "COMMIT_REF_NAME", "COMMIT_SHA", "JOB_ID", "JOB_NAME", "RUNNER_ID", "RUNNER_VERSION")
    project, ref, commit, job, job_name, runner, version = (_need(environ, f"CI_{name}") for name in names)
    project = name_repository(project)
    internal = {"architecture": environ.get("CI_RUNNER_EXECUTABLE_ARCH"), "job": job}
    return Build(
        GITLAB_BUILD.format(version.removeprefix("v")),
        f"{project}/-/runners/{runner}",
        project,
        f"refs/{'tags' if environ.get('CI_COMMIT_TAG') else 'heads'}/{ref}",
        commit,
        {"source": project, "entryPoint": job_name},
        _drop_empty(internal),
        f"{project}/-/jobs/{job}",
    )


def _need(environ: Mapping[str, str], name: str) -> str:
    if not (value := environ.get(name)):
        fix = "in a container or under sudo, pass the variables of the CI job on"
        raise SightlineError(f"{name} is not set", why="the provenance of a CI job needs it", help=fix)
    return value


def _drop_empty(fields: Mapping[str, str | None]) -> dict[str, str]:
    return {name: value for name, value in fields.items() if value}
