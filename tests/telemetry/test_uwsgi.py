"""uWSGI, which by default loads the app in its master and forks without Python's hooks."""

import time
import urllib.request
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

import pytest

from tests.support.waiting import wait_until
from tests.telemetry.servers import LAUNCHERS, count, find_uwsgi, get, read_log, serving, stop

pytestmark = pytest.mark.real_servers
REQUESTS = 30
IDLE_S = 0.5  # uWSGI runs no exit handler in a worker that is still busy
OPTIONS = [
    "--master --processes 2",
    "--master --processes 2 --threads 2 --env OWN_HOOKS=1",
    "--master --max-requests 12 --min-worker-lifetime 0 --skip-atexit-teardown",
    "--master --processes 2 --py-call-uwsgi-fork-hooks",
    "--master --lazy-apps",
    "--processes 1",
]


@pytest.mark.known_harm
@pytest.mark.costly_except("--master --processes 2-ddtrace", "--master --processes 2-otel")
@pytest.mark.parametrize("mode", LAUNCHERS)
@pytest.mark.parametrize("options", OPTIONS)
def test_each_request_is_counted_and_traced(options, mode, tmp_path):
    def book(_):
        with urllib.request.urlopen(f"http://127.0.0.1:{port}/book", timeout=60) as response:
            return response.read()

    with serving(f"{find_uwsgi()} {options} --module forked_app:app", tmp_path, mode) as (state, process, port):
        with ThreadPoolExecutor(4) as pool:
            assert set(pool.map(book, range(REQUESTS))) == {(Path(__file__).parent / "apps/forked_app.py").read_bytes()}
        wait_until(lambda: len(read_log(tmp_path, message="request")) == REQUESTS)
        wait_until(lambda: read_kpi(state) == REQUESTS + 1)
        wait_until((tmp_path / "ticked").exists)
        time.sleep(IDLE_S)
        stop(tmp_path, process)
    assert ((tmp_path / "threads").read_text() == "1") == ("--lazy-apps" not in options)
    assert count(state, "http.server.requests", "outcome") == {("good",): REQUESTS}
    assert count(state, "app.loads") == {(): 1}
    traces = [span.trace_id for span in state.spans() if span.kind == "server"]
    assert len(traces) == len({trace[16:] for trace in traces}) == REQUESTS
    assert read_log(tmp_path, level="warning") + read_log(tmp_path, level="error") == []


@pytest.mark.costly
@pytest.mark.parametrize("mode", LAUNCHERS)
def test_an_apps_own_hook_runs_after_the_start_of_telemetry(mode, tmp_path):
    """Each worker's main thread has trace IDs of its own before its first request."""
    options = "--master --processes 3 --threads 2 --env OWN_HOOKS=1"
    with serving(f"{find_uwsgi()} {options} --module forked_app:app", tmp_path, mode) as (state, process, _):
        wait_until(lambda: len(read_log(tmp_path, message="forked")) == 3)
        time.sleep(IDLE_S)
        stop(tmp_path, process)
    assert len({line["trace_id"][16:] for line in read_log(tmp_path, message="forked")}) == 3
    assert len([span for span in state.spans() if span.name == "forked"]) == 3


@pytest.mark.costly
@pytest.mark.parametrize("mode", LAUNCHERS)
def test_an_apps_own_exit_hook_does_not_lose_the_last_counts(mode, tmp_path):
    options = "--master --lazy-apps --skip-atexit-teardown --env OWN_HOOKS=1"
    with serving(f"{find_uwsgi()} {options} --module forked_app:app", tmp_path, mode) as (state, process, port):
        get(port, "/book?")
        wait_until(lambda: read_log(tmp_path, message="request"))
        time.sleep(IDLE_S)
        stop(tmp_path, process)
    assert (tmp_path / "ended").exists()
    assert count(state, "http.server.requests") == {(): 1}


@pytest.mark.parametrize("single", [False, True])
def test_an_app_in_a_second_interpreter_is_warned(single, tmp_path):
    (tmp_path / "first.py").write_text("def application(environ, start_response): ...")
    options = "--master --mount /first=first.py --mount =forked_app:app" + " --single-interpreter" * single
    with serving(f"{find_uwsgi()} {options}", tmp_path, "otel"):
        wait_until((tmp_path / "ticked").exists)
    advice = [line["help"] for line in read_log(tmp_path, level="warning")]
    assert advice == ([] if single else ["set `single-interpreter`"])


def read_kpi(state):
    """Over DogStatsD, the last value of each bucket counts."""
    lines = [line.removeprefix("app.booked:") for line in state.dogstatsd_lines() if line.startswith("app.booked:")]
    buckets = {line.partition("|")[2]: float(line.partition("|")[0]) for line in lines}
    return sum(buckets.values()) or count(state, "app.booked")[()]


@pytest.mark.costly
@pytest.mark.parametrize("mode", LAUNCHERS)
def test_a_request_that_harakiri_ends_is_bad(mode, tmp_path):
    with serving(f"{find_uwsgi()} --master --harakiri 3 --module forked_app:app", tmp_path, mode) as (state, _, port):
        with pytest.raises(ConnectionError):
            get(port, "/hold?")
        wait_until(lambda: count(state, "http.server.requests"))
    assert count(state, "http.server.requests", "http.route", "outcome") == {("/hold", "bad"): 1}
