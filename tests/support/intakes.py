"""Where tests send telemetry: a local backend, behind Datadog's test agent or a collector where containers can run.

Elsewhere, the backend's own ports are the agent and the collector. The containers use the host's network, because
the backend listens on loopback only.
"""

import json
import socket
import subprocess
import time
from collections.abc import Iterator
from contextlib import AbstractContextManager, contextmanager, nullcontext
from dataclasses import dataclass
from pathlib import Path
from typing import Any
from urllib.parse import urlencode
from urllib.request import urlopen

import yaml

from tests.support.containers import ENGINE, ROOT
from tests.support.paths import SIGHTLINE
from tests.support.servers import ports
from tests.support.waiting import DEADLINE_S

AGENT_CHECKS = ("trace_count_header", "meta_tracer_version_header", "trace_content_length")


@dataclass(frozen=True)
class LocalBackend:
    """The addresses of a running `sightline local serve`."""

    api: str
    agent: str
    otlp: str
    dogstatsd: str

    def get(self, path: str, **query: object) -> Any:
        """Return a response of its API."""
        return _get_json(f"{self.api}{path}?{urlencode(query)}")

    def sum_points(self, query: str) -> float:
        """Return the sum of a query's points in the last 15 minutes."""
        now = int(time.time())
        found = self.get("/api/v1/query", query=query, **{"from": now - 900, "to": now + 60})["series"]
        return sum(value or 0 for series in found for _, value in series["pointlist"])

    def list_traces(self, service: str) -> list[dict[str, Any]]:
        return self.get("/api/local/v1/traces", service=service, limit=100)["traces"]


@contextmanager
def serve_backend(folder: Path) -> Iterator[LocalBackend]:
    """Run a backend on free ports, which reads the folder's `*.jsonl`."""
    names = ("api", "agent", "otlp", "dogstatsd")
    command = [SIGHTLINE, "local", "serve", "--data=data", "--tail=*.jsonl", *(f"--{name}-port=0" for name in names)]
    with subprocess.Popen(command, cwd=folder, stdout=subprocess.PIPE, text=True) as server:
        try:
            addresses = json.loads(server.stdout.readline())
            yield LocalBackend(*(addresses[name] for name in names))
        finally:
            server.terminate()


def agent_server(backend: LocalBackend) -> AbstractContextManager[str]:
    """Give the URL of a trace agent. Datadog's fails at the end of the block unless its checks ran and passed."""
    return ENGINE.provide("test_agent", _run_agent(backend), nullcontext(backend.agent))


def collector_server(backend: LocalBackend) -> AbstractContextManager[str]:
    """Give the URL of a collector. The container has the pipelines of services/collector.yaml."""
    return ENGINE.provide("collector", _run_collector(backend), nullcontext(backend.otlp))


@contextmanager
def _run_agent(backend: LocalBackend) -> Iterator[str]:
    port, otlp_http_port, otlp_grpc_port = ports.free(3)
    env = {
        "HOST": "127.0.0.1",
        "PORT": str(port),
        "OTLP_HTTP_PORT": str(otlp_http_port),
        "OTLP_GRPC_PORT": str(otlp_grpc_port),
        "DD_TRACE_AGENT_URL": backend.agent,
        "ENABLED_CHECKS": ",".join(AGENT_CHECKS),
        "DISABLE_LLMOBS_DATA_FORWARDING": "true",
    }
    with ENGINE.run("test_agent", port=port, is_ready=_is_listening, env=env, network_mode="host"):
        url = f"http://127.0.0.1:{port}"
        yield url
        summary = _get_json(f"{url}/test/trace_check/summary?return_all=true")
        passed = {check for check, counts in summary.items() if counts["Passed_Checks"] and not counts["Failed_Checks"]}
        assert passed >= set(AGENT_CHECKS), summary


@contextmanager
def _run_collector(backend: LocalBackend) -> Iterator[str]:
    (port,) = ports.free(1)
    config = yaml.safe_load((ROOT / "services/collector.yaml").read_text())
    config["receivers"]["otlp"]["protocols"]["http"]["endpoint"] = f"127.0.0.1:{port}"
    config["exporters"]["otlphttp"]["endpoint"] = backend.otlp
    config["service"]["telemetry"] = {"metrics": {"level": "none"}}  # they would take port 8888
    options = {"command": "--config env:CONFIG", "env": {"CONFIG": json.dumps(config)}, "network_mode": "host"}
    with ENGINE.run("collector", port=port, is_ready=_is_listening, **options):
        yield f"http://127.0.0.1:{port}"


def _is_listening(port: int) -> bool:
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def _get_json(url: str) -> Any:
    with urlopen(url, timeout=DEADLINE_S) as response:  # noqa: S310 - our own address
        return json.load(response)
