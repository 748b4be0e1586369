"""`run(name, package)` starts any service, or says why it cannot."""

from pathlib import Path

import pytest

from tests.service.test_settings import run
from tests.support.process import process

pytestmark = pytest.mark.slow

START = "from sightline_service.runner import run; run('weather-api', 'weather')"
APP = "from sightline_service.app import make_app\ndef create(settings): return make_app(settings, __name__)[0]"


def write_module(path: Path, code: str) -> None:
    path.parent.mkdir(exist_ok=True)
    path.write_text(code)


@pytest.mark.parametrize("file", ["weather/app.py", "weather.py"])
def test_a_service_needs_no_database(tmp_path: Path, file: str) -> None:
    """A package or a single module, with a name that is not one of the shop."""
    write_module(tmp_path / file, APP)
    write_module(tmp_path / "start.py", START)
    with process("weather-api", tmp_path, {"PYTHONPATH": str(tmp_path)}, package="start") as service:
        assert service.status("/healthz") == 200
    assert not list(tmp_path.glob("*.db"))


@pytest.mark.parametrize("mode", ["none", "otel", "ddtrace"])
def test_the_master_holds_no_flask_and_shares_its_objects(tmp_path: Path, mode: str) -> None:
    """What the worker finds before it imports the app is what it has inherited."""
    if mode != "none":
        pytest.importorskip({"otel": "opentelemetry.sdk", "ddtrace": "ddtrace"}[mode])
    report = "import gc, sys; print('flask:', 'flask' in sys.modules, 'frozen:', gc.get_freeze_count() > 1000)"
    write_module(tmp_path / "weather.py", report)
    done = run(
        START, PYTHONPATH=str(tmp_path), SIGHTLINE_DATA=str(tmp_path), SIGHTLINE_PORT="0", SIGHTLINE_TELEMETRY=mode
    )
    assert "flask: False frozen: True" in done.stdout


@pytest.mark.parametrize(
    ("file", "code", "message"),
    [
        ("other.py", "", "cannot find the module `weather.app`"),
        ("weather/views.py", "", "cannot find the module `weather.app`"),
        ("weather/app.py", "", "missing function `create`"),
        ("weather/app.py", "def create(settings): pass", "`create` did not return an app"),
        ("weather/app.py", "def create(settings): settings.peer('radar')", "SIGHTLINE_RADAR_URL"),
    ],
)
def test_a_mistake_ends_the_service_with_one_error(tmp_path: Path, file: str, code: str, message: str) -> None:
    """No traceback, and no worker that is started again and again."""
    write_module(tmp_path / file, code)
    done = run(START, PYTHONPATH=str(tmp_path), SIGHTLINE_DATA=str(tmp_path), SIGHTLINE_PORT="0")
    assert done.returncode != 0
    assert done.stderr.count(message) == 1
    assert "Traceback" not in done.stdout + done.stderr
