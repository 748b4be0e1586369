"""The routes of the orders service."""

import re
from dataclasses import asdict
from typing import TYPE_CHECKING

from flask import Flask
from flask.typing import ResponseReturnValue

from sightline_orders import queue_age, settlement
from sightline_orders.checkout import Checkout
from sightline_orders.fingerprints import prepare_fingerprints
from sightline_orders.payments_client import Payments
from sightline_orders.store import REJECTED, SHARED_TABLES, STREAM, Order, Store
from sightline_service import body, redis_client, upkeep
from sightline_service.app import make_app
from sightline_service.background import Background
from sightline_service.database import OUTAGES, Database
from sightline_service.faults import Faults
from sightline_service.outbox import OutboxRelay
from sightline_service.problems import Problem, not_found

if TYPE_CHECKING:
    from sightline_service.settings import ServiceSettings

MAX_TOTAL = 10**15


def create(settings: ServiceSettings) -> Flask:
    """Return the Flask app of the orders service."""
    database = Database(settings.database_url)
    queue = redis_client.connect(settings)
    ready = {"database": database.is_available, "broker": lambda: redis_client.is_available(queue)}
    app, telemetry = make_app(settings, __package__ or "", ready, outages=OUTAGES)
    telemetry.instrument_engine(database.engine)
    store = Store(database)
    app.register_blueprint(Faults((), settings.admin_token).blueprint())
    payments = Payments(telemetry.http, settings.peer("payments"))
    checkout = Checkout(
        store, telemetry.http, settings.peer("cart"), payments, prepare_fingerprints(settings, database)
    )

    background = Background(app)
    upkeep.start(background, telemetry, store.kpis)
    background.run("outbox", OutboxRelay(database, SHARED_TABLES, queue).run)
    background.every("settle", settlement.EVERY_S, settlement.Settler(store, payments).sweep)
    # A thread for each queue, so that a hanging Redis does not silence the gauge of the outbox.
    queues = {"outbox": lambda: queue_age.peek_outbox(database), "stream": lambda: queue.peek(STREAM, queue_age.GROUP)}
    for name, peek in queues.items():
        background.every(f"{name}-age", queue_age.INTERVAL_S, queue_age.QueueAge(telemetry.metrics, name, peek).report)

    @app.post("/orders")
    def place() -> ResponseReturnValue:
        """Place an order. Repeating the request with the same key returns the same order."""
        key = body.idempotency_key()
        given = body.json_object("cart_id", "card", "total")
        cart_id = body.identifier(given, "cart_id")
        card = re.sub(r"[ -]", "", body.text(given, "card", longest=40))
        total = body.integer(given, "total", lowest=0, highest=MAX_TOTAL) if "total" in given else None
        order = checkout.run(key, cart_id, card, total)
        if order.state == REJECTED:
            raise Problem(
                402,
                "card-declined",
                "The card was declined",
                "Nothing was charged; try another card.",
                reason=order.reason,
                order_id=order.id,
            )
        return _to_json(order, store), 201

    @app.get("/orders/<id:order_id>")
    def show(order_id: str) -> ResponseReturnValue:
        """Return an order."""
        stored = store.find(order_id)
        if stored is None:
            raise not_found(f"order `{order_id}`")
        return _to_json(stored, store)

    @app.get("/carts/<id:cart_id>/order")
    def show_by_cart(cart_id: str) -> ResponseReturnValue:
        """Return the accepted or pending order of a cart, or null."""
        stored = store.by_cart(cart_id)
        if stored is None:
            return {"order": None}
        return {"order": _to_json(stored, store)}

    return app


def _to_json(order: Order, store: Store) -> dict[str, object]:
    return {
        "id": order.id,
        "cart_id": order.cart_id,
        "state": order.state,
        "reason": order.reason or None,
        "total": order.total,
        "currency": order.currency,
        "items": [asdict(line) for line in store.lines(order.id)],
    }
