"""The account page: the orders of this browser, and of no other."""

import pytest

from sightline_storefront.account import MAX_ORDERS, ORDERS_COOKIE
from tests.storefront.conftest import Browser, Front

ORDER = {"state": "accepted", "total": 990, "currency": "EUR", "items": []}


def buy(browser: Browser) -> None:
    browser.get("/products/mug")
    browser.send("/cart/items", product_id="mug", quantity="1")
    browser.get("/checkout")
    browser.send("/checkout", card="4242 4242 4242 4242")


def test_an_order_is_in_the_account_of_its_browser_only(front: Front, browser: Browser) -> None:
    assert "You have no orders yet" in browser.get("/account").text
    buy(browser)
    answer = browser.get("/account")
    assert 'href="/orders/o1"' in answer.text
    assert "19.80 EUR" in answer.text
    assert answer.headers["Cache-Control"] == "no-store"
    assert "You have no orders yet" in Browser(front).get("/account").text


@pytest.mark.costly
@pytest.mark.slow
def test_the_newest_orders_are_kept(front: Front, browser: Browser) -> None:
    for number in (1, 2, 3, 4, 5, 6, 6):
        front.checkout = (201, ORDER | {"id": f"o{number}"})
        buy(browser)
    assert browser.client.get_cookie(ORDERS_COOKIE).value == "o6|o5|o4|o3|o2"


def test_a_wrong_cookie_is_no_error(front: Front, browser: Browser) -> None:
    """Invalid IDs are not asked for, unknown ones are left out, and a long list costs no more than a full one."""
    browser.client.set_cookie(ORDERS_COOKIE, "|".join(["../carts", "", "o1", *(f"gone{n}" for n in range(50))]))
    answer = browser.get("/account")
    assert (answer.status_code, answer.text.count('data-testid="order"')) == (200, 1)
    assert len(front.behind.asked) == MAX_ORDERS


def test_an_outage_is_not_shown_as_an_empty_account(front: Front, browser: Browser) -> None:
    browser.client.set_cookie(ORDERS_COOKIE, "o1")
    front.behind.answer = lambda _: (503, {"type": "/problems/unavailable", "title": "Unavailable", "status": 503})
    assert browser.get("/account").status_code == 503
