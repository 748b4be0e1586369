"""A visitor looks around."""

# ruff: noqa: INP001 - journeys are scripts, not a package

from _shop import OWNER
from playwright.sync_api import expect

from sightline_synthetics.journeys.model import Visit, journey


@journey("browse", tags=["shop", "service:catalog"], owner=OWNER, device="Pixel 7")
def browse(visit: Visit) -> None:
    """Open the shop and a product on a phone."""
    page = visit.page
    with visit.step("open the shop", budget_s=4):
        page.goto(visit.url("/"))
        expect(page.get_by_role("heading", level=1)).to_have_text("Tea, coffee and what they need")
    with visit.step("open a product", budget_s=4):
        page.get_by_role("link", name="Gooseneck kettle").click()
        expect(page.get_by_role("heading", level=1)).to_have_text("Gooseneck kettle")
        expect(page.get_by_role("main")).to_contain_text("44.90 EUR")
        expect(page.get_by_role("button", name="Add to cart")).to_be_visible()
