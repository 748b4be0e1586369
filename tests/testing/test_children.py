"""Child processes: their start, their output and their end."""

import os
import select
import signal
import subprocess
import sys

import pytest

from sightline_testing.children import Children
from sightline_testing.errors import FixtureError
from tests.support.waiting import DEADLINE_S
from tests.testing.plain_runs import PLUGIN, run_plain
from tests.testing.test_variables import ADDRESSES

LISTEN = "import os, signal, socket, sys; server = socket.create_server(('127.0.0.1', int(os.environ['PORT'])))"


@pytest.fixture
def children(tmp_path):
    children = Children(tmp_path, ADDRESSES, lambda: None)
    yield children
    children.stop()


def python(code):
    return [sys.executable, "-S", "-c", code]


def test_a_server_can_flush_at_its_end_and_its_lines_stay(children):
    handle = "import signal, sys; signal.signal(signal.SIGTERM, lambda *_: sys.exit('flushed'))"
    children.start(python(f"{handle}; print('one\\ntw', end=''); {LISTEN}; signal.pause()"), service="web")
    assert children.running
    assert children.take_lines() == [("web", "one")]
    children.stop()
    assert not children.running
    assert children.take_lines() == [("web", "twflushed")]


def test_stop_first_waits_for_the_export_of_a_running_program(tmp_path):
    was_running = []
    child = Children(tmp_path, ADDRESSES, lambda: was_running.append(child.running)).start(
        ["sleep", "60"], listens=False
    )
    child.stop()
    child.stop()
    assert was_running == [True]


def test_output_need_not_count_as_logs(children):
    child = children.start(["echo", "sent by OTLP too"], listens=False, logs=False)
    child.wait()
    assert (child.output, children.take_lines()) == ("sent by OTLP too\n", [])


def test_a_job_gets_the_variables_even_if_the_application_has_changed_them(children, monkeypatch):
    monkeypatch.setenv("DD_TRACE_AGENT_URL", "http://127.0.0.1:9")
    script = 'echo "$DD_TRACE_AGENT_URL $DD_SERVICE $BIND {port}"; exit 3'
    child = children.start(["sh", "-c", script], service="job", env={"BIND": ":{port}"}, listens=False)
    assert child.wait() == 3
    assert child.output == f"{ADDRESSES.agent} job :{child.port} {child.port}\n"


def test_further_attributes_keep_the_service_and_the_env(children, monkeypatch):
    name = "OTEL_RESOURCE_ATTRIBUTES"
    monkeypatch.setenv(name, "deployment.environment.name=prod")
    child = children.start(["printenv", name], service="job", env={name: "service.version=1"}, listens=False)
    child.wait()
    assert child.output == "deployment.environment.name=prod,service.name=job,service.version=1\n"


@pytest.mark.parametrize(
    ("command", "options", "expected"),
    [
        (["sh", "-c", "echo no database >&2; exit 3"], {}, ["exit code 3 before it listened", "no database"]),
        (["sleep", "60"], {"timeout": 0.05}, ["did not listen", "listens=False"]),
        (["no-such-program"], {}, ["cannot start", "no-such-program"]),
        ("node app.js", {}, ["list of words"]),
        (["true"], {"env": {"DD_AGENT_HOST": "agent.invalid"}}, ["elsewhere", "DD_AGENT_HOST"]),
        (["true"], {"env": {"JAVA_OPTS": "-Ddd.trace.agent.port=9"}}, ["elsewhere", "-Ddd.trace.agent.port"]),
        (["true", "-Dotel.exporter.otlp.endpoint=x"], {}, ["elsewhere", "-Dotel.exporter.otlp.endpoint"]),
        (["env", "DD_DOGSTATSD_PORT=9", "true"], {}, ["elsewhere", "DD_DOGSTATSD_PORT"]),
    ],
)
def test_a_failed_start_says_why(children, command, options, expected):
    with pytest.raises(FixtureError) as raised:
        children.start(command, **options)
    assert [text for text in expected if text not in raised.value.frame()] == []
    assert not children.running


@pytest.mark.slow
@pytest.mark.parametrize("end", ["children.stop()", f"os.kill(os.getpid(), {signal.SIGKILL})"])
def test_no_grandchild_survives(tmp_path, end):
    """The grandchild ignores SIGTERM and holds a pipe open, whose end shows that it has died."""
    os.mkfifo(tmp_path / "pipe")
    script = f"""
import os, pathlib
from sightline_testing.addresses import Addresses
from sightline_testing.children import Children
children = Children(pathlib.Path(), {ADDRESSES!r}, print)
children.start(["sh", "-c", "trap '' TERM; exec 3>pipe; sleep 600 &"], listens=False).wait()
{end}
"""
    with subprocess.Popen([sys.executable, "-c", script], cwd=tmp_path), (tmp_path / "pipe").open() as pipe:
        assert select.select([pipe], [], [], DEADLINE_S)[0]


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.parametrize("workers", ["0", "2"])
def test_a_child_serves_several_tests(tmp_path, workers):
    run = run_plain(tmp_path, *PLUGIN, "-pno:ddtrace", "-n", workers, "test_shared_child.py")
    assert "4 passed" in run.output, run.output
    assert (run.code, run.leaked) == (0, [])
