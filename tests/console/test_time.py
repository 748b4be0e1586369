"""Older data: pages of traces, incomplete intervals, and a console that is opened long after a run."""

import pytest
from playwright.sync_api import expect

from tests.console.backend import running_at_now
from tests.console.clock import NOW
from tests.console.desk import Desk
from tests.console.hostile import CHAIN
from tests.console.spans import Trace
from tests.console.world import World
from tests.support.waiting import wait_until

pytestmark = pytest.mark.browser


@pytest.mark.costly
def test_traces_are_paged_sorted_and_found_outside_the_range(desk):
    page = desk.page
    desk.visit("traces?window=7200")
    rows = page.locator("table.traces tbody tr")
    for count in (200, 260):
        page.get_by_role("button", name="Older traces").click()
        expect(rows).to_have_count(count)
    assert page.get_by_role("button", name="Older traces").count() == 0
    page.get_by_role("button", name="Duration").click()
    page.get_by_role("heading", name="The longest 100 traces").wait_for()
    expect(rows.first).to_contain_text("error 502")
    page.get_by_label("Search").fill(f"{CHAIN:032x}")
    expect(rows.first).to_contain_text("GET /deep")


def test_an_incomplete_minute_is_not_drawn(desk):
    """The range ends ten seconds into a minute, which has a sixth of the payments: the chart ends before it."""
    end = NOW - NOW % 60 - 110
    desk.visit(f"metrics?query=sum:shop.payments.attempted{{*}}.as_count()&from={end - 3600}000&to={end}000")
    last_drawn = desk.page.locator("figcaption b").inner_text()
    desk.page.get_by_text("Numbers").click()
    rows = desk.page.locator(".numbers tbody tr")
    expect(rows.first).to_contain_text("(incomplete)")
    assert int(rows.first.inner_text().split()[-2]) <= 13
    assert int(last_drawn.split()[0]) >= 54


@pytest.mark.costly
@pytest.mark.slow
def test_old_data_opens_at_its_last_hour(chromium, tmp_path):
    ended = NOW - 5 * 86400 - 60
    with running_at_now(tmp_path / "data") as backend:
        for number, age_s in enumerate((0, 3000, 4000), 1):
            trace = Trace(number, (ended - age_s) * 10**9)
            trace.serve(None, "invoices", ("GET /invoices", 200), 0, 5)
            backend.spans(trace.spans)
        wait_until(lambda: len(backend.ask("/api/local/v1/traces")["traces"]) == 3)
        desk = Desk(chromium, World(backend))
        desk.visit("")
        desk.page.get_by_text("5 d ago").wait_for()
        desk.page.get_by_role("link", name="invoices").click()
        desk.page.get_by_role("link", name="GET /invoices").click()
        desk.page.get_by_role("link", name="Traces", exact=True).click()
        desk.page.get_by_role("heading", name="2 traces").wait_for()
        desk.page.get_by_role("button", name="Earlier").click()
        desk.page.get_by_role("heading", name="1 trace").wait_for()
        desk.page.get_by_role("button", name="Later").click()
        desk.page.get_by_role("button", name="Go to now").click()
        desk.page.get_by_text("No trace matches the filter").wait_for()
        desk.close()
    assert desk.trouble == []


def send_request(backend, number, at):
    trace = Trace(number, int(at) * 10**9)
    trace.serve(None, "invoices", ("GET /invoices", 200), 0, 5)
    backend.spans(trace.spans)
    wait_until(lambda: len(backend.ask("/api/local/v1/traces")["traces"]) == number)


@pytest.mark.costly
@pytest.mark.slow
def test_the_default_range_fits_the_data_when_a_page_is_entered(chromium, tmp_path):
    with running_at_now(tmp_path / "data") as backend:
        send_request(backend, 1, NOW - 60)
        desk = Desk(chromium, World(backend))
        page = desk.page
        chosen = page.get_by_role("group", name="Time window").locator("[aria-pressed=true]")
        desk.visit("traces?window=21600")
        expect(chosen).to_have_text("6 h")
        desk.visit("traces")
        expect(chosen).to_have_text("5 min")

        send_request(backend, 2, NOW - 400)
        with page.expect_response("**/contents") as answer:
            page.evaluate("document.dispatchEvent(new Event('visibilitychange'))")
        answer.value.finished()
        page.get_by_label("Search").fill("invoices")
        page.wait_for_url("**/*invoices*")
        expect(chosen).to_have_text("5 min")
        page.get_by_role("navigation").get_by_role("link", name="Logs").click()
        expect(chosen).to_have_text("15 min")

        backend.counts("invoices.sent", [], [(NOW - 3 * 86400, 1)])
        wait_until(lambda: backend.ask("/api/local/v1/contents")["first"] < (NOW - 86400) * 1000)
        for place, usual in {"traces": "1 h", "": "15 min"}.items():
            desk.visit(place)
            expect(chosen).to_have_text(usual)
        desk.close()
    assert desk.trouble == []
