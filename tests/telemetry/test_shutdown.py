"""What a process has measured arrives, however it ends."""

import os
import signal
import socket
import subprocess
import sys
from collections import Counter
from pathlib import Path

import pytest

from tests.support.waiting import DEADLINE_S
from tests.telemetry.receivers import Receiver, receiver
from tests.telemetry.scripts import environment, run_script

JOB = """
import os, signal, sys, time
from sightline_telemetry import configure_from_env, span

telemetry = configure_from_env("jobs")
RUN = {"journey": "j", "outcome": "passed", "location": "l", "traffic": "synthetic"}


def job(number=0):
    with span("job"):
        telemetry.metrics.count("sightline.journey.runs", 1, RUN)
    return number
"""
# Short waits, because Python runs no handler during a wait if the signal comes just before it, as it does here.
STOPPED = f"""{JOB}
job()
print("ready", flush=True)
while True:
    time.sleep(0.1)
"""
GRACEFUL = f"""
import signal
asked = []
signal.signal(signal.SIGTERM, lambda *_: asked.append(1))
{JOB}
print("ready", flush=True)
while not asked:
    time.sleep(0.01)
job()
"""
CHILDREN = """
import multiprocessing
from concurrent.futures import ProcessPoolExecutor
from sightline_telemetry import configure_from_env, declare_counter, get_logger, span

RUNS = declare_counter("sightline.jobs.runs")


def job(number=0):
    with span("job"):
        RUNS.add()
        get_logger("job").info("done")


if __name__ == "__main__":
    configure_from_env("jobs")
    job()
    with multiprocessing.get_context("fork").Pool(2, maxtasksperchild=1) as pool:
        pool.map(job, range(3), chunksize=1)
    with multiprocessing.get_context("spawn").Pool(1) as pool:
        pool.map(job, range(2), chunksize=1)
    with ProcessPoolExecutor(1) as pool:
        list(pool.map(job, range(2)))
    job()
"""
MISSED = f"""{JOB}
import multiprocessing, threading


def wait(lock):
    job()
    # As if it had come just before the main thread waits, which is too early for Python to run the handler.
    threading.Timer(0.5, lambda: signal.pthread_kill(threading.get_ident(), signal.SIGTERM)).start()
    lock.acquire()


if __name__ == "__main__":
    for way in ("fork", "spawn"):
        context = multiprocessing.get_context(way)
        lock = context.Lock()
        lock.acquire()
        child = context.Process(target=wait, args=(lock,))
        child.start()
        child.join(30)
        print(child.exitcode)
        child.kill()
"""
FORK = """
import warnings

warnings.filterwarnings("ignore", "This process .* is multi-threaded")


def fork_and_wait(in_parent=lambda pid: None, in_child=lambda: None):
    pid = os.fork()
    if pid == 0:
        in_child()
        time.sleep(10)
        os._exit(0)
    in_parent(pid)
    return os.waitstatus_to_exitcode(os.waitpid(pid, 0)[1])
"""
# The libraries restart their threads in hooks of the fork. The signal comes before each of these starts in turn.
STOPPED_IN_A_HOOK = f"""{JOB}{FORK}
import threading

parent = os.getpid()
start = threading.Thread.start


def stop():
    signal.raise_signal(signal.SIGTERM)


def start_or_stop(thread):
    global starts_left
    if os.getpid() != parent:
        starts_left -= 1
        if starts_left == 0:
            stop()
    start(thread)


threading.Thread.start = start_or_stop
job()
codes = set()
for starts_left in range(1, 7):
    codes.add(fork_and_wait(in_child=stop))
print(*codes)
"""
STOPPED_AT_ONCE = f"""{JOB}{FORK}
job()
print(all(fork_and_wait(lambda pid: os.kill(pid, signal.SIGTERM)) == -signal.SIGTERM for _ in range(30)))
"""
FORKED_AT_THE_END = f"""{JOB}{FORK}
from sightline_telemetry import shutdown

shutdown.at_exit(lambda: print(fork_and_wait(in_child=lambda: signal.raise_signal(signal.SIGTERM))))
job()
shutdown.finish()
"""
CONNECTED = f"""{JOB}
import multiprocessing


def call_and_send():
    job()
    telemetry.http.get(os.environ["SIGHTLINE_OTLP_URL"] + "/peer")
    telemetry.flush()


call_and_send()
child = multiprocessing.get_context("fork").Process(target=call_and_send)
child.start()
child.join()
"""
RUNS = ("sightline.journey.runs", "sightline.jobs.runs")
MODES = ["otel", "ddtrace"]


def runs(state: Receiver) -> float:
    """How often the counter was incremented in all processes."""
    totals: Counter[str] = Counter()
    for request in state.otlp_metrics():
        for group in request.resource_metrics:
            instance = next(each.value.string_value for each in group.resource.attributes if "instance" in each.key)
            for scope in group.scope_metrics:
                for metric in scope.metrics:
                    if metric.name in RUNS:
                        totals[instance] = max(totals[instance], *(point.as_int for point in metric.sum.data_points))
    lines = [line for line in state.dogstatsd_lines() if line.startswith(RUNS)]
    return sum(totals.values()) + sum(float(line.split(":")[1].split("|")[0]) for line in lines)


def stop(code: str, folder: Path, env: dict[str, str]) -> int:
    """Start a script, send SIGTERM when it is ready, and return its exit code."""
    script = folder / "script.py"
    script.write_text(code)
    with subprocess.Popen([sys.executable, str(script)], cwd=folder, env=env, stdout=subprocess.PIPE) as process:
        assert process.stdout
        process.stdout.readline()
        os.kill(process.pid, signal.SIGTERM)
        return process.wait(DEADLINE_S)


@pytest.mark.known_harm
@pytest.mark.slow
@pytest.mark.parametrize("mode", MODES)
def test_sigterm_loses_nothing(tmp_path: Path, mode: str) -> None:
    """The buffers are sent first, and the parent still sees the signal."""
    with receiver() as state:
        code = stop(STOPPED, tmp_path, environment(state, mode))
        assert (code, len(state.spans()), runs(state)) == (-signal.SIGTERM, 1, 1)


@pytest.mark.slow
@pytest.mark.parametrize("mode", MODES)
def test_a_handler_of_the_program_is_kept(tmp_path: Path, mode: str) -> None:
    """It ends the work in progress, whose telemetry arrives, too."""
    with receiver() as state:
        code = stop(GRACEFUL, tmp_path, environment(state, mode))
        assert (code, len(state.spans()), runs(state)) == (0, 1, 1)


@pytest.mark.known_harm
@pytest.mark.slow
@pytest.mark.parametrize("mode", MODES)
def test_children_of_pools_lose_and_repeat_nothing(tmp_path: Path, mode: str) -> None:
    """Each end of a forked or spawned child sends its own spans and counts, not those of its parent.

    Spawned ones have the parent's settings, although they skip the lines that configure it.
    """
    with receiver() as state:
        run_script(CHILDREN, tmp_path, environment(state, mode))
        assert (len(state.spans()), runs(state)) == (9, 9)
    assert len((tmp_path / "log.jsonl").read_text().splitlines()) == 9


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("mode", MODES)
def test_a_child_that_waits_for_a_lock_ends(tmp_path, mode):
    """Else `Pool.terminate` would wait for ever."""
    with receiver() as state:
        assert run_script(MISSED, tmp_path, environment(state, mode)).split() == ["-15", "-15"]
        assert len(state.spans()) == 2


@pytest.mark.known_harm
@pytest.mark.costly_except(
    "in a hook-otel", "in a hook-ddtrace", "at once-otel", "forked at the end-otel", "forked at the end-ddtrace"
)
@pytest.mark.slow
@pytest.mark.parametrize("mode", MODES)
@pytest.mark.parametrize(
    ("script", "output"),
    [(STOPPED_IN_A_HOOK, "-15"), (STOPPED_AT_ONCE, "True"), (FORKED_AT_THE_END, "-15")],
    ids=["in a hook", "at once", "forked at the end"],
)
def test_a_child_that_is_stopped_as_it_starts_ends_and_repeats_nothing(tmp_path, mode, script, output):
    """A pool that ends does this to the worker that it has just started."""
    with receiver() as state:
        assert run_script(script, tmp_path, environment(state, mode)).strip() == output
        assert (len(state.spans()), runs(state)) == (1, 1)


@pytest.mark.known_harm
@pytest.mark.slow
@pytest.mark.parametrize("mode", MODES)
def test_a_child_opens_its_own_connections(tmp_path, mode):
    """On those of its parent, requests of two processes would be mixed, and each could read the other's answer."""
    with receiver() as state:
        run_script(CONNECTED, tmp_path, environment(state, mode))
        assert len(state.spans()) == 4
    for_traces = set().union(*(ports for path, ports in state.client_ports.items() if path.endswith("/traces")))
    assert (len(for_traces) > 1, len(state.client_ports["/peer"])) == (True, 2)


@pytest.mark.costly
@pytest.mark.slow
def test_a_receiver_that_hangs_does_not_prevent_the_end(tmp_path: Path) -> None:
    """The process still ends by the signal."""
    with receiver() as state, socket.create_server(("127.0.0.1", 0)) as mute:
        url = f"http://127.0.0.1:{mute.getsockname()[1]}"
        assert stop(STOPPED, tmp_path, environment(state, "otel", SIGHTLINE_OTLP_URL=url)) == -signal.SIGTERM


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("mode", MODES)
def test_an_exit_that_allows_no_new_thread_loses_nothing(tmp_path, mode):
    as_python_3_12 = """
import atexit, threading

def refuse(thread):
    raise RuntimeError("can't create new thread at interpreter shutdown")

atexit.register(setattr, threading.Thread, "start", refuse)
job()
"""
    with receiver() as state:
        run_script(JOB + as_python_3_12, tmp_path, environment(state, mode))
        assert (len(state.spans()), runs(state)) == (1, 1)
