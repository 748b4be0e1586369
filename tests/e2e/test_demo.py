"""The demo as users start it, and every way to end it."""

from __future__ import annotations

import ipaddress
import json
import os
import pty
import re
import select
import signal
import subprocess
import sys
import time
from pathlib import Path
from typing import TYPE_CHECKING, Any

import click
import psutil
import pytest

from sightline_demo.api import Api
from sightline_demo.summary import REOPEN
from tests.e2e.traps import KEY, traps

if TYPE_CHECKING:
    from collections.abc import Callable

pytestmark = pytest.mark.e2e
ROOT = Path(__file__).resolve().parents[2]
SIGHTLINE = Path(sys.executable).with_name("sightline")
RUN_WITHIN_S = 1200.0


def demo(folder: Path, *arguments: str, **environment: str) -> subprocess.Popen[str]:
    """Start what `make demo` starts, on free ports."""
    command = [ROOT / ".make/clean-env", SIGHTLINE, "demo", "--free-ports", "--dir", str(folder), *arguments]
    with (folder.parent / "narration").open("w") as narration:
        return subprocess.Popen(
            command,
            cwd=folder.parent,
            env={**os.environ, **environment},
            stdin=subprocess.DEVNULL,
            stdout=subprocess.PIPE,
            stderr=narration,
            text=True,
        )


def left(folder: Path) -> list[str]:
    """Return the living processes that know the run's folder."""
    found = []
    for process in psutil.process_iter():
        try:
            words = [*process.cmdline(), *process.environ().values()]
        except psutil.Error:
            continue
        if process.pid != os.getpid() and process.status() != psutil.STATUS_ZOMBIE and str(folder) in " ".join(words):
            found.append(" ".join(process.cmdline())[:200])
    return found


def eventually(condition: Callable[[], bool], timeout: float) -> bool:
    """Wait until it holds."""
    deadline = time.monotonic() + timeout
    while not condition():
        if time.monotonic() > deadline:
            return False
        time.sleep(0.2)
    return True


def narrated(folder: Path) -> str:
    """Return the output of the demo so far."""
    return (folder.parent / "narration").read_text()


def foreign(root: int) -> set[str]:
    """Return the addresses beyond this machine that the process or one of its descendants talks to now."""
    found = set()
    for process in [psutil.Process(root), *psutil.Process(root).children(recursive=True)]:
        try:
            connections = process.net_connections("inet")
        except psutil.Error:
            continue
        found |= {
            f"{process.name()} -> {each.raddr.ip}"
            for each in connections
            if each.raddr and not ipaddress.ip_address(each.raddr.ip.removeprefix("::ffff:")).is_loopback
        }
    return found


@pytest.mark.timeout(1500)
@pytest.mark.browser
@pytest.mark.extended
@pytest.mark.parametrize(("length", "telemetry"), [("--quick", "otel"), ("--no-quick", "ddtrace")])
def test_all_steps_pass_and_nothing_leaves_the_machine(length, telemetry, tmp_path):
    """CI checks the quick demo with ddtrace, from a wheel: tests/installed/test_demo.py."""
    check_demo(tmp_path, length, f"--telemetry={telemetry}")


def check_demo(tmp_path, length, *arguments):
    """The page fires within three minutes and recovers; the planted accounts receive nothing."""
    folder = tmp_path / "run"
    beyond: set[str] = set()
    with traps() as trapped:
        process = demo(folder, "--json", length, *arguments, **trapped.environment)
        try:
            deadline = time.monotonic() + RUN_WITHIN_S
            while process.poll() is None and time.monotonic() < deadline:
                beyond |= foreign(process.pid)
                time.sleep(0.5)
            output, _ = process.communicate(timeout=5)
        finally:
            process.kill()
            process.wait()
    result: dict[str, Any] = json.loads(output)["data"]
    assert result["not_held"] == [], f"{narrated(folder)}{result['steps'][-1]}"
    assert process.returncode == 0
    assert [step["step"] for step in result["steps"] if not step["skipped"]] == [1, 2, 3, 4, 5, 6]
    facts = {name: value for step in result["steps"] for name, value in step["facts"].items()}
    assert facts["paged_after_s"] <= 180
    assert facts["recovery_forecast" if length == "--quick" else "recovered_after_s"] is not None
    assert {"browse", "search", "checkout", "declined-card", "account"} < {run["journey"] for run in facts["journeys"]}
    assert "passed: the journey that pays fails, and no other" in narrated(folder)
    assert {"storefront", "orders", "payments"} <= set(facts["chain"]["services"])
    assert {line["service"] for line in facts["chain"]["logs"]} == set(facts["chain"]["services"])
    assert facts["investigation"][1] == "Likely cause: Errors in payments"
    assert "Datadog's recommendation" in narrated(folder)
    assert beyond == set()
    assert trapped.caught == []
    assert [file for file in folder.rglob("*") if file.is_file() and KEY.encode() in file.read_bytes()] == []
    assert left(folder) == []


@pytest.mark.extended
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


@pytest.mark.extended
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


@pytest.mark.extended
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
        story = read_until(terminal, "Ctrl-C to stop")
        with pytest.raises(subprocess.TimeoutExpired):
            process.wait(3)
        links = dict(re.findall(r"^(console|shop) +(\S+)/", story, re.MULTILINE))
        assert eventually(lambda: Api(links["console"]).responds("/") and Api(links["shop"]).responds("/"), 30)
        os.write(terminal, b"\x03")
        ending = read_until(terminal, "all processes have ended")
        assert process.wait(40) == 0, story
    finally:
        process.kill()
        process.wait()
        os.close(terminal)
        os.close(device)
    assert left(folder) == []
    assert check_reopening(ending) == links["console"]


@pytest.mark.timeout(120)
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGKILL])
def test_whatever_ends_the_demo_ends_all_of_it(number: signal.Signals, tmp_path: Path) -> None:
    """Interrupted or killed during a step, it leaves no process."""
    folder = tmp_path / "run"
    process = demo(folder, "--warm-up", "60s")
    try:
        assert eventually(lambda: "3. customers shop" in narrated(folder), 60), narrated(folder)
        assert len(left(folder)) >= 8
        process.send_signal(number)
        code = process.wait(40)
    finally:
        process.kill()
        process.communicate()
    assert code == (-signal.SIGKILL if number is signal.SIGKILL else 130)
    assert eventually(lambda: left(folder) == [], 20), left(folder)
