"""Alerts explain themselves, and lead to the log line with the cause."""

import re

import pytest
from playwright.sync_api import expect

from tests.console.clock import NOW
from tests.console.world import REASON
from tests.support.waiting import wait_until

pytestmark = pytest.mark.browser
CAUSE = f"payment failed: {REASON}"


def test_from_a_metric_monitor_to_the_cause_in_one_click(desk, world):
    desk.visit(f"monitors/{world.metric_monitors['Few orders']}")
    expect(desk.page.locator(".reason")).to_have_text(re.compile(r"^[\d,.]+ orders in 2 h, below 100,000$"))
    chart = desk.page.get_by_role("figure", name="Evaluated values")
    chart.get_by_text("alert below 100,000").wait_for()
    chart.get_by_text("warning below 200,000").wait_for()
    desk.page.get_by_role("link", name="Logs of the trace").click()
    desk.page.locator("ol.logs li", has_text=CAUSE).wait_for()


def test_from_a_metric_monitor_through_its_traces_in_two_clicks(desk, world):
    desk.visit(f"monitors/{world.metric_monitors['Few orders']}")
    desk.page.get_by_role("link", name="Failing traces").click()
    desk.page.locator("table.traces tbody a").first.click()
    desk.row(CAUSE).wait_for()


def test_from_the_incident_to_the_cause_in_one_click(desk):
    """The alerts of several services are one incident, folded."""
    desk.visit("")
    incident = desk.page.get_by_role("article", name="Incident: processor.test does not answer")
    incident.get_by_role("link", name="payments: payment-success").wait_for()
    incident.get_by_role("link", name="orders: checkout-availability").wait_for()
    assert incident.locator(".states > li").count() == 0
    incident.get_by_role("link", name="Logs of the trace").click()
    expect(desk.page.locator("ol.logs li", has_text=CAUSE)).to_contain_text(
        "POST /v1/payments 503 ProcessorUnreachable"
    )
    desk.page.go_back()
    incident.locator("summary", has_text="alerts").click()
    incident.get_by_role("link", name="Few orders").wait_for()


def test_monitors_are_grouped_and_no_data_is_not_zero(desk):
    desk.visit("monitors")
    groups = desk.page.locator(".monitor-group")
    expect(groups.filter(has_text="SLO payments: payment-success").locator("li")).to_have_count(2)
    expect(groups.filter(has_text="Few orders").locator("summary")).to_contain_text("orders")
    groups.get_by_text("Without a service").click()
    expect(desk.page.locator(".states > li", has_text="Refunds")).to_contain_text(
        "No data in 5 min, which this monitor counts as 0; alerts above 5"
    )
    desk.page.get_by_label("Search").fill("Slow requests")
    expect(desk.page.locator(".states")).to_have_count(1)
    expect(desk.page.locator(".states > li")).to_contain_text(re.compile(r"\d+ ms on average in 2 h; alerts above 2 s"))


def test_a_log_row_names_the_exception_of_its_traceback(desk, world):
    traceback = 'Traceback (most recent call last):\n  File "app.py", line 3\nValueError: no date\n[SQL: SELECT 1]'
    line = {"service": "blog", "level": "warning", "message": "Exception on /", "exception": traceback}
    world.backend.logs([{**line, "timestamp": NOW - 1}])
    wait_until(lambda: world.backend.ask("/api/local/v1/logs?service=blog")["logs"])
    desk.visit("logs?service=blog")
    expect(desk.page.locator(".log-reason")).to_have_text("ValueError: no date")


def test_an_incident_shows_its_latest_error_beside_the_first(desk):
    def add_latest(route):
        body = route.fetch().json()
        cause = body["incidents"][0]["cause"]
        assert cause["latest"] is None
        cause["latest"] = {**cause, "log": None, "error": "BuildError: no route", "trace_id": "abc"}
        route.fulfill(json=body)

    desk.page.route("**/api/local/v1/incidents", add_latest)
    desk.visit("")
    expect(desk.page.locator(".cause blockquote")).to_contain_text([CAUSE, "BuildError: no route"])
    expect(desk.page.get_by_role("link", name="Logs of the trace").last).to_have_attribute(
        "href", "#/logs?trace_id=abc"
    )
