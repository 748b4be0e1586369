"""Checkout: read the cart, claim the idempotency key, pay, decide the order. Each step is idempotent."""

from collections.abc import Callable
from typing import TYPE_CHECKING, Any

from sightline_orders.store import FAILED, PENDING, Line, Order, OrderRequest, Store
from sightline_service.problems import Problem, invalid, unavailable
from sightline_telemetry import HttpClient, get_logger, set_attribute

if TYPE_CHECKING:
    from sightline_orders.payments_client import PaymentResult, Payments

CART_TIMEOUT_S = 2.0
_log = get_logger(__name__)


class Checkout:
    """Places the orders of carts.

    Args:
        store: the orders.
        http: client for the cart service.
        cart_url: address of the cart service.
        payments: client of the payments service.
        fingerprint: returns the fingerprint of a request.
    """

    def __init__(
        self, store: Store, http: HttpClient, cart_url: str, payments: Payments, fingerprint: Callable[[str], str]
    ) -> None:
        self._store = store
        self._http = http
        self._cart_url = cart_url
        self._payments = payments
        self._fingerprint = fingerprint

    def run(self, key: str, cart_id: str, card: str, total: int | None = None) -> Order:
        """Place an order, or return the order that was placed with this key.

        `total` is the amount that the customer saw, in minor units; a cart with another total is not ordered.

        Raises:
            Problem: the cart cannot be ordered, another request is ordering it, or a service failed (503, 504).
        """
        fingerprint = self._fingerprint(f"{key}\n{cart_id}\n{card}")
        begun = self._store.by_key(key, fingerprint)
        if begun is None:
            order = self._store.claim(self._request_order(key, fingerprint, cart_id, total))
        elif begun.decided:
            order = begun
        else:
            order = self._store.claim_again(begun)
        set_attribute("order.id", order.id)
        if order.decided:
            _log.info("order answered again", order=order.id, state=order.state)
            return order
        return decide_order(self._store, order, self._payments.pay(order, card))

    def _request_order(self, key: str, fingerprint: str, cart_id: str, total: int | None) -> OrderRequest:
        response = self._http.get(f"{self._cart_url}/carts/{cart_id}", timeout_s=CART_TIMEOUT_S)
        if response.status == 404:
            raise invalid("There is no such cart.", member="cart_id")
        if not response.ok:
            raise unavailable("The cart", f"It answered {response.status}.")
        cart = response.json()
        if problem := _check_cart(cart, total):
            # If the cart has an order, that is the more useful answer.
            self._store.require_unordered(cart_id)
            raise problem
        lines = tuple(Line(item["product_id"], item["name"], item["price"], item["quantity"]) for item in cart["items"])
        return OrderRequest(key, fingerprint, cart_id, cart["currency"], lines)


def _check_cart(cart: dict[str, Any], total: int | None) -> Problem | None:
    if cart["state"] != "open":
        return Problem(409, "cart-closed", "The cart is closed", f"It was {cart['state']}.")
    if not cart["items"]:
        return invalid("The cart is empty.", member="cart_id")
    if total is not None and total != cart["total"]:
        return Problem(409, "cart-changed", "The cart has changed", "Your cart has changed. Check the new total.")
    return None


def decide_order(store: Store, order: Order, result: PaymentResult) -> Order:
    """Accept, reject or fail an order according to its payment.

    Raises:
        Problem: nothing was charged (`payment-failed`), or the result is not known yet (`payment-unknown`).
    """
    if result.kind == "unknown":
        store.release(order)
        detail = "It is not known yet whether the card was charged. Ask again with the same key: it is charged once."
        raise Problem(
            504 if result.reason == "timeout" else 503,
            "payment-unknown",
            "The payment has not been confirmed",
            detail,
            headers={"Retry-After": "2"},
            reason=result.reason,
        )
    if result.kind == "authorised":
        decided = store.accept(order)
    elif result.kind == "declined":
        decided = store.reject(order, result.reason)
    else:
        decided = store.fail(order, result.reason or "invalid_card")
    _log.info("order decided", order=order.id, state=decided.state, reason=decided.reason, total=order.total)
    if decided.state == PENDING:
        raise Problem(
            409, "in-progress", "In progress", "Another request with this key is in progress.", order_id=order.id
        )
    if decided.state == FAILED and result.kind == "invalid":
        raise invalid("`card` is not a card's number.", member="card")
    if decided.state == FAILED:
        raise Problem(
            504 if decided.reason == "timeout" else 503,
            "payment-failed",
            "The payment could not be processed",
            "Nothing was charged.",
            reason=decided.reason,
        )
    return decided
