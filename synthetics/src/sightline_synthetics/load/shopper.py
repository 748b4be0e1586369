"""Makes planned visits and records them in the ledger."""

from collections.abc import Callable, Sequence
from dataclasses import dataclass
from typing import Any, Protocol

from sightline_synthetics.load.shop_client import CheckoutStatus, JsonShop
from sightline_synthetics.load.visit_ledger import Fact
from sightline_synthetics.load.visits import Intent, Visit

TRIES = 4
RETRY_S = 0.5


class LedgerWriter(Protocol):
    """Where the facts of visits are recorded, such as a `Ledger`."""

    def write(self, fact: Fact, visit: int, **detail: Any) -> None:
        """Record a fact."""
        ...


WORDS = ("tea", "coffee", "mug", "cup", "pot", "a")


@dataclass(frozen=True, slots=True)
class Shopper:
    """A simulated customer.

    Args:
        shop: the shop.
        ledger: records the visits.
        run_id: prefix of the idempotency keys.
        sleep: waits for a number of seconds.
        think: the pause between two pages, in seconds.
    """

    shop: JsonShop
    ledger: LedgerWriter
    run_id: str
    sleep: Callable[[float], None]
    think: float = 0.0

    def make_visit(self, plan: Visit) -> None:
        """Make a visit."""
        self.ledger.write(Fact.VISIT, plan.number, intent=plan.intent)
        self.shop.home()
        products = self.shop.products(None)
        if plan.searches:
            matches = self.shop.products(WORDS[int(plan.term * len(WORDS))])
            products = matches or products
        if not products:
            self.ledger.write(Fact.GAVE_UP, plan.number, at_step="search")
            return
        for pick in plan.views:
            self._pause()
            self.shop.view(_choose(products, pick))
        if plan.intent is not Intent.BROWSE:
            self._fill_cart(plan, products)

    def _fill_cart(self, plan: Visit, products: Sequence[str]) -> None:
        cart = self.shop.create_cart()
        if cart is None:
            self.ledger.write(Fact.GAVE_UP, plan.number, at_step="cart")
            return
        self.ledger.write(Fact.CART_CREATED, plan.number, cart=cart)
        filled = False
        for line in plan.lines:
            self._pause()
            filled = self.shop.add(cart, _choose(products, line.pick), line.quantity) or filled
        if plan.intent is Intent.EMPTY:
            if self.shop.empty(cart):
                self.ledger.write(Fact.CART_EMPTIED, plan.number, cart=cart)
        elif plan.intent is Intent.BUY and filled:
            self._pause()
            self._buy(plan, cart)
        else:
            self.ledger.write(Fact.CART_LEFT, plan.number, cart=cart)

    def _buy(self, plan: Visit, cart: str) -> None:
        self.ledger.write(Fact.CHECKOUT_STARTED, plan.number, cart=cart)
        key = f"{self.run_id}-{plan.number}"
        for attempt in range(TRIES):
            if attempt:
                self.sleep(RETRY_S * 2**attempt)
            result = self.shop.checkout(cart, plan.card, key)
            if result.status is not CheckoutStatus.UNKNOWN:
                break
        facts = {
            CheckoutStatus.ACCEPTED: Fact.ORDER,
            CheckoutStatus.DECLINED: Fact.DECLINED,
            CheckoutStatus.FAILED: Fact.SYSTEM_FAILURE,
            CheckoutStatus.UNKNOWN: Fact.UNKNOWN,
        }
        detail = {"order": result.order, "reason": result.reason, "trace_id": result.trace_id}
        money = {"total": result.total, "currency": result.currency} if result.status is CheckoutStatus.ACCEPTED else {}
        self.ledger.write(
            facts[result.status],
            plan.number,
            key=key,
            **{name: value for name, value in detail.items() if value},
            **money,
        )

    def _pause(self) -> None:
        if self.think:
            self.sleep(self.think)


def _choose(products: Sequence[str], pick: float) -> str:
    return products[int(pick * len(products))]
