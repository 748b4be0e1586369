"""The watcher's clock differs from the server's. It restarts after each poll."""

from dataclasses import replace

import pytest

from sightline_investigation.watch.model import State
from sightline_investigation.watch.seen_alerts import is_unseen, list_seen
from tests.investigation.watch.builders import alert, at
from tests.investigation.watch.test_incident_rules import listed
from tests.investigation.watch.test_incidents import World
from tests.support.tables import table

PAIR = ["opened", "recovered"]


class SkewedWorld(World):
    def __init__(self, lead_s):
        super().__init__()
        self.lead_s = lead_s

    def set(self, status, *services):
        self.now_s -= self.lead_s
        super().set(status, *services)
        self.now_s += self.lead_s

    def describe(self, group):
        found = super().describe(group)
        return replace(found, since=min(found.since, self.now_s * 1000))

    def move_clock(self, seconds):
        self.now_s += seconds
        self.lead_s += seconds

    def list_kinds(self, seconds):
        return [message.kind for message in self.run(seconds)]


@pytest.mark.parametrize("lead_s", [-7200, -600, -60, 0, 60, 600])
@pytest.mark.parametrize("lasts_s", [0, 60, 300])
def test_each_alert_has_one_pair_of_messages(lead_s, lasts_s):
    world = SkewedWorld(lead_s)
    world.run(30)
    for _ in range(2):
        world.set("Alert", "disk")
        kinds = world.list_kinds(lasts_s)
        world.set("OK", "disk")
        assert kinds + world.list_kinds(1200) == PAIR


@pytest.mark.parametrize("seconds", [-7200, -600, 600, 7200])
def test_a_restart_with_another_clock_repeats_no_alert(seconds):
    world = SkewedWorld(0)
    world.set("Alert", "disk")
    kinds = world.list_kinds(120)
    world.set("OK", "disk")
    kinds += world.list_kinds(60)
    world.move_clock(seconds)
    assert kinds + world.list_kinds(1200) == PAIR


def test_an_alert_that_fires_again_after_the_clock_was_set_back_is_tracked_once():
    world = SkewedWorld(0)
    world.set("Alert", "disk")
    world.run(120)
    world.move_clock(-3600)
    world.set("OK", "disk")
    world.now_s += 10
    world.set("Alert", "disk")
    world.run(600)
    assert sum(len(incident.alerts) for incident in world.state.incidents) + len(world.state.pending) == 2


def list_groups(fired):
    return [] if fired is None else list(listed(alert("web"), "OK", fired=fired).values())


@table(
    "earlier, fired, expected",
    {
        "it has been seen": ([60], 60, False),
        "a later one": ([60], 61, True),
        "one list has lacked it": ([60, None], 60, False),
        "one list was out of date": ([60, -60], 60, False),
        "the watcher's clock may be ahead": ([None], -899, True),
        "an old alert of a monitor that was not watched": ([None], -900, False),
    },
)
def test_which_alert_is_unseen(earlier, fired, expected):
    state = State(polled_at=at(0))
    for one in earlier:
        state.seen = list_seen(state, list_groups(one), at(0))
    assert is_unseen(state, *list_groups(fired)) is expected


def test_old_alerts_are_forgotten():
    state = State(seen=list_seen(State(), list_groups(0), at(0)))
    assert state.seen
    assert list_seen(state, list_groups(0), at(900)) == {}
