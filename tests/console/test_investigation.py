"""The page with the answer of `sightline investigate`."""

import time
from dataclasses import replace

import pytest
from playwright.sync_api import expect

from sightline_investigation.model import Chart
from sightline_investigation.output.json_fields import to_fields
from tests.console.clock import NOW
from tests.console.desk import DESKTOP, PHONE
from tests.investigation.test_output import build_report

pytestmark = pytest.mark.browser


def show(desk, report, size=PHONE):
    desk.page.route("**/api/local/v1/investigation*", lambda route: route.fulfill(json=to_fields(report)))
    desk.visit("investigation", size)
    return desk.page.locator(".investigation")


def show_card(desk, report, size=PHONE):
    """Give the card of the third party the summary, the trigger and the nearby changes of a report."""
    fields = to_fields(report)
    changed = {name: fields[name] for name in ("summary", "nearby_changes")}
    changed["trigger"] = fields["causes"][0]["trigger"]
    answer = desk.world.backend.ask("/api/local/v1/incidents")
    for incident in answer["incidents"]:
        if incident["cause"]:
            incident["cause"] |= changed
    desk.page.route("**/api/local/v1/incidents*", lambda route: route.fulfill(json=answer))
    desk.visit("", size)
    card = desk.page.get_by_role("article", name="processor.test")
    card.get_by_text("1 nearby change").click()
    return card


@pytest.mark.costly_except("monitors/{0.monitor}")
@pytest.mark.parametrize("start", ["", "monitors/{0.monitor}", "slos/{0.slo}"])
def test_the_cause_is_one_click_from_an_incident_a_monitor_and_an_slo(desk, world, start):
    desk.visit(start.format(world))
    desk.page.get_by_role("link", name="Investigate").first.click()
    desk.page.locator(".investigation").wait_for()
    expect(desk.page.locator(".investigation h2").first).to_have_text("Likely cause: processor.test does not answer")
    expect(desk.page.locator(".node.on-path", has_text="processor.test")).to_be_visible()
    expect(desk.page.locator(".related a")).to_contain_text(["shop.orders.placed", "Shop: SLOs"])
    assert "var-service=payments" in desk.page.get_by_role("link", name="Shop: SLOs").get_attribute("href")
    desk.page.get_by_role("link", name="Open the trace").first.click()
    desk.row("POST /charges").wait_for()


@pytest.mark.costly
@pytest.mark.parametrize("open_view", [show, show_card])
def test_the_summary_leads_with_the_link_of_the_trigger_and_nearby_changes_are_apart(desk, open_view):
    view = open_view(desk, build_report("db", "https://git.test/shop"))
    summary = view.locator(".cause dl").first
    expect(summary.locator("dt")).to_have_text(["Impact", "Cause", "Action"])
    expect(summary.locator("dd")).to_contain_text(["126 → 6 a minute", "Version db of db was released", "Drain db."])
    expect(summary.get_by_role("link", name="Open the commit")).to_have_attribute("href", "https://git.test/shop")
    expect(summary).not_to_contain_text("flag")
    nearby = view.locator("li", has_text="The flag db of db was changed")
    expect(nearby.get_by_role("link", name="Open the change")).to_have_attribute("href", "https://git.test/shop")


@pytest.mark.parametrize("open_view", [show, show_card])
def test_telemetry_stays_text_and_fits_a_phone(desk, open_view):
    text = "<img src=x>" + "w" * 200
    view = open_view(desk, build_report(text))
    expect(view.locator(".summary")).to_contain_text(f"Drain {text}.")
    if open_view is show:
        expect(view.locator(".cause .figures")).to_have_text(f"{text}10 ms → 1.3 s")
    assert desk.page.locator("main img").count() == 0
    assert desk.page.evaluate("document.documentElement.scrollWidth") <= PHONE[0]


@pytest.mark.parametrize(("verdict", "words"), [("unchanged", "Nothing to explain"), ("unknown", "No answer")])
def test_without_a_cause_the_verdict_comes_with_what_was_missing(desk, verdict, words):
    show(desk, replace(build_report("logs"), verdict=verdict, causes=()))
    expect(desk.page.locator(".investigation .panel")).to_contain_text(
        [words, "Missing", "Nearby changes", "Other measures"]
    )


def test_a_place_has_its_share_and_action_and_no_link_to_a_service(desk):
    report = build_report("eu-west-1c")
    show(desk, replace(report, causes=(replace(report.causes[0], kind="zone", confidence="possible"),)))
    expect(desk.page.locator(".investigation h2").first).to_have_text("Possible cause: Errors in eu-west-1c")
    expect(desk.page.locator(".advice dd")).to_contain_text(["Drain eu-west-1c.", "86 % of the additional failures"])
    expect(desk.page.locator(".investigation .panel", has_text="Symptoms")).to_contain_text("14 % unexplained")
    expect(desk.page.get_by_role("link", name="Open the service")).to_have_count(0)


def test_the_card_of_a_third_party_has_its_share_and_no_link_to_a_service(desk):
    desk.visit("")
    card = desk.page.get_by_role("article", name="processor.test")
    expect(card.locator(".advice:not(.summary)")).to_contain_text("of the additional failures")
    expect(card.locator("a[href*='services/processor.test']")).to_have_count(0)
    expect(card.locator(".related a")).to_contain_text(["shop.orders.placed", "Shop: SLOs"])
    expect(card.locator("a[href*='var-service=processor']")).to_have_count(0)


@pytest.mark.parametrize(
    ("place", "analysis", "text"),
    [("", "incidents", "Looking for the cause…"), ("monitors/{0.monitor}", "monitors/{0.monitor}", "is above 14.4")],
)
def test_a_page_shows_its_alerts_while_the_analysis_runs(desk, world, place, analysis, text):
    desk.page.route(f"**/api/local/v1/{analysis.format(world)}", lambda _route: None)
    desk.page.goto(f"{world.backend.console}#/{place.format(world)}")
    desk.page.get_by_text(text).first.wait_for()
    expect(desk.page.locator("main")).to_contain_text("payments")
    expect(desk.page.locator(".cause")).to_have_count(0)
    desk.page.unroute_all()  # which lets the held requests go on
    expect(desk.page.locator(".cause").first).to_contain_text("processor.test does not answer")
    expect(desk.page.locator(".pending")).to_have_count(0)


def test_a_paging_slo_leads_with_that(desk, world):
    desk.visit(f"slos/{world.slo}")
    expect(desk.page.locator(".headline .badge").first).to_contain_text("Paging")
    expect(desk.page.locator(".headline")).not_to_contain_text("Met")


@pytest.mark.parametrize("size", [PHONE, DESKTOP])
def test_charts_do_not_clip_their_labels(desk, size):
    """The last tick is at the right edge and has seconds, and the units have wide letters."""
    report = build_report("db", "")
    charts = tuple(
        Chart(unit, unit, 1_800_000_000_000, 5000, (0, *[top] * 12))
        for unit, top in (("ms", 900), ("ratio", 0.0009), ("per_request", 9000), ("bytes", 900 * 2**20))
    )
    show(desk, replace(report, causes=(replace(report.causes[0], charts=charts),)), size)
    expect(desk.page.locator(".cause canvas")).to_have_count(4)
    assert desk.list_clipped_labels() == []


@pytest.mark.parametrize(
    ("kind", "error", "label"),
    [("error", "refused", "first error at"), ("error", "", "400 ms at"), ("slow", "", "400 ms at")],
)
def test_a_card_speaks_of_an_error_only_if_there_is_one_and_says_when_it_ended(desk, world, kind, error, label):
    answer = world.backend.ask("/api/local/v1/incidents")
    (cause,) = (
        row["cause"] for row in answer["incidents"] if "processor.test" in (row["cause"] or {}).get("title", "")
    )
    cause |= {"kind": kind, "error": error, "duration_ms": 400, "latest": None, "ended_at": (NOW - 60) * 1000}
    desk.page.route("**/api/local/v1/incidents*", lambda route: route.fulfill(json=answer))
    desk.visit("")
    card = desk.page.get_by_role("article", name="processor.test")
    expect(card).to_contain_text(label)
    expect(card.get_by_text("error at")).to_have_count(1 if error else 0)
    expect(card).to_contain_text(time.strftime("Ended%H:%M:%S", time.gmtime(NOW - 60)))
