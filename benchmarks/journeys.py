"""Journeys per minute beside Playwright alone: `python benchmarks/journeys.py [ROUNDS]`.

The journey has four steps, four pages, one call of a script and 20 images, on a server of this machine. All three ways
keep their browser, use a fresh context with HAR and a trace of snapshots for each run, and run three at once.
Their rounds alternate, so that a machine whose speed changes treats them alike.
"""

from __future__ import annotations

import asyncio
import multiprocessing
import os
import sys
import tempfile
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import AsyncExitStack, suppress
from http.server import BaseHTTPRequestHandler, ThreadingHTTPServer
from pathlib import Path

from playwright.async_api import Browser, async_playwright, expect

from sightline_synthetics.catalog import load_catalog
from sightline_synthetics.journeys.browser import find_executable
from sightline_synthetics.results import Cause
from sightline_synthetics.running import Runner
from sightline_synthetics.settings import RunSettings
from sightline_synthetics.telemetry import recording

AT_ONCE = 3
RUNS = 12
WARM_UP = 3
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
JOURNEY = """
from playwright.sync_api import expect
from sightline_synthetics.journeys import journey

@journey("buy")
def buy(visit, page):
    with visit.step("open"):
        page.goto("/")
    with visit.step("log in"):
        page.get_by_role("textbox").fill("ann")
        page.get_by_role("button", name="Log in").click()
        expect(page.get_by_role("heading")).to_have_text("Products")
    with visit.step("add"):
        page.get_by_role("button", name="Add").click()
        expect(page.locator("#cart")).to_have_text("1 item")
    with visit.step("pay"):
        page.get_by_role("link", name="Cart").click()
        page.get_by_role("button", name="Pay").click()
        expect(page.get_by_role("heading")).to_have_text("Thank you")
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

    do_POST = do_GET  # noqa: N815 - the name that the server calls

    def handle(self) -> None:
        """Ignore a context that is closed."""
        with suppress(ConnectionError):
            super().handle()

    def log_message(self, *_: object) -> None:
        """Stay quiet."""


async def buy(browser: Browser, url: str, har: Path) -> None:
    context = await browser.new_context(base_url=url, record_har_path=har)
    await context.tracing.start(snapshots=True, screenshots=False)
    page = await context.new_page()
    await page.goto("/")
    await page.get_by_role("textbox").fill("ann")
    await page.get_by_role("button", name="Log in").click()
    await expect(page.get_by_role("heading")).to_have_text("Products")
    await page.get_by_role("button", name="Add").click()
    await expect(page.locator("#cart")).to_have_text("1 item")
    await page.get_by_role("link", name="Cart").click()
    await page.get_by_role("button", name="Pay").click()
    await expect(page.get_by_role("heading")).to_have_text("Thank you")
    await context.close()


async def measure(url: str, folder: Path, rounds: int) -> dict[str, list[float]]:
    (folder / "buy.py").write_text(JOURNEY)
    journey = load_catalog(folder).checks["buy"]
    settings = RunSettings(target=url, evidence=folder, browsers=AT_ONCE)
    async with AsyncExitStack() as stack:
        drivers = [await stack.enter_async_context(async_playwright()) for _ in range(1 + AT_ONCE)]
        shared, *own = [await driver.chromium.launch(executable_path=find_executable(os.environ)) for driver in drivers]

        async def run_raw(browsers: list[Browser]) -> None:
            async def run_lane(lane: int) -> None:
                for _ in range(RUNS // AT_ONCE):
                    await buy(browsers[lane], url, folder / f"{lane}.har")

            await asyncio.gather(*map(run_lane, range(AT_ONCE)))

        with recording({}) as recorder, Runner(settings, recorder) as runner, ThreadPoolExecutor(AT_ONCE) as threads:

            async def run_ours() -> None:
                assert {result.cause for result in threads.map(runner.run, [journey] * RUNS)} == {Cause.PASSED}

            ways = {
                "Playwright, three browsers": lambda: run_raw(own),
                "Playwright, one browser": lambda: run_raw([shared] * AT_ONCE),
                "sightline journeys": run_ours,
            }
            seconds: dict[str, list[float]] = {name: [] for name in ways}
            for _ in range(WARM_UP + rounds):
                for name, run in ways.items():
                    began = time.monotonic()
                    await run()
                    seconds[name].append(time.monotonic() - began)
    return {name: times[WARM_UP:] for name, times in seconds.items()}


def main() -> None:
    server = ThreadingHTTPServer(("127.0.0.1", 0), Shop)
    server.socket.listen(128)
    multiprocessing.get_context("fork").Process(target=server.serve_forever, daemon=True).start()
    rounds = int(sys.argv[1]) if len(sys.argv) > 1 else 12
    with tempfile.TemporaryDirectory() as folder:
        seconds = asyncio.run(measure(f"http://127.0.0.1:{server.server_port}", Path(folder), rounds))
    ours = sum(seconds["sightline journeys"])
    print("| way | journeys per minute | slowest and fastest round | sightline reaches |\n|---|---|---|---|")
    for name, times in seconds.items():
        spread = f"{60 * RUNS / max(times):.0f} to {60 * RUNS / min(times):.0f}"
        print(f"| {name} | {60 * RUNS * len(times) / sum(times):.0f} | {spread} | {sum(times) / ours:.0%} |")


if __name__ == "__main__":
    main()
