"""The pages of journeys, runs and the status page, on a backend of their own."""

import pytest
from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import expect

from tests.console import journeys
from tests.console.backend import running_at_now
from tests.console.desk import DESKTOP, PHONE, WIDE, Desk
from tests.console.journeys import LOG_LINE, MARKUP
from tests.console.test_pages import FIND_CUT_OFF, SCREENSHOTS, _grave

pytestmark = [pytest.mark.browser, pytest.mark.slow]
VIEWS = ((PHONE, "dark"), (DESKTOP, "light"), (WIDE, "dark"))
PAGES = {
    "journeys": ("journeys?env=staging", "tls probe"),
    "journey": ("journeys/checkout", "Checkout fails"),
    "run": ("runs/{failed}", LOG_LINE),
    "status": ("status?tag=public", "Some systems are down"),
}


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    with running_at_now(tmp_path_factory.mktemp("journeys") / "data") as backend:
        yield journeys.build(backend)


@pytest.fixture
def desk(chromium, shop):
    made = Desk(chromium, shop)
    yield made
    made.close()
    assert made.trouble == []


def check_page(page, name, width):
    page.screenshot(path=SCREENSHOTS / f"{name}-{width}.png", full_page=True)
    assert page.evaluate("document.documentElement.scrollWidth") <= width
    assert page.evaluate(FIND_CUT_OFF) == []
    assert _grave(Axe().run(page).response) == []


@pytest.mark.costly
@pytest.mark.parametrize("name", PAGES)
def test_a_page_fits_and_is_accessible_at_each_width_in_both_themes(desk, shop, name):
    place, text = PAGES[name]
    for size, theme in VIEWS:
        desk.visit(place.format(**shop.runs), size, theme)
        desk.page.get_by_text(text).first.wait_for()
        check_page(desk.page, name, size[0])


def test_the_list_has_states_and_figures_with_the_worst_first(desk):
    desk.visit("journeys?env=staging&window=21600")
    rows = desk.page.locator(".journeys > li")
    expect(rows.locator("a.strong")).to_have_text(["checkout", "search", "account", "certificate", "browse"])
    expect(rows.locator(".badge")).to_contain_text(["Failing", "Partly failing", "No answer", "Stopped", "Passing"])
    for text in ("97.87 %", "46 of 47 runs", "2 without an answer", "@slack-web"):
        expect(rows.last).to_contain_text(text)
    expect(rows.last.get_by_role("link", name="Runbook")).to_have_attribute("href", "https://wiki.example.com/shop")
    shapes = desk.page.locator(".timeline-legend i").evaluate_all(
        r"""bars => bars.map(bar => getComputedStyle(bar))
          .map(style => (style.backgroundImage + style.backgroundSize).replace(/rgba?\(.*?\)/g, ''))"""
    )
    assert len(set(shapes)) == len(shapes) == 7, "each kind of bar differs in more than its colour"


def test_from_a_monitor_to_the_journey_and_its_failed_runs(desk, shop):
    page = desk.page
    desk.visit(f"monitors/{shop.monitor}")
    page.get_by_role("link", name="checkout", exact=True).click()
    runs = page.locator(".runs > li")
    expect(runs).to_have_count(25)
    page.get_by_role("button", name="Older runs").click()
    expect(runs).to_have_count(50)
    page.get_by_label("Cause").select_option("failed")
    expect(runs).to_have_count(20)
    page.locator(".location-row", has_text="dublin").locator(".bad").last.click()
    expect(runs).to_have_count(1)
    runs.get_by_role("link").click()
    page.wait_for_url(f"**/runs/{shop.runs['failed']}")


@pytest.mark.parametrize("run", ["failed", "untraced runner"])
def test_from_the_failing_step_to_the_log_line_and_the_span(desk, shop, run):
    page = desk.page
    desk.visit(f"runs/{shop.runs[run]}")
    expect(page.locator(".cause")).to_contain_text("POST /payments")
    expect(page.locator(".cause blockquote")).to_contain_text(LOG_LINE)
    page.get_by_role("link", name="Open the log line").click()
    expect(page.locator(".logs .message")).to_have_count(1)
    expect(page.locator(".logs .message")).to_contain_text(LOG_LINE)
    page.go_back()
    page.locator(".steps .failing").get_by_role("link").click()
    expect(page.locator("[role=row][aria-selected=true]")).to_contain_text("POST /payments")


def test_evidence_is_shown_and_the_command_names_the_download(desk, shop):
    page = desk.page
    desk.visit(f"runs/{shop.runs['failed']}")
    expect(page.get_by_alt_text("The page at the end of try 1")).to_have_js_property("naturalWidth", 1280)
    expect(page.get_by_label("Console log of try 1")).to_contain_text("502 (Bad Gateway)")
    with page.expect_download() as download:
        page.get_by_role("link", name="Download the trace").click()
    expect(page.locator(".command")).to_have_text(f"playwright show-trace {download.value.suggested_filename}")
    assert download.value.path().read_bytes() == b"PK" * 90_000


def test_what_is_missing_or_has_stopped_is_explained(desk, shop):
    for place, text in (
        (f"runs/{shop.runs['no evidence']}", "the disk is full"),
        (f"runs/{shop.runs['untraced runner']}", "evidence/checkout/try-1/trace.zip"),
        ("journeys/certificate", "Its runs have stopped"),
    ):
        desk.visit(place)
        expect(desk.page.get_by_text(text)).to_be_visible()


@pytest.mark.costly
def test_markup_stays_text_and_a_script_url_is_no_link(desk, shop):
    page = desk.page
    desk.visit(f"runs/{shop.runs['hostile']}", PHONE)
    journey = page.locator(".crumb").get_attribute("href")[2:]
    for place in (f"runs/{shop.runs['hostile']}", journey, "journeys", "status"):
        desk.visit(place, PHONE)
        page.get_by_text(MARKUP).first.wait_for()
        assert page.locator("main img[src=x], a[href^=javascript]").count() == 0
        assert page.evaluate("window.owned") is None
        assert page.evaluate("document.documentElement.scrollWidth") <= PHONE[0]
    for name in ("console.log", "screenshot.png"):
        page.goto(f"{shop.backend.api}/api/local/v1/runs/{shop.runs['hostile']}/evidence/try-1/{name}")
        assert page.locator("img[src=x]").count() == 0
    # The browser's own viewers are held by the files' policy, too.
    desk.trouble = [each for each in desk.trouble if "Content Security Policy" not in each and "sandbox" not in each]


@pytest.mark.costly
def test_the_exported_status_page_stands_alone(desk, tmp_path):
    page = desk.page
    desk.visit("status?tag=public")
    page.get_by_label("Title").fill("Shop <status>")
    page.get_by_role("heading", name="Shop <status>").wait_for()
    figures = page.locator(".systems .timeline-axis span").all_inner_texts()
    with page.expect_download() as download:
        page.get_by_role("link", name="Export as HTML").click()
    file = tmp_path / download.value.suggested_filename
    download.value.save_as(file)
    desk.page.goto("about:blank")
    requests = []
    page.on("request", lambda request: requests.append(request.url))
    page.goto(file.as_uri())
    expect(page.locator("h1")).to_have_text("Shop <status>")
    expect(page.locator("h2")).to_have_text(["account", "browse", "checkout", "search"])
    assert page.locator(".axis span").all_inner_texts() == figures
    assert (requests, page.locator("script").count()) == ([file.as_uri()], 0)
    for (width, height), theme in VIEWS:
        page.emulate_media(color_scheme=theme)
        page.set_viewport_size({"width": width, "height": height})
        check_page(page, "status-export", width)
