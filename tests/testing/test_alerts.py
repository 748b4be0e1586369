"""`sightline.alerts` and the reads, in a pytest of their own on the project `checkout`."""

import json
import os
import shutil
import subprocess
import sys
import time
from contextlib import ExitStack
from pathlib import Path

import pytest

from sightline_datadog.evaluate.states import State
from tests.local.kit import running
from tests.support.paths import SIGHTLINE
from tests.testing.billing_project import run_pytest

pytestmark = pytest.mark.slow
HEALTHY_S = 360
"""Longer than each window of the compared monitors, and than the delay for a new host."""
OUTAGE_S = 420


@pytest.fixture
def project(tmp_path):
    return Path(shutil.copytree(Path(__file__).with_name("checkout"), tmp_path / "checkout"))


def test_the_answers_of_the_fixture(project):
    done = run_pytest(project, "test_alerts.py")
    assert done.returncode == 0, done.stdout + done.stderr


@pytest.mark.costly
def test_a_failure_shows_the_query_and_the_nearest_data(project):
    output = run_pytest(project, "failing_tests.py", "--show-capture=no").stdout
    for line in (
        "spans('service:chekout status:error') found nothing within 0.3 s",
        "none matches `service:chekout`: `service` is checkout",
        "5 spans like service:checkout operation_name:web.request resource_name:'POST /pay' status:error",
        "they have no `@reasons`; the nearest is `@reason`",
        "the nearest is `checkout.declined`",
        "alerts: 5m of the telemetry of 10 requests, repeated at 2/s; before it: no traffic",
        "too-many-errors: OK: 120",
        "`status` turns error into info",
        "no data for sum:checkout.declined{env:prod} by {provider}: ",
        "6 failed",
    ):
        assert line in output, output


@pytest.mark.long
@pytest.mark.timeout(HEALTHY_S + OUTAGE_S + 180)
def test_alerts_agree_with_the_backend_on_the_real_clock(project):
    assert run_pytest(project, "predictions.py").returncode == 0
    (project / "monitors/others.yaml").unlink()
    started = (time.time() // 60 + 2) * 60
    broken_from = started + HEALTHY_S
    with ExitStack() as cleanup:
        backends = {
            past: serve_traffic(project, past, (first, broken_from), cleanup)
            for past, first in (("healthy", started), ("new", broken_from))
        }
        time.sleep(broken_from + OUTAGE_S + 10 - time.time())
        measured = {past: read_alerts(local.backend, broken_from) for past, local in backends.items()}
    wrong = []
    for past, monitors in measured.items():
        for key, (predicted_s, *predicted) in json.loads((project / f"{past}.json").read_text()).items():
            real_s, *real = monitors[key]
            print(past, key, predicted_s, real_s, predicted, real)  # noqa: T201 - the figures of the manual
            # The simulation evaluates once a minute, and the backend every ten seconds.
            is_timely = (
                predicted_s - 70 <= real_s <= predicted_s + 20 if predicted_s and real_s else predicted_s == real_s
            )
            if not is_timely or predicted != real:
                wrong.append((past, key))
    assert not wrong


def serve_traffic(project, name, times, cleanup):
    log = project / f"{name}.jsonl"
    local = cleanup.enter_context(running(project / name, evaluate_every_s=10.0, tails=(str(log),)))
    environ = {
        **{key: value for key, value in os.environ.items() if not key.startswith(("SIGHTLINE_", "DD_"))},
        "DD_ENV": "prod",
        "DD_HOST": local.addresses["api"],
        "DD_TRACE_AGENT_URL": local.addresses["agent"],
        "DD_DOGSTATSD_URL": f"udp://{local.addresses['dogstatsd']}",
        "DD_INSTRUMENTATION_TELEMETRY_ENABLED": "false",
        "DD_REMOTE_CONFIGURATION_ENABLED": "false",
        "DD_TRACE_STATS_COMPUTATION_ENABLED": "false",
    }
    subprocess.run([SIGHTLINE, "push", "--env", "prod", "--yes"], cwd=project, env=environ, check=True)
    command = [sys.executable, "traffic.py", *map(str, times)]
    output = cleanup.enter_context(log.open("w"))
    process = cleanup.enter_context(subprocess.Popen(command, cwd=project, env=environ, stdout=output))
    cleanup.callback(process.kill)
    return local


def read_alerts(backend, since):
    """Return by key when a monitor first notified of an alert, the groups that did, and its state now."""
    monitors = {}
    for body in backend.objects.all("monitor"):
        changes = backend.group_states.transitions(str(body["id"]))
        alerts = [
            (change["at"] / 1000 - since, ",".join(change["group"]) or "*")
            for change in changes
            if change["notified"] and change["to"] in {State.ALERT, State.NO_DATA} and change["at"] >= since * 1000
        ]
        first = min((at for at, _ in alerts), default=None)
        state = str(backend.group_states.of(str(body["id"])).state)
        monitors[body["name"]] = (first, sorted({group for _, group in alerts}), state)
    return monitors
