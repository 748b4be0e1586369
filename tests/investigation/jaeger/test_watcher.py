"""The watcher and `doctor`, with Prometheus, two replicas of Alertmanager, and Jaeger's recorded answers."""

import json
import time
from contextlib import ExitStack
from datetime import UTC, datetime, timedelta
from types import SimpleNamespace

import msgspec
import pytest
from werkzeug import Response

from sightline_core.project.discovery import find_project
from sightline_investigation.model import Question
from sightline_investigation.sources.jaeger.questions import answer
from sightline_investigation.sources.jaeger.stack import open_stack
from sightline_investigation.watch.jaeger_watcher import PageSelection
from sightline_investigation.watch.model import State
from tests.investigation.jaeger.recorded import RecordedJaeger, count_requests, find_times, list_traces, read_recording
from tests.project.prometheus.test_pages import sightline
from tests.support.servers.alertmanager import Alertmanager
from tests.support.servers.fixtures import require
from tests.support.servers.json_requests import ask
from tests.support.servers.prometheus import Prometheus

pytestmark = pytest.mark.real_servers

SPEC = """\
version: sightline/v1
service: storefront
slos:
  - name: buying
    objective: 99
    sli:
      events:
        prometheus:
          error_query: sum(rate(requests_total{code="500"}[{{.window}}]))
          total_query: sum(rate(requests_total[{{.window}}]))
"""
ROUTES = """\
route: {receiver: pager}
inhibit_rules: [{source_matchers: [window="fast"], target_matchers: [window="medium"]}, {source_matchers: [alertname="Maintenance"], target_matchers: [service="storefront"]}]
"""  # noqa: E501
OWN = {"service": "storefront", "slo": "storefront-buying", "sightline_env": "demo"}
PAGE = {"alertname": "buying", "severity": "page", "window": "fast", **OWN}
BURN = {"record": "slo:current_burn_rate:ratio", "expr": "vector(0)", "labels": OWN}
FIRES = {"alert": "buying", "expr": "vector(1)", "labels": {"severity": "page", "window": "fast", **OWN}}


class World(SimpleNamespace):
    """The recording has just ended. The analysis stays at that time, so that it sees no silence."""

    def load_rules(self, *rules):
        self.rule_file.write_text(json.dumps({"groups": [{"name": "a", "rules": rules}]}))
        self.prometheus.reload()
        query = '{__name__=~"ALERTS|slo:current_burn_rate:ratio"}'
        # The watcher asks about whole seconds.
        self.prometheus.until(lambda: len(self.prometheus.query(query, int(time.time()))) == len(rules))

    def send(self, *alerts, has_ended=False, replicas=None):
        since = datetime.fromtimestamp(self.onset / 1000 + 20, UTC)
        end = datetime.now(UTC) + timedelta(minutes=-0.01 if has_ended else 30)
        times = {"startsAt": since.isoformat(), "endsAt": end.isoformat()}
        for replica in replicas or self.replicas:
            replica.send(*({"labels": {**labels, "cluster": "eu"}, **times} for labels in alerts))

    def start_watcher(self, state=None, tags=()):
        project = find_project(self.folder)
        self.stack = open_stack(project, project.environments[0], None)
        selection = PageSelection([self.stack], tags)
        self.watcher = selection.connect(state or State(), self.warnings.append, lambda _note: None)

    def poll(self, times=2):
        messages = []
        for _ in range(times):
            self.now += 1
            messages += self.watcher.poll(self.now)
        return messages


@pytest.fixture
def world(tmp_path, monkeypatch):
    require("prometheus-2", "alertmanager")
    monkeypatch.delenv("SIGHTLINE_NO_PROJECT")
    shift = int(time.time() * 1000) - 20_000 - find_times(list_traces(read_recording()))[1]
    traces = list_traces(read_recording(shift))
    onset, end = find_times(traces)
    with ExitStack() as stack:
        rule_file = tmp_path / "rules.yaml"
        rule_file.write_text("groups: []")
        prometheus = Prometheus(
            tmp_path / "prometheus", 2, history=count_requests(traces, "storefront"), rule_files=[rule_file]
        )
        replicas = [stack.enter_context(Alertmanager(tmp_path / name, ROUTES)) for name in "ab"]
        jaeger = stack.enter_context(RecordedJaeger(traces))
        folder = tmp_path / "project"
        folder.mkdir()
        servers = [
            "--prometheus",
            prometheus.url,
            "--jaeger",
            jaeger.url,
            *(f"--alertmanager={each.url}" for each in replicas),
        ]
        assert sightline(folder, "init", "--service", "storefront", "--env", "demo", *servers).returncode == 0
        (folder / "slos/storefront.yaml").write_text(SPEC)
        world = World(
            folder=folder, rule_file=rule_file, replicas=replicas, jaeger=jaeger, onset=onset, now=end + 15_000
        )
        world.prometheus = stack.enter_context(prometheus)
        world.warnings = []
        world.start_watcher()
        yield world


def restart(replica):
    replica.kill()
    replica.start()
    replica.until(lambda: ask("GET", f"{replica.url}/-/ready").ok)


@pytest.mark.known_harm
def test_only_proof_ends_an_incident(world):
    world.load_rules(BURN)
    first, second = world.replicas
    assert (world.poll(), world.watcher.monitors.problem) == ([], None)
    world.send(PAGE, {**PAGE, "window": "medium"}, {**PAGE, "severity": "ticket"}, replicas=[first])
    (opened,) = world.poll()
    assert (opened.cause.service, opened.cause.confidence, len(opened.alerts)) == ("payments", "likely", 1)
    assert opened.summary.impact.startswith("Bad events of storefront-buying rose from 0 % to ")
    assert [link.link.split("/")[3] for link in opened.links] == ["trace", "#"]

    first.kill()
    assert world.poll() == []
    assert f"{first.url}: no response from Alertmanager" in world.watcher.monitors.problem
    restart(first)
    assert (world.poll(), world.watcher.monitors.problem) == ([], None)
    # The watcher restarts too, and then Prometheus sends the alert again.
    world.start_watcher(msgspec.json.decode(msgspec.json.encode(world.watcher.tracker.state), type=State))
    assert world.poll() == []
    world.send(PAGE, {**PAGE, "window": "medium"})
    assert world.poll() == []
    world.send(PAGE, has_ended=True)
    assert world.poll() == []

    world.load_rules(BURN, FIRES)
    world.send({**PAGE, "window": "medium"}, has_ended=True)
    assert (second.list_alerts(), world.poll()) == ([], [])
    world.load_rules(BURN)
    world.prometheus.stop()
    assert world.poll() == []
    assert "no response from Prometheus" in world.watcher.monitors.problem
    world.prometheus.start()
    assert [message.kind for message in world.poll()] == ["recovered"]
    assert world.warnings == []


def test_suppressed_and_foreign_alerts_bring_no_message_and_no_data_is_no_recovery(world):
    silenced = {**PAGE, "alertname": "silenced"}
    now = datetime.now(UTC)
    silence = {
        "startsAt": now.isoformat(),
        "endsAt": (now + timedelta(hours=1)).isoformat(),
        "createdBy": "a",
        "comment": "b",
    }
    for replica in world.replicas:
        matchers = [{"name": "alertname", "value": "silenced", "isRegex": False}]
        ask("POST", f"{replica.url}/api/v2/silences", {**silence, "matchers": matchers}).expect()
    world.send(silenced, {**PAGE, "slo": "of-others"}, {**PAGE, "sightline_env": "staging"})
    assert world.poll() == []
    world.send({"alertname": "Maintenance"})
    world.replicas[0].until(
        lambda: all(
            alert["status"]["inhibitedBy"]
            for each in world.replicas
            for alert in each.list_alerts()
            if "slo" in alert["labels"]
        )
    )
    world.send(PAGE)
    assert world.poll() == []
    assert {request.path for request in world.jaeger.requests} == {"/api/v3/services"}

    world.send({"alertname": "Maintenance"}, has_ended=True)
    world.replicas[0].until(
        lambda: any(alert["status"]["state"] == "active" for alert in world.replicas[0].list_alerts())
    )
    world.jaeger.spoil = lambda _start: Response("no healthy upstream", 503)
    assert world.poll() == []
    world.now += 60_000
    (opened,) = world.poll()
    assert opened.title.startswith("No cause found for storefront")
    assert "Jaeger refused a query: status 503: no healthy upstream" in opened.text
    assert opened.summary.impact.startswith("Bad events of storefront-buying rose from 0 % to ")

    world.send(PAGE, has_ended=True)
    assert world.poll() == []
    world.now += 1_800_000
    (closed,) = world.poll()
    assert (closed.kind, "A recovery is not confirmed" in closed.text) == ("closed", True)


def test_the_commands_use_the_servers_of_the_project(world):
    assert 'investigate: "sightline investigate --slo storefront-buying"' in sightline(world.folder, "render").stdout
    world.send(PAGE, {"alertname": "Down", "job": "shop/storefront", "team": "web"})
    done = sightline(world.folder, "investigate", "--slo", "storefront-buying", "--to", str(world.now - 15_000))
    assert done.stdout.startswith("Likely cause: Errors in payments"), done.stdout + done.stderr
    report = answer(world.stack, Question(), None, world.now)
    assert [event.text for event in report.timeline if event.kind == "alert"] == ["buying"]
    assert report.causes[0].service == "payments"
    world.start_watcher(tags=["team:web"])
    assert [(message.alerts[0].name, message.cause.service) for message in world.poll()] == [("Down", "payments")]

    (world.folder / "slos/other.yaml").write_text(SPEC.replace("storefront", "payment"))
    world.replicas[1].kill()
    lines = sightline(world.folder, "doctor").stdout
    for line in (
        f"ok   jaeger: {world.jaeger.url}",
        "FAIL traces: `payment` has none",
        "did you mean `payments`?",
        "ok   traces: found for 1 of 2 services",
        f"ok   alertmanager: {world.replicas[0].url}",
        "FAIL alertmanager: no response from Alertmanager",
    ):
        assert line in lines
    world.jaeger.stop()
    world.poll()
    world.jaeger.start()
    assert "no response from Jaeger: Connection refused; pages get no cause" in world.watcher.monitors.problem
