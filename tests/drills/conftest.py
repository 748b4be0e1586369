"""A team's repository, and its monitors in the local backend."""

import secrets
import time
from contextlib import closing
from pathlib import Path

import pytest
import yaml

from sightline_core.http_client import HttpClient
from sightline_datadog import settings
from sightline_drills import cause_watch
from tests.console.backend import running
from tests.investigation.test_command import write_requests
from tests.project.conftest import api, cli  # noqa: F401 - fixtures
from tests.slo.backend import Backend
from tests.support.waiting import wait_until


@pytest.fixture(scope="module")
def addresses(tmp_path_factory):
    with running(tmp_path_factory.mktemp("backend") / "data", "--evaluate-every", "0.2s") as started:
        yield started


@pytest.fixture(scope="module")
def backend(addresses):
    return Backend(None, addresses.api)


@pytest.fixture(scope="module")
def traces(addresses):
    """Ten minutes of requests to `shop`, in the last two of which its callee `stock` is slow."""
    with closing(HttpClient()) as client:
        for body in write_requests(int(time.time()), 120):
            headers = {"content-type": "application/json"}
            assert client.request("POST", f"{addresses.otlp}/v1/traces", body=body, headers=headers).ok


@pytest.fixture
def slow_shop(team, request, monkeypatch):
    """`failure` pages for the latency of `shop`. Without DD_HOST, the watcher reads the backend's spans."""
    request.getfixturevalue("traces")
    monkeypatch.delenv("DD_HOST")
    monkeypatch.setattr(settings, "LOCAL", team.backend.address)
    monkeypatch.setattr(cause_watch, "POLL_S", 0.2)
    team.add("shop latency", "latency", "@pagerduty-shop", tags=["service:shop", "severity:page"])
    team.failure["request"]["json"] = team.series("latency", 9)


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

    def add(self, name, metric, message, **fields):
        self.now = getattr(self, "now", int(time.time()) - 60)
        self.backend.call("POST", "/api/v1/series", self.series(metric, 0))
        query = f"max(last_10m):max:{self.prefix}.{metric}{{*}} > 1"
        body = {"name": name, "type": "query alert", "query": query, "message": message, **fields}
        return self.backend.call("POST", "/api/v1/monitor", {**body, "options": {"require_full_window": False}})["id"]

    def wait_for(self, condition, name=""):
        """Wait for a condition on the states of the monitors whose name contains `name`."""

        def read_states():
            return {found["overall_state"] for found in self.backend.monitors() if name in found["name"]}

        wait_until(lambda: condition(read_states()), lambda: f"other states than {read_states()}")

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
