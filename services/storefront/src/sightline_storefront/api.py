"""The JSON API of the storefront."""

from typing import TYPE_CHECKING, Any

from flask import Blueprint, request
from flask.typing import ResponseReturnValue

from sightline_service import body
from sightline_service.problems import invalid

if TYPE_CHECKING:
    from sightline_storefront.service_client import Shop

MAX_QUERY_LENGTH = 100


def blueprint(shop: Shop) -> Blueprint:
    """Return the routes under /api."""
    api = Blueprint("api", __name__, url_prefix="/api")

    @api.get("/products")
    def products() -> ResponseReturnValue:
        words = request.args.get("q", "")
        if len(words) > MAX_QUERY_LENGTH:
            raise invalid(f"`q` is longer than {MAX_QUERY_LENGTH} characters.", member="q")
        return {"products": shop.products(words)}

    @api.get("/products/<id:product_id>")
    def product(product_id: str) -> ResponseReturnValue:
        return shop.product(product_id)

    @api.post("/carts")
    def new_cart() -> ResponseReturnValue:
        return shop.new_cart(), 201

    @api.get("/carts/<id:cart_id>")
    def cart(cart_id: str) -> ResponseReturnValue:
        return shop.cart(cart_id)

    @api.post("/carts/<id:cart_id>/items")
    def add(cart_id: str) -> ResponseReturnValue:
        given = body.json_object("product_id", "quantity")
        return shop.add(cart_id, given.get("product_id"), given.get("quantity", 1))

    @api.delete("/carts/<id:cart_id>")
    def abandon(cart_id: str) -> ResponseReturnValue:
        shop.abandon(cart_id)
        return "", 204

    @api.post("/checkout")
    def checkout() -> ResponseReturnValue:
        key = body.idempotency_key()
        given = body.json_object("cart_id", "card")
        return _hide_cart(shop.checkout(given.get("cart_id"), given.get("card"), key)), 201

    @api.get("/orders/<id:order_id>")
    def order(order_id: str) -> ResponseReturnValue:
        return _hide_cart(shop.order(order_id))

    return api


def _hide_cart(order: dict[str, Any]) -> dict[str, Any]:
    # Whoever is given the link to a guest's order must not be able to change their cart.
    return {name: value for name, value in order.items() if name != "cart_id"}
