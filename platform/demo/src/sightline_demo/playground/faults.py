"""The faults that a visitor can start."""

from dataclasses import dataclass


@dataclass(frozen=True, slots=True)
class Kpi:
    """A count of the business, and the words for its events."""

    title: str
    metric: str
    tags: tuple[str, ...] = ()

    def build_query(self, env: str) -> str:
        """Return the query that counts it for customers."""
        scope = ",".join((*self.tags, f"env:{env}", "traffic:customer"))
        return f"sum:{self.metric}{{{scope}}}.as_count()"


ACCEPTED = Kpi("accepted orders", "shop.orders.placed", ("outcome:accepted",))
SHIPPED = Kpi("shipped orders", "shop.orders.fulfilled")


@dataclass(frozen=True, slots=True)
class Fault:
    """A switch of a service, and what is known of its effect.

    Attributes:
        name: that of the switch, and of the flag as which it is reported.
        slo: the key of the SLO that pages for it.
        bad_share: of that SLO's events; None if it loses its traffic instead.
        min_failures: the guard of that SLO's page.
    """

    name: str
    service: str
    title: str
    description: str
    slo: str
    bad_share: float | None = 1.0
    min_failures: int = 0
    kpi: Kpi = ACCEPTED
    ratio: float = 1.0
    delay_ms: int = 0


FAULTS = (
    Fault(
        "failing_payment",
        "payments",
        "Failing payments",
        "The payment processor fails every payment.",
        "storefront-buying",
        bad_share=0.25,
    ),
    Fault(
        "renamed_field",
        "cart",
        "Renamed field",
        "The cart reads a field that the catalog does not send.",
        "storefront-buying",
        bad_share=0.6,
    ),
    Fault(
        "empty_results",
        "catalog",
        "Empty results",
        "The catalog answers with status 200 and no products, so nobody can buy.",
        "orders-purchases",
        bad_share=None,
    ),
    Fault(
        "slow_payment",
        "payments",
        "Slow payments",
        "Every payment takes 1.5 seconds.",
        "orders-checkout-latency",
        delay_ms=1500,
    ),
    Fault(
        "slow_query",
        "catalog",
        "Slow query",
        "The catalog makes one more query for each request, which takes 0.4 seconds.",
        "storefront-browsing-latency",
        delay_ms=400,
    ),
    Fault(
        "n_plus_one",
        "catalog",
        "N+1 queries",
        "A list of products makes a query of 0.1 seconds for each product.",
        "storefront-browsing-latency",
        bad_share=0.5,
        delay_ms=100,
    ),
    Fault(
        "stopped_consumer",
        "fulfilment",
        "Stopped consumer",
        "Fulfilment looks healthy, but reads no orders.",
        "fulfilment-fulfilment-time",
        min_failures=40,
        kpi=SHIPPED,
    ),
    Fault(
        "dropped_message",
        "fulfilment",
        "Dropped messages",
        "Fulfilment acknowledges three orders of four without shipping them.",
        "fulfilment-fulfilment-time",
        bad_share=0.75,
        min_failures=40,
        kpi=SHIPPED,
        ratio=0.75,
    ),
)
