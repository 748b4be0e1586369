"""A combined page is one alert of its SLO: its parts are shown with it, and never counted."""

import re
import time

import pytest
from playwright.sync_api import expect

from tests.console.backend import running_at_now, sightline
from tests.console.clock import NOW
from tests.console.desk import PHONE, Desk
from tests.console.world import World
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.browser, pytest.mark.slow]

SPEC = """
version: sightline/v1
service: invoices
slos:
  - name: sent
    objective: 99
    sli:
      events:
        datadog:
          error_query: sum:invoices.failed{service:invoices}.as_count()
          total_query: sum:invoices.tried{service:invoices}.as_count()
    alerting:
      name: InvoicesFail
      combine: true
      impact: Nobody gets an invoice.
      ticket_alert: {disable: true}
"""


@pytest.fixture
def backend(tmp_path):
    (tmp_path / "invoices.yaml").write_text(SPEC)
    with running_at_now(tmp_path / "data") as backend:
        for metric in ("invoices.failed", "invoices.tried"):
            backend.counts(metric, ["service:invoices"], [(NOW - 60, 50)])
        # While the clock stands, a monitor with a long window is evaluated only once.
        wait_until(lambda: backend.ask("/api/v1/query?query=sum:invoices.tried{*}")["series"])
        sightline(backend, "slo", "push", str(tmp_path / "invoices.yaml"), "--project", "billing")
        wait_until(lambda: {row["state"] for row in backend.ask("/api/local/v1/monitors")["monitors"]} == {"ALERT"})
        yield backend


@pytest.mark.costly
def test_a_combined_page_is_one_alert_with_its_slo_and_parts(chromium, backend):
    monitors = backend.ask("/api/local/v1/monitors")["monitors"]
    (composite,) = (row for row in monitors if row["type"] == "composite")
    assert [row["is_part"] for row in monitors if row is not composite] == [True, True]
    (incident,) = backend.ask("/api/local/v1/incidents")["incidents"]
    assert [alert["id"] for alert in incident["alerts"]] == [composite["id"]]
    assert [slo["id"] for slo in incident["slos"]] == [composite["slo_id"]]

    desk = Desk(chromium, World(backend))
    page, rows = desk.page, desk.page.locator("ul.states li")
    desk.visit("")
    page.get_by_role("list", name="1 monitor by state").get_by_role("link", name="ALERT").click()
    page.get_by_role("heading", name="Monitors").wait_for()
    expect(rows).to_have_count(1)
    expect(rows).to_contain_text("Parts that alert: 2 of 2")
    page.get_by_role("link", name=composite["name"]).click()
    expect(rows).to_have_count(2)
    # Every invoice fails, and one in a hundred may.
    expect(page.locator(".part figcaption")).to_contain_text(
        [
            "burn rate over 1h 100burn rate over 5m 100alert above 14.4",
            "burn rate over 6h 100burn rate over 30m 100alert above 6",
        ]
    )
    fast, slow = (row["name"] for row in monitors if row["is_part"])
    expect(page.locator("pre.code")).to_have_text(f"“{fast}” || “{slow}”")
    expect(page.locator(".markdown")).to_contain_text("Nobody gets an invoice.")
    assert "{{" in composite["message"]
    expect(page.locator("main")).not_to_contain_text("{{")
    page.get_by_role("link", name=composite["slo_name"], exact=True).click()
    page.get_by_text("1 of 1, for").wait_for()
    page.get_by_role("heading", name="Good and bad events, last 5 min").wait_for()
    expect(page.get_by_role("link", name=composite["name"], exact=True)).to_have_count(2)
    desk.visit("monitors?q=invoicesfail")
    expect(rows).to_have_count(3)
    desk.close()
    assert desk.trouble == []


@pytest.mark.costly
def test_a_page_is_muted_and_unmuted_and_each_page_says_until_when(chromium, backend):
    part, _, composite = sorted(backend.ask("/api/local/v1/monitors")["monitors"], key=lambda row: not row["is_part"])
    desk = Desk(chromium, World(backend))
    page = desk.page
    desk.visit(f"monitors/{part['id']}")
    expect(page.get_by_role("button", name="Mute for")).to_have_count(0)
    page.get_by_role("link", name=composite["name"], exact=True).click()
    page.get_by_role("button", name="Mute for 6 h").click()
    page.get_by_role("button", name="Unmute").wait_for()
    expect(page.get_by_role("button", name="Mute for")).to_have_count(0)
    (downtime,) = backend.ask("/api/v1/downtime")
    assert (downtime["monitor_id"], downtime["scope"], downtime["end"]) == (composite["id"], ["*"], NOW + 6 * 3600)

    until = re.compile(rf"Muted until .*{time.strftime('%H:%M:%S', time.gmtime(downtime['end']))}")
    counts = {"": 2, "monitors": 1, "slos": 1, f"slos/{composite['slo_id']}": 3, f"monitors/{composite['id']}": 1}
    for place, count in counts.items():
        desk.visit(place, PHONE, "dark")
        expect(page.get_by_text(until)).to_have_count(count)
        assert page.evaluate("document.documentElement.scrollWidth") <= PHONE[0]

    page.get_by_role("button", name="Unmute").click()
    page.get_by_role("button", name="Mute for 1 h").wait_for()
    expect(page.get_by_text("Muted")).to_have_count(0)
    assert [downtime["status"] for downtime in backend.ask("/api/v1/downtime")] == ["canceled"]
    assert desk.trouble == []

    page.route("**/api/v2/downtime", lambda route: route.fulfill(status=503, json={"errors": ["The disk is full"]}))
    page.get_by_role("button", name="Mute for 1 h").click()
    expect(page.locator(".mute").get_by_role("alert")).to_have_text("The disk is full")
    desk.close()
