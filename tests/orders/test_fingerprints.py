"""A stored fingerprint does not confirm a card number to somebody who lacks the key."""

import hmac
from pathlib import Path

import pytest

from tests.orders.shop import GOOD, Shop, open_shop
from tests.support.service import TRAFFIC_KEY, require_problem


def compute_fingerprint(secret: str) -> str:
    return hmac.new(secret.encode(), f"k1\nc1\n{GOOD}".encode(), "sha256").hexdigest()


def read_fingerprints(shop: Shop) -> set[str]:
    return {row["fingerprint"] for row in shop.orders.rows("SELECT fingerprint FROM shop_order")}


def test_installations_without_a_key_have_different_fingerprints(tmp_path: Path) -> None:
    """So none can be computed from the request; and the key is not in the database."""
    found = {compute_fingerprint("")}
    for folder in (tmp_path / "a", tmp_path / "b"):
        with open_shop(folder, key="") as shop:
            shop.buy()
            found |= read_fingerprints(shop)
        assert (folder / "orders.key").read_bytes() not in b"".join(map(Path.read_bytes, folder.glob("orders.db*")))
    assert len(found) == 3


def test_a_configured_key_gives_the_released_fingerprint(shop: Shop) -> None:
    shop.buy()
    assert read_fingerprints(shop) == {compute_fingerprint(TRAFFIC_KEY)}


@pytest.mark.slow
def test_fingerprints_without_a_key_are_migrated_once(
    tmp_path: Path, database_url: str, monkeypatch: pytest.MonkeyPatch
) -> None:
    """After each restart, the same requests get their orders, and another card is refused."""
    monkeypatch.setattr("sightline_orders.fingerprints.BATCH_SIZE", 2)

    def buy_three(shop: Shop) -> list[str]:
        return [shop.buy(f"k{number}", shop.fill(f"c{number}")).json["id"] for number in range(3)]

    with monkeypatch.context() as released:
        released.setattr("sightline_orders.fingerprints.load_secret_key", lambda _settings: "")
        with open_shop(tmp_path, database_url=database_url) as shop:
            orders, unprotected = buy_three(shop), read_fingerprints(shop)
    assert compute_fingerprint("") in unprotected
    for _ in range(2):
        with open_shop(tmp_path, database_url=database_url, key="") as shop:
            assert not read_fingerprints(shop) & unprotected
            assert buy_three(shop) == orders
            assert require_problem(shop.buy(card="5555555555554444"))["type"] == "/problems/key-reused"
            assert shop.sums_charged() == 0
