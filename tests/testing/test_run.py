"""`sightline run` leaves a command as it is, and reports on what it has sent."""

import json
import os
import select
import signal
import socket
import subprocess
import sys
import tempfile
from pathlib import Path

import pytest
import urllib3

from sightline_testing.sockets import find_free_port
from tests.local.clients import services
from tests.support.servers import program
from tests.support.waiting import wait_until
from tests.testing.billing_project import copy_billing, replace_text

pytestmark = pytest.mark.slow
BIN = Path(sys.executable).parent
RUN = [BIN / "sightline", "run"]
SEND = """
import os, socket, sys
for line in sys.argv[1:]:
    socket.socket(type=socket.SOCK_DGRAM).sendto(line.encode(), ("127.0.0.1", int(os.environ["DD_DOGSTATSD_PORT"])))
"""
WITH_LIBRARY = """
from sightline_telemetry import configure_from_env, span
print(configure_from_env("web").settings.mode)
with span("work"):
    pass
"""


def build_environment(**variables):
    own = {name: value for name, value in os.environ.items() if not name.startswith(("SIGHTLINE_", "PYTEST_"))}
    return own | variables


def accept_ctrl_c():
    """A shell starts its background jobs with SIGINT ignored."""
    signal.signal(signal.SIGINT, signal.SIG_DFL)


def run(folder, *arguments, typed=b"", **variables):
    environ = build_environment(**variables)
    done = subprocess.run([*RUN, *arguments], cwd=folder, env=environ, input=typed, capture_output=True, check=False)
    return done.returncode, done.stdout, done.stderr.decode()


def test_streams_and_the_exit_code_are_the_command_s_and_its_output_is_kept_as_logs(tmp_path):
    typed = b'\xff\x1b[31mred\x1b[0m\n# {"level": "error", "message": "no stock"}'
    script = 'cat; echo "$DD_ENV $DD_SITE [$OTEL_EXPORTER_OTLP_LOGS_ENDPOINT] $0" >&2; exit 7'
    arguments = ["--data=kept", "--fail-on=cardinality", "sh", "-c", script, "--json"]
    code, output, errors = run(tmp_path, *arguments, typed=typed, DD_ENV="mine", DD_SERVICE="gate")
    assert (code, output) == (7, typed)
    assert "\nmine sightline.invalid [] --json\n" in errors
    assert errors.splitlines()[-1].startswith("error: the command exited with 7, and sent no spans or metrics")

    search = [BIN / "sightline", "local", "logs", "--data=kept", "--json", "service:gate -mine"]
    logs = json.loads(subprocess.check_output(search, cwd=tmp_path))["data"]["logs"]
    assert [(log["level"], log["message"]) for log in logs] == [("info", "\ufffdred"), ("error", "no stock")]
    assert "--data is not empty" in run(tmp_path, "--data=kept", "true")[2]


def test_the_name_of_a_test_is_no_log(tmp_path):
    names = [
        "=== RUN   TestDeclined",
        "    --- PASS: TestPay/declined (0.00s)",
        "ok 1 - declined",
        "# Subtest: declined",
        "  ✓ declined (3 ms)",
        "tests/test_pay.py::test_declined PASSED [ 50%]",
        "[gw0] [ 50%] PASSED tests/test_pay.py::test_declined",
        "tests/test_declined.py ..s   [100%]",
        "test_declined (shop.tests.Pay.test_declined) ... ok",
    ]
    logs = ["card declined", "pay.py:12 declined", "ok: declined", "test_pay (shop.tests.Pay) ... card declined"]
    logs.append("at=test_pay.py::test_declined")
    run(tmp_path, "--data=kept", "cat", typed="\n".join([*names, *logs]).encode())
    search = [BIN / "sightline", "local", "logs", "--data=kept", "--json", "*"]
    stored = json.loads(subprocess.check_output(search, cwd=tmp_path))["data"]["logs"]
    assert sorted(log["message"] for log in stored) == sorted(logs)


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        (["--fail-on=coverage", "touch", "ran"], "no sightline.yaml"),
        (["--report=missing/report.json", "touch", "ran"], "does not exist"),
        (["--data=ran", "--", "no-such-program", "--json"], "cannot start the command"),
    ],
)
def test_an_error_comes_before_the_command(tmp_path, arguments, message):
    code, output, errors = run(tmp_path, *arguments)
    assert (code, output, list(tmp_path.iterdir())) == (2, b"", [])
    assert message in errors


@pytest.mark.parametrize(("number", "code"), [(signal.SIGINT, 130), (signal.SIGTERM, 5), (signal.SIGKILL, -9)])
def test_a_signal_reaches_the_command_and_its_children(tmp_path, number, code):
    os.mkfifo(tmp_path / "alive")
    child = (
        "import signal, time; signal.signal(signal.SIGINT, signal.SIG_DFL); file = open('alive', 'w'); time.sleep(90)"
    )
    command = [*RUN, "sh", "-c", """trap 'exit 5' TERM; "$0" -c "$1"; exit 9""", sys.executable, child]
    options = {"stdin": subprocess.DEVNULL, "preexec_fn": accept_ctrl_c}
    with (
        tempfile.TemporaryDirectory() as leftovers,
        subprocess.Popen(command, cwd=tmp_path, env=build_environment(TMPDIR=leftovers), **options) as process,
    ):
        with (tmp_path / "alive").open() as alive:
            process.send_signal(number)
            assert select.select([alive], [], [], 60)[0], "the child still runs"
        assert process.wait() == code


@pytest.mark.costly
def test_in_a_terminal_the_command_has_one_and_gets_ctrl_c_once(tmp_path):
    script = (
        "import os, signal, time; got = []; signal.signal(signal.SIGINT, lambda *_: got.append(1))\n"
        "print('ready', os.isatty(1))\nwhile not got: time.sleep(0.01)\ntime.sleep(1.5); print('got', len(got))"
    )
    own_end, terminal = os.openpty()
    with (
        subprocess.Popen([*RUN, sys.executable, "-c", script], cwd=tmp_path, preexec_fn=lambda: os.login_tty(terminal)),  # noqa: PLW1509
        os.fdopen(own_end) as screen,
    ):
        os.close(terminal)
        assert next(line for line in screen if "ready" in line) == "ready True\n"
        os.write(own_end, b"\x03")
        assert next(screen).endswith("got 1\n")
        assert any("received 0 spans" in line for line in screen)


def test_a_daemon_of_the_command_is_neither_awaited_nor_killed(tmp_path):
    code, output, _ = run(tmp_path, "sh", "-c", "sleep 600 & echo $!")
    state = subprocess.check_output(["ps", "-o", "stat=", "-p", output.strip()])
    os.kill(int(output), signal.SIGKILL)
    assert (code, state[:1]) == (0, b"S")


def test_the_project_s_exclusions_and_limits_decide(tmp_path):
    project = copy_billing(tmp_path)
    with (project / "sightline.yaml").open("a") as file:
        file.write("coverage: {exclude: ['kubernetes.*']}\ncardinality: {metrics: {billing.payment.amount: 9}}\n")
    lines = ["billing.payment.amount:1|d", *(f"billing.time:1|h|#path:/orders/{number}" for number in range(3))]
    code, _, errors = run(project, "--fail-on=cardinality", "--report=out.json", sys.executable, "-c", SEND, *lines)
    report = json.loads((project / "out.json").read_text())["data"]
    assert (code, report["exit_code"], list(report["failures"])) == (1, 0, ["cardinality"])
    assert [(metric["name"], metric["series"], *metric["problems"]) for metric in report["cardinality"]["metrics"]] == [
        ("billing.time", 15, "`path` has 3 values, with raw paths such as /orders/0"),
        ("billing.payment.amount", 10, "the project's limit is 9"),
    ]
    assert "8 not covered, 0 not checked, 1 covered, 0 excluded" in errors


@pytest.mark.costly
def test_the_workers_of_xdist_have_the_fixture_and_feed_one_report(tmp_path):
    command = [BIN / "pytest", "-pxdist", "-n2"]
    arguments = ["--fail-on=coverage", "--fail-on=cardinality", *command]
    code, output, errors = run(copy_billing(tmp_path), *arguments, PYTEST_DISABLE_PLUGIN_AUTOLOAD="1", DD_ENV="mine")
    assert code == 0, output.decode() + errors
    assert "0 not covered, 0 not checked, 9 covered, 0 excluded" in errors
    assert "env:mine" in errors


@pytest.mark.costly
def test_a_renamed_metric_fails_a_run_whose_tests_pass(tmp_path):
    project = copy_billing(tmp_path)
    replace_text(project, "billing.payments", "billing.charges")
    arguments = ["--fail-on=coverage", "--set-env", BIN / "ddtrace-run", BIN / "pytest"]
    code, output, errors = run(project, *arguments, PYTEST_DISABLE_PLUGIN_AUTOLOAD="1")
    assert (code, b"4 passed" in output) == (1, True), output.decode()
    assert "error: --fail-on coverage: 1 not covered" in errors


def test_closed_streams_do_no_harm(tmp_path):
    assert subprocess.call(["sh", "-c", 'exec "$@" <&- >&-', "sh", *RUN, "echo", "lost"], cwd=tmp_path, timeout=90) == 0


DJANGO_SITE = """
from django.http import HttpResponse
from django.test import SimpleTestCase
from django.urls import path

urlpatterns = [path("pay", lambda request: HttpResponse())]

class Tests(SimpleTestCase):
    def test_pay(self):
        assert self.client.get("/pay").status_code == 200
"""


@pytest.mark.costly
def test_the_test_runner_of_django_under_ddtrace_run(tmp_path):
    (tmp_path / "settings.py").write_text("SECRET_KEY = ROOT_URLCONF = 'test_site'")
    (tmp_path / "test_site.py").write_text(DJANGO_SITE)
    command = [BIN / "ddtrace-run", sys.executable, "-m", "django", "test", "--settings=settings"]
    code, _, errors = run(tmp_path, *command, DD_SERVICE="site")
    assert (code, "Ran 1 test" in errors, "spans of site" in errors) == (0, True, True), errors


TEAM_S_TESTS = f"""
import importlib.util, logging, sys

def test_only_the_plugin_is_exposed():
    assert sys.version_info[:2] == (3, 10)
    assert not any(map(importlib.util.find_spec, ["sightline_core", "click", "duckdb"]))
    logging.getLogger("billing").error("pytest hides this line")

def test_the_fixture(sightline):
    line = "billing.payments:1|c|#outcome:declined,method:card"
    sightline.start([sys.executable, "-c", {SEND!r}, line], listens=False).wait()
    assert "declined-payments" in sightline.alerts(requests=1, rate="200/m")
"""


@pytest.mark.costly
@pytest.mark.real_servers
def test_the_fixture_needs_nothing_in_the_team_s_environment(tmp_path):
    python = program.need("team-python")
    project = copy_billing(tmp_path)
    (project / "pytest.ini").write_text("[pytest]\nfilterwarnings = error\nsightline_export_delay = 0")
    (project / "test_team.py").write_text(TEAM_S_TESTS)
    script = '"$0" -m pytest --noconftest test_team.py && "$1" local logs status:error'
    code, output, errors = run(project, "sh", "-c", script, python, BIN / "sightline")
    assert (code, b"2 passed" in output, b"pytest hides this line" in output) == (0, True, True), (
        output.decode() + errors
    )


@pytest.mark.costly
@pytest.mark.real_servers
def test_a_server_in_node_is_reported_when_it_is_stopped(tmp_path):
    port = find_free_port()
    command = [*RUN, "--report=out.json", *services.build_command(services.NODE, tmp_path)]

    def is_listening():
        with socket.socket() as probe:
            return probe.connect_ex(("127.0.0.1", port)) == 0

    with services.create_provider() as provider:
        environ = build_environment(PORT=str(port), PROVIDER_URL=provider.url, DD_SERVICE="billing")
        with subprocess.Popen(command, cwd=tmp_path, env=environ, stderr=subprocess.PIPE, text=True) as process:
            try:
                console = process.stderr.readline().split()[-1]
                wait_until(is_listening)
                urllib3.request("POST", f"http://127.0.0.1:{port}/pay?fail=1")
                wait_until(lambda: urllib3.request("GET", f"{console}api/local/v1/spans").json()["spans"])
            finally:
                process.terminate()
                process.communicate()
    report = json.loads((tmp_path / "out.json").read_text())["data"]
    assert (process.returncode, "billing" in report["received"]["services"]) == (143, True)
    assert [metric["name"] for metric in report["cardinality"]["metrics"]] == ["billing.payments"]


@pytest.mark.costly_except("unset")
@pytest.mark.parametrize(
    ("launcher", "variables", "mode", "received"),
    [
        pytest.param([], {}, "otel", "1 span", id="unset"),
        pytest.param([BIN / "ddtrace-run"], {}, "ddtrace", "1 span", id="ddtrace-run"),
        pytest.param([], {"SIGHTLINE_TELEMETRY": "none"}, "none", "0 spans", id="none"),
    ],
)
def test_a_program_with_the_library_gets_a_tracer(tmp_path, launcher, variables, mode, received):
    _, output, errors = run(tmp_path, "--", *launcher, sys.executable, "-c", WITH_LIBRARY, **variables)
    assert mode in output.decode().splitlines()
    assert f"received {received}" in errors
