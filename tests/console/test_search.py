"""Searches, facets and custom time ranges."""

import json
import re

import pytest
from playwright.sync_api import expect

from sightline_local.store.arrow_batches import LogColumns
from tests.console.desk import DEADLINE_MS
from tests.local.kit import add_log, running

pytestmark = [pytest.mark.browser, pytest.mark.slow]
ODD = 'a "b" OR (c*) \\ <i>'
NOON = 1_767_268_800  # 2026-01-01T12:00Z


@pytest.mark.costly
def test_a_search_is_narrowed_by_time_environment_and_facets(chromium, tmp_path):
    logs = LogColumns()
    for at, env, message, note in (
        (NOON, "prod", "paid f(x", ODD),
        (NOON, "prod", "paid f(x", "plain"),
        (NOON, "prod", "sent", "plain"),
        (NOON, "test", "sent", ODD),
        (NOON + 600, "prod", "sent", ODD),
    ):
        add_log(logs, at=at, env=env, message=message, attributes=json.dumps({"my note": note}))
    with running(tmp_path) as backend, chromium.new_context(timezone_id="Europe/Berlin") as context:
        assert backend.store.offer_logs(logs)
        backend.store.flush()
        page = context.new_page()
        page.set_default_timeout(DEADLINE_MS)
        page.goto(f"{backend.addresses['api']}/#/logs")
        lines, search = page.locator(".logs > li"), page.get_by_label("Search")
        expect(lines).to_have_count(5)
        page.get_by_role("button", name="Custom").click()
        page.get_by_label("From (").fill("2026-01-01T13:30")
        expect(page.get_by_role("button", name="Apply")).to_be_disabled()
        page.get_by_label("From (").fill("2026-01-01T13:00")
        page.get_by_label("To (").fill("2026-01-01T13:01")
        page.get_by_role("button", name="Apply").click()
        expect(page).to_have_url(re.compile(f"from={NOON}000&to={NOON + 60}000"))
        page.get_by_label("Environment").select_option("prod")
        expect(lines).to_have_count(3)

        search.fill("paid OR sent")
        search.press("Enter")
        only, exclude = (page.locator(".facet > div", has_text=ODD).get_by_role("button").nth(each) for each in (0, 1))
        for button, count in ((only, 1), (only, 3), (only, 1), (exclude, 2)):
            button.click()
            expect(lines).to_have_count(count)

        search.fill("paid @n:>x")
        expect(page.get_by_role("alert").locator("mark")).to_have_text("@n:>x")
        expect(lines).to_have_count(0)
        search.fill("f(x")
        expect(page.get_by_role("alert")).to_contain_text("exact text")
        only.click()
        expect(lines).to_have_count(1)
