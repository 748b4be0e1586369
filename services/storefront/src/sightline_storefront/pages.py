"""The HTML pages, which need no JavaScript."""

import hashlib
import json
import re
from pathlib import Path
from typing import TYPE_CHECKING, Any

from flask import Blueprint, Response, make_response, redirect, render_template, request, url_for
from flask.typing import ResponseReturnValue

from sightline_service.problems import Problem
from sightline_storefront.account import remember_order
from sightline_storefront.csrf import Forms, read_cart_id, read_total, remember_cart
from sightline_storefront.purchase import add_item, find_cart, find_open_cart, find_order_of_cart, pay_cart
from sightline_telemetry import get_logger

if TYPE_CHECKING:
    from sightline_storefront.access import Access
    from sightline_storefront.service_client import Shop

_DECLINED = "Your bank declined this card: {}. Nothing was charged; please try another one."
_REFUSALS = {
    "insufficient_funds": (402, _DECLINED.format("there is not enough money")),
    "expired_card": (402, _DECLINED.format("it has expired")),
    "card-declined": (402, _DECLINED.format("it gave no reason")),
    "card": (422, "This is not a card number. Please check it."),
    "cart-changed": (409, "Your cart has changed. Check the new total."),
}
"""The status and text of the checkout page, by the reason, member or kind of the problem that refused the payment."""
_log = get_logger(__name__)


def blueprint(shop: Shop, forms: Forms, access: Access) -> Blueprint:  # noqa: C901 - one closure per page
    """Return the routes of the pages."""
    pages = Blueprint("pages", __name__, static_folder="static", static_url_path="/static")
    style = (Path(__file__).parent / "static/shop.css").read_bytes()
    version = hashlib.sha256(style).hexdigest()[:12]  # a new URL when the file changes: browsers cache it for a day
    pages.after_request(forms.keep)
    pages.add_app_template_filter(money, "money")
    pages.add_app_template_filter(picture, "picture")
    pages.add_app_template_filter(replace_backticks, "replace_backticks")

    @pages.app_context_processor
    def helpers() -> dict[str, Any]:
        return {"form_token": forms.token, "style": url_for("pages.static", filename="shop.css", v=version)}

    @pages.get("/")
    def home() -> ResponseReturnValue:
        words = request.args.get("q", "").strip()[:100]
        products = shop.products(words)
        _log.info("page shown", page="home", words=words, found=len(products))
        return render_template("home.html", products=products, words=words)

    @pages.get("/products/<id:product_id>")
    def product(product_id: str) -> ResponseReturnValue:
        return render_template("product.html", product=shop.product(product_id))

    @pages.get("/cart")
    def cart() -> ResponseReturnValue:
        cart = find_open_cart(shop, read_cart_id()) or find_cart(shop, read_cart_id())
        return render_template("cart.html", cart=cart)

    @pages.post("/cart/items")
    def add() -> ResponseReturnValue:
        forms.check()
        quantity = request.form.get("quantity", "1")
        parsed_quantity = int(quantity) if quantity.isascii() and quantity.isdigit() and len(quantity) < 4 else quantity
        cart_id = add_item(shop, read_cart_id(), request.form.get("product_id", ""), parsed_quantity)
        access.claim(cart_id)
        _log.info("customer added a product", product=request.form.get("product_id", "")[:64])
        return remember_cart(make_response(redirect(url_for("pages.cart"), 303)), cart_id)

    @pages.post("/cart/items/<id:product_id>/remove")
    def remove(product_id: str) -> ResponseReturnValue:
        forms.check()
        cart = find_open_cart(shop, read_cart_id())
        if cart:
            shop.remove(cart["id"], product_id)
        return redirect(url_for("pages.cart"), 303)

    @pages.get("/checkout")
    def checkout() -> ResponseReturnValue:
        return _show_checkout(shop)

    @pages.post("/checkout")
    def pay() -> ResponseReturnValue:
        forms.check()
        # The cart that the form showed, even if it is closed: a second click must not buy what was added since.
        cart = find_cart(shop, read_cart_id())
        if not cart:
            return redirect(url_for("pages.cart"), 303)
        access.claim(cart["id"])
        try:
            # The key depends on the cart and the card, so that pressing the button twice places one order.
            card = request.form.get("card", "")
            key = forms.sign(json.dumps(["checkout", cart["id"], cart["items"], card]))
            order = pay_cart(shop, cart["id"], card, key, read_total())
        except Problem as problem:
            if problem.status not in {402, 422} and problem.kind != "cart-changed":
                raise
            _log.info("checkout refused", problem=problem.kind, reason=str(problem.extra.get("reason", "")))
            # A redirect, so that Back and reload ask how the cart stands now, without sending the card again.
            return redirect(url_for("pages.checkout", cart=cart["id"], refusal=_name_refusal(problem)), 303)
        _log.info("customer placed an order", order=order["id"])
        # The cookie stays: it leads to the items that another tab has added meanwhile.
        return remember_order(make_response(redirect(url_for("pages.order", order_id=order["id"]), 303)), order["id"])

    @pages.get("/orders/<id:order_id>")
    def order(order_id: str) -> ResponseReturnValue:
        details = shop.order(order_id)
        retry = None
        if details["state"] in {"rejected", "failed"}:
            retry = shop.order_of_cart(details["cart_id"])
        page = render_template("order.html", order=details, retry=retry)
        return page, {"Refresh": "2"} if details["state"] == "pending" else {}

    return pages


def _show_checkout(shop: Shop) -> ResponseReturnValue:
    """Show the form, with the refusal of the cart that the URL names, or say that the cart has been paid."""
    cart = find_open_cart(shop, read_cart_id())
    refused_id = request.args.get("cart")
    if cart and cart["items"] and refused_id is None:
        return render_template("checkout.html", cart=cart, error=None)
    order = find_order_of_cart(shop, refused_id or read_cart_id())
    if order is not None:
        return render_template("paid.html", order=order)
    if not cart or not cart["items"] or cart["id"] != refused_id:
        return redirect(url_for("pages.cart"), 303)
    status, error = _REFUSALS.get(request.args.get("refusal", ""), (422, "Please try again."))
    return render_template("checkout.html", cart=cart, error=error), status


def show_problem(problem: Problem) -> Response:
    """Render a problem as an HTML page."""
    page = render_template("problem.html", problem=problem)
    return make_response(page, problem.status, problem.headers)


def money(amount: int, currency: str) -> str:
    """Format an amount of minor units."""
    return f"{amount // 100}.{amount % 100:02d} {currency}"


def replace_backticks(text: str) -> str:
    """Return the text of a problem with quotation marks around the names that it has in backticks."""
    return re.sub(r"`([^`]*)`", r"“\1”", text)


def _name_refusal(problem: Problem) -> str:
    for name in (problem.extra.get("reason"), problem.extra.get("member")):
        if name in _REFUSALS:
            return str(name)
    return problem.kind


def picture(name: str) -> str:
    """Return the name of the drawing for a product."""
    words = name.lower()
    kinds = {
        "cup": ("mug", "cup"),
        "pot": ("pot", "kettle"),
        "tool": ("strainer",),
        "bean": ("coffee",),
        "leaf": ("tea",),
    }
    return next((kind for kind, some in kinds.items() if any(word in words for word in some)), "tool")
