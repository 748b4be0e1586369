"""A browser starts whatever TMPDIR is, and one that cannot start is quoted."""

import os
import shlex

import pytest

from sightline_synthetics.catalog import load_catalog
from sightline_synthetics.journeys.browser import find_executable, find_last_error
from sightline_synthetics.results import Cause
from sightline_synthetics.runner import Runner
from sightline_synthetics.settings import RunSettings
from tests.support.tables import table

FATAL = "[7:7:0104/145256.770522:FATAL:chrome/browser/process_singleton_posix.cc:315] Socket path too long: /tmp/x."
NOISE = "[0104/145256.806410:ERROR:third_party/crashpad/util/file/file_io_posix.cc:145] open /sys: No such file"
SOCKET_LIMIT = f"[ ${{#TMPDIR}} -le 57 ] || {{ echo '{FATAL}' >&2; exit 1; }}"
"""A line of a shell that refuses what a full Chromium does, so that the headless shell is no kinder."""
JOURNEY = 'from sightline_synthetics.journeys import journey\n@journey("home")\ndef home(page):\n    page.goto("/")\n'
FILES = {"home.py": JOURNEY, "test_site.py": 'def test_home(page):\n    page.goto("/")\n'}


@table(
    ("lines", "expected"),
    {
        "a fatal error before noise": (["a wrapper's warning", FATAL, NOISE], "Socket path too long: /tmp/x."),
        "the last error": (["a wrapper's warning", NOISE], "open /sys: No such file"),
        "no logger": (["cannot find the snap"], "cannot find the snap"),
        "silence": ([], ""),
    },
)
def test_the_last_error_of_a_launch(lines, expected):
    log = "".join(f"[pid=7][err] {line}\n" for line in lines)
    assert find_last_error(f"BrowserType.launch: closed\nBrowser logs:\n\n<launched> pid=7\n{log}") == expected


@pytest.fixture
def run_with(tmp_path, recorder, site):
    """Return a function that runs a journey with a long TMPDIR, and with this script as its browser."""

    def run_journey(script, file="home.py"):
        (tmp_path / file).write_text(FILES[file])
        wrapper = tmp_path / "chromium"
        wrapper.write_text(f"#!/bin/sh\n{script}\n")
        wrapper.chmod(0o755)
        temporary = tmp_path / ("long" * 20)
        temporary.mkdir()
        environ = {**os.environ, "SIGHTLINE_CHROMIUM": str(wrapper), "TMPDIR": str(temporary)}
        with Runner(RunSettings(environ=environ, evidence=tmp_path / "evidence"), recorder) as runner:
            return runner.journeys.run(load_catalog(tmp_path).checks["home"], site.url)

    return run_journey


@pytest.mark.browser
def test_a_long_tmpdir_does_not_stop_the_browser(run_with):
    chromium = find_executable(os.environ)
    if chromium is None:
        pytest.skip("no Chromium on PATH or in SIGHTLINE_CHROMIUM")
    result = run_with(f'{SOCKET_LIMIT}\nexec {shlex.quote(chromium)} "$@"')
    assert (result.cause, result.error) == (Cause.PASSED, None)


@pytest.mark.costly
@pytest.mark.browser
@pytest.mark.parametrize("file", FILES)
def test_a_browser_that_cannot_start_is_quoted_and_is_the_runner_s_fault(run_with, file):
    result = run_with(f"echo '{FATAL}' >&2; echo '{NOISE}' >&2; exit 1", file)
    assert result.cause is Cause.RUNNER_FAULT
    assert "Chromium cannot start: Socket path too long" in result.error
