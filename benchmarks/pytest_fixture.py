"""How long tests with the fixture `sightline` take, for the example of the manual with each Python tracer.

The first test is timed as a whole run of pytest with that test alone, so with the start of Python, the tracer, the
application and the backend. Further tests are timed by pytest, with their setup and teardown. The first run only writes
bytecode. Limits: 5 s for the first test, and 1 s for each further one.

    python benchmarks/pytest_fixture.py
"""

import os
import shutil
import statistics
import subprocess
import sys
import tempfile
import time
from pathlib import Path
from xml.etree import ElementTree as ET

BILLING = Path(__file__).resolve().parents[1] / "tests/testing/billing"
MAX_FIRST_S = 5.0
MAX_FURTHER_S = 1.0
RUNS = 5
TESTS = 20
SETUP = {
    "ddtrace": "import ddtrace.auto\nfrom flask import Flask\napp = Flask('billing')",
    "OpenTelemetry": """
from flask import Flask
from opentelemetry import trace
from opentelemetry.exporter.otlp.proto.http.trace_exporter import OTLPSpanExporter
from opentelemetry.instrumentation.flask import FlaskInstrumentor
from opentelemetry.sdk.trace import TracerProvider
from opentelemetry.sdk.trace.export import BatchSpanProcessor
provider = TracerProvider()
provider.add_span_processor(BatchSpanProcessor(OTLPSpanExporter()))
trace.set_tracer_provider(provider)
app = Flask('billing')
FlaskInstrumentor().instrument_app(app)
""",
}
OPERATIONS = {"ddtrace": "flask.request", "OpenTelemetry": "http.server.request"}
TEST = f"""
import pytest

@app.post("/pay")
def pay():
    app.logger.error("the provider did not answer")
    return "", 502

@pytest.mark.parametrize("number", range({TESTS}))
def test_pages(sightline, number):
    for _ in range(20):
        app.test_client().post("/pay").close()
    [span, *_] = sightline.spans("service:billing status:error")
    assert sightline.logs(f"trace_id:{{span.trace_id}}")
    assert "billing-availability-page-fast" in sightline.alerts(after="15m", rate="200/m")
"""


def run_pytest(project: Path, tracer: str, *arguments: str) -> float:
    """Return the seconds of a run, with only the plugins that a user of the tracer has."""
    environ = {name: value for name, value in os.environ.items() if name != "PYTHONDONTWRITEBYTECODE"}
    environ |= {"DD_SERVICE": "billing", "OTEL_SERVICE_NAME": "billing", "PYTHONPYCACHEPREFIX": str(project / "cache")}
    plugins = ["--disable-plugin-autoload", *(["-p", "ddtrace"] if tracer == "ddtrace" else [])]
    started = time.perf_counter()
    done = subprocess.run(
        [sys.executable, "-m", "pytest", *plugins, *arguments],
        cwd=project,
        env=environ,
        capture_output=True,
        check=False,
    )
    assert done.returncode == 0, done.stdout.decode() + done.stderr.decode()
    return time.perf_counter() - started


def measure(tracer: str, project: Path) -> bool:
    shutil.copytree(BILLING, project, ignore=shutil.ignore_patterns("tests"))
    spec = project / "slos/billing.yaml"
    spec.write_text(spec.read_text().replace("flask.request", OPERATIONS[tracer]))
    (project / "test_speed.py").write_text(SETUP[tracer] + TEST)
    run_pytest(project, tracer, "test_speed.py")
    first_s = statistics.median(run_pytest(project, tracer, "test_speed.py::test_pages[0]") for _ in range(RUNS))
    run_pytest(project, tracer, "test_speed.py", "--junitxml=times.xml")
    cases = ET.parse(project / "times.xml").iter("testcase")  # noqa: S314 - pytest has just written it
    further_s = [float(case.attrib["time"]) for case in cases][1:]
    print(f"{tracer:<14} {first_s:>8.2f} s {statistics.median(further_s):>14.2f} s {max(further_s):>7.2f} s")
    return first_s <= MAX_FIRST_S and max(further_s) <= MAX_FURTHER_S


if __name__ == "__main__":
    print(f"{'tracer':<14} {'first test':>10} {'further, median':>16} {'longest':>9}")
    with tempfile.TemporaryDirectory() as folder:
        results = [measure(tracer, Path(folder, tracer)) for tracer in SETUP]
    sys.exit(not all(results))
