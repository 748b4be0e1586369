"""Settles orders left pending: the process died after the charge, or the payments service did not respond."""

import json
from typing import TYPE_CHECKING

from sightline_orders.checkout import decide_order
from sightline_orders.store import Order, Store
from sightline_service.problems import Problem
from sightline_telemetry import extract, get_logger, request_scope, span, traffic_of

if TYPE_CHECKING:
    from sightline_orders.payments_client import Payments

EVERY_S = 2.0
_log = get_logger(__name__)


class Settler:
    """Decides pending orders by the state of their payments."""

    def __init__(self, store: Store, payments: Payments) -> None:
        self._store = store
        self._payments = payments

    def sweep(self) -> int:
        """Settle the abandoned orders; return how many. Stops early if the payments service does not respond."""
        settled = 0
        while (order := self._store.claim_abandoned()) is not None and self._settle(order):
            settled += 1
        return settled

    def _settle(self, order: Order) -> bool:
        carrier = json.loads(order.carrier)
        with (
            request_scope.enter(request_scope.Scope(traffic=traffic_of(carrier))),
            span("settle order", parent=extract(carrier), attributes={"order.id": order.id}),
        ):
            try:
                decided = decide_order(self._store, order, self._payments.cancel(order, "timeout"))
            except Problem as problem:
                _log.info("order left pending was asked for", order=order.id, problem=problem.kind)
                return problem.kind != "payment-unknown"
            _log.info("order left pending is settled", order=order.id, state=decided.state)
            return True
