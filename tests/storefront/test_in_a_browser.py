"""The shop in a real browser: usable at a desk and on a phone, without a script, for everybody."""

from typing import Any

import pytest

from tests.storefront.conftest import PASSWORD
from tests.storefront.processes import Shop
from tests.storefront.test_paying_twice import open_tab
from tests.storefront.test_shared_browser import pay

pytestmark = [pytest.mark.e2e, pytest.mark.slow, pytest.mark.browser]

DECLINED = "4000000000009995"
PAGES = ("/", "/?q=mug", "/products/pot-iron", "/cart", "/checkout", "/account", "/nowhere")


def put_in_cart(page: Any, shop: Shop) -> None:
    """Add two products by their pages."""
    for product in ("mug-blue", "pot-iron"):
        page.goto(f"{shop.running['storefront'].url}/products/{product}")
        page.get_by_role("button", name="Add to cart").click()
        page.wait_for_url("**/cart")


@pytest.mark.costly
@pytest.mark.parametrize("scheme", ["light", "dark"])
@pytest.mark.parametrize("width", [1280, 390, 320])
def test_every_page_fits_is_accessible_and_needs_no_other_host(
    shop: Shop, chromium: Any, width: int, scheme: str
) -> None:
    axe = pytest.importorskip("axe_playwright_python.sync_playwright").Axe()
    start = shop.running["storefront"].url
    with chromium.new_context(viewport={"width": width, "height": 800}, color_scheme=scheme) as context:
        page = context.new_page()
        asked: list[str] = []
        page.on("request", lambda request: asked.append(request.url))
        put_in_cart(page, shop)
        for path in PAGES:
            page.goto(start + path)
            assert page.evaluate("document.documentElement.scrollWidth - innerWidth") <= 0, path
            found = axe.run(page)
            assert found.violations_count == 0, f"{path}: {found.generate_report()}"
        assert all(url.startswith((start, "data:")) for url in asked)


def test_a_purchase_by_keyboard_without_a_script(shop: Shop, chromium: Any) -> None:
    """With scripts off and no pointer: to the content, into the card's field, paid."""
    start = shop.running["storefront"].url
    with chromium.new_context(java_script_enabled=False) as context:
        page = context.new_page()
        put_in_cart(page, shop)
        page.goto(f"{start}/checkout")
        page.keyboard.press("Tab")
        page.keyboard.press("Enter")  # skip to the content
        page.keyboard.press("Tab")
        page.keyboard.type("4242 4242 4242 4242")
        page.keyboard.press("Enter")
        page.get_by_role("heading", name="Thank you for your order").wait_for(timeout=15_000)


@pytest.mark.costly
def test_signing_in_by_keyboard_is_accessible(shop: Shop, chromium: Any) -> None:
    axe = pytest.importorskip("axe_playwright_python.sync_playwright").Axe()
    with chromium.new_context(viewport={"width": 320, "height": 800}) as context:
        page = context.new_page()
        page.goto(f"{shop.running['storefront'].url}/account")
        page.get_by_label("Account name").fill("user-17")
        for password, shown in (("wrong", "the password is wrong"), (PASSWORD, "You are signed in as")):
            page.get_by_label("Password").fill(password)
            page.keyboard.press("Enter")
            page.get_by_text(shown).wait_for()
            assert page.evaluate("document.documentElement.scrollWidth - innerWidth") <= 0
            found = axe.run(page)
            assert found.violations_count == 0, found.generate_report()


@pytest.mark.known_harm
def test_every_page_of_a_paid_cart_says_so(shop: Shop, chromium: Any) -> None:
    """After a declined card and a good one: on Back, on reload, and when an old form is sent again."""
    with chromium.new_context(base_url=shop.running["storefront"].url) as context:
        page = context.new_page()
        put_in_cart(page, shop)
        page.goto("/checkout")
        old_form = open_tab(context, "/checkout")
        pay(page, DECLINED)
        assert "Nothing was charged" in page.get_by_role("alert").inner_text()
        pay(page)
        pay(old_form, DECLINED)
        assert "This cart has been paid" in old_form.content()
        for step in (page.go_back, page.reload, page.go_back, page.reload, page.go_back):
            step()
            assert "cart has been paid" in page.content()
        assert page.url.endswith("/cart")
