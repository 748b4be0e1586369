"""Client of the services behind the storefront."""

import itertools
from collections.abc import Callable
from typing import TYPE_CHECKING, Any
from urllib.parse import quote, urlencode

from sightline_service.problems import Problem
from sightline_telemetry import HttpClient, Response

if TYPE_CHECKING:
    from sightline_service.faults import Faults
    from sightline_service.settings import ServiceSettings

ORDER_TIMEOUT_S = 8.0
CATALOG_CANARY = "catalog_canary"
"""The name of a second catalog among the peers, and of the switch that sends it a share of the calls."""


class Owners:
    """Calls the cart service's record of who owns a cart or a session."""

    def __init__(self, http: HttpClient, settings: ServiceSettings) -> None:
        self._http = http
        self._url = f"{settings.peer('cart')}/owners"

    def find(self, owned_id: str) -> str | None:
        """Return the name of the owner; None if there is none."""
        name: str | None = _json(self._http.get(f"{self._url}/{owned_id}"))["name"]
        return name

    def claim(self, owned_id: str, name: str) -> None:
        """Record the owner, unless there is one."""
        _json(self._http.post(f"{self._url}/{owned_id}", json={"name": name}))

    def release(self, owned_id: str) -> None:
        """Delete the record of the owner."""
        _json(self._http.request("DELETE", f"{self._url}/{owned_id}"))


class Shop:
    """Calls the catalog, cart and orders services. Their errors are raised as the same `Problem`.

    `require_access` raises a problem if the request may not use the cart with this ID, or its orders.
    """

    def __init__(
        self, http: HttpClient, settings: ServiceSettings, switches: Faults, require_access: Callable[[object], None]
    ) -> None:
        self._require_access = require_access
        self._http = http
        self._settings = settings
        self._switches = switches
        self._calls = itertools.count()
        self._catalog, self._cart, self._orders = (settings.peer(name) for name in ("catalog", "cart", "orders"))

    def products(self, words: str = "") -> list[dict[str, Any]]:
        """List the products that contain every word."""
        query = f"?{urlencode({'q': words})}" if words else ""
        products: list[dict[str, Any]] = _json(self._http.get(f"{self._choose_catalog()}/products{query}"))["products"]
        return products

    def product(self, product_id: str) -> dict[str, Any]:
        """Return one product."""
        return _json(self._http.get(f"{self._choose_catalog()}/products/{quote(product_id, safe='')}"))

    def new_cart(self) -> dict[str, Any]:
        """Create a cart."""
        return _json(self._http.post(f"{self._cart}/carts"))

    def cart(self, cart_id: str) -> dict[str, Any]:
        """Return a cart."""
        return _json(self._http.get(self._authorise_cart_url(cart_id)))

    def add(self, cart_id: str, product_id: object, quantity: object) -> dict[str, Any]:
        """Add a product to a cart."""
        request_body = {"product_id": product_id, "quantity": quantity}
        return _json(self._http.post(f"{self._authorise_cart_url(cart_id)}/items", json=request_body))

    def remove(self, cart_id: str, product_id: str) -> dict[str, Any]:
        """Remove a product from a cart."""
        path = f"{self._authorise_cart_url(cart_id)}/items/{quote(product_id, safe='')}"
        return _json(self._http.request("DELETE", path))

    def abandon(self, cart_id: str) -> None:
        """Abandon a cart."""
        _json(self._http.request("DELETE", self._authorise_cart_url(cart_id)))

    def close_cart(self, cart_id: str, ordered: dict[str, int]) -> None:
        """Close a cart, of which these quantities were ordered."""
        _json(self._http.post(f"{self._authorise_cart_url(cart_id)}/close", json={"ordered": ordered}))

    def checkout(self, cart_id: object, card: object, key: str, total: int | None = None) -> dict[str, Any]:
        """Place an order for a cart; with `total`, only if the cart still costs that much."""
        self._require_access(cart_id)
        request_body = {"cart_id": cart_id, "card": card} | ({} if total is None else {"total": total})
        headers = {"idempotency-key": key}
        return _json(
            self._http.post(f"{self._orders}/orders", json=request_body, headers=headers, timeout_s=ORDER_TIMEOUT_S)
        )

    def order(self, order_id: str) -> dict[str, Any]:
        """Return an order."""
        order = _json(self._http.get(f"{self._orders}/orders/{quote(order_id, safe='')}"))
        self._require_access(order.get("cart_id"))
        return order

    def order_of_cart(self, cart_id: str) -> dict[str, Any] | None:
        """Return the accepted or pending order of a cart; None if there is none."""
        self._require_access(cart_id)
        url = f"{self._orders}/carts/{quote(cart_id, safe='')}/order"
        order: dict[str, Any] | None = _json(self._http.get(url))["order"]
        return order

    def _authorise_cart_url(self, cart_id: str) -> str:
        self._require_access(cart_id)
        return f"{self._cart}/carts/{quote(cart_id, safe='')}"

    def _choose_catalog(self) -> str:
        # By call, not by product, so that both versions get the same mix of requests.
        if self._switches.find(CATALOG_CANARY, str(next(self._calls))):
            return self._settings.peer(CATALOG_CANARY)
        return self._catalog


def _json(response: Response) -> dict[str, Any]:
    if response.status == 204:
        return {}
    try:
        body = response.json()
    except ValueError:
        body = None
    if response.ok and isinstance(body, dict):
        return body
    if not isinstance(body, dict) or "type" not in body:
        raise Problem(
            502, "bad-gateway", "A service behind this one gave no usable response", f"status {response.status}"
        )
    known = {"type", "title", "status", "detail"}
    extra = {key: value for key, value in body.items() if key not in known}
    headers = {"Retry-After": response.headers["retry-after"]} if "retry-after" in response.headers else {}
    kind = str(body["type"]).rsplit("/", 1)[-1]
    raise Problem(
        response.status, kind, str(body.get("title", "")), str(body.get("detail", "")), headers=headers, **extra
    )
