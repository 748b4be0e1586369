"""Runs a file of `plain/` in a pytest of its own, on a machine whose variables lead to a stand-in for a real Agent."""

import os
import select
import shutil
import socket
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

from tests.support.mock_server import MockServer, json_response

AGENT_INFO = {"endpoints": ["/v0.4/traces", "/v0.5/traces", "/evp_proxy/v2/"]}
PLUGIN = ("-p", "sightline_testing")
UNUSED_PLUGINS = [
    f"-pno:{name}"
    for name in ("locust", "anyio", "playwright", "pytest_httpserver", "hypothesispytest", "inline_snapshot")
]


@dataclass(frozen=True)
class Run:
    """`leaked` has the paths of the requests that reached the stand-in, and `udp` for its datagrams."""

    code: int
    output: str
    errors: str
    leaked: list[str]


def run_plain(folder, *arguments, launcher=None, variables=None, operation="flask.request"):
    shutil.copytree(Path(__file__).with_name("plain"), folder, dirs_exist_ok=True)
    spec = folder / "slos/billing.yaml"
    spec.write_text(spec.read_text().replace("flask.request", operation))
    command = [sys.executable, "-m", "pytest", "--tb=short", "--show-capture=no", *UNUSED_PLUGINS, *arguments]
    if launcher:
        command.insert(0, str(Path(sys.executable).with_name(launcher)))
    with MockServer(lambda _: json_response(AGENT_INFO)) as agent, socket.socket(type=socket.SOCK_DGRAM) as statsd:
        statsd.bind(("127.0.0.1", 0))
        port = statsd.getsockname()[1]
        environ = {
            **{name: value for name, value in os.environ.items() if not name.startswith(("PYTEST_", "SIGHTLINE_"))},
            "REAL_URL": agent.url,
            "REAL_UDP_PORT": str(port),
            "DD_SERVICE": "billing",
            "DD_ENV": "laptop",
            "DD_TAGS": "env:laptop,team:money",
            "DD_TRACE_AGENT_URL": agent.url,
            "DD_DOGSTATSD_URL": f"udp://127.0.0.1:{port}",
            "DD_TRACE_SAMPLING_RULES": '[{"sample_rate": 0}]',
            "DD_TRACE_STATS_COMPUTATION_ENABLED": "true",
            "OTEL_SERVICE_NAME": "billing",
            "OTEL_RESOURCE_ATTRIBUTES": "deployment.environment=laptop",
            "OTEL_EXPORTER_OTLP_ENDPOINT": agent.url,
            "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT": f"{agent.url}/v1/traces",
            "OTEL_TRACES_SAMPLER": "always_off",
            **{name: value.replace("{url}", agent.url) for name, value in (variables or {}).items()},
        }
        done = subprocess.run(command, cwd=folder, env=environ, capture_output=True, text=True, check=False)
        leaked = [request.path for request in agent.requests]
        if select.select([statsd], [], [], 0)[0]:
            leaked.append("udp")
    return Run(done.returncode, done.stdout, done.stderr, leaked)
