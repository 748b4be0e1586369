"""The account page: the latest orders of a browser, whose IDs are in a cookie, and the forms to sign in and out."""

from typing import TYPE_CHECKING, Any

from flask import Blueprint, Response, make_response, redirect, render_template, request, url_for

from sightline_service.body import is_id
from sightline_service.problems import Problem

if TYPE_CHECKING:
    from sightline_storefront.csrf import Forms
    from sightline_storefront.service_client import Shop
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
    """Return the orders of the cookie that exist, newest first."""
    orders = []
    for order_id in _read_order_ids():
        try:
            orders.append(shop.order(order_id))
        except Problem as problem:
            if problem.status != 404:
                raise
    return orders


def _read_order_ids() -> list[str]:
    # The cookie needs no signature: whoever knows the ID of an order can open its page anyway.
    given = request.cookies.get(ORDERS_COOKIE, "").split(_SEPARATOR)
    return list(dict.fromkeys(filter(is_id, given)))[:MAX_ORDERS]


def blueprint(shop: Shop, forms: Forms, sign_in: SignIn) -> Blueprint:
    """Return the routes. Without accounts, there is only the page."""
    pages = Blueprint("account", __name__)
    pages.after_request(forms.keep)

    def show(status: int = 200, error: str = "", name: str = "") -> Response:
        page = render_template(
            "account.html",
            orders=_find_orders(shop),
            customer="" if error else sign_in.find_customer(),
            offers_sign_in=sign_in.is_offered,
            error=error,
            name=name,
        )
        return make_response(page, status, {"Cache-Control": "no-store"})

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
        return sign_in.remember(go_back(), name) if outcome == "success" else show(*_REFUSALS[outcome], name)

    @pages.post("/account/sign-out")
    def leave() -> Response:
        forms.check()
        return sign_in.forget(go_back())

    return pages
