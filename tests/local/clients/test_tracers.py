"""What the tracers of Node.js, Java and Go send gives the right numbers, both live and from their recordings."""

import contextlib
import re
import time
from contextlib import suppress
from dataclasses import dataclass

import pytest

from sightline_local.store.retention import DAY_S, Retention
from tests.support.waiting import wait_until

pytest.importorskip("flask", reason="the extra `service` is not in this environment")

from tests.local.clients import recordings, services
from tests.local.clients.services import CLIENTS, OTEL_JAVA, Client
from tests.local.kit import Running, running, total
from tests.support import golden

CENTURY_S = 100 * 365 * DAY_S
KEEP_ALL = Retention(spans_s=CENTURY_S, logs_s=CENTURY_S, slices_s=CENTURY_S, fine_s=CENTURY_S)
"""A recording has the times of the day on which it was made."""
LIVE = {"requests": 200, "failures": 20}
RECORDED = {"requests": 3, "failures": 1}
SERVED = "service = 'billing' AND kind = 'server'"


@dataclass(frozen=True)
class Run:
    """A backend that a service has sent the telemetry of so many requests."""

    client: Client
    backend: Running
    requests: int
    failures: int

    def rows(self, statement):
        self.backend.store.flush()
        return self.backend.store.rows(statement)

    def select_served(self, columns, rest=""):
        return self.rows(f"SELECT {columns} FROM spans WHERE {SERVED} {rest}")  # noqa: S608 - our own texts

    def total(self, query):
        return total(self.backend.store, query)

    def list_events(self):
        now = int(time.time())
        return self.backend.api("GET", f"/api/v1/events?start={now - 3600}&end={now + 60}")["events"]

    def is_complete(self):
        return (
            self.backend.count("spans", SERVED) >= self.requests
            and self.backend.count("logs", "message LIKE '%the provider failed'") >= self.failures * self.client.logs
            and (self.total("sum:billing.payments{*}.as_count()") or 0) > self.requests - 0.5
            and len(self.list_events()) >= self.failures
        )

    def wait(self, meanwhile=lambda: None):
        """Wait for all data. If a part never comes, the test of that part says so."""

        def has_all():
            if self.is_complete():
                return True
            meanwhile()
            return False

        with suppress(AssertionError):
            wait_until(has_all)

    def send_requests(self, port):
        services.pay(port, self.requests - self.failures)
        services.pay(port, self.failures, fail=True)


@contextlib.contextmanager
def start_backend(client, folder):
    """Yield a backend, and the file for the service's output. OpenTelemetry's agent sends the logs itself."""
    output = folder / "billing.log"
    tails = () if client == OTEL_JAVA else (str(output),)
    with running(folder / "data", tails=tails, retention=KEEP_ALL) as backend:
        yield backend, output


def record(client, command, folder):
    with start_backend(client, folder) as (backend, output), recordings.Recorder(backend) as recorder:
        run = Run(client, backend, **RECORDED)
        variables = services.build_variables(recorder.url, recorder.url, recorder.dogstatsd_port)
        with services.serve(command, variables | recordings.VARIABLES, output) as port:
            run.send_requests(port)
            run.wait(recorder.forward_datagrams)
        recorder.save(client.name, output)


def list_runs():
    for client in CLIENTS:
        tier = pytest.mark.slow if client == services.NODE else pytest.mark.built_server
        yield pytest.param((client, True), id=f"{client.name}-live", marks=tier)
        yield pytest.param((client, False), id=f"{client.name}-replayed", marks=pytest.mark.slow)


@pytest.fixture(scope="module", params=list(list_runs()))
def run(request, tmp_path_factory):
    client, is_live = request.param
    folder = tmp_path_factory.mktemp(client.name)
    with start_backend(client, folder) as (backend, output):
        if is_live:
            command = services.build_command(client, folder)
            if golden.UPDATE:
                record(client, command, tmp_path_factory.mktemp("recording"))
            run = Run(client, backend, **LIVE)
            addresses = backend.addresses
            variables = services.build_variables(addresses["agent"], addresses["otlp"], backend.port("dogstatsd"))
            with services.serve(command, variables, output) as port:
                run.send_requests(port)
                run.wait()
        else:
            run = Run(client, backend, **RECORDED)
            recordings.replay(client.name, backend, output)
            run.wait()
        yield run


def test_hits_errors_and_durations_are_exact(run):
    """Go gives a served request and an outgoing call one name, so the scope leaves out client spans."""
    metric = f"trace.{run.client.operation}"
    scope = "{service:billing,env:dev,!span.kind:client}"
    assert run.total(f"sum:{metric}.hits{scope}.as_count()") == run.requests
    assert run.total(f"sum:{metric}.errors{scope}.as_count()") == run.failures
    assert run.total(f"count:{metric}{scope}") == pytest.approx(run.requests)
    ((duration_ns,),) = run.select_served("sum(duration_ns)")
    assert run.total(f"sum:{metric}.duration{scope}") == pytest.approx(duration_ns / 1e9)


def test_requests_have_their_route_and_status(run):
    found = run.select_served("resource, status_code, error, count(*)", "GROUP BY ALL ORDER BY status_code")
    assert found == [("POST /pay", 200, False, run.requests - run.failures), ("POST /pay", 500, True, run.failures)]


def test_each_request_has_its_call_in_its_trace(run):
    calls = run.rows("SELECT trace_lo FROM spans WHERE kind = 'client' AND status_code IN (200, 503)")
    assert len(calls) == run.requests
    assert sorted(calls) == sorted(run.select_served("trace_lo"))


def test_logs_are_errors_of_the_failed_traces(run):
    failed = run.select_served("trace_lo, trace_hi", "AND error")
    assert len(failed) == run.failures
    for low, high in failed:
        trace = run.backend.api("GET", f"/api/local/v1/traces/{high or 0:016x}{low:016x}")
        found = [(log["service"], log["level"], log["message"]) for log in trace["logs"]]
        assert found == [("billing", "error", "the provider failed")] * run.client.logs


def test_queries_with_different_values_are_one_resource(run):
    found = run.rows("SELECT resource, count(*) FROM spans WHERE resource ILIKE 'UPDATE%' GROUP BY ALL")
    assert found == [("UPDATE accounts SET paid = ? WHERE email = ?", run.requests)]
    assert run.backend.count("spans", "tags LIKE '%@example.com%'") == 0
    assert run.backend.count("series", "tags::VARCHAR LIKE '%example.com%'") == 0


def test_the_dogstatsd_count_is_exact(run):
    assert run.total("sum:billing.payments{service:billing,env:dev}.as_count()") == pytest.approx(run.requests)


def test_events_keep_text_that_is_not_ascii(run):
    found = [(event["title"], event["text"], event["alert_type"]) for event in run.list_events()]
    assert found == [("Payment failed — provider", "Zahlung gestört", "error")] * run.failures


def test_nothing_is_rejected_or_dropped(run):
    assert {
        name: counts for name, counts in run.backend.counters.items() if counts["rejected"] or counts["dropped"]
    } == {}


def test_recordings_are_small_and_name_no_folder_of_a_machine():
    files = [path for path in recordings.GOLDEN.rglob("*") if path.is_file()]
    assert {path.parent.name for path in files} == {client.name for client in CLIENTS}
    assert [path for path in files if path.stat().st_size > 20_000] == []
    assert [path for path in files if re.search(rb"/(root|home|Users|work|tmp)/", path.read_bytes())] == []
