"""Fills and pays a cart for a customer who clicks twice, or uses several tabs."""

import time
from typing import TYPE_CHECKING, Any

from sightline_service.body import is_id
from sightline_service.problems import Problem
from sightline_telemetry import HttpClientError, get_logger

if TYPE_CHECKING:
    from sightline_storefront.service_client import Shop

WAIT_S = 6.0
"""How long to wait for a checkout in progress: the time limits of a payment and its cancellation."""
POLL_S = 0.2
_log = get_logger(__name__)


def find_cart(shop: Shop, cart_id: str) -> dict[str, Any] | None:
    """Return a cart in any state; None if there is none."""
    if not cart_id:
        return None
    try:
        return shop.cart(cart_id)
    except Problem as problem:
        if problem.status == 404:
            return None
        raise


def find_open_cart(shop: Shop, cart_id: str) -> dict[str, Any] | None:
    """Return this cart if it is open, or else the open cart with the items that were not ordered, if any."""
    cart = find_cart(shop, cart_id)
    while cart and cart["state"] != "open":
        cart = find_cart(shop, cart.get("next_cart_id", ""))
    return cart


def find_order_of_cart(shop: Shop, cart_id: str) -> dict[str, Any] | None:
    """Return the accepted or pending order of a cart; None if there is none, or the cart is unknown."""
    if not is_id(cart_id) or find_cart(shop, cart_id) is None:
        return None
    return shop.order_of_cart(cart_id)


def add_item(shop: Shop, cart_id: str, product_id: str, quantity: object) -> str:
    """Add a product to the customer's open cart, or to a new one; return the ID of that cart."""

    def add() -> str:
        cart = find_open_cart(shop, cart_id) or shop.new_cart()
        return str(shop.add(cart["id"], product_id, quantity)["id"])

    try:
        return add()
    except Problem as problem:
        if problem.kind != "cart-closed":
            raise
    return add()  # another tab has just paid the cart


def pay_cart(shop: Shop, cart_id: str, card: str, key: str, total: int | None) -> dict[str, Any]:
    """Return the order of a cart, whether this request or another one placed it. It may still be pending.

    Raises:
        Problem: as `Shop.checkout`.
    """
    # If the other request ends without an accepted order, this one is sent again: it may have another card.
    for _ in range(2):
        try:
            order = shop.checkout(cart_id, card, key, total)
        except Problem as problem:
            if problem.status != 409 or "order_id" not in problem.extra:
                raise
            order = _wait_for_order(shop, problem.extra["order_id"])
        if order["state"] in {"accepted", "pending"}:
            break
    if order["state"] == "accepted":
        _close_cart(shop, cart_id, order)
    return order


def _wait_for_order(shop: Shop, order_id: str) -> dict[str, Any]:
    deadline = time.monotonic() + WAIT_S
    while (order := shop.order(order_id))["state"] == "pending" and time.monotonic() < deadline:
        time.sleep(POLL_S)
    return order


def _close_cart(shop: Shop, cart_id: str, order: dict[str, Any]) -> None:
    """Close the cart before the customer's next page. If that fails, the message `orders.placed` closes it."""
    try:
        shop.close_cart(cart_id, {item["product_id"]: item["quantity"] for item in order["items"]})
    except (Problem, HttpClientError) as error:
        _log.warning("cart not closed yet", cart=cart_id, reason=str(error))
