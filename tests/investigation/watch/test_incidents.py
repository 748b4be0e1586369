"""When the watcher speaks, on a simulated clock. The causes are scripted here; `test_command.py` finds real ones."""

from collections import defaultdict
from dataclasses import replace
from types import SimpleNamespace

import msgspec
import pytest
from hypothesis import given
from hypothesis import strategies as st

from sightline_core.errors import SightlineError
from sightline_core.http_client.responses import NoAnswerError
from sightline_datadog.monitor_groups import GroupState
from sightline_datadog.query import guessed_type
from sightline_datadog.transport_protocol import Answer
from sightline_investigation.alert_groups import Alert, Group, Symptom
from sightline_investigation.model import Event, Gap, Report, Window
from sightline_investigation.watch.incidents import Tracker
from sightline_investigation.watch.model import State
from sightline_investigation.watch.monitors import MonitorReader, Selection
from sightline_investigation.watch.request_limits import LimitedTransport
from sightline_investigation.watch.sources import DatadogSource
from sightline_investigation.watch.watcher import Watcher
from tests.investigation.watch.builders import likely, possible

START_S = 1_800_000_000


class World:
    """Has a monitor for each service, and is the source of causes. Each poll is followed by a restart."""

    delay_ms, retry_ms, patience_ms = DatadogSource.delay_ms, DatadogSource.retry_ms, DatadogSource.patience_ms

    def __init__(self):
        self.now_s, self.state, self.groups, self.causes = START_S, State(), {}, {}
        self.error, self.warnings, self.asked_at, self.ids = None, [], [], {}

    def set(self, status, *services, muted=False):
        for service in services:
            key = (self.ids.setdefault(service, len(self.ids) + 1), "*")
            old = self.groups.get(key)
            fired_at = self.now_s + 1 if status == "Alert" and not (old and old.firing) else old and old.fired_at
            resolved_at = self.now_s + 2 if status == "OK" and old and old.firing else old and old.resolved_at
            fields = {"muted": muted, "has_recipient": True, "resolved_at": resolved_at or 0}
            self.groups[key] = GroupState(key[0], service, "*", status, status == "Alert", fired_at or 0, **fields)

    def run(self, seconds):
        messages = []
        for _ in range(seconds // 30):
            self.now_s += 30
            tracker = Tracker(self.state, self, self.warnings.append)
            new = [self.describe(group) for group in tracker.find_new(self.groups)]
            tracker.update(self.groups, new, self.now_s * 1000)
            messages += [queued.message for queued in self.state.outbox]
            self.state = msgspec.json.decode(msgspec.json.encode(replace(self.state, outbox=[])), type=State)
        return messages

    def hear(self, seconds):
        return [(message.kind, message.cause and message.cause.service) for message in self.run(seconds)]

    def describe(self, group):
        service = {"journey": "", "disk": ""}.get(group.monitor, group.monitor)
        symptom = Symptom("prod", service, "", "errors", has_requests=group.monitor != "disk")
        return Alert(group.monitor_id, "*", group.monitor, group.fired_at * 1000, symptom)

    def explain(self, alerts, env, now):
        self.asked_at.append(now // 1000)
        if self.error:
            raise self.error
        by_cause = defaultdict(list)
        for position, alert in enumerate(alerts):
            by_cause[self.causes.get(alert.name)].append(position)
        blank = Report("unknown", env, Window(now - 9000, now), Window(0, now - 9000), missing=(Gap("logs", "none"),))
        return [Group(tuple(own), replace(blank, causes=(cause,) if cause else ())) for cause, own in by_cause.items()]

    def complete(self, report):
        return report

    def list_deployments(self, _env, services, window):
        return [Event(window.end - 40_000, "deployment", f"Deployment of {services[0]}")]

    def link_monitor(self, monitor):
        return f"https://app.example/monitors/{monitor}"


@pytest.fixture
def world():
    return World()


@pytest.fixture
def outage(world):
    world.causes = dict.fromkeys(("web", "bank"), likely("bank", "web"))
    world.set("Alert", "web", "bank")
    assert world.hear(120) == [("opened", "bank")]
    return world


def test_an_outage_has_one_message_once_the_data_covers_it_and_one_at_its_end(outage):
    assert outage.asked_at == [START_S + 120]
    outage.causes["cart"] = likely("bank")
    outage.set("Alert", "cart")
    assert outage.hear(1800) == []
    outage.set("OK", "web", "bank")
    assert outage.hear(300) == []
    outage.set("OK", "cart")
    (message,) = outage.run(3600)
    assert (message.kind, [alert.name for alert in message.alerts]) == ("recovered", ["web", "bank", "cart"])
    assert [event.text for event in message.timeline] == [
        "Alert: web", "Alert: bank", "Likely cause: Errors in bank", "Alert: cart",
        "OK: web", "OK: bank", "Deployment of bank", "OK: cart",
    ]  # fmt: skip
    assert outage.state.incidents == outage.state.pending == []


def test_unrelated_faults_have_their_own_messages(outage):
    outage.causes["search"] = likely("search")
    outage.set("Alert", "search", "disk")
    assert outage.hear(600) == [("opened", "search"), ("opened", None)]


def test_a_second_fault_in_a_service_that_already_suffers_is_news(outage):
    outage.causes["checkout"] = likely("web")
    outage.set("Alert", "checkout")
    assert outage.hear(600) == [("opened", "web")]


@pytest.mark.parametrize(("service", "cause"), [("checkout", possible("web")), ("journey", None)])
def test_doubtful_alerts_join_the_incident_that_reaches_them(outage, service, cause):
    outage.causes[service] = cause
    outage.set("Alert", service)
    assert outage.hear(600) == []
    assert len(outage.state.incidents[0].alerts) == 3


def test_a_changed_cause_must_hold_twice(outage):
    outage.causes = dict.fromkeys(("web", "bank"), likely("ledger"))
    assert outage.hear(60) == []
    assert outage.state.incidents[0].suspect == "ledger"
    outage.causes = {}
    assert outage.hear(30) == []
    outage.causes = dict.fromkeys(("web", "bank"), likely("ledger"))
    assert outage.hear(60) == []
    assert outage.hear(3600) == [("changed", "ledger")]


@pytest.mark.parametrize("cause", [None, possible("cart")])
def test_no_answer_and_a_mere_change_replace_no_cause(outage, cause):
    outage.causes = dict.fromkeys(("web", "bank"), cause)
    assert outage.hear(3600) == []
    outage.set("OK", "web", "bank")
    assert outage.hear(60) == [("recovered", "bank")]


def test_without_a_cause_it_says_what_it_compared_and_names_a_later_one(world):
    world.set("Alert", "web")
    assert world.hear(180) == []
    (message,) = world.run(30)
    assert message.title.startswith("No cause found for web")
    assert "Missing: logs: none" in message.text
    assert any(line.startswith("Compared: ") for line in message.evidence)
    assert "Missing: logs: none" in message.text
    world.causes = dict.fromkeys(("web", "bank"), likely("bank", "web"))
    world.set("Alert", "bank")
    assert world.hear(900) == [("changed", "bank")]
    assert len(world.state.incidents) == 1


def test_a_possible_cause_is_checked_again_before_it_is_named(world):
    world.causes["web"] = possible("web")
    world.set("Alert", "web")
    assert world.hear(120) == []
    world.causes["web"] = possible("bank")
    assert world.hear(30) == []
    assert world.hear(30) == [("opened", "bank")]


@pytest.mark.parametrize(
    ("error", "reason"),
    [
        (SightlineError("no response", why="timeout"), "no response: timeout"),
        (ZeroDivisionError("a bug"), "ZeroDivisionError: a bug"),
    ],
)
def test_an_alert_gets_its_message_if_the_analysis_fails(world, error, reason):
    world.error = error
    world.set("Alert", "web")
    (message,) = world.run(600)
    assert f"Missing: telemetry: {reason}" in message.text.splitlines()
    assert world.warnings


def test_a_muted_alert_opens_nothing_and_muting_is_no_recovery(outage):
    outage.set("Alert", "web", "bank", "search", muted=True)
    assert outage.hear(3600) == []
    outage.set("Alert", "search")
    assert outage.hear(300) == [("opened", None)]


@pytest.mark.parametrize("status", ["No Data", "Warn", None])
def test_only_ok_is_a_recovery(outage, status):
    outage.set("OK", "bank")
    outage.set(status or "OK", "web")
    if status is None:
        del outage.groups[1, "*"]
    (message,) = outage.run(3600)
    assert message.kind == "closed"
    assert f"A recovery is not confirmed: web is {status or 'no longer listed'}." in message.text


def test_a_warning_on_the_way_down_and_a_gap_in_the_list_end_nothing(outage):
    groups, outage.groups = outage.groups, {}
    assert outage.hear(30) == []
    outage.groups = groups
    assert outage.hear(600) == []
    outage.set("Warn", "web", "bank")
    assert outage.hear(600) == []
    outage.set("OK", "web", "bank")
    assert outage.hear(60) == [("recovered", "bank")]


def test_an_alert_that_never_ends_does_not_hide_the_next_outage(outage):
    heard = []
    for _ in range(4):
        outage.set("OK", "web")
        heard += outage.hear(2700)
        outage.set("Alert", "web")
        heard += outage.hear(300)
    assert heard.count(("opened", "bank")) == 3


def test_an_alert_that_came_and_went_between_polls_is_reported(world):
    world.run(30)
    world.causes["web"] = likely("bank")
    world.set("Alert", "web")
    world.now_s += 300
    world.set("OK", "web")
    world.now_s += 8 * 3600
    opened, recovered = world.run(600)
    assert (opened.cause.service, recovered.kind) == ("bank", "recovered")
    assert recovered.text.startswith("The alerts lasted for 5 minutes.")


def test_an_outage_that_repeats_while_the_watcher_is_down_is_a_new_incident(outage):
    outage.set("OK", "web", "bank")
    outage.now_s += 8 * 3600
    outage.set("Alert", "web", "bank")
    assert outage.hear(600) == [("closed", "bank"), ("opened", "bank")]


def test_a_monitor_that_takes_over_from_another_is_no_recovery(outage):
    outage.causes["cart"] = likely("bank")
    outage.set("Alert", "cart")
    outage.run(30)
    outage.set("OK", "web", "bank")
    assert outage.hear(3600) == []


def test_a_muted_relapse_is_no_recovery(outage):
    outage.set("OK", "web")
    outage.run(90)
    outage.set("Alert", "web", muted=True)
    outage.set("OK", "bank")
    assert outage.hear(3600) == []


def test_a_relapse_with_another_cause_is_no_recovery(outage):
    outage.set("OK", "web", "bank")
    outage.now_s += 10
    outage.causes = dict.fromkeys(("web", "bank"), likely("ledger"))
    outage.set("Alert", "web", "bank")
    opened, closed = outage.run(600)
    assert (opened.cause.service, closed.kind) == ("ledger", "closed")
    assert "web is alerting again" in closed.text


def test_a_cause_that_explains_several_incidents_is_named_once(world):
    world.set("Alert", "web", "cart")
    assert world.hear(300) == [("opened", None)] * 2
    world.causes = dict.fromkeys(("web", "cart"), likely("bank"))
    assert world.hear(900) == [("changed", "bank")]


def test_no_recovery_while_an_incident_that_turned_out_to_have_the_same_cause_goes_on(world):
    world.set("Alert", "web", "cart")
    world.run(300)
    world.causes = dict.fromkeys(("web", "cart"), likely("bank"))
    (changed,) = world.run(900)
    (other,) = {"web", "cart"} - {changed.alerts[0].name}
    world.set("OK", changed.alerts[0].name)
    (closed,) = world.run(60)
    assert (closed.kind, f"{other} is still alerting with the same cause" in closed.text) == ("closed", True)
    world.set("OK", other)
    assert world.run(60)[-1].kind == "recovered"


def test_no_recovery_while_a_later_incident_with_the_same_cause_goes_on(outage):
    outage.run(3900)
    outage.causes["cart"] = likely("bank")
    outage.set("Alert", "cart")
    assert outage.hear(300) == [("opened", "bank")]
    outage.set("OK", "web", "bank")
    assert outage.hear(3600) == [("closed", "bank")]
    outage.set("OK", "cart")
    assert outage.hear(60) == [("recovered", "bank")]


def test_an_alert_that_one_list_lacks_is_not_new(outage):
    groups, outage.groups = outage.groups, {}
    outage.run(30)
    outage.groups = groups
    outage.causes = dict.fromkeys(("web", "bank"), likely("ledger"))
    assert outage.hear(30) == []
    assert outage.hear(600) == [("changed", "ledger")]


def test_an_alert_that_is_watched_again_has_a_new_incident(outage):
    groups, outage.groups = outage.groups, {}
    (closed,) = outage.run(60)
    outage.groups = groups
    (opened,) = outage.run(300)
    assert opened.incident != closed.incident


def test_a_flood_without_causes_has_few_messages_which_name_every_monitor(world):
    world.set("Alert", *(f"s{number}" for number in range(200)))
    messages = world.run(600)
    assert len(messages) <= 8
    assert sum(len(message.alerts) for message in messages) == 200
    for message in messages:
        evidence = "\n".join(message.evidence)
        assert all(f"Alert: {alert.name}," in evidence or f" {alert.monitor}" in evidence for alert in message.alerts)


SERVICES = st.sampled_from(["web", "bank", "cart", "journey", "disk"])
CAUSES = st.sampled_from([None, likely("bank", "web"), likely("cart"), possible("web"), possible("cart", 0.3)])
STEPS = st.tuples(
    SERVICES, st.sampled_from(["Alert", "Alert", "OK", "No Data"]), CAUSES, st.sampled_from([30, 60, 240])
)


@given(st.lists(STEPS, max_size=12))
def test_every_alert_is_in_an_incident_that_opens_once_and_ends_once(steps):
    world, messages = World(), []
    for service, status, cause, seconds in steps:
        world.set(status, service)
        world.causes[service] = cause
        for _ in range(seconds // 30):
            messages += (latest := world.run(30))
            recovered = [alert for message in latest if message.kind == "recovered" for alert in message.alerts]
            assert all(world.groups[alert.monitor, "*"].status == "OK" for alert in recovered)
    world.set("OK", *world.ids)
    messages += world.run(300)
    world.now_s += 1800
    messages += world.run(30)
    assert world.state.incidents == world.state.pending == []
    assert {alert.name for message in messages for alert in message.alerts} == {s[0] for s in steps if s[1] == "Alert"}
    assert len({message.id for message in messages}) == len(messages)
    for incident in {message.incident for message in messages}:
        first, *middle, last = (message.kind for message in messages if message.incident == incident)
        assert (first, set(middle) - {"changed"}) == ("opened", set())
        assert last in {"recovered", "closed"}


def read_state(group="*", fields=None, **state):
    monitor = {"id": 1, "name": "cut \ud83d", "priority": 1, "state": {"groups": {group: state}}, **(fields or {})}
    api = SimpleNamespace(request=lambda *_, **__: Answer(200, [monitor], {}))
    reader = MonitorReader(LimitedTransport(api, lambda: 0), Selection(env="prod"))
    return reader.read_states().get((1, group))


@pytest.mark.parametrize(
    ("downtime", "muted"),
    [
        *(({"scope": [scope]}, True) for scope in ("*", "host:c*", "env:prod", "host:(a OR c)", "host:c OR team:b")),
        *(({"scope": [scope]}, False) for scope in ("env:staging", "-env:prod", "zone:a", "service:web")),
        *(({"scope": [scope]}, False) for scope in ("host:(a OR b)", "host:web-*", "-host:c", "env:prod AND host:a")),
        ({"scope": ["*"], "active": False}, False),
    ],
)
def test_a_downtime_mutes_only_its_groups(downtime, muted):
    query = "avg(last_5m):avg:load{env:prod AND (service:web OR service:cart)} by {host} > 1"
    fields = {"type": "query alert", "query": query, "matching_downtimes": [downtime]}
    assert read_state("host:c", fields, status="Alert").muted is muted


@pytest.mark.parametrize(("envs", "muted"), [("env:dev OR env:qa", False), ("env:prod OR env:qa", True)])
def test_a_scope_with_alternatives_mutes_only_its_environments(envs, muted):
    fields = {"matching_downtimes": [{"scope": [f"service:web AND ({envs})"]}]}
    assert read_state("env:prod,service:web", fields, status="Alert").muted is muted


@pytest.mark.parametrize(("tags", "is_watched"), [([], True), (["severity:ticket"], False)])
def test_a_monitor_that_notifies_a_pager_is_watched_unless_it_is_a_ticket(tags, is_watched):
    fields = {"priority": None, "message": "@pagerduty-web", "tags": tags}
    assert (read_state(fields=fields, status="Alert") is not None) is is_watched


class Organisation:
    """Lists firing monitors. Its list of SLOs hangs, or has an error status, until `slo_status` is 200."""

    def __init__(self, *queries, slo_status=200, env=""):
        state = {"groups": {"*": {"status": "Alert", "last_triggered_ts": START_S}}}
        self.monitors = [
            {"id": number, "name": "web", "type": guessed_type(query), "query": query, "state": state, "priority": 1}
            for number, query in enumerate(queries)
        ]
        self.slo_status, self.world = slo_status, World()
        self.world.causes["web"] = likely("bank")
        reader = MonitorReader(self, Selection(env=env))
        self.watcher = Watcher(self, reader, Tracker(State(), self.world, pytest.fail), lambda _: None)

    def request(self, _method, path, **_):
        if path == "/api/v1/monitor":
            return Answer(200, self.monitors, {})
        if self.slo_status is None:
            raise NoAnswerError("no response", maybe_done=True)
        slo = {"id": "abc", "query": {"numerator": "sum:good{service:web,env:prod}.as_count()"}}
        return Answer(self.slo_status, {"data": [slo]} if self.slo_status == 200 else {"errors": ["busy"]}, {})

    def run(self, seconds):
        times = range(self.world.now_s + 30, self.world.now_s + seconds + 1, 30)
        return [message for self.world.now_s in times for message in self.watcher.poll(self.world.now_s * 1000)]


BURN_RATE = 'burn_rate("abc").over("30d").long_window("1h").short_window("5m") > 14.4'


@pytest.mark.parametrize("status", [None, 503, 429, 401])
def test_an_slo_that_cannot_be_read_is_read_again(status):
    organisation = Organisation(BURN_RATE, slo_status=status)
    assert organisation.run(120) == []
    organisation.slo_status = 200
    (opened,) = organisation.run(600)
    assert opened.cause.service == "bank"


def test_an_slo_that_stays_unread_holds_up_no_message():
    organisation = Organisation(BURN_RATE, "sum(last_5m):sum:errors{service:web}.as_count() > 5", slo_status=None)
    explained, unread = organisation.run(300)
    assert (explained.cause.service, unread.cause) == ("bank", None)
    assert "what the monitor is about could not be read: no response" in unread.text


@pytest.mark.parametrize("scope", ["service:web AND env IN (qa,prod)", "service:web"])
def test_a_monitor_of_several_environments_is_about_the_chosen_one(scope):
    (opened,) = Organisation(f"sum(last_5m):sum:errors{{{scope}}}.as_count() > 5", env="qa").run(300)
    assert opened.alerts[0].symptom.env == "qa"


def test_what_datadog_lists_is_read_with_care():
    assert read_state(status="Alert").monitor == "cut ?"
    assert not read_state(fields={"options": {"silenced": {"*": None}}}, status="Alert").muted, "it may not have begun"
    warns = {"options": {"thresholds": {"warning": 1}}}
    assert read_state(fields=warns, status="Warn", last_triggered_ts=5).fired_at == 0
    assert read_state(fields={"query": "avg(last_5m):avg:load{env:qa} > 1"}, status="Alert") is None
