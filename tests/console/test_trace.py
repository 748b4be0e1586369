"""Trace waterfall by keyboard and by mouse, on good traces and on bad ones."""

from typing import TYPE_CHECKING

import pytest

from tests.console.hostile import CHAIN, DEEP, HOSTILE, HUGE, SPANS
from tests.console.world import REASON, World
from tests.support.waiting import wait_until

if TYPE_CHECKING:
    from tests.console.desk import Desk

pytestmark = pytest.mark.browser


def _open(desk: Desk, trace: str) -> None:
    desk.visit(f"traces/{trace}")
    desk.page.locator(".body [role=row]").first.wait_for()


def _press(desk: Desk, *keys: str) -> None:
    for key in keys:
        desk.page.keyboard.press(key)


def test_the_treegrid_is_walked_by_keyboard(desk: Desk, world: World) -> None:
    """Tab enters one row; arrows move, open and close; Left goes to the parent; Home and End go to the ends."""
    _open(desk, world.failing[0])
    assert desk.page.locator("[role=treegrid] [tabindex='0']").count() == 1
    desk.page.get_by_label("Find a span").focus()
    _press(desk, "Tab")
    assert "storefront POST /checkout" in desk.focused()
    assert (desk.attribute("aria-level"), desk.attribute("aria-expanded")) == ("1", "true")
    _press(desk, "ArrowDown", "ArrowDown")
    assert "cart GET /v1/carts/{cart_id}" in desk.focused()
    assert (desk.attribute("aria-level"), desk.attribute("aria-posinset"), desk.attribute("aria-setsize")) == (
        "2",
        "2",
        "4",
    )
    _press(desk, "ArrowLeft")
    assert desk.attribute("aria-expanded") == "false"
    _press(desk, "ArrowDown")
    assert "orders POST /v1/orders" in desk.focused()
    _press(desk, "ArrowUp", "ArrowRight", "ArrowRight")
    assert "cart HGETALL" in desk.focused()
    _press(desk, "ArrowLeft", "ArrowLeft", "ArrowLeft")
    assert "storefront POST /checkout" in desk.focused()
    assert desk.attribute("aria-selected") == "true"
    _press(desk, "End")
    assert "checkout answered 502" in desk.focused()
    _press(desk, "Home")
    assert "storefront POST /checkout" in desk.focused()


def test_a_collapsed_parent_counts_the_errors_it_hides(desk: Desk, world: World) -> None:
    """Payments failed and so did its three calls: closing orders hides four failed spans, and says so."""
    _open(desk, world.failing[0])
    row = desk.row("POST /v1/orders")
    row.click()
    _press(desk, "ArrowLeft")
    row.get_by_text("4 errors in").wait_for()
    assert row.get_by_text("5 spans hidden").is_visible()


def test_next_error_opens_what_hides_it(desk: Desk, world: World) -> None:
    """From a collapsed tree, `n` goes through the failed spans, the deepest first, and around; `p` goes back."""
    _open(desk, world.failing[0])
    desk.page.get_by_role("button", name="Collapse all").click()
    assert desk.page.locator(".body [role=row]").count() == 1
    wanted = [*["POST /charges"] * 3, "POST /v1/payments", "POST /v1/orders", "POST /checkout", "POST /charges"]
    for resource in wanted:
        _press(desk, "n")
        assert resource in desk.focused()
    _press(desk, "p")
    assert "POST /checkout" in desk.focused()
    desk.page.get_by_role("button", name="Previous error").click()
    assert "POST /v1/orders" in desk.focused()


def test_log_lines_stand_under_their_spans(desk: Desk, world: World) -> None:
    """Each service's lines follow its span, one level below it, by time; they can be hidden."""
    _open(desk, world.failing[0])
    rows = desk.page.locator(".body [role=row]")
    texts = [text.replace("\n", " ") for text in rows.all_inner_texts()]
    payment = next(at for at, text in enumerate(texts) if "POST /v1/payments" in text)
    kinds = ["POST /charges", "attempt 1", "POST /charges", "attempt 2", "POST /charges", "attempt 3", "payment failed"]
    assert all(kind in text for kind, text in zip(kinds, texts[payment + 1 :], strict=False))
    levels = rows.evaluate_all("rows => rows.map(row => row.getAttribute('aria-level'))")
    assert set(levels[payment + 1 : payment + 8]) == {str(int(levels[payment]) + 1)}
    desk.page.get_by_role("checkbox", name="Log lines").uncheck()
    assert desk.page.locator(".body .log").count() == 0


def test_a_spans_attributes_are_shown_and_its_address_can_be_shared(desk: Desk, world: World) -> None:
    """A click shows why the span failed; the address with the span in it shows the same again."""
    _open(desk, world.failing[0])
    desk.row("POST /charges").click()
    detail = desk.page.get_by_label("Details")
    detail.get_by_text(REASON).wait_for()
    assert detail.get_by_text("ProcessorUnreachable").is_visible()
    desk.page.reload()
    desk.page.get_by_label("Details").get_by_text("ProcessorUnreachable").wait_for()


def test_search_goes_to_the_next_span(desk: Desk, world: World) -> None:
    """A word of an attribute finds its spans; Enter goes from one to the next."""
    _open(desk, world.failing[0])
    desk.page.get_by_label("Find a span").fill("processor.test")
    desk.page.get_by_role("status").get_by_text("3 spans").wait_for()
    _press(desk, "Enter")
    desk.page.locator("[aria-selected=true]", has_text="POST /charges").wait_for()


def test_ten_thousand_spans_are_usable(desk: Desk) -> None:
    """Only rows in sight are in the document; the last one is two keys away, and so is the one error in it."""
    _open(desk, f"{HUGE:032x}")
    grid = desk.page.get_by_role("treegrid")
    assert grid.get_attribute("aria-rowcount") == "3"
    desk.page.get_by_role("button", name="Expand all").click()
    rows = str(1 + SPANS + 101)  # the heading, the spans, and the folds of the batches and of each one's rows
    wait_until(lambda: grid.get_attribute("aria-rowcount") == rows)
    assert desk.page.locator(".body [role=row]").count() < 60
    desk.page.locator(".body [role=row]").first.click()
    _press(desk, "End")
    assert desk.attribute("aria-rowindex") == rows
    _press(desk, "Home", "n")
    assert f"row {SPANS - 2}" in desk.focused()
    desk.page.locator(".waterfall .body").evaluate("body => { body.scrollTop = 0 }")
    _press(desk, "ArrowUp")
    assert f"row {SPANS - 3}" in desk.focused(), "the row with the focus outlives being scrolled away"


def test_a_complete_trace_is_fetched_once(desk: Desk) -> None:
    """Only pages with live data are polled."""
    asked: list[str] = []
    desk.page.on("request", lambda request: asked.append(request.url))
    _open(desk, f"{HUGE:032x}")

    def has_polled() -> bool:
        desk.page.clock.run_for(6_000)
        return len([url for url in asked if url.endswith("/counters")]) >= 4

    wait_until(has_polled, "three refreshes of the counters")
    assert len([url for url in asked if "/traces/" in url]) == 1


def test_deep_and_cyclic_traces_are_drawn(desk: Desk) -> None:
    """Spans in a cycle appear once, and missing parents are reported."""
    _open(desk, f"{CHAIN:032x}")
    assert desk.page.get_by_role("treegrid").get_attribute("aria-rowcount") == str(DEEP + 1)
    _open(desk, f"{HOSTILE:032x}")
    assert desk.page.locator(".body .span", has_text="turn").count() == 2
    assert desk.page.get_by_text("1 parent span missing").is_visible()


def test_zoom_by_keyboard_and_by_dragging(desk: Desk, world: World) -> None:
    def measure() -> float:
        return desk.row("HGETALL").locator(".bar").evaluate("e => e.offsetWidth / e.parentElement.offsetWidth")

    _open(desk, world.failing[0])
    desk.row("HGETALL").click()
    _press(desk, "z")
    assert measure() == pytest.approx(1, abs=0.01)
    assert "later" in desk.row("POST /v1/orders").inner_text()
    _press(desk, "s", "s")
    desk.page.reload()
    assert measure() == pytest.approx(0.25, abs=0.01)
    box = desk.row("HGETALL").locator(".line").bounding_box()
    desk.page.mouse.move(box["x"] + box["width"] * 0.75, box["y"] + 5)
    desk.page.mouse.down()
    desk.page.mouse.move(box["x"] + box["width"] * 0.25, box["y"] + 5)
    desk.page.mouse.up()
    assert measure() == pytest.approx(0.5, abs=0.02)
    _press(desk, "Escape")
    assert measure() < 0.1
    assert "zoom" not in desk.page.url
