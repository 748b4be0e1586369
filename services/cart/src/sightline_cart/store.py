"""The tables of carts and their items."""

import secrets
import time
from collections.abc import Callable, Mapping
from dataclasses import dataclass

from sqlalchemy import (
    BigInteger,
    Column,
    ColumnElement,
    Connection,
    Float,
    ForeignKey,
    Integer,
    MetaData,
    String,
    Table,
    delete,
    insert,
    select,
    update,
)

from sightline_service.database import Database
from sightline_service.kpis import SqlKpiStore
from sightline_service.problems import Problem, not_found
from sightline_service.tables import SharedTables
from sightline_telemetry import current_traffic

METADATA = MetaData()
SHARED_TABLES = SharedTables(METADATA)
CART = Table(
    "cart",
    METADATA,
    Column("id", String(64), primary_key=True),
    Column("state", String(20), nullable=False),
    Column("traffic", String(20), nullable=False),
    Column("touched_at", Float, nullable=False),
)
ITEM = Table(
    "cart_item",
    METADATA,
    Column("cart_id", String(64), ForeignKey("cart.id", ondelete="CASCADE"), primary_key=True),
    Column("product_id", String(64), primary_key=True),
    Column("name", String(200), nullable=False),
    Column("price", BigInteger, nullable=False),
    Column("currency", String(3), nullable=False),
    Column("quantity", Integer, nullable=False),
)
SUCCESSOR = Table(
    "cart_successor",
    METADATA,
    Column("cart_id", String(64), ForeignKey("cart.id", ondelete="CASCADE"), primary_key=True),
    Column("next_cart_id", String(64), ForeignKey("cart.id", ondelete="CASCADE"), nullable=False),
)
"""Links an ordered cart to the cart with the items that were added during its payment."""
OPEN, ORDERED, ABANDONED = "open", "ordered", "abandoned"
MAX_QUANTITY = 99
MAX_LINES = 50


@dataclass(frozen=True, slots=True)
class Line:
    """One item; `price` in minor units."""

    product_id: str
    name: str
    price: int
    currency: str
    quantity: int


class Store:
    """Reads and writes carts."""

    def __init__(self, database: Database, clock: Callable[[], float] = time.time) -> None:
        self.database = database
        self._clock = clock
        database.prepare(METADATA)
        self.kpis = SqlKpiStore(database, SHARED_TABLES, clock)

    def create(self) -> str:
        """Create a cart and return its random ID."""
        with self.database.write() as connection:
            return self._create(connection, current_traffic())

    def get(self, cart_id: str) -> dict[str, object]:
        """Return a cart with its items and total, and `next_cart_id` if items were left over from its order.

        Raises:
            Problem: 404 if there is no such cart.
        """
        with self.database.read() as connection:
            state = connection.execute(select(CART.c.state).where(CART.c.id == cart_id)).scalar()
            if state is None:
                raise not_found("such cart")
            rows = connection.execute(select(ITEM).where(ITEM.c.cart_id == cart_id).order_by(ITEM.c.name)).mappings()
            lines = [{key: row[key] for key in ("product_id", "name", "price", "currency", "quantity")} for row in rows]
            successor = select(SUCCESSOR.c.next_cart_id).where(SUCCESSOR.c.cart_id == cart_id)
            next_cart_id = connection.execute(successor).scalar() if state == ORDERED else None
        total = sum(line["price"] * line["quantity"] for line in lines)
        currency = lines[0]["currency"] if lines else "EUR"
        cart = {"id": cart_id, "state": state, "items": lines, "total": total, "currency": currency}
        return {**cart, "next_cart_id": next_cart_id} if next_cart_id else cart

    def add(self, cart_id: str, line: Line) -> None:
        """Add an item, or raise its quantity if the cart has it.

        Raises:
            Problem: 404; 409 if the cart is no longer open; 422 if the cart is full.
        """
        mine = (ITEM.c.cart_id == cart_id) & (ITEM.c.product_id == line.product_id)
        with self.database.write() as connection:
            self._require_open(connection, cart_id)
            held = connection.execute(select(ITEM.c.quantity).where(mine)).scalar() or 0
            lines = connection.execute(select(ITEM.c.product_id).where(ITEM.c.cart_id == cart_id)).all()
            if held + line.quantity > MAX_QUANTITY or (not held and len(lines) >= MAX_LINES):
                limit = f"{MAX_QUANTITY} of one product and {MAX_LINES} products"
                raise Problem(422, "cart-full", "The cart is full", f"It takes {limit} at most.")
            values = {"name": line.name, "price": line.price, "currency": line.currency}
            if held:
                connection.execute(update(ITEM).where(mine).values(quantity=held + line.quantity, **values))
            else:
                new = {"cart_id": cart_id, "product_id": line.product_id, "quantity": line.quantity, **values}
                connection.execute(insert(ITEM).values(**new))

    def remove(self, cart_id: str, product_id: str) -> None:
        """Remove an item; does nothing if the cart does not have it.

        Raises:
            Problem: 404; 409 if the cart is no longer open.
        """
        with self.database.write() as connection:
            self._require_open(connection, cart_id)
            connection.execute(delete(ITEM).where(ITEM.c.cart_id == cart_id, ITEM.c.product_id == product_id))

    def close(self, connection: Connection, cart_id: str, ordered: Mapping[str, int]) -> None:
        """Mark a cart as ordered, and move what was not ordered to a new cart. Does nothing unless the cart is open.

        `ordered` has the quantity of each product in the order.
        """
        self.database.serialise(connection, cart_id)
        close = update(CART).where(CART.c.id == cart_id, CART.c.state == OPEN).values(state=ORDERED)
        if not connection.execute(close).rowcount:
            return
        items = connection.execute(select(ITEM).where(ITEM.c.cart_id == cart_id)).mappings().all()
        left_over = [item for item in items if item["quantity"] > ordered.get(item["product_id"], 0)]
        if not left_over:
            return
        traffic = connection.execute(select(CART.c.traffic).where(CART.c.id == cart_id)).scalar_one()
        next_cart_id = self._create(connection, traffic)
        connection.execute(insert(SUCCESSOR).values(cart_id=cart_id, next_cart_id=next_cart_id))
        for item in left_over:
            paid = ordered.get(item["product_id"], 0)
            old = (ITEM.c.cart_id == cart_id) & (ITEM.c.product_id == item["product_id"])
            connection.execute(update(ITEM).where(old).values(quantity=paid) if paid else delete(ITEM).where(old))
            moved = {**item, "cart_id": next_cart_id, "quantity": item["quantity"] - paid}
            connection.execute(insert(ITEM).values(moved))

    def abandon(self, cart_id: str) -> None:
        """Abandon a cart, unless it is abandoned or ordered.

        Raises:
            Problem: 404 if there is no such cart.
        """
        with self.database.write() as connection:
            if _abandon(connection, CART.c.id == cart_id):
                self.kpis.record(connection, "shop.carts.abandoned", reason="explicit")
            elif connection.execute(select(CART.c.state).where(CART.c.id == cart_id)).scalar() is None:
                raise not_found("such cart")

    def sweep(self, idle_s: float) -> int:
        """Abandon the carts that were not changed for `idle_s` seconds; return how many."""
        idle = CART.c.touched_at < self._clock() - idle_s
        with self.database.read(traced=False) as connection:
            rows = connection.execute(select(CART.c.id, CART.c.traffic).where(CART.c.state == OPEN, idle)).all()
        count = 0
        for row in rows:
            # One transaction per cart: SQLite has one writer, and customers would wait for a long transaction.
            with self.database.write(traced=False) as connection:
                if _abandon(connection, (CART.c.id == row.id) & idle):
                    self.kpis.record(connection, "shop.carts.abandoned", reason="timeout", traffic=row.traffic)
                    count += 1
        return count

    def _create(self, connection: Connection, traffic: str) -> str:
        cart_id = secrets.token_urlsafe(16)
        connection.execute(insert(CART).values(id=cart_id, state=OPEN, traffic=traffic, touched_at=self._clock()))
        self.kpis.record(connection, "shop.carts.created", traffic=traffic)
        return cart_id

    def _require_open(self, connection: Connection, cart_id: str) -> None:
        self.database.serialise(connection, cart_id)
        state = connection.execute(select(CART.c.state).where(CART.c.id == cart_id)).scalar()
        if state is None:
            raise not_found("such cart")
        if state != OPEN:
            raise Problem(409, "cart-closed", "The cart is closed", f"It was {state}.")
        connection.execute(update(CART).where(CART.c.id == cart_id).values(touched_at=self._clock()))


def _abandon(connection: Connection, which: ColumnElement[bool]) -> bool:
    """Abandon an open cart; return False if it is not open."""
    return connection.execute(update(CART).where(which, CART.c.state == OPEN).values(state=ABANDONED)).rowcount == 1
