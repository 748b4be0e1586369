"""Client of the shop's JSON API."""

import json
from collections.abc import Sequence
from dataclasses import dataclass
from enum import StrEnum
from typing import Any, Protocol
from urllib.parse import quote

from sightline_synthetics.load.visits import Card

CARDS = {
    Card.GOOD: "4242424242424242",
    Card.INSUFFICIENT_FUNDS: "4000000000009995",
    Card.EXPIRED: "4000000000000069",
    Card.FRAUD: "4100000000000019",
}
"""The payment provider's test cards."""


@dataclass(frozen=True, slots=True)
class Response:
    """A response; `status` 0 = none. `body` is its JSON object, or empty if it has none."""

    status: int
    body: dict[str, Any]
    trace_id: str = ""

    @classmethod
    def of(cls, status: int, text: str | None, traceparent: str) -> Response:
        """Parse a response; `traceparent` is the header of the request."""
        try:
            body = json.loads(text or "{}")
        except ValueError, RecursionError:
            body = {}
        parts = traceparent.split("-")
        return cls(status, body if isinstance(body, dict) else {}, parts[1] if len(parts) == 4 else "")

    @property
    def ok(self) -> bool:
        """Whether the request succeeded."""
        return 200 <= self.status < 400

    @property
    def failed(self) -> bool:
        """Whether the shop failed; a declined card (402) is not a failure."""
        return not self.ok and self.status != 402

    @property
    def problem(self) -> str:
        """The type of the problem in the response."""
        return str(self.body.get("type", "")).rsplit("/", 1)[-1]


class CheckoutStatus(StrEnum):
    """The status of a checkout."""

    ACCEPTED = "accepted"
    DECLINED = "declined"
    FAILED = "failed"
    UNKNOWN = "unknown"


@dataclass(frozen=True, slots=True)
class Checkout:
    """The result of a checkout; `total` is in minor units."""

    status: CheckoutStatus
    order: str = ""
    total: int = 0
    currency: str = ""
    reason: str = ""
    trace_id: str = ""


class Send(Protocol):
    """Sends a request; `name` groups requests in the statistics."""

    def __call__(self, method: str, path: str, *, name: str, json: object = None, headers: dict[str, str]) -> Response:
        """Send the request and return the response."""
        ...


class JsonShop:
    """Calls the shop. On failure, its methods return None or False and do not raise."""

    def __init__(self, send: Send) -> None:
        self._send = send

    def home(self) -> bool:
        """Open the first page."""
        return self._send("GET", "/", name="/", headers={"accept": "text/html"}).ok

    def products(self, term: str | None) -> Sequence[str] | None:
        """List the products, or search for a term."""
        query = f"?q={quote(term)}" if term else ""
        response = self._send("GET", f"/api/products{query}", name="/api/products", headers={})
        products = response.body.get("products")
        if not response.ok or not isinstance(products, list):
            return None
        return [str(item["id"]) for item in products if isinstance(item, dict) and "id" in item]

    def view(self, product: str) -> bool:
        """Open the page of a product."""
        path = f"/api/products/{quote(product, safe='')}"
        return self._send("GET", path, name="/api/products/[id]", headers={}).ok

    def create_cart(self) -> str | None:
        """Create a cart."""
        response = self._send("POST", "/api/carts", name="/api/carts", headers={})
        return str(response.body["id"]) if response.ok and "id" in response.body else None

    def add(self, cart: str, product: str, quantity: int) -> bool:
        """Add a product to a cart."""
        body = {"product_id": product, "quantity": quantity}
        path = f"/api/carts/{quote(cart, safe='')}/items"
        return self._send("POST", path, name="/api/carts/[id]/items", json=body, headers={}).ok

    def empty(self, cart: str) -> bool:
        """Delete the cart."""
        path = f"/api/carts/{quote(cart, safe='')}"
        return self._send("DELETE", path, name="/api/carts/[id]", headers={}).ok

    def checkout(self, cart: str, card: Card, key: str) -> Checkout:
        """Pay for the cart, with the idempotency key `key`; without a clear response, the status is unknown."""
        body = {"cart_id": cart, "card": CARDS[card]}
        response = self._send(
            "POST", "/api/checkout", name="/api/checkout", json=body, headers={"idempotency-key": key}
        )
        order, total = response.body.get("id"), response.body.get("total")
        # A status 200 may come from a proxy, so an order is required.
        if response.ok and isinstance(order, str) and isinstance(total, int):
            currency = str(response.body.get("currency", ""))
            return Checkout(
                CheckoutStatus.ACCEPTED, order=order, total=total, currency=currency, trace_id=response.trace_id
            )
        reason = str(response.body.get("reason") or response.problem or response.status)
        statuses = {"card-declined": CheckoutStatus.DECLINED, "payment-failed": CheckoutStatus.FAILED}
        return Checkout(
            statuses.get(response.problem, CheckoutStatus.UNKNOWN), reason=reason, trace_id=response.trace_id
        )
