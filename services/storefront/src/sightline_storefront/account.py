"""The account page: the latest orders of a browser, whose IDs are in a cookie, and the forms to sign in and out."""

from typing import TYPE_CHECKING, Any

from flask import Blueprint, Response, make_response, redirect, render_template, request, url_for

from sightline_service.body import is_id
from sightline_service.problems import Problem
from sightline_storefront import csrf
from sightline_storefront.purchase import find_cart

if TYPE_CHECKING:
    from sightline_storefront.service_client import Owners, Shop
    from sightline_storefront.sign_in import SignIn

ORDERS_COOKIE = "shop_orders"
MAX_ORDERS = 5
"""Each order is one request to the orders service."""
_SEPARATOR = "|"

_REFUSALS = {
    "failure": (403, "The account name or the password is wrong."),
    "throttled": (429, "Too many people are signing in. Please try again in a moment."),
}


def remember_order(response: Response, order_id: str) -> Response:
    """Add an order to the cookie, which forgets the oldest one if it is full."""
    order_ids = list(dict.fromkeys([order_id, *_read_order_ids()]))[:MAX_ORDERS]
    response.set_cookie(ORDERS_COOKIE, _SEPARATOR.join(order_ids), httponly=True, samesite="Lax", max_age=90 * 86400)
    return response


def _find_orders(shop: Shop) -> list[dict[str, Any]]:
    """Return the orders of the cookie that exist and are not another customer's, newest first."""
    orders = []
    for order_id in _read_order_ids():
        try:
            orders.append(shop.order(order_id))
        except Problem as problem:
            if problem.status != 404:
                raise
    return orders


def _read_order_ids() -> list[str]:
    # The cookie needs no signature: it shows only orders whose pages this browser can open anyway.
    given = request.cookies.get(ORDERS_COOKIE, "").split(_SEPARATOR)
    return list(dict.fromkeys(filter(is_id, given)))[:MAX_ORDERS]


def _claim_purchases(shop: Shop, owners: Owners, name: str) -> None:
    """Give a customer the cart and the orders that the browser has as a guest."""
    cart = find_cart(shop, csrf.read_cart_id())
    if cart is not None:
        owners.claim(cart["id"], name)
    for order in _find_orders(shop):
        owners.claim(order["cart_id"], name)


def _forget_purchases(response: Response) -> Response:
    """Remove the browser's orders and cart, and let its forms expire."""
    for cookie in (ORDERS_COOKIE, csrf.CART_COOKIE, csrf.COOKIE):
        response.delete_cookie(cookie, httponly=True, samesite="Lax")
    return response


def blueprint(shop: Shop, forms: csrf.Forms, sign_in: SignIn, owners: Owners) -> Blueprint:
    """Return the routes. Without accounts, there is only the page."""
    pages = Blueprint("account", __name__)
    pages.after_request(forms.keep)

    def show(status: int = 200, error: str = "", name: str = "") -> Response:
        page = render_template(
            "account.html",
            orders=_find_orders(shop),
            customer=None if error else sign_in.find_customer(),
            offers_sign_in=sign_in.is_offered,
            error=error,
            name=name,
        )
        return make_response(page, status)

    def go_back() -> Response:
        return make_response(redirect(url_for("account.account"), 303))

    @pages.get("/account")
    def account() -> Response:
        return show()

    if not sign_in.is_offered:
        return pages

    @pages.post("/account/sign-in")
    def enter() -> Response:
        forms.check()
        name = request.form.get("name", "").strip().lower()[:100]
        outcome = sign_in.attempt(name, request.form.get("password", ""))
        if outcome != "success":
            return show(*_REFUSALS[outcome], name)
        response = go_back()
        if sign_in.find_customer() in {None, name}:
            _claim_purchases(shop, owners, name)
        else:
            _forget_purchases(response)
        return sign_in.remember(response, name)

    @pages.post("/account/sign-out")
    def leave() -> Response:
        forms.check()
        return sign_in.forget(_forget_purchases(go_back()))

    return pages
