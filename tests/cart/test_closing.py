"""What was added during a payment moves to a new cart."""

from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from typing import Any

import pytest

from sightline_cart.app import create
from tests.cart.conftest import Carts, answer_as_catalog
from tests.support.service import peer, require_problem, running
from tests.support.waiting import wait_until


def count_items(carts: Carts, cart_id: str) -> list[dict[str, int]]:
    """Return the quantities in a cart and in its successors."""
    cart = carts.service.client.get(f"/carts/{cart_id}").json
    later = count_items(carts, cart["next_cart_id"]) if "next_cart_id" in cart else []
    return [{item["product_id"]: item["quantity"] for item in cart["items"]}, *later]


def close(carts: Carts, cart_id: str, ordered: object) -> Any:
    return carts.service.client.post(f"/carts/{cart_id}/close", json={"ordered": ordered})


def test_the_message_moves_what_was_not_ordered(carts: Carts) -> None:
    """Another product, and more of an ordered one; closing again changes nothing."""
    cart_id = carts.new()
    carts.add(cart_id, "mug", 3)
    carts.add(cart_id, "pot")
    carts.redis.xadd("orders.placed", {"order_id": cart_id, "cart_id": cart_id, "lines": '[["mug", 2], ["leaf", 1]]'})
    wait_until(lambda: carts.state(cart_id) == "ordered")
    assert carts.state(close(carts, cart_id, {"mug": 1}).json["next_cart_id"]) == "open"
    assert count_items(carts, cart_id) == [{"mug": 2}, {"mug": 1, "pot": 1}]


def test_a_cart_that_was_ordered_whole_has_no_successor(carts: Carts) -> None:
    cart_id = carts.new()
    carts.add(cart_id)
    assert close(carts, cart_id, {"mug": 1}).json["state"] == "ordered"
    assert count_items(carts, cart_id) == [{"mug": 1}]


@pytest.mark.parametrize("ordered", [None, [], {"mug": 0}, {"mug": "1"}, {"a b": 1}])
def test_invalid_quantities_close_nothing(carts: Carts, ordered: object) -> None:
    cart_id = carts.new()
    require_problem(close(carts, cart_id, ordered), 422)
    assert carts.state(cart_id) == "open"


@pytest.mark.slow
def test_adding_while_closing_loses_nothing(tmp_path: Path, database_url: str) -> None:
    """Each addition is either refused or in the next cart."""
    with (
        peer(answer_as_catalog) as catalog,
        running("cart", create, tmp_path, peers={"catalog": catalog.url}, database_url=database_url) as service,
        ThreadPoolExecutor(6) as pool,
    ):
        carts = Carts(service, catalog, None)
        cart_id = carts.new()
        carts.add(cart_id, quantity=2)
        additions = [pool.submit(carts.add, cart_id) for _ in range(12)]
        closings = [pool.submit(close, carts, cart_id, {"mug": 1}) for _ in range(2)]
        statuses = [addition.result().status_code for addition in additions]
        assert [closing.result().status_code for closing in closings] == [200, 200]
        assert set(statuses) <= {200, 409}
        assert count_items(carts, cart_id) == [{"mug": 1}, {"mug": 1 + statuses.count(200)}]
