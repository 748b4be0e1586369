"""The guide `docs/telemetry/README.md` does what it says: its code runs as it is, and the backend has the results."""

import json
import os
import re
import subprocess
from pathlib import Path

import pytest

from sightline_core.loopback import without_vendor_env
from tests.support.intakes import LocalBackend
from tests.support.paths import SIGHTLINE
from tests.support.waiting import wait_until
from tests.telemetry.receivers import receiver
from tests.telemetry.scripts import environment, run_script, write_examples

PAGE = (Path(__file__).parents[2] / "docs/telemetry/README.md").read_text()
EXPORTS = dict(re.findall(r"^export (\w+)=(\S+)$", PAGE, re.MULTILINE))
BOOK = """
from app import app

for path in ("/book/room", "/book/room", "/book/table"):
    assert app.test_client().post(path, buffered=True).json == {"status": "confirmed"}
assert app.test_client().get("/rooms/Bern", buffered=True).json == {"rooms": 3}
"""


def make_environment(backend: LocalBackend) -> dict[str, str]:
    return {**without_vendor_env(os.environ), **EXPORTS, "SIGHTLINE_OTLP_URL": backend.otlp, "DD_HOST": backend.api}


@pytest.mark.costly
@pytest.mark.slow
def test_the_guide_works(tmp_path: Path, local_backend: LocalBackend) -> None:
    """Flask and the worker, whose children end at once: KPIs, metrics, traces and logs arrive completely."""
    files = write_examples(PAGE, tmp_path)
    for script in (BOOK, files["worker.py"]):
        run_script(script, tmp_path, make_environment(local_backend))
    wanted = {"bookings.confirmed": 3, "bookings.searches": 1, "invoices.sent": 10}

    def read_sums() -> dict[str, float]:
        return {name: local_backend.sum_points(f"sum:{name}{{env:dev}}.as_count()") for name in wanted}

    wait_until(lambda: read_sums() == wanted, lambda: f"{wanted}, not {read_sums()}")
    for service, count in (("bookings", 4), ("invoices", 10)):
        assert len(local_backend.list_traces(service)) == count
    lines = [json.loads(line) for line in (tmp_path / EXPORTS["SIGHTLINE_LOG_FILE"]).read_text().splitlines()]
    assert sum(line["message"] in {"booked", "sent"} for line in lines) == 13
    assert all(line["trace_id"] for line in lines)


@pytest.mark.costly
@pytest.mark.slow
def test_the_slo_and_the_dashboard_have_data(tmp_path: Path, local_backend: LocalBackend) -> None:
    """After the guide's push, the SLO counts the requests, and the dashboard shows that SLO and the KPI."""
    write_examples(PAGE, tmp_path)
    environ = make_environment(local_backend)
    run_script(BOOK, tmp_path, environ)
    [(command, shown)] = re.findall(r"^\$ sightline (.*?)\n(.*?)```", PAGE, re.DOTALL | re.MULTILINE)
    printed = subprocess.check_output([SIGHTLINE, *command.split()], cwd=tmp_path, env=environ, text=True)
    assert set(shown.splitlines()) - set(printed.splitlines()) == {"…"}
    [slo] = local_backend.get("/api/v1/slo")["data"]
    wait_until(lambda: local_backend.sum_points(slo["query"]["denominator"]) == 4)
    [board] = local_backend.get("/api/v1/dashboard")["dashboards"]
    [group] = local_backend.get(f"/api/v1/dashboard/{board['id']}")["widgets"]
    number, status, chart = (widget["definition"] for widget in group["definition"]["widgets"])
    assert status["slo_id"] == slo["id"]
    queries = [widget["requests"][0]["queries"][0]["query"] for widget in (number, chart)]
    wait_until(lambda: [local_backend.sum_points(query) for query in queries] == [3, 3])


@pytest.mark.slow
@pytest.mark.parametrize("mode", ["otel", "ddtrace"])
def test_the_example_of_traces_sends_three_spans(mode, tmp_path):
    files = write_examples((Path(__file__).parents[2] / "docs/telemetry/traces.md").read_text(), tmp_path)
    with receiver() as state:
        output = run_script(files["price.py"], tmp_path, environment(state, mode, DD_SERVICE="bookings"))
    assert [f"trace {span.trace_id}\n" for span in state.spans()] == [output] * 3
