"""A visitor searches the catalog."""

# ruff: noqa: INP001 - journeys are scripts, not a package

from _shop import OWNER
from playwright.sync_api import expect

from sightline_synthetics.journeys.model import Visit, journey


@journey("search", tags=["shop", "service:catalog"], owner=OWNER)
def search(visit: Visit) -> None:
    """Search for what the shop has, and for what it has not."""
    page = visit.page
    box = page.get_by_role("searchbox", name="Search products")
    with visit.step("open the shop"):
        page.goto(visit.url("/"))
    with visit.step("search for mugs", budget_s=4):
        box.fill("mug")
        box.press("Enter")
        expect(page.get_by_role("heading", level=1)).to_contain_text("found for “mug”")
        expect(page.get_by_role("link", name="mug")).to_have_count(3)
    with visit.step("search for something else", budget_s=4):
        box.fill("bicycle")
        page.get_by_role("button", name="Search").click()
        expect(page.get_by_role("main")).to_contain_text("No products found")
