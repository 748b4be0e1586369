"""The supervisor ends all processes of a run, however it ends."""

import os
import signal
import subprocess
import sys
import threading
import time
from collections.abc import Callable, Iterator
from pathlib import Path

import psutil
import pytest

from sightline_core.errors import SightlineError
from sightline_demo.environment import RUN_MARK
from sightline_demo.interrupt import DemoInterruptedError, Interrupt
from sightline_demo.supervisor import ProcessSpec, Supervisor, find_run_processes, tail
from tests.support.waiting import DEADLINE_S, wait_until

# They sleep for longer than any wait, so that none passes a test by ending on its own.
SLEEPER = "import time; print('up', flush=True); time.sleep(600)"
STUBBORN = (
    "import signal, time; signal.signal(signal.SIGTERM, signal.SIG_IGN); print('up', flush=True); time.sleep(600)"
)
PARENT = (
    "import subprocess, sys, time;"
    "child = subprocess.Popen([sys.executable, '-c', 'import time; time.sleep(600)']);"
    "print(child.pid, flush=True); time.sleep(600)"
)
RUN_AWAY = (
    "import subprocess, sys, time;"
    "child = subprocess.Popen([sys.executable, '-c', 'import time; time.sleep(600)'], start_new_session=True);"
    "print(child.pid, flush=True); time.sleep(600)"
)


def lives(pid: int) -> bool:
    try:
        return psutil.Process(pid).status() != psutil.STATUS_ZOMBIE
    except psutil.NoSuchProcess:
        return False


@pytest.fixture
def supervisor() -> Iterator[Supervisor]:
    with Supervisor(f"test-{os.getpid()}-{time.monotonic_ns()}", Interrupt()) as made:
        yield made


def spec(
    supervisor: Supervisor, folder: Path, code: str, *, healthy: Callable[[], bool] | None = None, name: str = "it"
) -> ProcessSpec:
    env = {**os.environ, RUN_MARK: supervisor.run_id}
    return ProcessSpec(name, [sys.executable, "-c", code], env, folder / f"{name}.out", healthy, grace_s=0.5)


def printed(path: Path) -> int:
    wait_until(lambda: tail(path).strip().isdigit())
    return int(tail(path))


@pytest.mark.slow
def test_a_process_that_ignores_sigterm_is_killed(supervisor: Supervisor, tmp_path: Path) -> None:
    """SIGKILL follows SIGTERM, so stopping never hangs."""
    running = supervisor.start(spec(supervisor, tmp_path, STUBBORN))
    wait_until(lambda: "up" in running.tail())
    assert supervisor.stop(running) == -signal.SIGKILL
    assert supervisor.running == ()


def test_children_end_with_their_parent(supervisor: Supervisor, tmp_path: Path) -> None:
    """The whole process group ends, not only its leader."""
    running = supervisor.start(spec(supervisor, tmp_path, PARENT))
    child = printed(running.spec.log)
    supervisor.stop(running)
    wait_until(lambda: not lives(child))


@pytest.mark.slow
@pytest.mark.skipif(not Path("/proc").is_dir(), reason="found by /proc")
def test_a_child_with_a_session_of_its_own_ends_too(supervisor: Supervisor, tmp_path: Path) -> None:
    """A process that left the group (a browser, a daemon) is found by the run's ID in its environment."""
    running = supervisor.start(spec(supervisor, tmp_path, RUN_AWAY))
    child = printed(running.spec.log)
    supervisor.stop_all()
    wait_until(lambda: not lives(child))


@pytest.mark.slow
def test_the_output_of_a_dead_process_is_in_the_error(supervisor: Supervisor, tmp_path: Path) -> None:
    """A process that dies while others are waited for fails the wait at once, with its output."""
    supervisor.start(spec(supervisor, tmp_path, SLEEPER, healthy=lambda: False, name="slow"))
    supervisor.start(spec(supervisor, tmp_path, "raise SystemExit('no such table')", name="broken"))
    with pytest.raises(SightlineError, match="broken exited unexpectedly") as caught:
        # Longer than the test may take, so it fails unless the wait ends early.
        supervisor.wait_healthy(600)
    assert "no such table" in caught.value.why


def test_a_process_that_never_turns_healthy_is_named(supervisor: Supervisor, tmp_path: Path) -> None:
    """The error names the process and shows its output."""
    running = supervisor.start(spec(supervisor, tmp_path, SLEEPER, healthy=lambda: False, name="late"))
    wait_until(lambda: "up" in running.tail())
    with pytest.raises(SightlineError, match="not healthy after 0 s: late") as caught:
        supervisor.wait_healthy(0.1)
    assert "up" in caught.value.why


def test_each_healthy_process_is_reported_once(supervisor: Supervisor, tmp_path: Path) -> None:
    """The callback gets each process with its start-up time."""
    healthy_names: list[str] = []
    for name in ("one", "two"):
        supervisor.start(spec(supervisor, tmp_path, SLEEPER, healthy=lambda: True, name=name))
    supervisor.wait_healthy(DEADLINE_S, on_healthy=lambda item: healthy_names.append(item.name))
    assert healthy_names == ["one", "two"]
    assert all(item.healthy_after_s is not None for item in supervisor.running)


@pytest.mark.slow
def test_an_interrupt_ends_a_command(supervisor: Supervisor, tmp_path: Path) -> None:
    """Ctrl-C during a long command ends the command as well."""
    threading.Timer(0.3, supervisor.interrupt.set).start()
    with pytest.raises(DemoInterruptedError):
        supervisor.run(
            [sys.executable, "-c", PARENT],
            {**os.environ, RUN_MARK: supervisor.run_id},
            scratch=tmp_path,
            timeout=DEADLINE_S,
        )
    child = (tmp_path / "stdout").read_text().strip()
    wait_until(lambda: not child or not lives(int(child)))


@pytest.mark.slow
def test_a_command_that_takes_too_long_is_an_error_with_its_output(supervisor: Supervisor, tmp_path: Path) -> None:
    """A hung command does not hang the demo."""
    code = "import sys, time; print('waiting for nothing', file=sys.stderr, flush=True); time.sleep(600)"
    with pytest.raises(SightlineError, match="timed out") as caught:
        supervisor.run([sys.executable, "-c", code], dict(os.environ), scratch=tmp_path, timeout=1.0)
    assert "waiting for nothing" in caught.value.why


def test_a_command_gives_its_code_and_both_streams(supervisor: Supervisor, tmp_path: Path) -> None:
    """The result of a command has its exit code and its output."""
    code = "import sys; print('out'); print('err', file=sys.stderr); sys.exit(3)"
    done = supervisor.run([sys.executable, "-c", code], dict(os.environ), scratch=tmp_path, timeout=DEADLINE_S)
    assert (done.code, done.stdout, done.stderr) == (3, "out\n", "err\n")


def test_a_missing_program_is_an_error(supervisor: Supervisor, tmp_path: Path) -> None:
    """The error says that it cannot be started."""
    with pytest.raises(SightlineError, match="cannot start a process"):
        supervisor.start(ProcessSpec("nobody", [str(tmp_path / "nobody")], {}, tmp_path / "log"))


SUPERVISED = """
import os, sys, time
from pathlib import Path
from sightline_demo.interrupt import DemoInterruptedError, Interrupt
from sightline_demo.supervisor import ProcessSpec, Supervisor
folder, run_id, code = Path(sys.argv[1]), sys.argv[2], sys.argv[3]
interrupt = Interrupt()
interrupt.install()
try:
    with Supervisor(run_id, interrupt) as supervisor:
        env = {**os.environ, "SIGHTLINE_DEMO_RUN": run_id}
        supervisor.start(ProcessSpec("it", [sys.executable, "-c", code], env, folder / "it.out"))
        interrupt.pause(60)
except DemoInterruptedError:
    sys.exit(130)
"""


@pytest.mark.slow
@pytest.mark.parametrize("number", [signal.SIGINT, signal.SIGTERM, signal.SIGHUP, signal.SIGKILL])
@pytest.mark.parametrize("code", [PARENT, RUN_AWAY], ids=["group", "own-session"])
def test_no_process_outlives_a_signalled_demo(tmp_path: Path, number: signal.Signals, code: str) -> None:
    """Ctrl-C, SIGTERM, a closed terminal and even kill -9 of the demo leave nothing behind."""
    run_id = f"test-{os.getpid()}-{time.monotonic_ns()}"
    demo = subprocess.Popen([sys.executable, "-c", SUPERVISED, str(tmp_path), run_id, code])
    child = printed(tmp_path / "it.out")
    family = [demo.pid, child, *(each.pid for each in psutil.Process(demo.pid).children(recursive=True))]
    assert len(family) >= 4, "the demo, its guardian, its process and that one's child"
    demo.send_signal(number)
    assert demo.wait(DEADLINE_S) == (-signal.SIGKILL if number is signal.SIGKILL else 130)
    wait_until(lambda: not any(map(lives, family)), lambda: [pid for pid in family if lives(pid)])
    assert find_run_processes(run_id) == []
