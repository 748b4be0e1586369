"""A combined page is one alert of its SLO: its parts are shown with it, and never counted."""

import pytest
from playwright.sync_api import expect

from tests.console.backend import running_at_now, sightline
from tests.console.clock import NOW
from tests.console.desk import Desk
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
      ticket_alert: {disable: true}
"""


@pytest.mark.costly
def test_a_combined_page_is_one_alert_with_its_slo_and_parts(chromium, tmp_path):
    (tmp_path / "invoices.yaml").write_text(SPEC)
    with running_at_now(tmp_path / "data") as backend:
        for metric in ("invoices.failed", "invoices.tried"):
            backend.counts(metric, ["service:invoices"], [(NOW - 60, 50)])
        # While the clock stands, a monitor with a long window is evaluated only once.
        wait_until(lambda: backend.ask("/api/v1/query?query=sum:invoices.tried{*}")["series"])
        sightline(backend, "slo", "push", str(tmp_path / "invoices.yaml"), "--project", "billing")
        wait_until(lambda: {row["state"] for row in backend.ask("/api/local/v1/monitors")["monitors"]} == {"ALERT"})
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
        page.get_by_role("link", name=composite["slo_name"], exact=True).click()
        page.get_by_text("1 of 1, for").wait_for()
        page.get_by_role("heading", name="Good and bad events, last 5 min").wait_for()
        expect(page.get_by_role("link", name=composite["name"], exact=True)).to_have_count(2)
        desk.visit("monitors?q=invoicesfail")
        expect(rows).to_have_count(3)
        desk.close()
    assert desk.trouble == []
