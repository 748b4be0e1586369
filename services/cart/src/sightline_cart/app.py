"""The routes of the cart service."""

import json
import os

from flask import Flask
from flask.typing import ResponseReturnValue

from sightline_cart import owners
from sightline_cart.store import MAX_QUANTITY, SHARED_TABLES, Line, Store
from sightline_service import body, redis_client, upkeep
from sightline_service.app import make_app
from sightline_service.background import Background
from sightline_service.consumer import Consumer
from sightline_service.database import OUTAGES, Database
from sightline_service.faults import Faults
from sightline_service.problems import invalid, unavailable
from sightline_service.settings import ServiceSettings, number
from sightline_telemetry import get_logger

STREAM = "orders.placed"
RENAMED_FIELD = "renamed_field"
SWEEP_EVERY_S = 15.0
IDLE_S = 1800
_log = get_logger(__name__)


def create(settings: ServiceSettings) -> Flask:
    """Return the Flask app of the cart service."""
    database = Database(settings.database_url)
    queue = redis_client.connect(settings)
    ready = {"database": database.is_available, "broker": lambda: redis_client.is_available(queue)}
    app, telemetry = make_app(settings, __package__ or "", ready, outages=OUTAGES)
    telemetry.instrument_engine(database.engine)
    store = Store(database)
    faults = Faults((RENAMED_FIELD,), settings.admin_token)
    app.register_blueprint(faults.blueprint())
    app.register_blueprint(owners.blueprint(database))
    catalog = settings.peer("catalog")

    closer = Consumer(
        database,
        SHARED_TABLES,
        queue,
        stream=STREAM,
        group="cart",
        key=lambda message: message.fields["order_id"],
        handle=lambda connection, message: store.close(
            connection, message.fields["cart_id"], dict(json.loads(message.fields["lines"]))
        ),
    )
    background = Background(app)
    upkeep.start(background, telemetry, store.kpis, closer)
    idle_s = number(os.environ, "SIGHTLINE_CART_IDLE_S", IDLE_S)
    background.every("sweep", SWEEP_EVERY_S, lambda: _sweep(store, idle_s))

    @app.post("/carts")
    def new_cart() -> ResponseReturnValue:
        """Create a cart."""
        cart_id = store.create()
        _log.info("cart created", cart=cart_id)
        return store.get(cart_id), 201

    @app.get("/carts/<id:cart_id>")
    def show(cart_id: str) -> ResponseReturnValue:
        """Return a cart."""
        return store.get(cart_id)

    @app.post("/carts/<id:cart_id>/items")
    def add(cart_id: str) -> ResponseReturnValue:
        """Add a product, at the catalog's price."""
        given = body.json_object("product_id", "quantity")
        product_id = body.identifier(given, "product_id")
        quantity = body.integer({"quantity": 1, **given}, "quantity", lowest=1, highest=MAX_QUANTITY)
        response = telemetry.http.get(f"{catalog}/products/{product_id}")
        if response.status == 404:
            raise invalid(f"There is no product `{product_id}`.", member="product_id")
        if not response.ok:
            raise unavailable("The catalog", f"It answered {response.status}.")
        product = response.json()
        price = product["unit_price" if faults.check(RENAMED_FIELD, cart_id) else "price"]
        store.add(cart_id, Line(product_id, product["name"], price, product["currency"], quantity))
        _log.info("added to cart", cart=cart_id, product=product_id, quantity=quantity)
        return store.get(cart_id)

    @app.delete("/carts/<id:cart_id>/items/<id:product_id>")
    def remove(cart_id: str, product_id: str) -> ResponseReturnValue:
        """Remove a product."""
        store.remove(cart_id, product_id)
        _log.info("removed from cart", cart=cart_id, product=product_id)
        return store.get(cart_id)

    @app.post("/carts/<id:cart_id>/close")
    def close(cart_id: str) -> ResponseReturnValue:
        """Close a cart that was ordered, without waiting for the message."""
        ordered = _read_quantities()
        with database.write() as connection:
            store.close(connection, cart_id, ordered)
        return store.get(cart_id)

    @app.delete("/carts/<id:cart_id>")
    def abandon(cart_id: str) -> ResponseReturnValue:
        """Abandon a cart."""
        store.abandon(cart_id)
        _log.info("cart abandoned", cart=cart_id)
        return "", 204

    return app


def _read_quantities() -> dict[str, int]:
    ordered = body.json_object("ordered").get("ordered")
    if not isinstance(ordered, dict) or not all(map(body.is_id, ordered)):
        raise invalid("`ordered` must be an object of product IDs and quantities.", member="ordered")
    return {product_id: body.integer(ordered, product_id, lowest=1, highest=MAX_QUANTITY) for product_id in ordered}


def _sweep(store: Store, idle_s: float) -> None:
    count = store.sweep(idle_s)
    if count:
        _log.info("carts abandoned", count=count)
