"""A team's repository, and its monitors in the local backend."""

import secrets
import time
from pathlib import Path

import pytest
import yaml

from tests.project.conftest import api, cli  # noqa: F401 - fixtures
from tests.slo.backend import Backend


@pytest.fixture(scope="package")
def backend(tmp_path_factory):
    started = Backend.start(tmp_path_factory.mktemp("backend"), evaluate_every="0.2s")
    yield started
    started.stop()


class Team:
    """Three healthy monitors: the fault `failure` makes those on errors and retries alert."""

    def __init__(self, backend):
        self.backend, self.prefix = backend, f"m{secrets.token_hex(4)}"
        self.ids = {
            "errors": self.add("billing errors", "errors", "@pagerduty-billing"),
            "retries": self.add("billing retries", "errors", "look"),
            "disk": self.add("database disk", "disk", "@pagerduty-database"),
        }
        self.failure = {"request": {"url": f"{backend.address}/api/v1/series", "json": self.series("errors", 9)}}
        self.wait_for(lambda states: states == {"OK"})

    def series(self, metric, value):
        return {"series": [{"metric": f"{self.prefix}.{metric}", "points": [[self.now, value]]}]}

    def add(self, name, metric, message):
        self.now = getattr(self, "now", int(time.time()) - 60)
        self.backend.call("POST", "/api/v1/series", self.series(metric, 0))
        query = f"max(last_10m):max:{self.prefix}.{metric}{{*}} > 1"
        body = {"name": name, "type": "query alert", "query": query, "message": message}
        return self.backend.call("POST", "/api/v1/monitor", {**body, "options": {"require_full_window": False}})["id"]

    def wait_for(self, condition):
        deadline = time.monotonic() + 60
        while not condition({monitor["overall_state"] for monitor in self.backend.monitors()}):
            assert time.monotonic() < deadline
            time.sleep(0.05)

    def write(self, *changes):
        drill = {
            "name": "errors",
            "service": "billing",
            "start": [{"command": "touch started active"}, self.failure],
            "stop": {"command": "rm -f active"},
            "fires": [{"name": "billing errors", "within": "1m"}],
            "quiet": [{"name": "disk"}],
        }
        drills = [drill | change for change in changes or [{}]]
        Path("drills.yaml").write_text(yaml.safe_dump({"version": "sightline/drills/v1", "drills": drills}))


@pytest.fixture
def team(backend, request):
    request.getfixturevalue("api")
    request.getfixturevalue("cli")
    return Team(backend)
