"""`max_pages` and `cause`, with the local backend and the real watcher."""

import json
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest

from sightline_core import installation
from sightline_drills import cause_watch
from sightline_drills.monitor_source import MonitorSource
from sightline_drills.spec import VERSION
from tests.slo.backend import Said

pytestmark = pytest.mark.slow
STARTED, ACTIVE = Path("started"), Path("active")


@pytest.mark.costly
def test_a_later_page_of_a_monitor_that_the_drill_does_not_name_counts(cli, team, monkeypatch):
    """The second monitor's fault begins only after the drill has seen the first page.

    The drill's clock moves only when an alert has come, so the machine's load does not matter.
    """
    team.add("billing queue", "queue", "look", priority=1)
    steps = [("errors", 1), ("queue", 6)]
    times = [0]

    def fail_next(*_, **__):
        metric, after_s = steps.pop(0)
        team.backend.call("POST", "/api/v1/series", team.series(metric, 9))
        team.wait_for(lambda states: states == {"Alert"}, f"billing {metric}")
        times.append(after_s)

    monkeypatch.setattr(MonitorSource, "wait", fail_next)
    monkeypatch.setattr(MonitorSource, "elapsed_s", lambda _: times[-1])
    team.write({"fires": [{"name": "billing errors", "within": "6s"}], "for": "6s", "max_pages": 1})
    answer = cli("drill run --yes --json --junit out.xml", 1)
    (drill,) = answer.data["drills"]
    first, second = drill["pages"]
    assert (answer.codes, first["monitor"], second["monitor"]) == (["DRL006"], "billing errors", "billing queue")
    assert (drill["page_count"], drill["time_to_page_s"]) == (2, first["after_s"])
    assert first["after_s"] < second["after_s"]
    assert "pages: 2 in " in ET.parse("out.xml").findtext(".//testcase[failure]/system-out")  # noqa: S314 - our own file


def test_a_muted_alert_that_would_page_is_named(cli, team):
    muted = team.add("billing failures", "errors", "@pagerduty-billing")
    team.backend.call("POST", "/api/v1/downtime", {"scope": ["*"], "monitor_id": muted})
    team.backend.call("POST", "/api/v1/series", team.series("errors", 9))
    team.backend.call("DELETE", f"/api/v1/monitor/{team.ids['errors']}")
    team.wait_for(lambda states: "Alert" in states)
    drill = {"name": "calm", "quiet": [{"name": "disk"}], "for": "1s", "max_pages": 0}
    Path("drills.yaml").write_text(json.dumps({"version": VERSION, "drills": [drill]}))
    assert "muted alerts were not counted as pages" in cli("drill run --yes").text


def test_a_composite_is_one_page(cli, team):
    parts = [team.add(f"window {number}", "errors", "", tags=["severity:page"]) for number in range(2)]
    composite = {"name": "burns", "type": "composite", "query": "{} || {}".format(*parts), "tags": ["severity:page"]}
    team.backend.call("POST", "/api/v1/monitor", {**composite, "message": "@slack-billing"})
    team.write({"fires": [{"name": "burns", "within": "1m"}]})
    (drill,) = cli("drill run --yes --json").data["drills"]
    assert {page["monitor"] for page in drill["pages"]} - {"billing errors"} == {"burns"}


def test_the_id_of_a_silenced_window_is_judged_by_its_page(cli, team):
    """Without the page no fault starts; with it, the drill reports the page's alert."""
    window = team.add("window", "errors", "", tags=["part:window"])
    team.write({"fires": [{"id": window, "within": "1m"}]})
    assert "`window` notifies nobody" in cli("drill run --yes", 2).text
    assert not STARTED.exists()

    page = {"name": "burns", "type": "composite", "query": f"{window} || {team.ids['retries']}", "priority": 1}
    team.backend.call("POST", "/api/v1/monitor", {**page, "message": "@slack-billing"})
    answer = cli("drill run --yes --json")
    assert (answer.codes, answer.data["drills"][0]["fires"][0]["alert"]["monitor"]) == ([], "burns")


def test_no_fault_starts_if_pages_cannot_be_judged(cli, team, monkeypatch):
    team.add("other", "other", "@pagerduty-other")
    team.backend.call("POST", "/api/v1/series", team.series("other", 9))
    team.wait_for(lambda states: "Alert" in states)
    team.write({"max_pages": 1})
    assert "`other` is already alerting" in cli("drill run --yes", 2).text

    for monitor in team.backend.monitors():
        team.backend.call("PUT", f"/api/v1/monitor/{monitor['id']}", {"message": "@slack-billing"})
    assert "no monitor pages" in cli("drill run --yes", 2).text

    team.write({"cause": "billing"})
    monkeypatch.setitem(installation.EXTRAS, "investigate", ("not_installed",))
    assert "`cause` needs the extra `investigate`" in cli("drill run --yes", 2).text
    assert not STARTED.exists()


@pytest.mark.usefixtures("slow_shop")
def test_it_reports_the_time_to_the_right_cause(cli, team):
    team.write({"fires": [{"name": "shop latency", "within": "1m"}], "cause": "stock"})
    answer = cli("drill run --yes --json --junit out.xml")
    (drill,) = answer.data["drills"]
    assert (answer.codes, drill["cause"]["status"]) == ([], "right")
    # The watcher has its own thread, so one poll may see both. The drill ends with the later one.
    assert max(drill["time_to_page_s"], drill["time_to_cause_s"]) == drill["watched_s"]
    assert drill["time_to_cause_s"] == drill["cause"]["messages"][-1]["after_s"]
    assert f"right cause: {drill['time_to_cause_s']}s" in Path("out.xml").read_text()


@pytest.mark.costly
def test_a_cause_that_is_not_named_fails(cli, team):
    team.write({"cause": {"service": "billing", "within": "1s"}})
    text = cli("drill run --yes", 1).text
    assert "`billing` was not named within 1s of the first page" in text
    assert not ACTIVE.exists()


def test_a_watcher_that_cannot_read_leaves_the_cause_unchecked(cli, team, api, monkeypatch):
    monkeypatch.setattr(cause_watch, "POLL_S", 0.1)
    api.before = lambda _n, _method, path: Said(403, {"errors": ["No"]}, {}) if "monitor?group_states" in path else None
    team.write({"cause": "billing"})
    answer = cli("drill run --yes --json", 2)
    assert (answer.codes, answer.data["drills"][0]["cause"]["status"]) == (["DRL004"], "unchecked")
    assert not ACTIVE.exists()
