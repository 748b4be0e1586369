"""`sightline drill run` with a team's own file, against the local backend."""

import json
import os
import pty
import signal
import subprocess
from pathlib import Path
from xml.etree import ElementTree as ET

import pytest

from sightline_drills import runner
from tests.slo.backend import Said
from tests.support.mock_server import MockServer, json_response
from tests.support.paths import SIGHTLINE
from tests.support.waiting import wait_until

pytestmark = pytest.mark.slow
NEVER = {"start": {"command": "touch started active"}}
STARTED, ACTIVE = Path("started"), Path("active")


@pytest.mark.costly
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


@pytest.mark.costly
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


@pytest.mark.costly
def test_a_failing_stop_is_repeated_and_ends_the_run_after_the_other_stops(cli, team, monkeypatch):
    monkeypatch.setattr(runner, "STOP_PAUSES_S", (0.1, 0.1))
    failing = {"command": "sh -c 'echo >>attempts; false'", "timeout": "1s"}
    check = {"command": "sh -c 'echo >>checks; false'", "timeout": "1h"}
    team.write({"stop": [failing, {"command": "rm active"}, check]}, {"name": "later"})
    answer = cli("drill run --yes --json", 2)
    first, later = answer.data["drills"]
    assert "THE FAULT MAY STILL BE ACTIVE" in answer.text
    assert (first["status"], first["stopped_at"], later["started_at"]) == ("incomplete", None, None)
    assert Path("attempts").read_text().startswith("\n" * 3)
    assert (Path("checks").read_text(), ACTIVE.exists()) == ("\n" * 3, False)


def test_a_health_check_is_repeated_until_its_timeout(cli, team, monkeypatch):
    monkeypatch.setattr(runner, "STOP_PAUSES_S", (0.01, 0.01))
    with MockServer() as service:
        service.enqueue(*(json_response({}, status) for status in [503] * 8 + [200]))
        team.write({"stop": {"request": {"method": "GET", "url": service.url}}})
        assert "trying again for up to 1m" in cli("drill run --yes").text
        assert len(service.requests) == 9


@pytest.mark.costly
def test_monitors_are_watched_while_start_runs(cli, team, api):
    """`start` ends only once the drill has read a monitor twice after the backend showed the alert."""
    reads = []

    def release(_number, _method, path):
        if f"/{team.ids['errors']}?" in path and "Alert" in {
            found["overall_state"] for found in team.backend.monitors()
        }:
            reads.append(path)
        if len(reads) == 2:
            Path("go").touch()

    api.before = release
    lasting = {"command": "sh -c 'until [ -e go ]; do sleep .02; done'", "timeout": "30s"}
    team.write({"start": [team.failure, lasting, {"command": "touch active"}], "stop": {"command": "rm active"}})
    (drill,) = cli("drill run --yes --json").data["drills"]
    assert drill["time_to_detect_s"] < drill["watched_s"]


@pytest.mark.costly
def test_a_start_that_fails_after_the_alert_is_not_green(cli, team):
    team.write({"start": [team.failure, {"command": "sh -c 'touch active; sleep 2; exit 3'"}]})
    assert "exit code 3" in cli("drill run --yes", 2).text
    assert not ACTIVE.exists()


def test_an_error_ends_a_lasting_start_before_stop(cli, team, api):
    lasting = {"command": "sh -c 'echo $$ >pid; touch started active; exec sleep 600'", "timeout": "1h"}
    stop = {"command": "sh -c 'kill -0 $(cat pid) || rm active'"}
    team.write({"start": [lasting, {"command": "touch later"}], "stop": stop})
    api.before = lambda *_: Said(403, {"errors": ["Forbidden"]}, {}) if STARTED.exists() else None
    assert cli("drill run --yes --json", 2).codes == ["DRL004"]
    assert (ACTIVE.exists(), Path("later").exists()) == (False, False)


def test_stop_runs_before_and_after_the_late_answer_to_a_request_of_start(cli, team, api, monkeypatch):
    def start_late(_request):
        STARTED.touch()
        wait_until(Path("stopped").exists)
        ACTIVE.touch()
        return json_response({})

    monkeypatch.setattr(runner, "CANCEL_S", 0.1)
    api.before = lambda *_: Said(403, {"errors": ["Forbidden"]}, {}) if STARTED.exists() else None
    with MockServer(start_late) as service:
        stop = [{"command": "rm -f active"}, {"command": "touch stopped"}]
        team.write({"start": {"request": {"url": service.url}}, "stop": stop})
        cli("drill run --yes", 2)
    assert not ACTIVE.exists()


@pytest.mark.parametrize(("number", "lasting_s"), [(signal.SIGINT, 0), (signal.SIGTERM, 600)])
def test_the_fault_ends_after_a_signal_and_a_second_one_does_not_prevent_it(team, number, lasting_s):
    start = {"command": f"sh -c 'touch active; sleep {lasting_s}'", "timeout": "1h"}
    stop = {"command": "sh -c 'touch stopping; until [ -e go ]; do sleep .02; done; rm active'"}
    team.write({"start": start, "stop": stop})
    command = [SIGHTLINE, "drill", "run", "--yes", "--json"]
    with subprocess.Popen(command, stdout=subprocess.PIPE, start_new_session=True) as process:
        for path in (ACTIVE, Path("stopping")):
            wait_until(path.exists)
            os.killpg(process.pid, number)
        Path("go").touch()
        (drill,) = json.load(process.stdout)["data"]["drills"]
    assert (process.returncode, drill["status"], ACTIVE.exists()) == (130, "incomplete", False)


def test_the_fault_ends_after_a_bug(cli, team, monkeypatch):
    team.write(NEVER)
    monkeypatch.delenv("SIGHTLINE_DEBUG")
    monkeypatch.setattr("sightline_drills.monitor_source.MonitorSource.wait", lambda *_, **__: 1 / 0)
    cli("drill run --yes", 2)
    assert (STARTED.exists(), ACTIVE.exists()) == (True, False)


def test_a_matching_monitor_that_is_silent_is_named(cli, team):
    team.add("billing errors, new", "other", "@pagerduty-billing")
    team.write()
    silent = [line for line in cli("drill run --yes").text.splitlines() if "also matches" in line]
    assert silent == ["  also matches, and is not alerting: billing errors, new"]


@pytest.mark.costly
def test_monitors_are_selected_by_id(cli, team):
    team.write(
        {"fires": [{"id": team.ids["errors"], "within": "1m"}], "quiet": [{"id": team.ids["retries"]}], "for": "2s"}
    )
    answer = cli("drill run --yes --json", 1)
    (drill,) = answer.data["drills"]
    assert (answer.codes, drill["fires"][0]["met"]) == (["DRL003"], True)
    assert drill["quiet"][0]["alert"]["monitor_id"] == team.ids["retries"]
