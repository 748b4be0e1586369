"""A request whose caller gave up counts as bad, once, and while its view still hangs."""

import socket
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import pytest

from sightline_telemetry import _callers
from tests.support.waiting import wait_until
from tests.telemetry.servers import GUNICORN, UVICORN, count, find_uwsgi, get, read_log, serving, stop

pytestmark = [pytest.mark.slow, pytest.mark.skipif(sys.platform != "linux", reason="needs Linux's TCP_INFO")]
HOLD = b"GET /hold?trace=1 HTTP/1.1\r\nHost: 127.0.0.1\r\n\r\n"


def read_statuses(folder):
    return [line["status"] for line in read_log(folder, message="request")]


@pytest.mark.known_harm
@pytest.mark.parametrize(
    ("command", "mode"),
    [
        (f"{GUNICORN} --threads 4 forked_app:app", "otel"),
        pytest.param(
            f"{GUNICORN} --threads 4 --bind unix:app.sock django_app:wsgi", "ddtrace", marks=pytest.mark.costly
        ),
        pytest.param(f"{GUNICORN} -k gevent django_app:wsgi", "ddtrace", marks=pytest.mark.costly),
        pytest.param(f"{UVICORN} fastapi_app:app", "otel", marks=pytest.mark.costly),
        (f"{UVICORN} django_app:asgi", "ddtrace"),
        pytest.param("--master --threads 4 --module django_app:wsgi", "otel", marks=pytest.mark.real_servers),
    ],
)
def test_only_the_caller_that_left_counts_as_bad(command, mode, tmp_path, monkeypatch):
    if command.startswith("--"):
        command = f"{find_uwsgi()} {command}"
    monkeypatch.chdir(tmp_path)
    with (
        ThreadPoolExecutor(1) as pool,
        serving(command, tmp_path, mode, SIGHTLINE_CALLER_TIMEOUT="0.1") as (state, process, port),
    ):
        patient = pool.submit(get, port, "/hold?")
        is_unix = "unix:" in command
        with socket.socket(socket.AF_UNIX if is_unix else socket.AF_INET) as caller:
            caller.connect("app.sock" if is_unix else ("127.0.0.1", port))
            caller.sendall(HOLD)
            wait_until(lambda: len(read_log(tmp_path, message="note")) == 2)
            time.sleep(2 * _callers.POLL_S)
            assert read_statuses(tmp_path) == []
        wait_until(lambda: read_statuses(tmp_path) == [504])
        (tmp_path / "signalled").touch()
        patient.result()
        time.sleep(0.5)  # uWSGI runs no exit handler in a worker that is busy
        stop(tmp_path, process)
    assert read_statuses(tmp_path) == [504, 200]
    assert all(line["trace_id"] for line in read_log(tmp_path, message="request"))
    assert count(state, "http.server.requests", "http.route", "outcome") == {("/hold", "bad"): 1, ("/hold", "good"): 1}


@pytest.mark.parametrize(("timeout", "status"), [("0.5", 504), ("600", 200)])
def test_the_time_in_the_server_s_queue_counts(timeout, status, tmp_path):
    with (
        ThreadPoolExecutor(1) as pool,
        serving(f"{GUNICORN} forked_app:app", tmp_path, "none", SIGHTLINE_CALLER_TIMEOUT=timeout) as (_, _, port),
    ):
        pool.submit(get, port, "/hold?")
        wait_until(lambda: read_log(tmp_path, message="note"))
        with socket.create_connection(("127.0.0.1", port)) as caller:
            caller.sendall(HOLD.replace(b"/hold", b"/book"))
            time.sleep(0.6)
        (tmp_path / "signalled").touch()
        wait_until(lambda: len(read_statuses(tmp_path)) == 2)
    assert read_statuses(tmp_path) == [200, status]
