"""`sightline datadog deployed`: the event, the errors, and that it is sent only once."""

import datetime as dt
import json
from collections.abc import Sequence
from typing import Any

import pytest

from sightline_core.cli import run
from sightline_core.outputs.urls import remove_login
from sightline_datadog import session
from sightline_datadog.deployments import Deployment, parse_time
from sightline_datadog.settings import resolve
from sightline_datadog.transport_protocol import Answer

AT = dt.datetime(2026, 5, 4, 3, 2, 1, 500_000, tzinfo=dt.UTC)
SHA = "0123456789abcdef0123456789abcdef01234567"


class Intake:
    """Accepts one event, or refuses it."""

    def __init__(self, answer: Answer) -> None:
        self.answer = answer
        self.taken: list[tuple[str, str, Any]] = []

    def request(self, method: str, path: str, *, query: Sequence[tuple[str, str]] = (), body: object = None) -> Answer:
        assert not query
        self.taken.append((method, path, body))
        return self.answer


@pytest.fixture
def intake(monkeypatch: pytest.MonkeyPatch) -> Intake:
    """Return a remote intake that only needs the API key, outside of GitHub Actions."""
    made = Intake(Answer(200, {"data": {"id": "4f5e", "type": "dora_deployment"}}, {}))
    monkeypatch.setattr(session, "ClientTransport", lambda *_, **__: made)
    for name in ("GITHUB_SERVER_URL", "GITHUB_REPOSITORY", "GITHUB_SHA", "DD_APP_KEY"):
        monkeypatch.delenv(name, raising=False)
    for name in ("GITHUB_ACTOR", "GITHUB_TRIGGERING_ACTOR", "GITHUB_RUN_ID"):
        monkeypatch.delenv(name, raising=False)
    monkeypatch.setenv("DD_SITE", "datadoghq.eu")
    monkeypatch.setenv("DD_API_KEY", "a")
    return made


def deployed(*words: str) -> int:
    return run(["datadog", "deployed", *words])


def test_a_deployment_in_github_actions(
    intake: Intake, monkeypatch: pytest.MonkeyPatch, capsys: pytest.CaptureFixture[str]
) -> None:
    """The times are exact to the nanosecond, commit and repository are detected, and unset fields are left out."""
    for name, value in {"SERVER_URL": "https://github.com", "REPOSITORY": "acme/shop", "SHA": SHA}.items():
        monkeypatch.setenv(f"GITHUB_{name}", value)
    words = ["--service", "orders", "--env", "prod", "--version", "7", "--tag", "team:checkout", "--json"]
    assert deployed(*words, "--started-at", "1777863600", "--finished-at", "2026-05-04T05:02:01.5+02:00") == 0
    ((method, path, body),) = intake.taken
    assert (method, path) == ("POST", "/api/v2/dora/deployment")
    assert body["data"]["attributes"] == {
        "service": "orders",
        "started_at": 1_777_863_600_000_000_000,
        "finished_at": 1_777_863_721_500_000_000,
        "env": "prod",
        "git": {"commit_sha": SHA, "repository_url": "https://github.com/acme/shop"},
        "version": "7",
        "custom_tags": ["team:checkout"],
    }
    assert json.loads(capsys.readouterr().out)["data"]["deployment"]["id"] == "4f5e"


@pytest.mark.parametrize(
    ("words", "author"), [([], "ann"), (["--author", "Bo Li"], "Bo Li"), (["--tag", "author:cy"], "cy")]
)
def test_the_author_is_a_tag(intake: Intake, monkeypatch: pytest.MonkeyPatch, words: list[str], author: str) -> None:
    """Datadog's list of deployments has no author, but it has their tags."""
    monkeypatch.setenv("GITHUB_ACTOR", "ann")
    assert deployed("--service", "orders", *words) == 0
    assert intake.taken[0][2]["data"]["attributes"]["custom_tags"] == [f"author:{author}"]


def test_default_times(intake: Intake) -> None:
    """Without times, the deployment began and ended now."""
    before = int(dt.datetime.now(dt.UTC).timestamp())
    assert deployed("--service", "orders") == 0
    said = intake.taken[0][2]["data"]["attributes"]
    assert said["started_at"] == said["finished_at"]
    assert 0 <= said["finished_at"] // 10**9 - before < 60
    assert "git" not in said


def test_exit_codes_of_errors(intake: Intake, capsys: pytest.CaptureFixture[str]) -> None:
    """A refused event is exit 1; server errors and wrong keys are exit 2. The event is only sent once."""
    intake.answer = Answer(400, {"errors": [{"detail": "no such service"}]}, {})
    assert deployed("--service", "orders") == 1
    assert "no such service" in capsys.readouterr().err
    for status in (403, 500):
        intake.answer = Answer(status, None, {})
        assert deployed("--service", "orders") == 2
    assert len(intake.taken) == 3


@pytest.mark.parametrize(
    "words",
    [
        ["--started-at", "yesterday"],
        ["--started-at", "2026-05-04T03:02:01"],
        ["--started-at", "2026-05-04T03:02:01Z", "--finished-at", "2026-05-04T03:02:00Z"],
        ["--commit", SHA],
        ["--commit", "0123456", "--repository-url", "https://github.com/a/b"],
        ["--id", "short"],
        ["--tag", "team"],
        ["--service", ""],
    ],
    ids=" ".join,
)
def test_invalid_options_are_refused(intake: Intake, words: list[str]) -> None:
    """Examples are an invalid time, an end before the start, a short commit, and an invalid ID or tag."""
    assert deployed("--service", "orders", *words) == 2
    assert intake.taken == []


def test_secrets_are_not_sent() -> None:
    """Tokens in the URL of the repository are removed, and the application key is not needed."""
    assert remove_login("https://bot:t0ken@github.com/a/b") == "https://github.com/a/b"
    assert remove_login("git@github.com:a/b.git") == "git@github.com:a/b.git"
    target = resolve({"DD_SITE": "datadoghq.eu", "DD_API_KEY": "a", "DD_APP_KEY": "b"}, both_keys=False)
    assert (target.api_key, target.app_key) == ("a", "")


def test_times_are_exact() -> None:
    """Microseconds are kept; Unix seconds and ISO 8601 give the same time."""
    assert parse_time("2026-05-04T03:02:01.5Z") == parse_time("1777863721.5") == AT
    body = Deployment("a", AT, AT + dt.timedelta(microseconds=1)).body()["data"]["attributes"]
    assert body["finished_at"] - body["started_at"] == 1000
