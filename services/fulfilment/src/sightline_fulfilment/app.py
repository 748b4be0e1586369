"""The fulfilment worker: ships each placed order once."""

import math
from typing import TYPE_CHECKING

from flask import Flask
from flask.typing import ResponseReturnValue
from sqlalchemy import Connection

from sightline_fulfilment.store import SHARED_TABLES, Store
from sightline_service import redis_client, upkeep
from sightline_service.app import make_app
from sightline_service.background import Background
from sightline_service.consumer import Consumer
from sightline_service.database import OUTAGES, Database
from sightline_service.faults import Faults
from sightline_service.problems import not_found
from sightline_telemetry import get_logger, record_error, span
from sightline_telemetry.broker import Message

if TYPE_CHECKING:
    from sightline_service.settings import ServiceSettings

STREAM = "orders.placed"
DROPPED = "dropped_message"
STOPPED = "stopped_consumer"
_log = get_logger(__name__)


class MessageDroppedError(Exception):
    """A message was acknowledged, and its order was not shipped."""


def create(settings: ServiceSettings) -> Flask:
    """Return the Flask app; a background thread ships the orders."""
    database = Database(settings.database_url)
    queue = redis_client.connect(settings)
    ready = {"database": database.is_available, "broker": lambda: redis_client.is_available(queue)}
    app, telemetry = make_app(settings, __package__ or "", ready, outages=OUTAGES)
    telemetry.instrument_engine(database.engine)
    store = Store(database)
    faults = Faults((DROPPED, STOPPED), settings.admin_token)
    app.register_blueprint(faults.blueprint())

    def ship(connection: Connection, message: Message) -> None:
        order_id = message.fields["order_id"]
        if faults.check(DROPPED, order_id):
            record_error(MessageDroppedError("the order was not shipped"))
            _log.error("message dropped", order=order_id)
            return
        _log.info("shipping", order=order_id, deliveries=message.deliveries)
        with span("pack", attributes={"order.id": order_id}):
            shipped_at = store.ship(connection, order_id, message.fields["lines"])
        taken = _fulfilment_duration(message, shipped_at)
        if taken is not None:
            telemetry.metrics.distribution("shop.orders.fulfilment.duration", taken)
        _log.info("shipped", order=order_id)

    consumer = Consumer(
        database,
        SHARED_TABLES,
        queue,
        stream=STREAM,
        group="fulfilment",
        key=lambda message: message.fields["order_id"],
        handle=ship,
        paused=lambda: faults.check(STOPPED, STREAM) is not None,
    )
    upkeep.start(Background(app), telemetry, store.kpis, consumer)

    @app.get("/shipments/<id:order_id>")
    def shipment(order_id: str) -> ResponseReturnValue:
        """Return the shipment of an order."""
        stored = store.find(order_id)
        if stored is None:
            raise not_found(f"shipment of order `{order_id}`")
        return stored

    return app


def _fulfilment_duration(message: Message, shipped_at: float) -> float | None:
    """Return the seconds from order to shipment; None if the message has no valid time."""
    try:
        placed_at = float(message.fields.get("placed_at", ""))
    except ValueError:
        return None
    # The clocks of two machines may differ, which must not give a negative duration.
    return max(shipped_at - placed_at, 0.0) if math.isfinite(placed_at) else None
