"""Start the service `billing` of each language, and send it requests. See README.md."""

import contextlib
import os
import socket
import subprocess
from dataclasses import dataclass
from pathlib import Path

import pytest
import urllib3
from werkzeug import Response

from tests.support.mock_server import MockServer
from tests.support.servers import ports, program
from tests.support.waiting import wait_until

HERE = Path(__file__).parent
START_TIMEOUT_S = 240
OFFLINE = {
    "DD_INSTRUMENTATION_TELEMETRY_ENABLED": "false",
    "DD_REMOTE_CONFIGURATION_ENABLED": "false",
    "DD_CRASHTRACKING_ENABLED": "false",
    "DD_ORIGIN_DETECTION_ENABLED": "false",
    "DD_TRACE_STARTUP_LOGS": "false",
    "DD_JMXFETCH_ENABLED": "false",
    "OTEL_RESOURCE_PROVIDERS_AWS_ENABLED": "false",
    "OTEL_RESOURCE_PROVIDERS_AZURE_ENABLED": "false",
    "OTEL_RESOURCE_PROVIDERS_GCP_ENABLED": "false",
}
"""A tracer sends only what the service makes, and does not ask whether it runs in a cloud."""


@dataclass(frozen=True)
class Client:
    """A tracer and the service that it traces.

    Attributes:
        tool: the program of `make tools`.
        operation: the name of the span of a served request.
        logs: the number of records that a failed request leaves.
        agent: the start of the name of the Java agent's file.
    """

    name: str
    tool: str
    operation: str
    logs: int
    agent: str = ""


NODE = Client("node", "billing-node", "express.request", logs=2)
JAVA = Client("java", "billing-java", "servlet.request", logs=2, agent="dd-java-agent")
OTEL_JAVA = Client("otel-java", "billing-java", "http.server.request", logs=1, agent="opentelemetry-javaagent")
GO = Client("go", "billing-go", "http.request", logs=1)
CLIENTS = (NODE, JAVA, OTEL_JAVA, GO)


def build_command(client, folder):
    """Return a service's command; Java's classes are compiled into `folder`. Skip the test if its tool is missing."""
    if reason := program.missing(client.tool):
        pytest.skip(reason)
    tool = program.need(client.tool)
    if client == NODE:
        return [tool, str(HERE / "billing.js")]
    if client == GO:
        return [tool]
    libraries = Path(tool).parent / "lib"
    (agent,) = libraries.glob(f"{client.agent}-*.jar")
    compiler = [tool, "com.sun.tools.javac.Main", "-encoding", "UTF-8", "-proc:none"]
    subprocess.run([*compiler, "-d", folder, HERE / "Billing.java"], check=True)
    options = [
        "-XX:TieredStopAtLevel=1",  # starts faster
        f"-javaagent:{agent}",
        f"-Dlog4j2.configurationFile={HERE / 'log4j2.xml'}",
        f"-Dcatalina.home={folder}",
    ]
    return [tool, *options, "-cp", f"{libraries}/*{os.pathsep}{folder}", "Billing"]


def build_variables(agent, otlp, dogstatsd_port):
    """Return what docs/local/clients.md tells users to set."""
    return {
        "DD_SERVICE": "billing",
        "DD_ENV": "dev",
        "DD_TRACE_AGENT_URL": agent,
        "DD_AGENT_HOST": "127.0.0.1",
        "DD_DOGSTATSD_PORT": str(dogstatsd_port),
        "OTEL_SERVICE_NAME": "billing",
        "OTEL_RESOURCE_ATTRIBUTES": "deployment.environment.name=dev",
        "OTEL_EXPORTER_OTLP_ENDPOINT": otlp,
    }


def create_provider():
    """Return the server that the services call. It fails if they pass on the query `fail=1`."""
    return MockServer(lambda request: Response(status=503 if "fail" in request.args else 200))


def is_listening(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def pay(port, count, *, fail=False):
    """Send requests, one after the other."""
    with urllib3.HTTPConnectionPool("127.0.0.1", port, timeout=60, retries=False) as pool:
        for _ in range(count):
            assert pool.request("POST", "/pay?fail=1" if fail else "/pay").status == (500 if fail else 200)


@contextlib.contextmanager
def serve(command, variables, output):
    """Run a service, with its standard output in the file `output`, and yield its port."""
    (port,) = ports.free(1)
    inherited = {name: value for name, value in os.environ.items() if name in {"PATH", "HOME"}}
    with create_provider() as provider, output.open("wb") as file:
        environment = {**inherited, **OFFLINE, **variables, "PORT": str(port), "PROVIDER_URL": provider.url}
        with subprocess.Popen(command, env=environment, cwd=output.parent, stdout=file) as process:
            try:
                wait_until(lambda: process.poll() is not None or is_listening(port), deadline_s=START_TIMEOUT_S)
                assert process.poll() is None, "the service ended"
                yield port
            finally:
                process.kill()
