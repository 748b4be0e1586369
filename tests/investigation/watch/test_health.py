"""What the watcher says, and what its health check answers, when the monitors' data is incomplete."""

import pytest

from sightline_datadog.transport_protocol import Answer
from sightline_investigation.watch.command import Loop
from sightline_investigation.watch.incidents import Tracker
from sightline_investigation.watch.model import State
from sightline_investigation.watch.monitors import MonitorReader, Selection
from sightline_investigation.watch.outbox import Sender
from sightline_investigation.watch.state_folder import StateFolder
from sightline_investigation.watch.watcher import Watcher
from tests.investigation.watch.test_incidents import START_S, World


class Datadog:
    """Has the monitors `a` and `b`. It leaves those in `hidden` out of its list, and answers for them with a status."""

    def __init__(self, folder):
        self.statuses = {"a": "OK", "b": "OK"}
        self.hidden = {}
        self.tags = {"a": ["team:a"], "b": ["team:a"]}
        self.now_s = START_S
        self.warnings = []
        self.state = State()
        reader = MonitorReader(self, Selection(("team:a",)))
        watcher = Watcher(self, reader, Tracker(self.state, World(), pytest.fail), lambda _: None)
        sender = Sender([], lambda: None, pytest.fail)
        self.loop = Loop(watcher, sender, StateFolder(folder, self.warnings.append), 30, lambda: self.now_s)
        assert (self.poll(), self.warnings) == (200, [])

    def describe(self, name):
        state = {"groups": {"*": {"status": self.statuses[name]}}}
        return {"id": ord(name), "name": name, "priority": 1, "message": "@a", "tags": self.tags[name], "state": state}

    def request(self, _method, path, **_):
        if path == "/api/v1/monitor":
            return Answer(200, [self.describe(name) for name in self.statuses if name not in self.hidden], {})
        name = chr(int(path.rpartition("/")[2]))
        return Answer(self.hidden[name], self.describe(name), {})

    def poll(self):
        self.now_s += 400
        self.loop.step(lambda: False)
        return self.loop.answer_check("/healthz", "")


@pytest.fixture
def datadog(tmp_path):
    return Datadog(tmp_path)


@pytest.mark.parametrize(("status", "health"), [(200, 503), (500, 503), (403, 503), (404, 200)])
def test_a_monitor_that_leaves_the_list_is_missed_unless_it_was_deleted(datadog, status, health):
    datadog.hidden["b"] = status
    assert [datadog.poll(), datadog.poll()] == [health, health]
    assert datadog.warnings == ([] if health == 200 else ["Datadog's list of monitors is incomplete: it lacks b"])
    datadog.hidden.clear()
    assert datadog.poll() == 200


def test_a_monitor_that_has_lost_its_tag_is_not_missed(datadog):
    datadog.hidden["b"] = 200
    datadog.tags["b"] = []
    assert (datadog.poll(), datadog.warnings) == (200, [])


@pytest.mark.parametrize(("status", "alerting"), [(200, "b"), (500, "a")])
def test_an_incomplete_list_holds_up_no_alert(datadog, status, alerting):
    datadog.hidden["b"] = status
    datadog.statuses[alerting] = "Alert"
    datadog.poll()
    assert [tracked.alert.name for tracked in datadog.state.pending] == [alerting]


def test_a_monitor_without_data_is_named_once_and_all_without_data_fail_the_health_check(datadog):
    datadog.statuses["a"] = "No Data"
    assert [datadog.poll(), datadog.poll()] == [200, 200]
    datadog.statuses["b"] = "Unknown"
    assert datadog.poll() == 503
    assert [warning.rpartition(": ")[2] for warning in datadog.warnings[:2]] == ["a (No Data)", "b (Unknown)"]
    assert datadog.warnings[2].startswith("no watched monitor has data")
