"""The pages of a small shop, against the numbers that were sent to them."""

import re

import pytest
from axe_playwright_python.sync_playwright import Axe
from playwright.sync_api import expect

from tests.console.backend import running_at_now
from tests.console.clock import NOW
from tests.console.desk import DESKTOP, PHONE, Desk
from tests.console.spans import Trace
from tests.console.test_pages import FIND_CUT_OFF, SCREENSHOTS, _grave
from tests.console.world import World
from tests.support.waiting import wait_until

pytestmark = pytest.mark.browser

LINES = "SELECT id, sku, quantity FROM order_lines WHERE order_id = ?"
STORE = {"kind": "client", "db__system": "postgresql", "db__name": "store", "server__address": "10.0.0.7"}
ENDPOINT = "services/web/GET%20%2Forders"
BIG = 1234567890123456789
BOARD = {
    "title": "Orders",
    "layout_type": "ordered",
    "template_variables": [
        {"name": "env", "prefix": "env", "defaults": ["dev", "prod"], "available_values": ["dev", "prod", "test"]}
    ],
    "widgets": [
        {"definition": {"type": "query_value", "title": title, "requests": [{"q": query, "aggregator": "sum"}]}}
        for title, query in {
            "Tag": "sum:shop.orders{$env,!kind:test}.as_count()",
            "Value": "sum:shop.orders{env:$env.value,shop:main}.as_count()",
        }.items()
    ],
}


def build_order_page(number):
    """Forty requests of 1.0 take 40 ms. Those of 1.1 take 100 ms, and two of them wait 400 ms more for the rates."""
    is_new = number > 40
    late = 400 if number in {50, 60} else 0
    trace = Trace(number, (NOW - 200 + number) * 10**9, vendors=frozenset({"web"}))
    ms = 100 + late if is_new else 40
    request = trace.serve(None, "web", ("GET /orders", 200), 0, ms, version="1.1" if is_new else "1.0")
    trace.add(request, "web", "GET /rates", 5, 15 + late, kind="client", server__address="rates.test")
    template = trace.add(
        request, "web", "orders.html", 20 + late, 74 if is_new else 14, jinja2__template_name="orders.html"
    )
    for row in range(40 if is_new else 0):
        trace.add(template, "web", LINES, 21 + late + 1.75 * row, 1.5, name="postgres.query", **STORE)
    return trace.spans


@pytest.fixture(scope="module")
def shop(tmp_path_factory):
    with running_at_now(tmp_path_factory.mktemp("shop") / "data") as backend:
        backend.spans([span for number in range(1, 81) for span in build_order_page(number)])
        health = [Trace(number, (NOW - 600 + number) * 10**9) for number in range(100, 300)]
        backend.spans([trace.serve(None, "api", ("GET /up", 200), 0, 1, order_id=BIG) for trace in health])
        backend.logs([{"message": "paid", "service": "web", "order_id": BIG}])
        for tags, value in {
            "env:dev kind:web": 235_234,
            "env:prod kind:app": 120,
            "env:test kind:app": 7,
            "env:prod": 20,
        }.items():
            backend.counts("shop.orders", ["shop:main", *tags.split()], [(NOW - 105, value), (NOW - 3505, 600)])
        backend.statsd("_e{6,6}:Deploy|**v2**", "no line")
        wait_until(lambda: len(backend.ask("/api/local/v1/traces?limit=1000")["traces"]) == 280)
        yield World(backend)


@pytest.fixture
def desk(chromium, shop):
    made = Desk(chromium, shop)
    yield made
    made.close()
    assert made.trouble == []


def read_rows(desk, title):
    rows = desk.page.locator(".panel", has=desk.page.get_by_role("heading", name=title)).locator("tbody tr")
    rows.first.wait_for()
    return [[" ".join(cell.split()) for cell in row.locator("> *").all_inner_texts()] for row in rows.all()]


def test_two_clicks_lead_to_the_bottleneck_and_its_numbers_are_those_sent(desk):
    page = desk.page
    desk.visit("")
    page.get_by_role("link", name="web").click()
    assert read_rows(desk, "Got slower") == [["GET /orders", "40 ms", "100 ms", "version 1.1"]]
    assert read_rows(desk, "Endpoints by total time")[0][:4] == ["GET /orders", "100 %", "6.4 s", "80"]
    page.get_by_role("link", name="GET /orders").first.click()
    expect(page.locator(".answer > p").first).to_have_text(
        "50 % of the time is one query on order_lines, 40 times a request, in orders.html; it came with version 1.1."
    )
    assert [row[1:6] for row in read_rows(desk, "Parts")] == [
        ["50 %", "60 ms", "40", "2.4 s", "1.5 ms"],
        ["29.2 %", "35 ms", "1", "1.4 s", "15 ms"],
        ["11.7 %", "14 ms", "1", "560 ms", "14 ms"],
        ["9.2 %", "11 ms", "\N{EN DASH}", "440 ms", "11 ms"],
    ]
    assert read_rows(desk, "Version beside version")[0][1:] == ["0 ms", "60 ms", "+60 ms", "0 → 40"]
    assert read_rows(desk, "The slowest")[0] == ["Call · rates.test GET /rates", "15 ms", "415 ms", "+400 ms", "1"]
    page.get_by_role("link", name="up to 40 times a request").click()
    expect(page.locator("[aria-selected=true]")).to_have_attribute("aria-expanded", "false")
    page.go_back()
    page.get_by_role("link", name="PostgreSQL store").first.click()
    page.get_by_role("heading", name="PostgreSQL store at 10.0.0.7").wait_for()
    assert read_rows(desk, "Statements") == [[f"{LINES} from web", "2.4 s", "1,600", "0 %", "1.5 ms"]]
    page.get_by_role("link", name="Traces", exact=True).click()
    page.get_by_role("heading", name="40 traces").wait_for()


@pytest.mark.parametrize(
    ("name", "place"),
    [
        ("endpoint", ENDPOINT),
        pytest.param("store", "services/10.0.0.7", marks=pytest.mark.costly),
        pytest.param("endpoints", "services/web", marks=pytest.mark.costly),
        pytest.param("folded-trace", "traces/50", marks=pytest.mark.costly),
    ],
)
def test_a_page_fits_and_is_accessible(desk, name, place):
    for size, theme in ((PHONE, "dark"), (DESKTOP, "light")):
        desk.visit(place, size, theme)
        assert desk.page.evaluate("document.documentElement.scrollWidth") <= size[0]
        assert desk.page.evaluate(FIND_CUT_OFF) == []
        desk.page.screenshot(path=SCREENSHOTS / f"{name}-{size[0]}.png", full_page=True)
        assert _grave(Axe().run(desk.page).response) == []


def test_a_trace_folds_its_queries_and_one_key_leads_to_the_longest_span(desk):
    page = desk.page
    desk.visit("traces/50")
    expect(page.locator(".body [role=row]")).to_have_count(4)
    expect(desk.row("order_lines")).to_contain_text(re.compile("40 \N{MULTIPLICATION SIGN}.*60 ms"))
    expect(page.locator(".shares li")).to_have_text(["rates.test 83 %", "PostgreSQL store at 10.0.0.7 12 %", "web 5 %"])
    desk.row("GET /orders").click()
    page.keyboard.press("l")
    assert "GET /rates" in desk.focused()
    page.get_by_label("Find a span").fill("order_lines")
    for position in ("1", "2", "3"):
        page.keyboard.press("Enter")
        expect(page.locator("[aria-selected=true]")).to_have_attribute("aria-posinset", position)


def test_back_returns_to_the_same_row_and_undoes_a_search(desk):
    page = desk.page
    desk.visit("traces?window=900")
    rows = page.locator("table.traces tbody tr")
    page.get_by_role("button", name="Older traces").click()
    rows.nth(150).get_by_role("link").click()
    page.locator(".waterfall").wait_for()
    page.go_back()
    expect(rows).to_have_count(200)
    expect(rows.nth(150)).to_be_in_viewport()
    page.get_by_label("Search").fill("order_lines")
    page.get_by_role("heading", name="40 traces").wait_for()
    page.go_back()
    expect(page.get_by_label("Search")).to_have_value("")
    expect(rows).to_have_count(200)


def test_a_chart_has_the_exact_total_of_its_range_with_the_series_that_lack_the_tag(desk):
    start = (NOW - 3495) * 1000
    desk.visit(f"metrics?query=sum:shop.orders{{*}} by {{kind}}.as_count()&from={start}&to={NOW * 1000}")
    totals = [re.compile(text) for text in (r"N/A.*\(total 20\)", r"app.*\(total 127\)", r"web.*\(total 235,234\)")]
    expect(desk.page.locator("figcaption .key")).to_have_text(totals)
    desk.page.get_by_text("Numbers").click()
    desk.page.get_by_role("cell", name="235,234").wait_for()
    desk.page.get_by_role("link", name="Logs").click()
    assert f"from={start}" in desk.page.url


def test_a_variable_has_several_defaults_and_offers_its_values(desk, shop):
    board = shop.backend.ask("/api/v1/dashboard", BOARD)["id"]
    desk.visit(f"dashboards/{board}?window=300")
    expect(desk.page.locator(".value")).to_have_text([re.compile("^235,374 ")] * 2)
    assert desk.page.locator("datalist option").count() == 3


def test_long_numbers_posted_events_and_rejections_are_shown(desk, shop):
    page = desk.page
    desk.visit("traces/100")
    desk.row("GET /up").click()
    page.get_by_text(str(BIG)).wait_for()
    desk.visit(f"logs?window=300&to={(NOW + 1) * 1000}")
    page.get_by_text("paid", exact=True).first.click()
    page.get_by_text(str(BIG)).first.wait_for()
    posted = shop.backend.ask("/api/v1/events", {"title": "Rollback", "text": "%%% \n**v1** <b>\n %%%"})["event"]
    wait_until(lambda: len(shop.backend.ask("/api/local/v1/events")["events"]) == 2)
    page.goto(shop.backend.api + posted["url"])
    expect(page.locator(".events .markdown")).to_have_text(["v1 <b>"])
    page.get_by_role("link", name="All events").click()
    expect(page.locator(".events .markdown strong")).to_have_text(["v1", "v2"])
    desk.visit("intake")
    page.get_by_text("invalid line, or one series too many: no line").wait_for()


def test_a_custom_range_gives_the_focus_back(desk):
    desk.visit("traces")
    desk.page.get_by_role("button", name="Custom").click()
    desk.page.get_by_role("button", name="Apply").press("Enter")
    assert desk.focused() == "Custom"
