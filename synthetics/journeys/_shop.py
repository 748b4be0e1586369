"""What the shop's journeys share. A file whose name starts with `_` has no journeys, and is imported by its name."""

# ruff: noqa: INP001 - journeys are scripts, not a package

from playwright.sync_api import expect

from sightline_synthetics.journeys.model import Visit

OWNER = "@slack-shop"
GOOD_CARD = "4242 4242 4242 4242"
DECLINED_CARD = "4000 0000 0000 9995"


def add_to_cart(visit: Visit, product_id: str, *, quantity: int = 1) -> None:
    """Open a product's page and add it to the cart."""
    page = visit.page
    with visit.step("add a product to the cart"):
        page.goto(visit.url(f"/products/{product_id}"))
        page.get_by_label("Quantity").fill(str(quantity))
        page.get_by_role("button", name="Add to cart").click()
        expect(page.get_by_role("heading", level=1)).to_have_text("Cart")


def open_checkout(visit: Visit, *, total: str) -> None:
    """Go from the cart to the checkout, which must ask for this amount."""
    page = visit.page
    with visit.step("open the checkout"):
        page.get_by_role("link", name="Checkout").click()
        expect(page.get_by_text("Total:")).to_contain_text(total)


def pay(visit: Visit, card: str) -> None:
    """Send the checkout's form."""
    visit.page.get_by_label("Card number").fill(card)
    visit.page.get_by_role("button", name="Pay").click()
