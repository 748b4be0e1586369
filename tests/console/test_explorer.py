"""The metrics explorer, by mouse and by keyboard."""

import pytest
from playwright.sync_api import expect

from tests.console.clock import NOW
from tests.support.waiting import wait_until

pytestmark = pytest.mark.browser


def test_a_query_is_built_by_clicks(desk):
    page = desk.page
    desk.visit("metrics")
    page.get_by_role("link", name="shop.orders.revenue").click()
    page.get_by_role("button", name="Group by env").click()
    page.get_by_role("button", name="Filter by traffic:customer").click()
    expect(page.get_by_role("combobox")).to_have_value("sum:shop.orders.revenue{traffic:customer} by {env}.as_count()")
    expect(page.locator("figcaption")).to_contain_text("demo €")


def test_names_tags_and_values_are_completed(desk):
    page = desk.page
    desk.visit("metrics")
    field = page.get_by_role("combobox")

    def complete(typed, option):
        page.keyboard.type(typed)
        expect(page.get_by_role("option").first).to_contain_text(option)
        page.keyboard.press("Tab")

    field.focus()
    complete("sum:orders.pl", "shop.orders.placed")
    page.keyboard.press("ArrowLeft")
    complete("outc", "outcome")
    complete("rej", "rejected")
    page.keyboard.press("End")
    complete(".as_c", "as_count")
    expect(field).to_have_value("sum:shop.orders.placed{outcome:rejected}.as_count()")
    page.keyboard.press("Enter")
    expect(page.locator("figcaption")).to_contain_text("order")


def test_mistakes_are_named(desk):
    desk.visit("metrics?query=sum:shop.oders{*}")
    desk.page.get_by_text("No metric named shop.oders").wait_for()
    desk.page.get_by_role("combobox").fill("sum:shop.orders.placed{env:demo")
    desk.page.keyboard.press("Enter")
    expect(desk.page.get_by_role("alert")).to_contain_text("}")
    desk.trouble = [line for line in desk.trouble if "400" not in line]


@pytest.mark.parametrize(
    ("query", "notice"),
    [
        ("sum:shop.orders.placed{*} by {env, outcom}", "shop.orders.placed has no tag outcom."),
        ("p95:shop.orders.placed{*}", "Percentiles require a distribution; shop.orders.placed is a count."),
    ],
)
def test_a_query_that_cannot_have_data_says_why(desk, query, notice):
    desk.visit(f"metrics?query={query}")
    desk.page.get_by_text(notice).wait_for()


def test_the_rate_of_a_sparse_counter_is_explained(desk, world):
    series = {"metric": "blog.posts", "type": "rate", "interval": 10, "points": [[NOW - 120, 0.5]]}
    world.backend.ask("/api/v1/series", {"series": [series]})
    wait_until(lambda: "blog.posts" in world.backend.ask("/api/v1/metrics?from=0")["metrics"])
    desk.visit("metrics?query=sum:blog.posts{*}")
    desk.page.get_by_text("This rate leaves out intervals without data.").wait_for()


def test_a_name_alone_runs_its_usual_query(desk):
    desk.visit("metrics")
    desk.page.get_by_role("combobox").fill("shop.orders.placed")
    desk.page.keyboard.press("Enter")
    expect(desk.page.get_by_role("combobox")).to_have_value("sum:shop.orders.placed{*}.as_count()")
