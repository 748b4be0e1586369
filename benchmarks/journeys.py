"""A pytest suite as journeys: its throughput beside pytest alone, and the memory of `serve` over many runs.

    python benchmarks/journeys.py [--dir DIR --target URL] [--rounds 1] [--repeat 5] [--runs 1000]

Throughput is timed for whole commands, with their start, in alternating rounds.
The default suite has a test with four pages, one call of a script and 20 images, on a server of this machine.
"""

import argparse
import json
import multiprocessing
import os
import shlex
import statistics
import subprocess
import sys
import tempfile
import time
from collections import Counter
from contextlib import suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

import psutil

from sightline_synthetics.journeys.browser import find_executable

BROWSERS = "2"
IMAGES = "".join(f"<img src=/image/{number} width=40>" for number in range(20))
ADD = "fetch('/add', {method: 'POST'}).then(answer => answer.text()).then(text => cart.textContent = text)"
PAGES = {
    "/": "<h1>Shop</h1><form method=post action=/login><input name=user><button>Log in</button></form>",
    "/products": f'<h1>Products</h1>{IMAGES}<button onclick="{ADD}">Add</button><p id=cart></p><a href=/cart>Cart</a>',
    "/add": "1 item",
    "/cart": "<h1>Cart</h1><form method=post action=/pay><button>Pay</button></form>",
    "/pay": "<h1>Thank you</h1>",
}
IMAGE = "<svg xmlns='http://www.w3.org/2000/svg' viewBox='0 0 9 9'><circle cx='4' cy='4' r='4'/></svg>"
SUITE = """
import pytest
from playwright.sync_api import expect

@pytest.mark.parametrize("user", range(20))
def test_buy(page, user):
    page.goto("/")
    page.get_by_role("textbox").fill(f"user{user}")
    page.get_by_role("button", name="Log in").click()
    expect(page.get_by_role("heading")).to_have_text("Products")
    page.get_by_role("button", name="Add").click()
    expect(page.locator("#cart")).to_have_text("1 item")
    page.get_by_role("link", name="Cart").click()
    page.get_by_role("button", name="Pay").click()
    expect(page.get_by_role("heading")).to_have_text("Thank you")
"""
PLUGIN = """
import pytest
from playwright.sync_api import BrowserType

launch = BrowserType.launch
BrowserType.launch = lambda self, **options: launch(self, **options | dict(executable_path={browser!r}))

@pytest.fixture(autouse=True, params=range({repeat}))
def repetition():
    assert {passes}, "edited"

def pytest_itemcollected(item):
    item.add_marker(pytest.mark.journey(every="20s"))
"""


class Shop(BaseHTTPRequestHandler):
    """The site."""

    protocol_version = "HTTP/1.1"
    disable_nagle_algorithm = True

    def do_GET(self) -> None:
        """Answer with a page, an image or the redirect after the login."""
        self.rfile.read(int(self.headers.get("content-length", 0)))
        body = PAGES.get(self.path, IMAGE).encode()
        self.send_response(303 if self.path == "/login" else 200)
        self.send_header("location", "/products")
        self.send_header("content-type", "text/html" if self.path in PAGES else "image/svg+xml")
        self.send_header("content-length", str(len(body)))
        self.end_headers()
        self.wfile.write(body)

    do_POST = do_GET

    def handle(self) -> None:
        """Ignore a context that is closed."""
        with suppress(ConnectionError):
            super().handle()

    def log_message(self, *_: object) -> None:
        """Stay quiet."""


def write_plugin(folder: Path, *, repeat: int = 1, passes: bool = True) -> None:
    (folder / "bench.py").write_text(PLUGIN.format(browser=find_executable(os.environ), repeat=repeat, passes=passes))


def build_command(options: argparse.Namespace, *words: str | Path) -> list[str | Path]:
    shared = ["--dir", options.dir, "--target", options.target, "--browsers", BROWSERS]
    return [Path(sys.executable).with_name("sightline"), "journeys", *words, *shared]


def measure_throughput(options: argparse.Namespace, folder: Path) -> None:
    write_plugin(folder, repeat=options.repeat)
    plain = [sys.executable, "-m", "pytest", options.dir, "-n", BROWSERS, f"--base-url={options.target}"]
    plain += ["--video=off", "--screenshot=off", "-pno:ddtrace", "-pno:locust", f"--output={folder}/out"]
    commands = {"pytest": plain, "sightline": build_command(options, "run", "--all", "--evidence", folder)}
    environ = {**os.environ, "PYTEST_ADDOPTS": f"{os.environ.get('PYTEST_ADDOPTS', '')} --tracing={options.tracing}"}
    seconds = Counter()
    for _ in range(options.rounds):
        for name, command in commands.items():
            subprocess.run(shlex.split(options.reset), check=True)
            began = time.monotonic()
            output = subprocess.run(command, capture_output=True, text=True, check=False, env=environ).stdout
            seconds[name] += time.monotonic() - began
            print(f"{name}: {time.monotonic() - began:.1f} s, {output.splitlines()[-1].strip('= ')}", flush=True)
    print(f"Sightline reaches {seconds['pytest'] / seconds['sightline']:.0%} of pytest")


def read_memory(root: psutil.Process) -> float:
    total = 0
    for process in (root, *root.children(recursive=True)):
        with suppress(psutil.Error):
            total += process.memory_full_info().pss
    return total / 2**20


def measure_serving(options: argparse.Namespace, folder: Path) -> None:
    write_plugin(folder)
    causes, samples = Counter(), []
    command = build_command(options, "serve", "--json", "--state", folder / "state")
    with psutil.Popen(command, stdout=subprocess.PIPE) as process:
        runs = (slot["run"] for slot in map(json.loads, process.stdout) if "run" in slot)
        try:
            for number in range(1, options.runs + 1):
                causes[next(runs)["cause"]] += 1
                samples += [read_memory(process)] if number % 10 == 0 else []
                if number % 100 == 0:
                    print(f"{number} runs: PSS {statistics.median(samples[-10:]):.0f} MiB, {dict(causes)}", flush=True)
            write_plugin(folder, passes=False)
            began = time.monotonic()
            next(run for run in runs if "edited" in (run["error"] or ""))
            print(f"an edit applied after {time.monotonic() - began:.0f} s")
        finally:
            process.terminate()
            process.communicate()


def main() -> None:
    server = ThreadingHTTPServer(("127.0.0.1", 0), Shop)
    server.socket.listen(128)
    multiprocessing.get_context("fork").Process(target=server.serve_forever, daemon=True).start()
    url = f"http://127.0.0.1:{server.server_port}"
    with tempfile.TemporaryDirectory() as name, tempfile.TemporaryDirectory() as suite:
        Path(suite, "test_shop.py").write_text(SUITE)
        parser = argparse.ArgumentParser()
        for option, default in {"dir": suite, "target": url, "rounds": 1, "repeat": 5, "runs": 1000}.items():
            parser.add_argument(f"--{option}", type=type(default), default=default)
        parser.add_argument("--tracing", default="off", help="pytest-playwright's option, for both commands")
        parser.add_argument("--reset", default="true", help="a command that resets the site's data before each")
        options = parser.parse_args()
        plugins = "bench,sightline_synthetics.pytest_plugin"
        os.environ.update(PYTHONPATH=name, PYTEST_PLUGINS=plugins, DD_HOST=url, DD_API_KEY="benchmark")
        if options.rounds:
            measure_throughput(options, Path(name))
        if options.runs:
            measure_serving(options, Path(name))


if __name__ == "__main__":
    main()
