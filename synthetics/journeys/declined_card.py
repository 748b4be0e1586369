"""A customer's card is declined."""

# ruff: noqa: INP001 - journeys are scripts, not a package

from _shop import DECLINED_CARD, OWNER, add_to_cart, open_checkout, pay
from playwright.sync_api import expect

from sightline_synthetics.journeys.model import Visit, journey


@journey("declined-card", budget_s=45, every="5m", tags=["shop", "service:payments"], owner=OWNER)
def declined_card(visit: Visit) -> None:
    """Be told why a card is declined, and keep the cart."""
    page = visit.page
    add_to_cart(visit, "mug-white")
    open_checkout(visit, total="9.90 EUR")
    with visit.step("pay with a declined card", budget_s=10):
        visit.allow_status(402)  # the right answer here; any other error is still the shop's
        pay(visit, DECLINED_CARD)
        expect(page.get_by_role("alert")).to_contain_text("there is not enough money")
    with visit.step("find the cart unchanged"):
        page.get_by_role("link", name="Back to the cart").click()
        expect(page.get_by_role("table")).to_contain_text("White mug")
