"""The customer's account: the latest orders of a browser, whose IDs are in a cookie."""

from __future__ import annotations

from typing import TYPE_CHECKING, Any

from flask import Response, request

from sightline_service.body import is_id
from sightline_service.problems import Problem

if TYPE_CHECKING:
    from sightline_storefront.shop import Shop

ORDERS_COOKIE = "shop_orders"
MOST_ORDERS = 5
"""Each order is one request to the orders service."""
_SEPARATOR = "|"


def remember_order(response: Response, order_id: str) -> Response:
    """Add an order to the cookie, which forgets the oldest one if it is full."""
    order_ids = list(dict.fromkeys([order_id, *_read_order_ids()]))[:MOST_ORDERS]
    response.set_cookie(ORDERS_COOKIE, _SEPARATOR.join(order_ids), httponly=True, samesite="Lax", max_age=90 * 86400)
    return response


def find_orders(shop: Shop) -> list[dict[str, Any]]:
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
    return list(dict.fromkeys(filter(is_id, given)))[:MOST_ORDERS]
