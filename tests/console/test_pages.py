"""Every page, in both themes and on a phone: it renders, it fits, it is accessible, and it says what is true."""

import itertools
import re
from typing import TYPE_CHECKING, Any

import pytest
from axe_playwright_python.sync_playwright import Axe

from tests.console.backend import ROOT
from tests.console.desk import DESKTOP, PHONE, WIDE, Desk
from tests.console.hostile import HOSTILE
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from tests.console.world import World

pytestmark = pytest.mark.browser
NONE = "\N{EN DASH}"
SCREENSHOTS = ROOT / ".run" / "screenshots"
FIND_CUT_OFF = """() => [...document.querySelectorAll('body *')].filter(element => {
  const style = getComputedStyle(element);
  return element.clientWidth > 1 && element.scrollWidth > element.clientWidth + 1 && element.innerText
    && style.overflowX !== 'visible' && style.textOverflow !== 'ellipsis'
    && !element.previousElementSibling?.matches('.scroll-hint');
}).map(element => element.outerHTML.slice(0, 120))"""
PAGES = {
    "overview": ("", "storefront"),
    "service": ("services/payments", "POST /v1/payments"),
    "investigation": ("investigation", "Likely cause: processor.test does not answer"),
    "SLOs": ("slos", "payments: payment-success"),
    "SLO": ("slos/{slo}", "Both windows are above a burn rate of 14.4: alert."),
    "SLO without data": ("slos/{silent}", "No events in the last 30d."),
    "monitors": ("monitors", "PaymentFailures"),
    "monitor": ("monitors/{monitor}", "is above 14.4"),
    "composite monitor": ("monitors/{composite}", "burn rate over 6h"),
    "metric monitor": ("monitors/{orders}", "alert below 100,000"),
    "no journeys": ("journeys", "sightline journeys serve"),
    "metrics": ("metrics?query=sum:http.server.requests{{*}} by {{service}}.as_count()", "Numbers"),
    "traces": ("traces?error=true", "POST /checkout"),
    "trace": ("traces/{failing}", "POST /charges"),
    "logs": ("logs?level=error", "checkout answered 502"),
    "map": ("map", "Calls"),
    "events": ("events", "[Triggered] PaymentFailures"),
    "dashboards": ("dashboards", "Every widget once"),
    "dashboard": ("dashboards/{board}", "Failed payments by reason"),
    "odd dashboard": ("dashboards/{odd}", "Unsupported widget type: iframe"),
    "intake": ("intake", "dogstatsd.udp"),
    "stopped demo": ("demo", "The demo is not running"),
    "nowhere": ("nowhere", "Page not found"),
}


def _place(world: World, name: str) -> str:
    slos = world.backend.ask("/api/local/v1/slos")["slos"]
    boards = world.backend.ask("/api/v1/dashboard")["dashboards"]
    return PAGES[name][0].format(
        slo=world.slo,
        silent=next(row["id"] for row in slos if row["state"] == "no_data"),
        monitor=world.monitor,
        composite=world.backend.ask(f"/api/local/v1/monitors/{world.monitor}?cause=false")["part_of"]["id"],
        orders=world.metric_monitors["Few orders"],
        failing=world.failing[0],
        board=next(row["id"] for row in boards if row["title"].startswith("Shop")),
        odd=next(row["id"] for row in boards if row["title"].startswith("Every")),
    )


def _open(desk, name, size, theme):
    """Open a page: its text is there, and nothing is wider than the screen or cut off without a hint."""
    desk.visit(_place(desk.world, name), size, theme)
    desk.page.get_by_text(PAGES[name][1]).first.wait_for(state="attached")
    assert desk.page.evaluate("document.documentElement.dataset.theme") == theme
    assert desk.page.evaluate("document.documentElement.scrollWidth") <= size[0]
    assert desk.page.evaluate("document.querySelectorAll('h1').length") == 1
    wait_until(lambda: desk.page.title().endswith("Sightline"))
    assert desk.page.evaluate(FIND_CUT_OFF) == []
    assert desk.list_clipped_labels() == []


@pytest.mark.parametrize("name", PAGES)
def test_a_page_renders_and_fits(desk, name):
    _open(desk, name, DESKTOP, "light")


@pytest.mark.long
@pytest.mark.parametrize("name", PAGES)
def test_a_page_is_accessible_at_each_width_in_both_themes(desk, name):
    """Also writes screenshots of the whole page to `.run/screenshots`."""
    for size, theme in ((PHONE, "dark"), (DESKTOP, "light"), (WIDE, "dark")):
        _open(desk, name, size, theme)
        # Widgets are only loaded when they are in sight.
        desk.page.set_viewport_size({"width": size[0], "height": 8000})
        desk.page.locator("[aria-busy=true]").first.wait_for(state="detached")
        desk.page.set_viewport_size({"width": size[0], "height": size[1]})
        desk.page.screenshot(path=SCREENSHOTS / f"{name.replace(' ', '-').lower()}-{size[0]}.png", full_page=True)
        assert _grave(Axe().run(desk.page).response) == []


def test_an_amount_stays_on_one_line_on_a_phone(desk):
    desk.visit(_place(desk.world, "dashboard"), PHONE)
    widget = desk.page.locator(".widget.query_value", has_text="Order revenue")
    widget.scroll_into_view_if_needed()
    amount = widget.locator(".value", has_text="€")
    assert amount.bounding_box()["height"] < 40


def _grave(found: dict[str, Any]) -> list[str]:
    return [
        f"{violation['impact']}: {violation['id']}: {node['target']}: {node['failureSummary']}"
        for violation in found["violations"]
        if violation["impact"] in {"serious", "critical"}
        for node in violation["nodes"]
    ]


def test_every_page_shows_the_intake_counters(desk: Desk, world: World) -> None:
    """The footer's numbers are the counters' sums, and lead to the protocols."""
    desk.visit("slos")
    footer = desk.page.locator("footer")
    footer.get_by_text("0 dropped").wait_for()
    assert footer.get_by_text("1 rejected").is_visible()
    rows = world.backend.ask("/api/local/v1/counters")["protocols"].values()
    assert footer.locator("[title]").first.get_attribute("title") == f"{sum(row['received'] for row in rows):,}"
    footer.get_by_role("link").click()
    desk.page.get_by_role("row", name="dogstatsd.udp 2 1 0 1").wait_for()


def test_the_arithmetic_on_the_page_is_the_evaluators(desk: Desk, world: World) -> None:
    """The numbers of both windows, of the division and of the budget are those that the API gives."""
    desk.visit(f"slos/{world.slo}")
    article = desk.page.locator("article.burn", has_text="page, 1h/5m")
    shown = article.locator("tr", has_text="1h").inner_text().split()
    numbers = [float(re.sub(r"[^\d.]", "", text)) for text in shown if text[0].isdigit() and text != "1h"]
    bad, total, failing, budget, rate, threshold = numbers
    assert failing == pytest.approx(100 * bad / total, abs=0.01)
    assert rate == pytest.approx(failing / budget, rel=0.01)
    assert rate > threshold == 14.4
    status = next(
        s for s in world.backend.ask(f"/api/local/v1/slos/{world.slo}")["statuses"] if s["timeframe"] == "30d"
    )
    total_shown = desk.page.locator(".term", has_text="all events in").locator("b").inner_text()
    assert float(total_shown.replace(",", "")) == pytest.approx(status["total"], rel=0.001)


def test_missing_data_is_not_shown_as_zero(desk: Desk, world: World) -> None:
    """Four minutes without measurement are dashes in the numbers behind the chart, never zeroes."""
    desk.visit(f"slos/{world.slo}")
    points = world.backend.ask(f"/api/local/v1/slos/{world.slo}")["series"]["points"]
    steps = [later[0] - earlier[0] for earlier, later in itertools.pairwise(points)]
    assert max(steps) >= 210, "the world has a gap"
    chart = desk.page.get_by_role("figure", name="Good and bad events")
    chart.locator("summary").click()
    chart.locator("tbody").wait_for()
    values = chart.locator("tbody tr td:nth-child(3)").all_inner_texts()
    assert "0" not in values
    assert values.count(NONE) >= 7, "four minutes of half a minute each, less the edges"


@pytest.mark.costly
def test_a_failed_refresh_marks_the_page_as_stale(desk: Desk) -> None:
    """The next successful one clears the mark."""
    desk.visit("")
    desk.page.get_by_role("link", name="storefront").first.wait_for()
    desk.page.route("**/api/local/v1/overview*", lambda route: route.abort())
    desk.page.clock.run_for(6_000)
    alert = desk.page.get_by_role("alert")
    alert.get_by_text("This data is out of date.").wait_for()
    assert desk.page.get_by_role("link", name="storefront").first.is_visible()
    desk.page.unroute_all()
    desk.page.clock.run_for(11_000)
    alert.wait_for(state="detached")
    desk.trouble = [each for each in desk.trouble if "ERR_FAILED" not in each]


def test_a_missing_trace_is_an_error_but_an_empty_search_is_not(desk: Desk) -> None:
    desk.visit("traces/abc123")
    desk.page.get_by_role("alert").get_by_text("Trace not found: abc123").wait_for()
    assert any("404" in each for each in desk.trouble)
    desk.trouble.clear()
    desk.visit("traces?q=nobody-ever-sent-this")
    assert desk.page.get_by_text("No trace matches the filter").is_visible()


@pytest.mark.parametrize(
    "place", ["traces/{id}", "logs?trace_id={id}", "traces?window=86400&q=onerror", "map?window=86400"]
)
def test_markup_in_telemetry_is_text(desk: Desk, place: str) -> None:
    """Names, messages and attributes that are HTML are shown as they are stored and never run."""
    desk.visit(place.format(id=f"{HOSTILE:032x}"))
    # In names of services, Datadog stores other characters than letters and digits as `_`.
    desk.page.get_by_text(re.compile("img.src.x.onerr")).filter(visible=True).first.wait_for()
    assert desk.page.evaluate("window.owned") is None
    assert desk.page.locator("main img, main script").count() == 0
    assert desk.page.evaluate("document.documentElement.scrollWidth") <= DESKTOP[0]


LONG_WORD = "x" * 300
WRITTEN = ("name", "title", "text", "message", "description", "monitor_name", "slo_name", "tags")


def _lengthen(value, key=""):
    """Return an answer in which each text that users write is one long word."""
    if isinstance(value, dict):
        return {name: _lengthen(each, name) for name, each in value.items()}
    if isinstance(value, list):
        return [_lengthen(each, key) for each in value]
    return LONG_WORD if isinstance(value, str) and key in WRITTEN else value


@pytest.mark.costly
@pytest.mark.parametrize("size", [DESKTOP, PHONE], ids=["desk", "phone"])
@pytest.mark.parametrize(
    "name", ["overview", "metrics", "SLO", "monitor", "events", "SLOs", "monitors", "dashboards", "dashboard", "logs"]
)
def test_long_words_are_broken(desk, world, name, size):
    """A name of one long word makes no page wider than the screen."""

    def answer(route):
        response = route.fetch()
        route.fulfill(response=response, json=_lengthen(response.json()))

    place = _place(world, name)
    desk.page.route("**/api/**", answer)
    desk.visit(place, size)
    desk.page.get_by_text(LONG_WORD).first.wait_for(state="attached")
    assert desk.page.evaluate("document.documentElement.scrollWidth") <= size[0]


def test_an_slo_with_two_minutes_of_data_shows_no_budget(desk: Desk, world: World) -> None:
    page = world.backend.ask(f"/api/local/v1/slos/{world.slo}")
    for part in (page["row"], *page["statuses"]):
        part |= {"partial_data_s": 120, "budget_remaining": -6895.9}
    desk.page.route("**/v1/slos", lambda route: route.fulfill(json={"slos": [page["row"]]}))
    desk.page.route("**/v1/slos/*", lambda route: route.fulfill(json=page))
    for place in ("slos", f"slos/{world.slo}"):
        desk.visit(place)
        text = desk.page.locator("main").inner_text()
        assert "only 2 min of data" in text
        assert "6,895" not in text
