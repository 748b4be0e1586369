"""A customer pays."""

# ruff: noqa: INP001 - journeys are scripts, not a package

from _shop import GOOD_CARD, OWNER, add_to_cart, open_checkout, pay
from playwright.sync_api import expect

from sightline_synthetics.journeys.model import Visit, journey


@journey("checkout", budget_s=45, tags=["shop", "service:payments"], owner=OWNER)
def checkout(visit: Visit) -> None:
    """Pay for a cart, which is empty afterwards."""
    page = visit.page
    add_to_cart(visit, "mug-blue", quantity=2)
    open_checkout(visit, total="19.80 EUR")
    with visit.step("pay", budget_s=10):
        pay(visit, GOOD_CARD)
        expect(page.get_by_role("heading", level=1)).to_have_text("Thank you for your order")
        expect(page.get_by_test_id("order-id")).not_to_be_empty()
    with visit.step("find the cart empty"):
        page.get_by_role("link", name="Cart", exact=True).click()
        expect(page.get_by_role("main")).to_contain_text("Your cart is empty")
