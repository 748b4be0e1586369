"""Runs Playwright's recorder, `playwright codegen`."""

import shlex
import shutil
import signal
import subprocess
import sys
import tempfile
import time
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager, suppress
from dataclasses import dataclass
from pathlib import Path

import psutil
from playwright.sync_api import sync_playwright

from sightline_core.errors import SightlineError
from sightline_core.shutdown import handle_signals
from sightline_synthetics.journeys import browser

_ELSEWHERE = "or record on another machine with `playwright codegen --target python -o FILE URL`, and use --from FILE"
_WITH_WINDOWS = ("chromium", "chromium-browser", "google-chrome")
_WRITE_DELAY_S = 0.6
"""The recorder writes its file 250 ms after an action."""
_STOP_WITHIN_S = 10


@dataclass(frozen=True, slots=True)
class RecorderResult:
    """How the recorder ended. `error` is its message if it failed."""

    interrupted: bool
    error: str


def find_browser(environ: Mapping[str, str], which: Callable[[str], str | None] = shutil.which) -> str:
    """Return the path of a Chromium that can open a window.

    Raises:
        SightlineError: there is none, or no display.
    """
    headless = bool(environ.get("PWTEST_CLI_HEADLESS"))
    if sys.platform == "linux" and not (headless or environ.get("DISPLAY") or environ.get("WAYLAND_DISPLAY")):
        raise SightlineError(
            "the recorder needs a display",
            why="neither DISPLAY nor WAYLAND_DISPLAY is set",
            help=f"run it on a desktop, {_ELSEWHERE}",
        )
    for path in _list_browsers(environ, which):
        if path and (headless or "headless" not in path.rpartition("/")[2]):
            return path
    install = f"{shlex.quote(sys.executable)} -m playwright install chromium"
    raise SightlineError(
        "the recorder needs a full Chromium",
        why="none was found; the headless shell cannot open a window",
        help=f"set {browser.CHROMIUM_VARIABLE} to Chromium or Chrome, run `{install}`, {_ELSEWHERE}",
    )


def run_recorder(url: str, output: Path, *, executable: str, device: str, environ: Mapping[str, str]) -> RecorderResult:
    """Let the user record into `output`, until the window is closed or a signal such as Ctrl-C arrives."""
    options = [f"--output={output}", "--target=python", *([f"--device={device}"] if device else [])]
    log = output.with_suffix(".log")
    signals: list[int] = []
    with (
        handle_signals((signal.SIGINT, signal.SIGTERM, signal.SIGHUP), signals.append),
        log.open("wb") as errors,
        shortening_tmpdir(environ) as tmpdir,
    ):
        process = subprocess.Popen(  # noqa: S603 - no shell
            [sys.executable, "-m", "playwright", "codegen", *options, "--", url],
            # `codegen` has no option for the path of the browser.
            env={**environ, "PWTEST_CLI_EXECUTABLE_PATH": executable, "TMPDIR": str(tmpdir)},
            stdin=subprocess.DEVNULL,
            stdout=errors,
            stderr=errors,
            # Ctrl-C must not reach it before it has written the last action.
            start_new_session=True,
        )
        while process.poll() is None and not signals:
            time.sleep(0.1)
        if signals:
            time.sleep(_WRITE_DELAY_S)
            _stop(process)
    if signals or not process.returncode:
        return RecorderResult(bool(signals), "")
    text = log.read_text(encoding="utf-8", errors="replace")
    if last_error := browser.find_last_error(text):
        return RecorderResult(interrupted=False, error=f"Chromium cannot start: {last_error}")
    lines = text.strip().splitlines()
    return RecorderResult(interrupted=False, error="\n".join(lines[:8]) or f"exit code {process.returncode}")


@contextmanager
def shortening_tmpdir(environ: Mapping[str, str]) -> Iterator[Path]:
    """Yield a short link to TMPDIR, so that the profile with the typed passwords stays where the user wants it."""
    scratch = browser.make_scratch(environ)
    try:
        link = scratch / "t"
        link.symlink_to(Path(environ.get("TMPDIR") or tempfile.gettempdir()).absolute())
        yield link
    finally:
        shutil.rmtree(scratch, ignore_errors=True)


def check_device(device: str) -> None:
    """Raise a `SightlineError` unless it is one of Playwright's devices."""
    with sync_playwright() as playwright:
        devices = list(playwright.devices)
    browser.require_device(device, devices)


def _list_browsers(environ: Mapping[str, str], which: Callable[[str], str | None]) -> Iterator[str | None]:
    yield browser.find_executable(environ, which)
    yield from map(which, _WITH_WINDOWS)
    with sync_playwright() as playwright:
        downloaded = playwright.chromium.executable_path
    yield which(downloaded)


def _stop(process: subprocess.Popen[bytes]) -> None:
    family: list[psutil.Process] = []
    with suppress(psutil.Error):
        wrapper = psutil.Process(process.pid)
        family = [wrapper, *wrapper.children(recursive=True)]
        # Only the driver, which closes its browsers; Python around it would kill it too soon.
        for driver in wrapper.children() or [wrapper]:
            driver.send_signal(signal.SIGINT)
    with suppress(subprocess.TimeoutExpired):
        process.wait(_STOP_WITHIN_S)
    for member in family:
        with suppress(psutil.Error):
            member.kill()
    process.wait()
