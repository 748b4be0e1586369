"""`sightline drill run` with a team's own file, against the local backend."""

import json
import os
import pty
import signal
import subprocess
import time
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest

from sightline_drills import runner
from tests.slo.backend import Said
from tests.support.paths import SIGHTLINE

pytestmark = pytest.mark.slow
NEVER = {"start": {"command": "touch started active"}}
STARTED, ACTIVE = Path("started"), Path("active")


def wait_for(path):
    deadline = time.monotonic() + 60
    while not path.exists():
        assert time.monotonic() < deadline
        time.sleep(0.02)


def test_it_reports_the_time_to_detect_and_only_reads_from_datadog(cli, team, api):
    team.write()
    answer = cli("drill run --yes --json --junit out.xml")
    (drill,) = answer.data["drills"]
    assert (drill["status"], drill["service"], drill["simulated"], answer.codes) == ("passed", "billing", False, [])
    assert drill["fires"][0]["alert"]["monitor_id"] == team.ids["errors"]
    assert ET.parse("out.xml").find(".//testcase[@name='errors']").get("time") == str(drill["time_to_detect_s"])  # noqa: S314 - our own file
    assert (STARTED.exists(), ACTIVE.exists()) == (True, False)
    assert {method for method, _ in api.log} == {"GET"}

    STARTED.unlink()
    assert "is already alerting" in cli("drill run --yes", 2).text
    assert not STARTED.exists()


def test_a_missed_alert_fails_its_case_and_the_next_drill_runs(cli, team):
    team.write({**NEVER, "name": "missed", "fires": [{"name": "errors", "within": "1s"}]}, {})
    answer = cli("drill run --yes --json --junit out.xml", 1)
    assert [drill["status"] for drill in answer.data["drills"]] == ["failed", "passed"]
    assert [case.get("name") for case in ET.parse("out.xml").iterfind(".//testcase[failure]")] == ["missed"]  # noqa: S314 - our own file


def test_a_downtime_is_seen(cli, team, backend):
    backend.call("POST", "/api/v1/downtime", {"scope": ["*"], "monitor_id": team.ids["errors"]})
    team.write()
    assert "fired, but is muted" in cli("drill run --yes --allow-muted").text


@pytest.mark.parametrize(
    ("change", "message"),
    [
        ({"stop": {"command": "no-such-program"}}, "cannot find the program"),
        ({"stop": {"command": "rm ${NOT_SET}"}}, "undefined variable"),
        ({"quiet": [{"name": "database disc"}]}, "did you mean `database disk`?"),
    ],
)
def test_no_fault_starts_if_a_later_drill_cannot_work(cli, team, change, message):
    team.write({}, {"name": "later", **change})
    assert message in cli("drill run --yes", 2).text
    assert not STARTED.exists()


def test_nothing_starts_without_a_yes(cli, team):
    team.write()
    assert "use --yes" in cli("drill run", 2).text
    ours, theirs = pty.openpty()
    os.write(ours, b"n\n")
    done = subprocess.run([SIGHTLINE, "drill", "run"], stdin=theirs, capture_output=True, text=True, check=False)
    os.close(ours)
    os.close(theirs)
    assert done.returncode != 0
    assert "stop:  rm -f active" in done.stderr
    assert "Start 1 drill?" in done.stderr
    assert not STARTED.exists()


def test_the_fault_ends_if_its_start_fails_halfway(cli, team):
    team.write({"start": {"command": ["sh", "-c", "touch started active; exit 3"]}})
    assert "exit code 3" in cli("drill run --yes", 2).text
    assert (STARTED.exists(), ACTIVE.exists()) == (True, False)


def test_the_fault_ends_if_datadog_stops_answering(cli, team, api):
    team.write(NEVER)
    api.before = lambda *_: Said(403, {"errors": ["Forbidden"]}, {}) if STARTED.exists() else None
    assert cli("drill run --yes --json", 2).codes == ["DRL004"]
    assert (STARTED.exists(), ACTIVE.exists()) == (True, False)


def test_a_failing_stop_is_repeated_and_ends_the_run_after_the_other_stops(cli, team, monkeypatch):
    monkeypatch.setattr(runner, "STOP_PAUSES_S", (0, 0, 0))
    team.write({"stop": [{"command": "sh -c 'echo >>attempts; false'"}, {"command": "rm active"}]}, {"name": "later"})
    answer = cli("drill run --yes --json", 2)
    first, later = answer.data["drills"]
    assert "THE FAULT MAY STILL BE ACTIVE" in answer.text
    assert (first["status"], first["stopped_at"], later["started_at"]) == ("incomplete", None, None)
    assert (Path("attempts").read_text(), ACTIVE.exists()) == ("\n" * 3, False)


@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM])
def test_the_fault_ends_after_a_signal_and_a_second_one_does_not_prevent_it(team, number):
    team.write({**NEVER, "stop": {"command": "sh -c 'touch stopping; until [ -e go ]; do sleep .02; done; rm active'"}})
    command = [SIGHTLINE, "drill", "run", "--yes", "--json"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, start_new_session=True) as process:
        for path in (ACTIVE, Path("stopping")):
            wait_for(path)
            os.killpg(process.pid, number)
        Path("go").touch()
        (drill,) = json.load(process.stdout)["data"]["drills"]
    assert (process.returncode, drill["status"], ACTIVE.exists()) == (130, "incomplete", False)


def test_the_fault_ends_after_a_bug(cli, team, monkeypatch):
    team.write(NEVER)
    monkeypatch.delenv("SIGHTLINE_DEBUG")
    monkeypatch.setattr("sightline_drills.monitor_source.MonitorSource.wait", lambda *_: 1 / 0)
    cli("drill run --yes", 2)
    assert (STARTED.exists(), ACTIVE.exists()) == (True, False)


def test_a_matching_monitor_that_is_silent_is_named(cli, team):
    team.add("billing errors, new", "other", "@pagerduty-billing")
    team.write()
    assert "also matches, and is not alerting: billing errors, new" in cli("drill run --yes").text
