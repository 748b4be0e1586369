"""The pages when another request, or a failure, comes between two steps of a purchase."""

from pathlib import Path

import pytest

from sightline_storefront.app import create
from sightline_storefront.csrf import CART_COOKIE, COOKIE
from tests.storefront.conftest import ORDER, Browser, Front
from tests.storefront.test_pages import CARD, fill
from tests.support.service import Asked, Reply, running


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["in-progress", "cart-closed"])
def test_a_second_click_gives_the_first_order(front: Front, browser: Browser, kind: str) -> None:
    front.checkout = (409, {"type": f"/problems/{kind}", "order_id": "o1"})
    fill(browser)
    assert browser.send("/checkout", card=CARD).request.path == "/orders/o1"


def test_the_page_of_a_pending_order_reloads(front: Front, browser: Browser, monkeypatch: pytest.MonkeyPatch) -> None:
    """The cart stays open, because the payment may still fail."""
    monkeypatch.setattr("sightline_storefront.purchase.WAIT_S", 0)
    pending = {"id": "o2", "state": "pending", "total": 1980, "currency": "EUR", "items": []}
    front.checkout = (409, {"type": "/problems/in-progress", "order_id": "o2"})
    front.behind.answer = lambda asked: (200, pending) if asked.path == "/orders/o2" else front.answer(asked)
    fill(browser)
    assert browser.send("/checkout", card=CARD).headers["Refresh"] == "2"
    assert front.carts["cart-0"]["state"] == "open"


def test_a_declined_order_names_the_order_that_paid_its_cart(front: Front, browser: Browser) -> None:
    declined = ORDER | {"id": "o2", "state": "rejected"}
    front.behind.answer = lambda asked: (200, declined) if asked.path == "/orders/o2" else front.answer(asked)
    fill(browser)
    assert "Nothing was charged" in browser.get("/orders/o2").text
    browser.get("/checkout")
    browser.send("/checkout", card=CARD)
    assert 'has been paid with <a href="/orders/o1">' in browser.get("/orders/o2").text
    assert "Nothing was charged" not in browser.page


def test_a_refusal_is_not_shown_while_its_cart_is_being_paid(front: Front, browser: Browser) -> None:
    front.checkout = (402, {"type": "/problems/card-declined"})
    fill(browser)
    refusal = browser.send("/checkout", card=CARD).request.full_path
    pending = {"order": ORDER | {"state": "pending"}}
    front.behind.answer = lambda asked: (200, pending) if asked.path.endswith("/order") else front.answer(asked)
    assert "This cart is being paid" in browser.get(refusal).text


def test_a_link_cannot_offer_another_browsers_cart(front: Front, browser: Browser) -> None:
    fill(Browser(front))
    fill(browser)
    assert browser.get("/checkout?cart=cart-0&refusal=card").location == "/cart"


def test_the_order_is_shown_if_its_cart_cannot_be_closed(front: Front, browser: Browser) -> None:
    front.behind.answer = lambda asked: (503, None) if asked.path.endswith("/close") else front.answer(asked)
    fill(browser)
    assert "Thank you" in browser.send("/checkout", card=CARD).text


def test_an_item_for_a_cart_that_just_closed_goes_to_the_next(front: Front, browser: Browser) -> None:
    def close_before_adding(asked: Asked) -> Reply:
        if asked.path != "/carts/cart-0/items":
            return front.answer(asked)
        front.carts["cart-0"]["state"] = "ordered"
        return 409, {"type": "/problems/cart-closed"}

    fill(browser)
    front.behind.answer = close_before_adding
    fill(browser, "3")
    assert "29.70 EUR" in browser.page
    assert browser.client.get_cookie(CART_COOKIE).value == "cart-1"


def test_forms_survive_a_restart_without_a_configured_key(front: Front, tmp_path: Path) -> None:
    pages = []
    for _ in range(2):
        with running("storefront", create, tmp_path, peers=front.service.settings.peers, traffic_key="") as service:
            client = service.client
            client.set_cookie(COOKIE, "seed")
            pages.append(client.get("/products/mug").text)
    assert "form_token" in pages[0]
    assert pages[0] == pages[1]
