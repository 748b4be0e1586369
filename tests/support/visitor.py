"""A visitor of the demo's page, in a real browser."""

import re
import time
from dataclasses import dataclass

from playwright.sync_api import expect

from sightline_demo.playground.faults import FAULTS

WAIT_MS = 300_000


@dataclass(frozen=True)
class Outcome:
    expected_wait: str
    paged_after_s: float
    page: str
    message: str
    cause: str
    loss: str
    recovery: str


class Visitor:
    """Fails at its end if a page had an error, or if `secret` was in a response."""

    def __init__(self, browser, console, secret):
        self._context = browser.new_context(viewport={"width": 1280, "height": 900})
        self._secret = secret
        self._trouble = []
        self.page = self._context.new_page()
        self.page.set_default_timeout(60_000)
        self.page.on("pageerror", lambda error: self._trouble.append(str(error)))
        self.page.on("response", self._check)
        self.page.route("**/api/local/v1/demo**", self._read)
        self.page.goto(f"{console}#/demo")

    def __enter__(self):
        return self

    def __exit__(self, kind, *_):
        self.page.unroute_all(behavior="ignoreErrors")
        self._context.close()
        assert kind or self._trouble == []

    def _check(self, response):
        if response.status >= 400:
            self._trouble.append(f"{response.status} {response.url}")

    def _read(self, route):
        response = route.fetch(timeout=120_000)
        if self._secret in f"{response.headers} {response.text()}":
            self._trouble.append(f"the token is in {route.request.url}")
        route.fulfill(response=response)

    def panel(self, title):
        return self.page.locator(".panel", has=self.page.get_by_role("heading", name=title))

    def open(self, link, heading=None):
        """Follow a link, and wait for the data of its page."""
        before = self.page.url
        link.first.click()
        expect(self.page).not_to_have_url(before)
        expect(self.page.locator("main h1")).to_have_text(heading or re.compile(r"."), timeout=60_000)
        # An investigation waits for that of the watcher, which is slow on a busy machine.
        self.page.locator(".loading").first.wait_for(state="detached", timeout=WAIT_MS)
        expect(self.page.locator(".failed")).to_have_count(0)

    def link(self, name):
        return self.page.locator("main").get_by_role("link", name=name)

    def go_back_to_the_switches(self):
        self.open(self.page.get_by_role("link", name="Demo", exact=True), "Break the shop")

    def start_again(self):
        with self.page.expect_response("**/demo/restart", timeout=120_000):
            self.page.get_by_role("button", name="Start again").click()
        expect(self.panel("The page")).to_contain_text("Nobody is paged", timeout=60_000)
        expect(self.panel("The message")).to_contain_text("It follows the page")

    def follow(self, name, during=lambda: None):
        """Start a fault, follow its page to the SLO, the cause, a trace, its logs and the KPI, and stop it."""
        fault = next(fault for fault in FAULTS if fault.name == name)
        switch = self.page.get_by_role("switch", name=fault.title)
        wait = self.page.locator("li", has=switch).locator("small")
        expect(wait).to_contain_text("pages in about", timeout=60_000)
        expected_wait = wait.inner_text()
        switch.click()
        began = time.monotonic()
        expect(wait).to_contain_text("its page is on", timeout=WAIT_MS)
        paged_after_s = time.monotonic() - began
        page = self.panel("The page").get_by_role("link").first.inner_text()
        assert fault.slo in page
        expect(self.page.locator("main a[href^='http']")).to_have_count(0)
        message = self.panel("The message").locator("strong").first
        message.wait_for(timeout=WAIT_MS)
        title = message.inner_text()
        during()

        self.open(self.link("Open the SLO"), re.compile(r"^\w+: "))
        expect(self.page.locator(".headline")).to_contain_text(re.compile(r"Error budget left\s*\d+\.?\d*\s%"))
        expect(self.page.locator("main")).to_contain_text("is generated")
        self.open(self.link("Investigate"), "Investigation")
        cause = self.page.locator(".investigation h2").first.inner_text()
        self.open(self.page.locator("main a.primary[href^='#/traces/']"))
        trace_id = self.page.locator(".headline.trace .mono").inner_text()
        self.open(self.link(re.compile(r"[1-9]\d* log lines?")), "Logs")
        assert trace_id in self.page.url
        expect(self.page.locator("[data-rows]")).not_to_be_empty()

        self.go_back_to_the_switches()
        figure = self.panel("The orders lost").locator("p").first
        # A slow shop still sells.
        expect(figure).to_contain_text(re.compile("fewer|no loss" if fault.delay_ms else "fewer"), timeout=WAIT_MS)
        loss = figure.inner_text()
        self.open(self.link(fault.kpi.title), "Metrics")
        expect(self.page.locator("main canvas").first).to_be_visible(timeout=60_000)

        self.go_back_to_the_switches()
        switch.click()
        expect(switch).not_to_be_checked()
        expect(switch).to_have_attribute("aria-busy", "false", timeout=60_000)
        recovery = self.panel("The recovery").locator("p").inner_text()
        return Outcome(expected_wait, paged_after_s, page, title, cause, loss, recovery)
