"""Simulated customers carry out their plan, and the ledger records the result."""

import time
from collections.abc import Sequence
from dataclasses import dataclass, field
from pathlib import Path

import pytest

from sightline_synthetics.load.shop_client import Checkout, CheckoutStatus
from sightline_synthetics.load.shopper import Shopper
from sightline_synthetics.load.visit_ledger import Ledger, Totals, read_totals
from sightline_synthetics.load.visits import Card, Intent, Line, Mix, Visit, visit


@dataclass
class FakeShop:
    """A shop of three products; `answers` are its next answers to a checkout, then it accepts."""

    stocked: bool = True
    carts_work: bool = True
    answers: list[Checkout] = field(default_factory=list)
    carts: dict[str, list[tuple[str, int]]] = field(default_factory=dict)
    keys: list[str] = field(default_factory=list)
    viewed: list[str] = field(default_factory=list)

    def home(self) -> bool:
        return True

    def products(self, term: str | None) -> Sequence[str] | None:
        del term
        return ["tea", "mug", "pot"] if self.stocked else None

    def view(self, product: str) -> bool:
        self.viewed.append(product)
        return True

    def create_cart(self) -> str | None:
        if not self.carts_work:
            return None
        name = f"cart-{len(self.carts)}"
        self.carts[name] = []
        return name

    def add(self, cart: str, product: str, quantity: int) -> bool:
        self.carts[cart].append((product, quantity))
        return True

    def empty(self, cart: str) -> bool:
        self.carts[cart].clear()
        return True

    def checkout(self, cart: str, card: Card, key: str) -> Checkout:
        self.keys.append(key)
        if self.answers:
            return self.answers.pop(0)
        if card is not Card.GOOD:
            return Checkout(CheckoutStatus.DECLINED, reason=card)
        return Checkout(
            CheckoutStatus.ACCEPTED, order=cart, total=sum(100 * n for _, n in self.carts[cart]), currency="EUR"
        )


def plan(intent: Intent, card: Card = Card.GOOD) -> Visit:
    lines = () if intent is Intent.BROWSE else (Line(0.0, 1), Line(0.9, 2))
    return Visit(17, intent, card, searches=True, term=0.5, views=(0.4,), lines=lines)


def shop_once(shop: FakeShop, folder: Path, what: Visit) -> tuple[Totals, list[float]]:
    slept: list[float] = []
    ledger = Ledger(folder / "ledger", time.time)
    Shopper(shop, ledger, "run", slept.append).make_visit(what)
    ledger.close()
    return read_totals(folder / "ledger"), slept


@pytest.mark.parametrize(
    ("what", "expected"),
    [
        (plan(Intent.BROWSE), Totals(visits=1)),
        (plan(Intent.LEAVE), Totals(visits=1, carts=1, left=1)),
        (plan(Intent.EMPTY), Totals(visits=1, carts=1, emptied=1)),
        (plan(Intent.BUY), Totals(visits=1, carts=1, checkouts=1, orders=1, revenue={"EUR": 300})),
        (
            plan(Intent.BUY, Card.EXPIRED),
            Totals(visits=1, carts=1, checkouts=1, declined={"expired_card": 1}),
        ),
    ],
    ids=["browse", "leave", "empty", "buy", "declined"],
)
def test_each_kind_of_visit(tmp_path: Path, what: Visit, expected: Totals) -> None:
    """The ledger has the expected entries."""
    assert shop_once(FakeShop(), tmp_path, what)[0] == expected


def test_an_unclear_checkout_is_retried_with_the_same_key(tmp_path: Path) -> None:
    """A lost response causes neither a second order nor a missing one."""
    shop = FakeShop(answers=[Checkout(CheckoutStatus.UNKNOWN), Checkout(CheckoutStatus.UNKNOWN)])
    totals, slept = shop_once(shop, tmp_path, plan(Intent.BUY))
    assert (totals.orders, totals.unknown, totals.checkouts) == (1, 0, 1)
    assert shop.keys == ["run-17"] * 3
    assert slept == sorted(slept)
    assert len(slept) == 2


def test_a_checkout_that_stays_unclear_is_unknown(tmp_path: Path) -> None:
    """It is not counted as an order."""
    totals, _ = shop_once(FakeShop(answers=[Checkout(CheckoutStatus.UNKNOWN)] * 9), tmp_path, plan(Intent.BUY))
    assert (totals.orders, totals.unknown) == (0, 1)


def test_a_system_failure_is_final(tmp_path: Path) -> None:
    """A failed payment is not retried."""
    shop = FakeShop(answers=[Checkout(CheckoutStatus.FAILED, reason="processor_error")])
    totals, slept = shop_once(shop, tmp_path, plan(Intent.BUY))
    assert totals.system_failures == {"processor_error": 1}
    assert slept == []


@pytest.mark.parametrize("shop", [FakeShop(stocked=False), FakeShop(carts_work=False)], ids=["no products", "no cart"])
def test_a_failing_shop_ends_the_visit(tmp_path: Path, shop: FakeShop) -> None:
    """The ledger counts the visit as given up."""
    totals, _ = shop_once(shop, tmp_path, plan(Intent.BUY))
    assert (totals.visits, totals.gave_up, totals.checkouts) == (1, 1, 0)


def test_two_runs_with_the_same_seed_are_equal(tmp_path: Path) -> None:
    """Their ledgers have the same totals."""
    totals = []
    for name in ("one", "two"):
        ledger = Ledger(tmp_path / name, time.time)
        shopper = Shopper(FakeShop(), ledger, name, lambda _: None)
        for number in range(200):
            shopper.make_visit(visit(11, number, Mix()))
        ledger.close()
        totals.append(read_totals(tmp_path / name))
    assert totals[0] == totals[1]
    assert totals[0].orders > 80
