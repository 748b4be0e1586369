"""A customer with a real browser clicks twice or uses two tabs, in the whole shop with slow payments."""

from collections.abc import Iterator
from typing import Any

import pytest

from tests.storefront.processes import GOOD, Shop
from tests.support.waiting import wait_until

pytestmark = [pytest.mark.e2e, pytest.mark.slow, pytest.mark.browser]


@pytest.fixture
def context(shop: Shop, chromium: Any) -> Iterator[Any]:
    """A browser with a mug in its cart."""
    shop.fault("payments", "slow_payment", delay_ms=2000)
    with chromium.new_context(base_url=shop.running["storefront"].url) as context:
        add_to_cart(open_tab(context, "/products/mug-blue"))
        yield context


def open_tab(context: Any, path: str) -> Any:
    page = context.new_page()
    page.goto(path)
    return page


def add_to_cart(page: Any) -> None:
    page.get_by_role("button", name="Add to cart").click()
    page.wait_for_url("**/cart")


class CheckoutTab:
    """A tab with the filled checkout form."""

    def __init__(self, shop: Shop, context: Any, card: str = GOOD) -> None:
        self.shop = shop
        self.page = open_tab(context, "/checkout")
        self.page.get_by_label("Card number").fill(card)
        self.cart_id = self.page.locator("[name=cart_id]").input_value()
        self.button = self.page.get_by_role("button", name="Pay").bounding_box()

    def click(self) -> None:
        """Click Pay with the mouse: a locator would wait for the response to the click before."""
        with self.page.expect_request("**/checkout"):
            self.page.mouse.click(self.button["x"] + 8, self.button["y"] + 8)

    def start_payment(self) -> None:
        self.click()
        wait_until(self.count_attempts)

    def count_attempts(self) -> float:
        return self.shop.ask("orders", "SELECT total(attempts) FROM shop_order WHERE cart_id = ?", self.cart_id)

    def wait_for_order(self) -> str:
        self.page.get_by_role("heading", name="Thank you for your order").wait_for()
        return self.page.get_by_test_id("order-id").inner_text()


@pytest.mark.costly
def test_a_double_click_gives_the_order(shop: Shop, context: Any) -> None:
    tab = CheckoutTab(shop, context)
    tab.start_payment()
    tab.click()
    assert tab.wait_for_order()
    assert tab.count_attempts() == 1
    assert "Your cart is empty" in open_tab(context, "/cart").content()


@pytest.mark.costly
def test_a_double_click_with_a_declined_card_gives_the_reason(shop: Shop, context: Any) -> None:
    tab = CheckoutTab(shop, context, "4000000000000069")
    tab.start_payment()
    tab.click()
    assert "it has expired" in tab.page.get_by_role("alert").inner_text()
    assert tab.count_attempts() == 1


@pytest.mark.known_harm
def test_all_tabs_get_one_order_and_additions_stay(shop: Shop, context: Any) -> None:
    """Neither a tab with another card nor a late one buys what was added; a new checkout does."""
    first, second, late = (CheckoutTab(shop, context, card) for card in (GOOD, "5555555555554444", GOOD))
    product = open_tab(context, "/products/pot-iron")
    first.start_payment()
    add_to_cart(product)
    second.click()
    order_id = first.wait_for_order()
    late.click()
    assert second.wait_for_order() == late.wait_for_order() == order_id
    assert first.count_attempts() == 1
    rest = CheckoutTab(shop, context)
    rest.click()
    products = "SELECT group_concat(product_id) FROM order_line WHERE order_id = ?"
    assert shop.ask("orders", products, order_id) == "mug-blue"
    assert shop.ask("orders", products, rest.wait_for_order()) == "pot-iron"


def test_a_total_that_was_not_shown_is_not_charged(shop: Shop, context: Any) -> None:
    tab = CheckoutTab(shop, context)
    add_to_cart(open_tab(context, "/products/mug-blue"))
    tab.click()
    assert "Your cart has changed" in tab.page.get_by_role("alert").inner_text()
    assert "19.80 EUR" in tab.page.content()
    assert tab.count_attempts() == 0
