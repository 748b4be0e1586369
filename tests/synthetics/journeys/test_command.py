"""`sightline journeys run` as CI uses it."""

import json
import os
import signal
import subprocess
import sys
from xml.etree import ElementTree as ET

import psutil
import pytest

from sightline_core import cli
from tests.support.waiting import DEADLINE_S, wait_until
from tests.synthetics.journeys.faulty_site import answering, delayed

TESTS = """\
def test_home(page):
    page.goto("/")

def test_search(page):
    page.goto("/search")
    assert page.inner_text("h1") == "Results"

def test_typo(page):
    page.gotto("/")
"""
RELEASED = {"journey", "target", "verdict", "duration_ms", "steps", "error", "screenshot", "trace_id"} | {
    "browser",
    "requests",
}


def start(folder, *arguments, **environ):
    (folder / "test_site.py").write_text(TESTS)
    command = [sys.executable, "-c", "from sightline_core.cli import main; main()", "journeys", "run", *arguments]
    return subprocess.Popen(
        [*command, "--dir", "."],
        cwd=folder,
        env={**os.environ, **environ},
        stdout=subprocess.PIPE,
        stderr=subprocess.PIPE,
        text=True,
    )


@pytest.mark.browser
@pytest.mark.costly
def test_several_journeys_with_junit_and_annotations(tmp_path, site):
    site.faults["/search"] = answering(503)
    arguments = ("--all", "--repeat", "2", "--target", site.url, "--junit", "report.xml", "--evidence", "evidence")
    process = start(tmp_path, *arguments, GITHUB_ACTIONS="true", GITHUB_WORKSPACE=str(tmp_path))
    output, errors = process.communicate()
    assert process.returncode == 1, errors
    assert "6 runs: 2 passed, 2 failed, 2 script_error" in output
    assert "::error file=test_site.py,line=6," in output
    assert f"title=SYN002::search failed: GET {site.url}/search answered 503" in output
    report = ET.parse(tmp_path / "report.xml").getroot()  # noqa: S314
    assert (report.get("tests"), report.get("failures"), report.get("errors")) == ("6", "2", "2")
    assert report.find(".//testcase[@name='search (2)']/failure").get("type") == "status"
    assert len(list((tmp_path / "evidence" / "search").iterdir())) == 2


@pytest.mark.known_harm
@pytest.mark.browser
def test_an_unwritable_folder_and_a_broken_file_hide_no_outage(tmp_path, site):
    """The JSON of one run has the released fields."""
    site.faults["/search"] = answering(500)
    (tmp_path / "file").touch()
    (tmp_path / "test_wrong.py").write_text("import nothere")
    process = start(tmp_path, "search", "--target", site.url, "--evidence", "file", "--json", TMPDIR="/nowhere")
    answer = json.loads(process.communicate()[0])
    result = answer["data"]
    assert result.keys() > RELEASED
    assert (process.returncode, result["verdict"], result["cause"], result["screenshot"]) == (
        1,
        "failed",
        "failed",
        None,
    )
    assert "cannot write to file" in result["evidence_error"]
    assert [finding["code"] for finding in answer["diagnostics"]] == ["SYN001"]


@pytest.mark.browser
@pytest.mark.costly
@pytest.mark.parametrize(("number", "code"), [(signal.SIGINT, 130), (signal.SIGTERM, 143), (signal.SIGKILL, -9)])
def test_a_signal_leaves_no_browser(tmp_path, site, number, code):
    site.faults["/"] = delayed(600)
    process = start(tmp_path, "home", "--target", site.url)
    wait_until(lambda: site.seen or process.poll() is not None)
    family = psutil.Process(process.pid).children(recursive=True)
    process.send_signal(number)
    output, _ = process.communicate(timeout=DEADLINE_S)
    assert (process.returncode, output) == (code, "")
    _, alive = psutil.wait_procs(family, timeout=3)
    assert [member for member in alive if member.status() != psutil.STATUS_ZOMBIE] == []


@pytest.mark.costly
@pytest.mark.slow
def test_without_a_browser_the_error_says_what_to_install(tmp_path):
    environ = {"PLAYWRIGHT_BROWSERS_PATH": str(tmp_path), "PATH": "", "SIGHTLINE_CHROMIUM": ""}
    process = start(tmp_path, "home", "--target", "http://127.0.0.1:1", **environ)
    _, errors = process.communicate()
    assert process.returncode == 2
    assert "error: Chromium not found" in errors
    assert "playwright install" in errors


@pytest.mark.costly
@pytest.mark.slow
def test_a_browser_without_its_libraries_is_an_error_that_says_what_to_install(tmp_path, site):
    """As Playwright's download is for a user who cannot install system packages."""
    browser = tmp_path / "chromium"
    message = "error while loading shared libraries: libnss3.so"
    browser.write_text(f"#!/bin/sh\necho '{message}: cannot open shared object file' >&2\nexit 127")
    browser.chmod(0o755)
    process = start(tmp_path, "home", "--target", site.url, SIGHTLINE_CHROMIUM=str(browser))
    _, errors = process.communicate()
    assert process.returncode == 2
    assert f"error: Chromium lacks system libraries\n  = why: {message}" in errors
    assert "playwright install-deps" in errors


@pytest.mark.parametrize("target", ["http://[", "http://", "ftp://x", "x", "http://h:99999", "http://h:port"])
def test_an_invalid_target_is_an_error(target, capsys):
    assert cli.run(["journeys", "run", "buy", "--target", target]) == 2
    assert "error: invalid URL of the target" in capsys.readouterr().err


@pytest.mark.parametrize(
    ("arguments", "code", "message"),
    [
        ((), 2, "name a journey"),
        (("byu",), 2, "did you mean"),
        (("buy",), 2, "no target for `buy`"),
        (("--tag", "none"), 3, "no journeys or probes were selected"),
    ],
)
def test_wrong_selections(arguments, code, message, capsys):
    assert cli.run(["journeys", "run", *arguments]) == code
    assert message in capsys.readouterr().err
