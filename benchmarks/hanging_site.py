"""Measures how long a hanging site takes to page, and counts the pages. It needs Chromium, and takes 15 minutes.

A runner with the default options serves a pytest suite to the local backend. After a healthy round the site stops
answering, and the monitors of `--combine-as` are watched for a while.
"""

import argparse
import http.server
import json
import os
import subprocess
import sys
import tempfile
import threading
import time
import urllib.request
from contextlib import ExitStack, suppress
from pathlib import Path

SIGHTLINE = (sys.executable, "-c", "from sightline_core.cli import main; main()")
PORTS = [word for name in ("api", "agent", "otlp", "otlp-grpc", "dogstatsd") for word in (f"--{name}-port", "0")]
PAGER = "@pagerduty-web"
SUITE = """
import pytest
from playwright.sync_api import expect

@pytest.mark.journey
@pytest.mark.parametrize("number", range({count}))
def test_page(page, number):
    page.goto(f"/pages/{{number}}")
    expect(page.get_by_role("heading")).to_have_text("Rooms")
"""
SEEN: set[str] = set()
HANGING = threading.Event()


class Site(http.server.BaseHTTPRequestHandler):
    """Answers every path, until it hangs."""

    def do_GET(self) -> None:
        """Send a page."""
        SEEN.add(self.path)
        time.sleep(120 if HANGING.is_set() else 0)
        with suppress(OSError):
            self.send_response(200)
            self.send_header("Content-Type", "text/html")
            self.end_headers()
            self.wfile.write(b"<h1>Rooms</h1>")

    def log_message(self, *_: object) -> None:
        """Print nothing."""


def list_pages(api: str) -> set[str]:
    """Return the names of the monitors that alert and notify the pager."""
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(f"{api}/api/v1/monitor") as answer:
        monitors = json.load(answer)
    return {item["name"] for item in monitors if item["overall_state"] == "Alert" and PAGER in item["message"]}


def main() -> None:
    """Run the measurement, and print each page."""
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("--journeys", type=int, default=100)
    parser.add_argument("--minutes", type=float, default=10, help="how long the site hangs")
    options = parser.parse_args()
    server = http.server.ThreadingHTTPServer(("127.0.0.1", 0), Site)
    threading.Thread(target=server.serve_forever, daemon=True).start()
    with ExitStack() as stack:
        folder = Path(stack.enter_context(tempfile.TemporaryDirectory()))
        (folder / "suite").mkdir()
        (folder / "suite" / "test_pages.py").write_text(SUITE.format(count=options.journeys))
        log = stack.enter_context((folder / "log").open("w"))
        environ = {name: value for name, value in os.environ.items() if not name.startswith("DD_")}

        def start(line: str, *more: str, stdout: int = subprocess.DEVNULL) -> subprocess.Popen[bytes]:
            command = [*SIGHTLINE, *line.split(), *more]
            process = subprocess.Popen(command, cwd=folder, env=environ, stdout=stdout, stderr=log)
            stack.enter_context(process)
            stack.callback(process.terminate)
            return process

        backend = start("local serve --data data --evaluate-every 10s", *PORTS, stdout=subprocess.PIPE)
        api = json.loads(backend.stdout.readline() if backend.stdout else "")["api"]
        environ["DD_HOST"] = api
        start(f"journeys serve --dir suite --state state --target http://127.0.0.1:{server.server_port}")
        start(f"journeys monitors --dir suite --combine-as rooms --notify {PAGER} --out monitors").wait()
        while len(SEEN) < options.journeys:
            time.sleep(1)
        if start("datadog push monitors --project rooms --yes").wait():
            sys.exit((folder / "log").read_text())
        time.sleep(30)
        paged = list_pages(api)
        print(f"pages while the site was healthy: {sorted(paged)}", flush=True)
        HANGING.set()
        began = time.monotonic()
        while (seconds := time.monotonic() - began) < options.minutes * 60:
            for name in sorted(list_pages(api) - paged):
                paged.add(name)
                print(f"after {seconds:.0f} s, at a load average of {os.getloadavg()[1]:.1f}: {name}", flush=True)
            time.sleep(5)
        print(f"pages in {options.minutes:g} minutes: {len(paged)}")


if __name__ == "__main__":
    main()
