"""A customer looks an order up."""

# ruff: noqa: INP001 - journeys are scripts, not a package

from _shop import GOOD_CARD, OWNER, add_to_cart, open_checkout, pay
from playwright.sync_api import expect

from sightline_synthetics.journeys.model import Visit, journey


@journey("account", budget_s=45, every="5m", tags=["shop", "service:orders"], owner=OWNER)
def account(visit: Visit) -> None:
    """Place an order, and find it in the account."""
    page = visit.page
    add_to_cart(visit, "sencha")
    open_checkout(visit, total="9.80 EUR")
    with visit.step("pay", budget_s=10):
        pay(visit, GOOD_CARD)
        expect(page.get_by_role("heading", level=1)).to_have_text("Thank you for your order")
        number = page.get_by_test_id("order-id").inner_text()
    with visit.step("open the account"):
        page.get_by_role("link", name="Account").click()
        expect(page.get_by_test_id("order")).to_have_count(1)
        expect(page.get_by_test_id("order")).to_contain_text("accepted")
    with visit.step("open the order"):
        page.get_by_role("link", name="Sencha tea").click()
        expect(page.get_by_test_id("order-id")).to_have_text(number)
