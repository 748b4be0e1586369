"""Playwright's real recorder, headless. A second connection to its browser plays the user."""

import os
import shlex
import signal
import subprocess
import sys
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from contextlib import contextmanager, suppress
from pathlib import Path
from typing import Any

import psutil
import pytest

from sightline_core.errors import SightlineError
from sightline_synthetics.journeys.browser import find_executable
from sightline_synthetics.recorder.codegen import check_device, find_browser, shortening_tmpdir
from tests.support.paths import SIGHTLINE
from tests.support.waiting import wait_until
from tests.synthetics.journeys.test_browser_start import SOCKET_LIMIT
from tests.synthetics.probes.servers import Site, closed_port, serve_http

pytestmark = pytest.mark.slow
HTML = {"Content-Type": "text/html"}
FORM = b"""<form method=post action=/home><label>Email <input name=email></label>
<label>Password <input name=password type=password></label><button>Log in</button></form>"""
PAGES = {"/login": (200, HTML, FORM), "/home": (200, HTML, b"<br><br><br><h1>Welcome</h1>")}
USER = """
import os, sys
from playwright.sync_api import sync_playwright

with sync_playwright() as playwright:
    page = playwright.chromium.connect_over_cdp(f"http://127.0.0.1:{sys.argv[1]}").contexts[0].pages[0]
    page.wait_for_selector("x-pw-glass", state="attached")
    for label, text in (("Email", "ada@shop.test"), ("Password", "hunter22")):
        page.get_by_label(label).click()
        page.get_by_label(label).fill(text)
        page.wait_for_timeout(300)
    page.get_by_role("button").click()
    page.wait_for_url("**/home")
    page.wait_for_selector("x-pw-glass", state="attached")
    page.wait_for_timeout(500)
    # The toolbar is in a closed shadow root.
    session = page.context.new_cdp_session(page)
    nodes = [session.send("DOM.getDocument", {"depth": -1, "pierce": True})["root"]]
    for node in nodes:
        nodes += node.get("children", []) + node.get("shadowRoots", [])
    tool = next(node for node in nodes if "Assert visibility" in node.get("attributes", []))
    x, y = session.send("DOM.getBoxModel", {"nodeId": tool["nodeId"]})["model"]["content"][:2]
    page.mouse.click(x + 10, y + 10)
    page.wait_for_timeout(500)
    page.get_by_role("heading").hover()
    page.wait_for_timeout(300)
    page.get_by_role("heading").click()
    page.wait_for_timeout(300)
    if sys.argv[2] == "close":
        page.close()
"""


@pytest.fixture
def environ(tmp_path: Path) -> dict[str, str]:
    chromium = find_executable(os.environ)
    if chromium is None:
        pytest.skip("no Chromium on PATH or in SIGHTLINE_CHROMIUM")
    wrapper = tmp_path / "chromium"
    wrapper.write_text(f'#!/bin/sh\n{SOCKET_LIMIT}\nexec {shlex.quote(chromium)} --remote-debugging-port=0 "$@"\n')
    wrapper.chmod(0o755)
    (tmp_path / "tmp").mkdir()
    return {
        "PATH": os.environ["PATH"],
        "TMPDIR": str(tmp_path / "tmp"),
        "SIGHTLINE_CHROMIUM": str(wrapper),
        "SIGHTLINE_TELEMETRY": "none",
        "PWTEST_CLI_HEADLESS": "1",
        "PWTEST_CLI_EXECUTABLE_PATH": str(wrapper),
    }


@contextmanager
def start(command: list[Any], environ: dict[str, str]) -> Iterator[subprocess.Popen[str]]:
    folder = Path(environ["TMPDIR"]).parent
    pipes = {"stdout": subprocess.PIPE, "stderr": subprocess.STDOUT}
    with subprocess.Popen(command, env=environ, cwd=folder, text=True, start_new_session=True, **pipes) as process:
        try:
            yield process
        finally:
            with suppress(psutil.Error):
                for child in psutil.Process(process.pid).children(recursive=True) if process.poll() is None else ():
                    child.kill()
            process.kill()


def log_in(site: Site, environ: dict[str, str], ending: str) -> None:
    wait_until(lambda: site.seen)
    # The first browser shows the site, the second one the recorder's own window.
    first = min(Path(environ["TMPDIR"]).glob("*/DevToolsActivePort"), key=lambda file: file.stat().st_mtime_ns)
    subprocess.run([sys.executable, "-c", USER, first.read_text().split()[0], ending], check=True, timeout=90)


@pytest.mark.costly
def test_ctrl_c_saves_a_journey_that_runs_at_another_target(tmp_path: Path, environ: dict[str, str]) -> None:
    with serve_http(PAGES) as site:
        command = [SIGHTLINE, "journeys", "record", "log-in", "--target", f"{site.url}/login", "--dir", "out"]
        with start(command, environ) as process:
            log_in(site, environ, "stay")
            family = psutil.Process(process.pid).children(recursive=True)
            os.killpg(process.pid, signal.SIGINT)
            output = process.communicate(timeout=60)[0]
    assert process.returncode == 130, output
    text = (tmp_path / "out/log_in.py").read_text()
    assert "LOG_IN_PASSWORD" in output
    assert "hunter22" not in text + output
    assert 'with visit.step("click Log in"):' in text
    assert text.endswith('expect(page.get_by_role("heading", name="Welcome")).to_be_visible()\n')
    assert not list(tmp_path.glob("tmp/sightline-recording-*"))
    assert all(member.status() == psutil.STATUS_ZOMBIE for member in psutil.wait_procs(family, 3)[1])

    environ = {**environ, "LOG_IN_PASSWORD": "another", "SIGHTLINE_CHROMIUM": find_executable(os.environ)}
    with serve_http(PAGES) as other:
        with start([SIGHTLINE, "journeys", "run", "log-in", "--dir", "out", "--target", other.url], environ) as process:
            output = process.communicate(timeout=90)[0]
        assert process.returncode == 0, output
    assert b"email=ada%40shop.test&password=another" in [body for *_, body in other.seen]


@pytest.mark.costly
def test_a_file_for_pytest_is_converted(tmp_path: Path, environ: dict[str, str]) -> None:
    options = ["--target=python-pytest", "--output=script.py", "--device=Desktop Chrome", "--lang=de-DE"]
    codegen = [sys.executable, "-m", "playwright", "codegen", *options]
    with (
        serve_http(PAGES) as site,
        shortening_tmpdir(environ) as short,
        start(["env", f"TMPDIR={short}", *codegen, f"{site.url}/login"], environ) as process,
    ):
        log_in(site, environ, "close")
        process.communicate(timeout=60)
    with start([SIGHTLINE, "journeys", "record", "log-in", "--from", "script.py", "--dir", "out"], environ) as process:
        output = process.communicate(timeout=60)[0]
    assert process.returncode == 0, output
    text = (tmp_path / "out/log_in.py").read_text()
    assert f'@journey("log-in", target="{site.url}", device="Desktop Chrome", context={{"locale": "de-DE"}})' in text
    assert 'page.goto(visit.url("/login"))' in text
    assert 'name="Password").fill(visit.secret("LOG_IN_PASSWORD"))' in text


@pytest.mark.costly
def test_a_target_that_refuses_saves_nothing(tmp_path: Path, environ: dict[str, str]) -> None:
    with (
        closed_port() as port,
        start([SIGHTLINE, "journeys", "record", "it", "--target", f"http://127.0.0.1:{port}"], environ) as process,
    ):
        output = process.communicate(timeout=60)[0]
    assert (process.returncode, list(tmp_path.glob("synthetics/journeys/*"))) == (2, [])
    assert "ERR_CONNECTION_REFUSED" in output


def test_a_browser_that_cannot_start_is_quoted(environ: dict[str, str]) -> None:
    Path(environ["SIGHTLINE_CHROMIUM"]).write_text("#!/bin/sh\necho 'the profile is locked' >&2; exit 1\n")
    with start([SIGHTLINE, "journeys", "record", "it", "--target", "http://127.0.0.1:9"], environ) as process:
        output = process.communicate(timeout=60)[0]
    assert process.returncode == 2
    assert "Chromium cannot start: the profile is locked" in output


def test_the_headless_shell_and_an_unknown_device_are_refused() -> None:
    def which(name: str) -> str | None:
        return "/opt/chromium-headless-shell" if name.endswith("chromium-headless-shell") else None

    # Playwright starts once in a thread, and other tests keep it running in this one.
    with ThreadPoolExecutor(1) as thread:
        with pytest.raises(SightlineError, match="needs a full Chromium"):
            thread.submit(find_browser, {"DISPLAY": ":99"}, which).result()
        with pytest.raises(SightlineError, match="unknown device"):
            thread.submit(check_device, "Pixel7").result()
