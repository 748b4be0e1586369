"""The fixture tests services in Node.js, Java and Go, which run as its children with their real tracers."""

import json
import os
import select
import socket
import subprocess
import sys
from dataclasses import dataclass
from xml.etree import ElementTree as ET

import pytest
from werkzeug import Response

from tests.local.clients import services
from tests.support.mock_server import MockServer

PROJECT = """
version: sightline/project/v1
name: billing
environments:
  prod: {}
slos: slo.yaml
"""
SLO = """
version: sightline/v1
service: billing
slos:
  - name: availability
    objective: 99.9
    sli:
      apm: {env: prod, operation: OPERATION, exclude_outgoing: true}
    alerting:
      name: BillingFails
      notify: ["@pagerduty-billing"]
"""
SUITE = """
import json, os, pytest, urllib3

COMMAND = json.loads(os.environ["BILLING_COMMAND"])
PAGE = "billing-availability-page-fast"

def pay(service, count, query=""):
    for _ in range(count):
        urllib3.request("POST", f"{service.url}/pay{query}", timeout=60, retries=False)

def test_a_failing_provider_pages(sightline):
    billing = sightline.start(COMMAND, service="billing", timeout=240)
    pay(billing, 20, "?fail=1")
    [span, *_] = sightline.spans("service:billing status:error")
    assert sightline.logs(f"trace_id:{span.trace_id}")
    alerts = sightline.alerts(after="15m", rate="200/m")
    assert PAGE in alerts
    assert "20 requests" in alerts.assumption

@pytest.fixture(scope="session")
def shared(sightline_session):
    return sightline_session.start(COMMAND, service="billing", timeout=240, **json.loads(os.environ["BILLING_OPTIONS"]))

def test_ends_before_its_child_has_sent(sightline, shared):
    pay(shared, 7, "?fail=1")

def test_has_nothing_of_the_test_before(sightline, shared):
    pay(shared, 5)
    assert sightline.metric("sum:billing.payments{env:prod}") == 5
    assert [span.error for span in sightline.spans("env:prod @span.kind:server")] == [False] * 5
    assert not sightline.logs("status:error", timeout=0)
    assert PAGE not in sightline.alerts(after="15m", rate="200/m")

def test_has_each_log_record_once(sightline, shared):
    pay(shared, 1, "?fail=1")
    assert sightline.metric("sum:billing.payments{env:prod}") == 1
    [span] = sightline.spans("@span.kind:server")
    logs = sightline.logs("service:billing env:prod status:error")
    assert [log.trace_id for log in logs] == [span.trace_id] * int(os.environ["BILLING_LOGS"])

def test_stops_its_child_at_once(sightline, shared):
    pay(shared, 3)
    shared.stop()
    assert len(sightline.spans("@span.kind:server")) == 3
    assert sightline.metric("sum:billing.payments{env:prod}") == 3
"""
OPTIONS = {
    services.NODE: {"env": {"DD_TRACE_FLUSH_INTERVAL": "1000"}},  # it would send at once, and nothing would be late
    services.OTEL_JAVA: {"logs": False},  # its agent sends the logs that it also prints
}
"""The arguments of `start` for the child that serves several tests."""


@dataclass(frozen=True)
class Outcome:
    """A run of `SUITE`.

    Attributes:
        failures: the report of each test, empty if it has passed.
        strays: what has reached the addresses that the variables named before the run.
    """

    failures: dict[str, str]
    strays: list[object]


def name_other_agent(url, udp_port):
    """Return the variables of a developer whose machine has an Agent."""
    return {
        "DD_TRACE_AGENT_URL": url,
        "DD_DOGSTATSD_URL": f"udp://127.0.0.1:{udp_port}",
        "DD_DOGSTATSD_PORT": str(udp_port),
        "DD_ENV": "laptop",
        "OTEL_EXPORTER_OTLP_TRACES_ENDPOINT": f"{url}/v1/traces",
        "JAVA_TOOL_OPTIONS": f"-Ddd.trace.agent.url={url} -Dotel.exporter.otlp.endpoint={url}",
    }


def read_failures(report):
    cases = ET.parse(report).iter("testcase")  # noqa: S314 - pytest has just written it
    return {case.get("name"): "".join(f"{problem.tag}: {problem.text}" for problem in case) for case in cases}


def list_clients():
    for client in services.CLIENTS:
        tier = pytest.mark.slow if client == services.NODE else pytest.mark.built_server
        yield pytest.param(client, id=client.name, marks=tier)


@pytest.fixture(scope="module", params=list(list_clients()))
def outcome(request, tmp_path_factory):
    client = request.param
    folder = tmp_path_factory.mktemp(client.name)
    command = services.build_command(client, folder)
    (folder / "sightline.yaml").write_text(PROJECT)
    (folder / "slo.yaml").write_text(SLO.replace("OPERATION", client.operation))
    (folder / "test_billing.py").write_text(SUITE)
    with (
        services.create_provider() as provider,
        MockServer(lambda _: Response()) as other_agent,
        socket.socket(type=socket.SOCK_DGRAM) as other_statsd,
    ):
        other_statsd.bind(("127.0.0.1", 0))
        variables = {
            name: value for name, value in os.environ.items() if not name.startswith(("SIGHTLINE_", "PYTEST_"))
        }
        variables |= name_other_agent(other_agent.url, other_statsd.getsockname()[1])
        variables |= {"PROVIDER_URL": provider.url, "BILLING_COMMAND": json.dumps(command)}
        variables |= {"BILLING_LOGS": str(client.logs), "BILLING_OPTIONS": json.dumps(OPTIONS.get(client, {}))}
        options = ["--disable-plugin-autoload", "-p", "sightline_testing", "--junitxml=report.xml"]
        done = subprocess.run(
            [sys.executable, "-m", "pytest", *options], cwd=folder, env=variables, capture_output=True, check=False
        )
        assert done.returncode in {0, 1}, done.stdout + done.stderr
        strays = [request.path for request in other_agent.requests]
        if select.select([other_statsd], [], [], 0)[0]:
            strays.append(other_statsd.recv(1000))
    return Outcome(read_failures(folder / "report.xml"), strays)


def check(outcome, name):
    assert not outcome.failures[name], outcome.failures[name]


@pytest.mark.costly
def test_a_failing_provider_pages(outcome):
    check(outcome, "test_a_failing_provider_pages")


@pytest.mark.costly
def test_late_data_of_a_shared_child_stays_out_of_the_next_test(outcome):
    check(outcome, "test_ends_before_its_child_has_sent")
    check(outcome, "test_has_nothing_of_the_test_before")


@pytest.mark.costly
def test_each_log_record_is_stored_once(outcome):
    check(outcome, "test_has_each_log_record_once")


@pytest.mark.costly
def test_a_stopped_child_has_sent_everything(outcome):
    check(outcome, "test_stops_its_child_at_once")


@pytest.mark.costly
def test_nothing_reaches_the_agent_that_the_variables_named(outcome):
    assert outcome.strays == []
