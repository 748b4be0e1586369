"""Real tracers send to the tests' backend and nowhere else, whatever their variables and their code say."""

import subprocess
import sys
from pathlib import Path

import pytest

from tests.testing.plain_runs import PLUGIN, UNUSED_PLUGINS, run_plain

pytestmark = pytest.mark.slow
LOAD_LATE = 'pytest_plugins = ["sightline_testing"]'


@pytest.mark.costly
def test_plain_ddtrace(tmp_path):
    variables = {
        "DD_TRACE_ENABLED": "false",
        "DD_CIVISIBILITY_AGENTLESS_ENABLED": "true",
        "DD_CIVISIBILITY_AGENTLESS_URL": "{url}",
        "DD_API_KEY": "key",
        "DD_PROFILING_ENABLED": "true",
        "http_proxy": "{url}",
    }
    run = run_plain(tmp_path, *PLUGIN, "--ddtrace", "test_ddtrace.py", variables=variables)
    assert "11 passed" in run.output, run.output
    assert "--ddtrace is ignored" in run.output
    assert "forgotten" in run.output
    assert (run.code, run.leaked) == (0, [])


@pytest.mark.costly
def test_plain_opentelemetry(tmp_path):
    run = run_plain(tmp_path, *PLUGIN, "test_opentelemetry.py", operation="http.server.request")
    assert "17 passed" in run.output, run.output
    assert "forgotten" in run.output
    assert (run.code, run.errors, run.leaked) == (0, "", [])


@pytest.mark.known_harm
def test_gauges_that_an_earlier_test_has_left_are_no_telemetry(tmp_path):
    run = run_plain(tmp_path, *PLUGIN, "-pno:ddtrace", "test_idle.py", operation="http.server.request")
    assert (run.code, run.leaked) == (0, []), run.output


@pytest.mark.known_harm
def test_silence_is_no_answer_unless_the_signal_is_connected(tmp_path):
    run = run_plain(tmp_path, *PLUGIN, "-pno:ddtrace", "-osightline_export_delay=0.1", "test_signals.py")
    assert (run.code, run.leaked) == (0, []), run.output


@pytest.mark.known_harm
def test_a_test_without_the_fixture_is_left_alone(tmp_path):
    run = run_plain(tmp_path, *PLUGIN, "-pno:ddtrace", "test_without_fixture.py")
    assert (run.code, run.leaked) == (0, []), run.output


def list_application_data(run):
    """A ddtrace that starts before the plugin asks its Agent for its features, and reports its own start and end."""
    return [path for path in run.leaked if path not in {"/info", "/v0.7/config"} and not path.startswith("/telemetry/")]


@pytest.mark.costly
def test_ddtrace_run_is_redirected(tmp_path):
    run = run_plain(tmp_path, *PLUGIN, "test_started_earlier.py", launcher="ddtrace-run")
    assert (run.code, list_application_data(run)) == (0, []), run.output
    assert "failed to send" not in run.errors


@pytest.mark.costly
def test_opentelemetry_instrument_is_redirected(tmp_path):
    run = run_plain(tmp_path, *PLUGIN, "-pno:ddtrace", "test_started_earlier.py", launcher="opentelemetry-instrument")
    assert (run.code, run.leaked) == (0, []), run.output
    # Before pytest starts, the gRPC exporter remarks on the path in the machine's own variable.
    assert not [line for line in run.errors.splitlines() if "export" in line and not line.startswith("Endpoint path")]


@pytest.mark.costly
def test_a_plugin_that_is_loaded_after_the_tracer_redirects_it(tmp_path):
    (tmp_path / "conftest.py").write_text(f"import ddtrace.auto, datadog\n{LOAD_LATE}")
    run = run_plain(tmp_path, "test_started_earlier.py")
    assert (run.code, list_application_data(run)) == (0, []), run.output


def test_what_cannot_be_redirected_stops_the_run(tmp_path):
    (tmp_path / "conftest.py").write_text(LOAD_LATE)
    run = run_plain(tmp_path, "--ddtrace", "test_started_earlier.py")
    assert run.code == pytest.ExitCode.USAGE_ERROR, run.output
    assert not [path for path in run.leaked if path.endswith(("citestcycle", "traces"))]
    assert "ddtrace has started Test Optimization" in run.errors
    assert "sightline run -- pytest" in run.errors


def test_help_needs_no_environment(tmp_path):
    run = run_plain(tmp_path, *PLUGIN, "-pno:ddtrace", "--sightline-env=unknown", "--help")
    assert (run.code, run.errors) == (0, "")


@pytest.mark.costly
def test_the_shop_s_examples_pass():
    command = [sys.executable, "-m", "pytest", "-pno:cacheprovider", *UNUSED_PLUGINS]
    done = subprocess.run(command, cwd=Path(__file__).with_name("shop"), capture_output=True, text=True, check=False)
    assert "3 passed" in done.stdout, done.stdout
    assert (done.returncode, done.stderr) == (0, "")
