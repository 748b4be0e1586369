"""Reports deployments to Datadog's DORA metrics, by `POST /api/v2/dora/deployment`.

The limits are from `DORADeploymentRequestAttributes` in release 2.62.0 of Datadog's client.
"""

import datetime as dt
import re
from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING, Any

from sightline_datadog.sync.responses import extract, require_available

if TYPE_CHECKING:
    from sightline_datadog.transport_protocol import Transport

PATH = "/api/v2/dora/deployment"
MAX_TAGS = 100
ID = re.compile(r"[A-Za-z0-9_.:-]{16,128}")
SHA = re.compile(r"[0-9a-fA-F]{40}|[0-9a-fA-F]{64}")
_EPOCH = re.compile(r"\d{9,11}(\.\d+)?")


@dataclass(frozen=True, slots=True)
class Deployment:
    """One deployment. Times have a zone; `commit` and `repository` must be set together."""

    service: str
    started: dt.datetime
    finished: dt.datetime
    env: str = ""
    version: str = ""
    team: str = ""
    commit: str = ""
    repository: str = ""
    id: str = ""
    tags: tuple[str, ...] = ()

    def find_problems(self) -> list[str]:
        """Return what is invalid; empty if everything is valid."""
        problems = [] if self.service else ["missing service"]
        if self.started > self.finished:
            problems.append(f"the end {self.finished.isoformat()} is before the start {self.started.isoformat()}")
        if bool(self.commit) != bool(self.repository):
            problems.append("commit and repository must be set together")
        if self.commit and not SHA.fullmatch(self.commit):
            problems.append(f"`{self.commit}` is not a full commit SHA")
        if self.id and not ID.fullmatch(self.id):
            problems.append(f"invalid ID `{self.id}`: use 16 to 128 letters, digits and - _ . :")
        return problems + find_tag_problems(self.tags)

    def body(self) -> dict[str, Any]:
        """Return the request's body."""
        git = {"commit_sha": self.commit, "repository_url": self.repository} if self.commit else {}
        optional = {
            "env": self.env,
            "git": git,
            "id": self.id,
            "team": self.team,
            "version": self.version,
            "custom_tags": list(self.tags),
        }
        attributes = {
            "service": self.service,
            "started_at": _nanoseconds(self.started),
            "finished_at": _nanoseconds(self.finished),
            **{key: value for key, value in optional.items() if value},
        }
        return {"data": {"attributes": attributes}}


def find_tag_problems(tags: Sequence[str]) -> list[str]:
    """Return what is invalid in the tags of a deployment or a change."""
    problems = [f"invalid tag `{tag}`: use KEY:VALUE" for tag in tags if not re.match(r"[^:]+:.", tag)]
    if len(tags) > MAX_TAGS:
        problems.append(f"{len(tags)} tags, but Datadog supports {MAX_TAGS}")
    return problems


def report_deployment(transport: Transport, deployment: Deployment) -> tuple[str, str]:
    """Send a deployment; return its ID and "", or "" and why Datadog refused it.

    Raises:
        SightlineError: Datadog did not answer (the deployment may have been recorded), or refuses all requests.
    """
    what = f"report the deployment of {deployment.service}"
    # A request that may have arrived is not repeated, because the deployment would count twice in the DORA metrics.
    answer = require_available(transport.request("POST", PATH, body=deployment.body()), what)
    if not answer.ok:
        return "", answer.errors
    return extract(answer, lambda body: str(body["data"]["id"]), what), ""


def parse_time(text: str) -> dt.datetime:
    """Parse Unix seconds, or ISO 8601 with a time zone.

    Raises:
        ValueError: it is neither.
    """
    if _EPOCH.fullmatch(text):
        return dt.datetime.fromtimestamp(float(text), dt.UTC)
    moment = dt.datetime.fromisoformat(text)
    if moment.tzinfo is None:
        raise ValueError("missing time zone")
    return moment


def detect_source(environ: Mapping[str, str]) -> tuple[str, str]:
    """Return the commit and the URL of the repository in GitHub Actions; elsewhere two empty strings."""
    server, name, commit = (environ.get(f"GITHUB_{suffix}", "") for suffix in ("SERVER_URL", "REPOSITORY", "SHA"))
    return (commit, f"{server}/{name}") if server and name and commit else ("", "")


def detect_author(environ: Mapping[str, str]) -> str:
    """Return who started the run of GitHub Actions, or started it again; empty elsewhere."""
    return environ.get("GITHUB_TRIGGERING_ACTOR") or environ.get("GITHUB_ACTOR", "")


def detect_run(environ: Mapping[str, str]) -> str:
    """Return the URL of the run of GitHub Actions; empty elsewhere."""
    _, repository = detect_source(environ)
    run = environ.get("GITHUB_RUN_ID")
    return f"{repository}/actions/runs/{run}" if repository and run else ""


def _nanoseconds(moment: dt.datetime) -> int:
    # Integers, because a float is off by hundreds of nanoseconds.
    return (moment - dt.datetime(1970, 1, 1, tzinfo=dt.UTC)) // dt.timedelta(microseconds=1) * 1000
