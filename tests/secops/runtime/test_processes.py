"""Real processes: kills, SIGTERM, and the local backend."""

import json
import os
import random
import signal
import subprocess
import sys
import time
from contextlib import contextmanager
from importlib.util import find_spec

import pytest

from tests.secops.events.kit import lines
from tests.secops.runtime.grave import list_grave_records
from tests.secops.runtime.kit import RULES, START, attack, routine, secops, write
from tests.support.paths import SIGHTLINE
from tests.support.waiting import DEADLINE_S, wait_until
from tests.vault.observability.backend import call, serving, states

pytestmark = pytest.mark.slow

# The command, with a checkpoint after each batch; it kills itself after the given number of SQL statements.
DOOMED = """
import os, sqlite3, sys
from sightline_core.cli import main
from sightline_secops.runtime import pipeline
pipeline.CHECKPOINT_EVERY_S = pipeline._WORK_PER_CHECKPOINT = 0
left, connect = [int(sys.argv[1])], sqlite3.connect
def count(statement):
    left[0] -= 1
    if not left[0]:
        os.kill(os.getpid(), 9)
def connect_counting(name, **options):
    database = connect(name, **options)
    if name != ":memory:":
        database.set_trace_callback(count)
    return database
sqlite3.connect = connect_counting
main(sys.argv[2:])
"""


@contextmanager
def watch(*words, **environ):
    command = [SIGHTLINE, "secops", "watch", *map(str, words)]
    with subprocess.Popen(command, stdout=subprocess.PIPE, text=True, env=os.environ | environ) as process:
        try:
            yield process
        finally:
            process.kill()


def write_attacks(folder, count):
    attacks = [
        each for number in range(8) for each in attack(START + number * 50_000, f"user-{number}")[: 2 + number % 2]
    ]
    log = write(folder / "trail.jsonl", routine(count) + attacks)
    with log.open("a") as file:
        file.write("broken\n")
    return log


def check_kills(capsys, folder, seeds, count, more=()):
    log = write_attacks(folder, count)
    words = ["replay", str(log), "--shadow=1d", "--budget=1", "--json", *more]
    expected = secops(capsys, *words)[1]
    assert len(expected["incidents"]) >= 4
    for seed in seeds:
        rng, kills, printed = random.Random(seed), 0, ""
        while not printed:
            command = [sys.executable, "-c", DOOMED, str(rng.randrange(8, 50) + 12 * kills), "secops", *words]
            done = subprocess.run([*command, f"--state={folder / str(seed)}"], capture_output=True, check=False)
            assert done.returncode in {1, -signal.SIGKILL}, done.stderr
            kills, printed = kills + (done.returncode < 0), done.stdout
        assert kills >= 2
        assert json.loads(printed)["data"] | {"counts": expected["counts"]} == expected


def test_kills_change_nothing(capsys, tmp_path):
    """Killed at seeded points, also within checkpoints, a replay gives the same incidents and totals."""
    check_kills(capsys, tmp_path, [0], 4500)


@pytest.mark.long
@pytest.mark.timeout(900)
def test_many_kills_change_nothing(capsys, tmp_path):
    """The same with ten more seeds, a longer log and Sigma rules."""
    check_kills(capsys, tmp_path, range(1, 11), 12_000, [f"--sigma={RULES}"] if find_spec("sigma") else [])


@pytest.mark.long
@pytest.mark.parametrize("statements", [20, 35, 50])
def test_a_killed_watch_catches_up(capsys, tmp_path, statements):
    """It ends with the incidents of a replay, but also raises the grave one of the shadow period."""
    log, folder = write_attacks(tmp_path, 12_000), tmp_path / "state"
    replayed = secops(capsys, "replay", log, "--shadow=1d", "--json")[1]["incidents"]
    expected = [incident | {"status": "raised"} if incident["grave"] else incident for incident in replayed]
    words = [str(log), "--shadow=1d", f"--state={folder}"]
    doomed = [sys.executable, "-c", DOOMED, str(statements), "secops", "watch", *words]
    assert subprocess.run(doomed, capture_output=True, check=False).returncode == -signal.SIGKILL

    def list_incidents():
        return secops(capsys, "explain", "--state", folder, "--json")[1]["incidents"]

    assert list_incidents() != expected
    with watch(*words):
        wait_until(lambda: list_incidents() == expected, list_incidents)


def test_watch_continues_a_replay_and_pages_once(capsys, tmp_path):
    """The backend takes the monitors and alerts; a kill repeats nothing; feedback comes back; SIGTERM ends it."""
    now, folder = int(time.time()), tmp_path / "state"
    log = write(tmp_path / "trail.jsonl", routine(300, now - 5 * 86400 - 3600))
    assert secops(capsys, "replay", log, "--state", folder)[0] == 0
    assert secops(capsys, "monitors", tmp_path / "monitors", "--env=prod", "--notify=@slack-security")[0] == 0
    with serving(tmp_path) as addresses:
        url, plan = addresses["api"], tmp_path / "plan.json"
        environ = {"DD_HOST": url, "DD_ENV": "prod"}
        for words, code in (
            (["plan", tmp_path / "monitors", "--project=secops", "--out", plan], 1),
            (["apply", plan], 0),
        ):
            done = subprocess.run(
                [SIGHTLINE, "datadog", *words], env=os.environ | environ, capture_output=True, check=False
            )
            assert (done.returncode, b"warning" in done.stderr) == (code, False), done.stderr
        words = (log, "--state", folder, "--datadog", "--console", url, "--json")
        write(log, attack(now - 3600))
        with watch(*words, **environ) as process:
            found = json.loads(process.stdout.readline())["data"]["incident"]
            wait_until(lambda: states(url)["a grave action was seen"] == "Alert", lambda: states(url))
            wait_until(lambda: states(url)["the detector is silent"] == "OK", lambda: states(url))
            wait_until(lambda: call(url, "/api/local/v1/security/incidents")["incidents"], "the queue")
        assert states(url)["an incident was raised"] != "Alert"
        assert states(url)["the budget of incidents is exceeded"] != "Alert"
        with watch(*words, **environ) as process:
            triage = {"verdict": "expected", "revision": found["revision"], "author": "analyst-1", "note": "planned"}
            triage |= {"actions": [found["timeline"][0]["action"]], "days": 1}
            call(url, f"/api/local/v1/security/incidents/{found['id']}/triage", triage)
            wait_until(lambda: "planned" in secops(capsys, "feedback", "list", "--state", folder)[1], "feedback")
            process.terminate()
            assert process.wait(DEADLINE_S) == 0
        events = call(url, f"/api/v1/events?start={now - 60}&end={now + 600}")["events"]
    assert sum(event["title"].startswith(f"Incident {found['id']}") for event in events) == 1
    assert any(f"secops explain --state secops-state {found['id']}" in event["text"] for event in events)


def test_watch_reports_every_grave_action_in_the_shadow_although_the_logs_end(tmp_path):
    """Each is a raw record of its source. No budget could hold them."""
    records, expected = list_grave_records(int(time.time()) - 3600)
    log = tmp_path / "audit.jsonl"
    log.write_bytes(lines(records))
    with watch(log, "--budget=1", "--json", "--state", tmp_path / "state") as process:
        while expected:
            found = json.loads(process.stdout.readline())["data"]["incident"]
            assert found["status"] == "raised" or not found["grave"]
            expected -= set(found["grave"])
