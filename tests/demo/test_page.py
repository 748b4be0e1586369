"""The demo's page in a real browser, with the services' real switches."""

import re
import threading

import pytest
from playwright.sync_api import expect

from sightline_core.cli import run
from sightline_core.errors import SightlineError
from sightline_core.shop_files import shop_path
from sightline_demo.playground.switches import Shop
from tests.demo.test_playground import playground

pytestmark = [pytest.mark.slow, pytest.mark.browser]
WAIT_MS = 30_000


@pytest.fixture
def backend(tmp_path):
    with playground(tmp_path) as running:
        yield running


@pytest.fixture
def page(chromium, backend):
    with chromium.new_context() as context:
        page = context.new_page()
        page.goto(f"{backend.addresses['api']}/#/demo")
        yield page


def test_presses_wait_for_their_turn_and_one_that_fails_says_so(page, backend, monkeypatch):
    """The first press is held until all are made, and the visitor leaves the page meanwhile."""
    may_answer = threading.Event()
    received = []
    real_switch = Shop.switch

    def switch(shop, fault, *, on):
        may_answer.wait(WAIT_MS / 1000)
        received.append((fault.name, on))
        if fault.name == "renamed_field":
            raise SightlineError("cart does not answer")
        real_switch(shop, fault, on=on)

    monkeypatch.setattr(Shop, "switch", switch)
    for name in ("Failing payments", "Renamed field", "Failing payments", "Slow query"):
        page.get_by_role("switch", name=name).click()
    page.get_by_role("link", name="Overview", exact=True).click()
    page.get_by_role("link", name="Demo", exact=True).click()
    expect(page.get_by_role("switch", name="Slow query")).to_be_checked(timeout=WAIT_MS)
    may_answer.set()

    expect(page.locator("[aria-busy=true]")).to_have_count(0, timeout=WAIT_MS)
    assert received == [
        ("failing_payment", True),
        ("renamed_field", True),
        ("failing_payment", False),
        ("slow_query", True),
    ]
    assert [fault.name for fault in backend.shop.list_active()] == ["slow_query"]
    expect(page.get_by_role("switch", checked=True)).to_have_id("slow_query")
    expect(page.locator("li", has_text="Renamed field").get_by_role("alert")).to_have_text("cart does not answer")


def test_each_open_incident_has_its_latest_message(page, backend):
    now = backend.backend.now_s()

    def send(seconds_ago, incident, kind, title):
        tags = ["env:demo", "source:sightline", f"incident:{incident}", f"kind:{kind}"]
        backend.api("POST", "/api/v1/events", {"title": title, "tags": tags, "date_happened": now - seconds_ago})

    send(9, "a", "opened", "No cause yet")
    send(8, "b", "opened", "Slow catalog")
    send(7, "a", "changed", "Errors in payments")
    send(6, "c", "opened", "Errors in cart")
    send(5, "c", "recovered", "Recovered: cart")
    titles = page.locator(".demo article strong")
    expect(titles).to_have_text(["Errors in payments", "Slow catalog"], timeout=WAIT_MS)


def test_a_switch_says_that_no_request_arrives_or_that_its_page_is_muted(page, backend, tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("DD_HOST", backend.addresses["api"])
    assert run(["slo", "push", str(shop_path("slo/specs/shop")), "--project", "shop"]) == 0
    now = backend.backend.now_s()

    def send_requests(service, seconds):
        tags = ["env:demo", "traffic:customer", f"service:{service}"]
        points = [{"timestamp": second, "value": 20} for second in seconds]
        series = {"metric": "http.server.requests", "type": 1, "tags": tags, "points": points}
        backend.api("POST", "/api/v2/series", {"series": [series]})

    send_requests("payments", [now - 120])
    send_requests("catalog", range(now - 120, now + 120, 10))
    backend.store.flush()
    page.get_by_role("switch", name="Slow payments").click()
    fault = page.locator("li", has_text="Slow payments")
    expect(fault).to_contain_text(re.compile(r"on for \d+ s; no request arrives"), timeout=WAIT_MS)
    expect(page.locator("li", has_text="Slow query")).not_to_contain_text("no request arrives")
    backend.api("POST", "/api/v1/downtime", {"scope": ["*"]})
    expect(fault).to_contain_text("nobody is paged Muted without end", timeout=WAIT_MS)
