"""Sightline's side of a night: the local backend, its monitors, the watcher, and the commands that report changes."""

import contextlib
import json
import sqlite3
import subprocess
import sys
from pathlib import Path
from typing import Any

import requests
from processes import Address, Process, accepts, make_environment

SIGHTLINE = Path(sys.executable).with_name("sightline")
ENVIRONMENT = "prod"
WATCHED_TAG = "severity:page"
OPERATIONS = {"web": "http.server.request", "worker": "Consumer"}
MAX_ERROR_SHARE = 0.05
MAX_P90_SECONDS = 1.5
MIN_HITS_A_MINUTE = {"web": 20, "worker": 8}


def define_monitors(service: str) -> list[dict[str, Any]]:
    metric = f"trace.{OPERATIONS[service]}"
    scope = f"{{env:{ENVIRONMENT},service:{service}}}"
    hits = f"sum:{metric}.hits{scope}.as_count()"
    conditions = {
        "fails": (f"sum(last_1m):sum:{metric}.errors{scope}.as_count() / {hits} >", MAX_ERROR_SHARE),
        "is slow": (f"percentile(last_1m):p90:{metric}{scope} >", MAX_P90_SECONDS),
        "has no traffic": (f"sum(last_1m):default_zero({hits}) <", MIN_HITS_A_MINUTE[service]),
    }
    monitors = []
    for problem, (condition, threshold) in conditions.items():
        options = {"thresholds": {"critical": threshold}, "require_full_window": False, "on_missing_data": "default"}
        monitor = {
            "name": f"{service} {problem}",
            "type": "query alert",
            "query": f"{condition} {threshold}",
            "message": f"The service {service} {problem}. @pagerduty-shop",
            "tags": [f"service:{service}", f"env:{ENVIRONMENT}", WATCHED_TAG],
            "options": options,
        }
        monitors.append(monitor)
    return monitors


class Observer:
    """Keeps the backend's data in `folder`/data, and the output of its processes in `folder`/logs."""

    def __init__(self, addresses: dict[str, Address], folder: Path) -> None:
        self.addresses = addresses
        self.data = folder / "data"
        self.logs = folder / "logs"
        self.monitors: list[dict[str, Any]] = []
        self.variables = {"DD_HOST": addresses["api"].url, "DD_API_KEY": "local", "DD_APP_KEY": "local"}

    def start_backend(self) -> Process:
        """Return the backend once it listens."""
        command = [SIGHTLINE, "local", "serve", "--data", self.data]
        for name in ("api", "agent", "otlp", "otlp-grpc", "dogstatsd"):
            command += [f"--{name}-port", self.addresses[name].port]
        backend = Process(command, self.logs / "backend.log")
        backend.wait_until(lambda: accepts(self.addresses["api"]))
        return backend

    def create_monitors(self) -> None:
        """Create the paging monitors of all services."""
        with requests.Session() as session:
            session.trust_env = False
            for service in OPERATIONS:
                for monitor in define_monitors(service):
                    response = session.post(f"{self.addresses['api'].url}/api/v1/monitor", json=monitor, timeout=60)
                    response.raise_for_status()
                    self.monitors.append(response.json())

    def start_watcher(self, state: Path) -> Process:
        """Start the watcher, which sends its messages to the chat."""
        command = [SIGHTLINE, "investigate", "--watch", "--source", "local", "--tag", WATCHED_TAG, "--state", state]
        command += ["--notify", self.addresses["chat"].url]
        return Process(command, self.logs / "watcher.log", self.variables)

    def report(self, *arguments: object) -> None:
        """Run a command of `sightline datadog`, as a pipeline does."""
        command = [SIGHTLINE, "datadog", *map(str, arguments), "--env", ENVIRONMENT]
        with (self.logs / "pipeline.log").open("ab") as output:
            environment = make_environment(self.variables)
            subprocess.run(command, env=environment, cwd=self.logs, stdout=output, stderr=output, check=True)

    def read_transitions(self) -> list[dict[str, Any]]:
        """Return all state changes of the monitors, the oldest first, from the files of the stopped backend."""
        if not self.monitors:
            return []
        query = "SELECT at, monitor_id, tags, before, after, reason, facts, notified FROM transition ORDER BY id"
        with contextlib.closing(sqlite3.connect(self.data / "config.sqlite")) as database:
            rows = database.execute(query).fetchall()
        return [
            {
                "at": at,
                "monitor_id": int(monitor_id),
                "group": json.loads(group),
                "from": before,
                "to": after,
                "reason": reason,
                "values": json.loads(values),
                "notified": bool(notified),
            }
            for at, monitor_id, group, before, after, reason, values, notified in rows
        ]
