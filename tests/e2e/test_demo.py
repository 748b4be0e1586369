"""The demo as users start it, and every way to end it."""

import json
import os
import pty
import re
import select
import signal
import subprocess
from pathlib import Path

import click
import pytest

from sightline_demo.json_client import Api
from sightline_demo.summary import REOPEN
from tests.support.demo import ROOT, check_demo, demo, left, narrated
from tests.support.waiting import DEADLINE_S, wait_until

pytestmark = pytest.mark.e2e


@pytest.mark.timeout(2700)
@pytest.mark.browser
@pytest.mark.long
@pytest.mark.parametrize(("length", "telemetry"), [("--quick", "otel"), ("--no-quick", "ddtrace")])
def test_all_steps_pass_and_nothing_leaves_the_machine(length, telemetry, tmp_path):
    """CI checks the quick demo with ddtrace, from a wheel: tests/installed/test_demo.py."""
    check_demo(tmp_path, length, f"--telemetry={telemetry}")


@pytest.mark.long
@pytest.mark.timeout(300)
@pytest.mark.browser
def test_without_a_fault_under_opentelemetry(tmp_path: Path) -> None:
    """Steps 1 to 4 pass, and step 5 is left out."""
    folder = tmp_path / "run"
    process = demo(folder, "--json", "--no-fault", "--telemetry", "otel", "--warm-up", "20s")
    output, _ = process.communicate(timeout=240)
    result = json.loads(output)["data"]
    assert result["not_held"] == [], f"{narrated(folder)}{result['steps'][-1]}"
    assert [step["step"] for step in result["steps"]] == [1, 2, 3, 4, 6]
    assert process.returncode == 0
    assert left(folder) == []


@pytest.mark.long
@pytest.mark.timeout(240)
def test_a_failed_step_is_named_and_fails_the_run(tmp_path: Path) -> None:
    """With a missing browser the journey fails: exit code 1, the step is named, no process is left."""
    folder = tmp_path / "run"
    process = demo(folder, "--warm-up", "15s", SIGHTLINE_CHROMIUM="/nowhere/chromium")
    output, _ = process.communicate(timeout=200)
    assert process.returncode == 1, narrated(folder)
    assert "FAILED    4. a browser" in output, narrated(folder)
    assert left(folder) == []
    assert "http://" not in output
    check_reopening(output)


def check_reopening(output: str) -> str:
    """Run the printed command in a shell elsewhere, find the run's data, and return the console's address."""
    command = ["/bin/sh", "-c", "exec " + output.split(REOPEN)[1].strip().splitlines()[0]]
    with subprocess.Popen(command, cwd="/", stdout=subprocess.PIPE) as server:
        assert server.stdout
        try:
            api = Api(json.loads(server.stdout.readline())["api"])
            assert api.get("/api/local/v1/traces")["traces"]
            assert api.get("/api/v1/dashboard")["dashboards"]
        finally:
            server.terminate()
    return api.base


def read_until(terminal: int, text: str) -> str:
    """Return what a terminal shows, at least up to a text."""
    shown = b""
    while text.encode() not in shown:
        assert select.select([terminal], [], [], 120)[0], shown.decode()
        shown += os.read(terminal, 65536)
    return click.unstyle(shown.decode())


@pytest.mark.long
@pytest.mark.timeout(300)
@pytest.mark.browser
def test_at_a_terminal_it_stays_up_until_ctrl_c(tmp_path: Path) -> None:
    """The summary's links work. Ctrl-C is a normal end, after which the console can be opened at the same address."""
    folder = tmp_path / "the team's run"
    terminal, device = pty.openpty()
    options = ["--free-ports", "--no-fault", "--warm-up", "5s", "--seed", "5", "--dir", str(folder)]
    process = subprocess.Popen(
        [".make/clean-env", ".venv/bin/sightline", "demo", *options],
        cwd=ROOT,
        preexec_fn=lambda: os.login_tty(device),  # noqa: PLW1509 - Ctrl-C needs a controlling terminal
    )
    try:
        story = read_until(terminal, "/#/demo")
        with pytest.raises(subprocess.TimeoutExpired):
            process.wait(3)
        shop, console = re.findall(r"http://[\d.:]+", story.partition("6. summary")[2])
        wait_until(lambda: Api(console).responds("/api/local/v1/demo") and Api(shop).responds("/"))
        os.write(terminal, b"\x03")
        ending = read_until(terminal, "all processes have ended")
        assert process.wait(DEADLINE_S) == 0, story
    finally:
        process.kill()
        process.wait()
        os.close(terminal)
        os.close(device)
    assert left(folder) == []
    assert check_reopening(ending) == console


@pytest.mark.costly
@pytest.mark.timeout(120)
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGKILL])
def test_whatever_ends_the_demo_ends_all_of_it(number: signal.Signals, tmp_path: Path) -> None:
    """Interrupted or killed during a step, it leaves no process."""
    folder = tmp_path / "run"
    process = demo(folder, "--warm-up", "60s")
    try:
        wait_until(lambda: "3. customers shop" in narrated(folder), lambda: narrated(folder))
        assert len(left(folder)) >= 8
        process.send_signal(number)
        code = process.wait(40)
    finally:
        process.kill()
        process.communicate()
    assert code == (-signal.SIGKILL if number is signal.SIGKILL else 130)
    wait_until(lambda: left(folder) == [], lambda: left(folder))
