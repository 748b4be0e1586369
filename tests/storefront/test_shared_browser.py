"""Two customers share a real browser, in the whole shop: neither sees what is the other's."""

import pytest

from tests.storefront.conftest import PASSWORD
from tests.storefront.processes import GOOD
from tests.storefront.test_paying_twice import add_to_cart, open_tab
from tests.support.process import process
from tests.support.servers.ports import free
from tests.support.service import TRAFFIC_KEY

pytestmark = [pytest.mark.e2e, pytest.mark.slow, pytest.mark.browser]


@pytest.fixture
def context(shop, chromium):
    with chromium.new_context(base_url=shop.running["storefront"].url) as context:
        yield context


def sign_in(page, name):
    page.get_by_label("Account name").fill(name)
    page.get_by_label("Password").fill(PASSWORD)
    page.get_by_role("button", name="Sign in").click()
    page.get_by_text(f"signed in as {name}").wait_for()


def sign_out(page):
    page.goto("/account")
    page.get_by_role("button", name="Sign out").click()
    page.get_by_label("Account name").wait_for()


def fill_cart(page):
    page.goto("/products/mug-blue")
    add_to_cart(page)


def pay(page, card=GOOD):
    page.get_by_label("Card number").fill(card)
    with page.expect_navigation():
        page.get_by_role("button", name="Pay").click()


def buy(page):
    """Return the path of a new order, and leave another mug in the cart."""
    fill_cart(page)
    page.goto("/checkout")
    pay(page)
    order_id = page.get_by_test_id("order-id").inner_text()
    fill_cart(page)
    return f"/orders/{order_id}"


def read_cookies(context):
    return {cookie["name"]: cookie["value"] for cookie in context.cookies()}


def require_nothing_shown(context, order, cart_id):
    client = context.request
    assert "You have no orders yet" in client.get("/account").text()
    assert "Your cart is empty" in client.get("/cart").text()
    cart = f"/api/carts/{cart_id}"
    answers = [
        client.get(order),
        client.get(f"/api{order}"),
        client.get(cart),
        client.post(f"{cart}/items", data={"product_id": "mug-blue"}),
        client.post("/api/checkout", data={"cart_id": cart_id, "card": GOOD}, headers={"Idempotency-Key": "k1"}),
        client.delete(cart),
    ]
    assert {answer.status for answer in answers} == {404}


@pytest.mark.known_harm
def test_signing_out_ends_the_session_and_hides_its_purchases(context):
    """From Back, from the next customer, and from a copy of all cookies; their customer can open them again."""
    page = open_tab(context, "/account")
    sign_in(page, "user-17")
    order = buy(page)
    copied = context.cookies()
    cart_id = read_cookies(context)["shop_cart"]
    page.goto(order)
    sign_out(page)
    assert set(read_cookies(context)) == {"shop_form"}
    while not page.url.endswith(order):
        page.go_back()
    assert page.get_by_role("heading").inner_text() == "Not found"
    page.goto("/account")
    sign_in(page, "user-18")
    require_nothing_shown(context, order, cart_id)
    context.add_cookies(copied)
    require_nothing_shown(context, order, cart_id)
    page.goto("/account")
    sign_in(page, "user-17")
    assert page.goto(order).status == 200


@pytest.mark.costly
@pytest.mark.parametrize("has_expired", [False, True])
def test_the_next_customer_sees_nothing_without_a_sign_out(context, has_expired):
    """Not even what the first one bought as a guest before signing in."""
    form = open_tab(context, "/account")
    page = context.new_page()
    order = buy(page)
    page.goto("/account")
    sign_in(page, "user-17")
    assert page.get_by_test_id("order").count() == 1
    assert "Blue mug" in context.request.get("/cart").text()
    copied = context.cookies()
    cart_id = read_cookies(context)["shop_cart"]
    if has_expired:
        context.clear_cookies(name="shop_customer")
    sign_in(form, "user-18")
    require_nothing_shown(context, order, cart_id)
    if not has_expired:
        context.add_cookies(copied)
        require_nothing_shown(context, order, cart_id)


@pytest.mark.costly
def test_a_replica_with_no_data_knows_which_sessions_have_ended(shop, context, tmp_path):
    """The same customer's other session goes on."""
    page = open_tab(context, "/account")
    sign_in(page, "user-17")
    other = context.cookies()
    context.clear_cookies()
    page.goto("/account")
    sign_in(page, "user-17")
    ended = context.cookies()
    sign_out(page)
    environ = shop.environ | {"SIGHTLINE_TRAFFIC_KEY": TRAFFIC_KEY}
    with process("storefront", tmp_path, environ, free(1)[0]) as replica:
        for cookies, is_signed_in in ((other, True), (ended, False)):
            context.add_cookies(cookies)
            assert ("signed in as" in context.request.get(f"{replica.url}/account").text()) == is_signed_in
