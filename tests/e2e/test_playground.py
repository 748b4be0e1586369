"""A visitor breaks the real shop in a real browser."""

import re

import pytest
from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import expect

from sightline_demo import traffic, watcher
from sightline_demo.json_client import Api
from sightline_demo.playground.faults import FAULTS
from sightline_demo.steps import s2_push
from tests.console.desk import DESKTOP, PHONE
from tests.e2e.shop import shop
from tests.support.visitor import WAIT_MS, Visitor
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.e2e, pytest.mark.browser]
BASELINE_SLICES = 3  # the first and the last are incomplete


@pytest.fixture(scope="module")
def context(tmp_path_factory):
    with shop(tmp_path_factory.mktemp("playground"), "ddtrace", rate=3.0, playground=True) as running:
        context = running.context
        context.deadline = context.clock() + 7200
        traffic.start(context)
        s2_push.push(context)
        watcher.start(context)

        def has_baseline():
            return sum(count > 0 for _, count in context.query_backend("/demo")["kpi"]["points"]) >= BASELINE_SLICES

        wait_until(has_baseline, deadline_s=120)
        yield context


@pytest.fixture
def visitor(chromium, context):
    with Visitor(chromium, context.ports.url("api") + "/", context.admin_token) as visitor:
        yield visitor


def check_layout(page):
    for width, height in (PHONE, DESKTOP):
        page.set_viewport_size({"width": width, "height": height})
        assert [violation["id"] for violation in Axe().run(page).response["violations"]] == []
        assert page.evaluate("document.documentElement.scrollWidth") <= width


@pytest.mark.costly
@pytest.mark.timeout(600)
def test_failing_payments_lead_from_the_page_to_the_cause_and_the_orders_lost(visitor):
    outcome = visitor.follow("failing_payment", during=lambda: check_layout(visitor.page))
    assert "Errors in payments, after a change of the flag failing_payment" in outcome.message
    assert "payments" in outcome.cause
    assert re.fullmatch(r"About \d+ fewer accepted orders than usual", outcome.loss)
    assert re.match(r"No fault is on\. The last page ends in about \d+ min", outcome.recovery)


@pytest.mark.long
@pytest.mark.timeout(900)
@pytest.mark.parametrize("fault", FAULTS, ids=lambda fault: fault.name)
def test_after_starting_again_each_switch_tells_its_story(visitor, fault):
    visitor.start_again()
    outcome = visitor.follow(fault.name)
    print(outcome)  # noqa: T201 - the expected and the measured wait
    assert fault.service in outcome.cause
    assert fault.name in outcome.message
    assert "The last page ends in" in outcome.recovery


@pytest.mark.long
@pytest.mark.timeout(900)
def test_a_bad_release_is_stopped_before_any_page(visitor, context):
    visitor.start_again()
    switch = visitor.page.get_by_role("switch", name="Bad release")
    switch.click()
    verdict = visitor.panel("The verdict")
    expect(verdict).to_contain_text("was stopped", timeout=WAIT_MS)
    expect(switch).not_to_be_checked(timeout=60_000)
    story = context.query_backend("/demo")
    assert (story["release"]["error"], story["pages"]) == ("", [])
    assert story["release"]["result"]["verdict"] == "worse"
    assert not Api(context.ports.url("catalog_canary")).responds("/healthz")
    check_layout(visitor.page)
    visitor.open(verdict.get_by_role("link", name="Open an example trace"))
