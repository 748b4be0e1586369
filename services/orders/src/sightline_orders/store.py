"""Stores orders. An order is decided once, in one transaction with its message and KPIs."""

import json
import secrets
import time
from collections.abc import Callable
from dataclasses import asdict, dataclass, fields, replace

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
    Text,
    insert,
    select,
    update,
)

from sightline_service import outbox
from sightline_service.database import Database
from sightline_service.kpis import SqlKpiStore
from sightline_service.problems import Problem
from sightline_service.tables import SharedTables
from sightline_telemetry import inject

STREAM = "orders.placed"
CLAIM_S = 12.0
"""Seconds after which another request may take over a pending order; the first one must have died."""

METADATA = MetaData()
SHARED_TABLES = SharedTables(METADATA)

ORDER = Table(
    "shop_order",
    METADATA,
    Column("id", String(64), primary_key=True),
    Column("key", String(64), nullable=False, unique=True),
    Column("fingerprint", String(64), nullable=False),
    Column("cart_id", String(64), nullable=False, index=True),
    Column("state", String(20), nullable=False),
    Column("reason", String(40), nullable=False),
    Column("total", BigInteger, nullable=False),
    Column("currency", String(3), nullable=False),
    Column("attempts", Integer, nullable=False),
    Column("claimed_at", Float, nullable=False, index=True),
    Column("carrier", Text, nullable=False),
    Column("created_at", Float, nullable=False),
)
LINE = Table(
    "order_line",
    METADATA,
    Column("order_id", String(64), ForeignKey("shop_order.id"), primary_key=True),
    Column("product_id", String(64), primary_key=True),
    Column("name", String(200), nullable=False),
    Column("price", BigInteger, nullable=False),
    Column("quantity", Integer, nullable=False),
)

PENDING, ACCEPTED, REJECTED, FAILED = "pending", "accepted", "rejected", "failed"
"""Accepted and rejected are final. Failed means nothing was charged; the key may be retried. A pending order belongs to
the request that claimed it; after `CLAIM_S` the next request, or the settler, may take it over."""


@dataclass(frozen=True, slots=True)
class Line:
    """One line of an order; `price` per piece in minor units."""

    product_id: str
    name: str
    price: int
    quantity: int


@dataclass(frozen=True, slots=True)
class OrderRequest:
    """What a customer orders with an idempotency key."""

    key: str
    fingerprint: str
    cart_id: str
    currency: str
    lines: tuple[Line, ...]

    @property
    def total(self) -> int:
        """The price in minor units."""
        return sum(line.price * line.quantity for line in self.lines)


@dataclass(frozen=True, slots=True)
class Order:
    """An order; `attempts` counts its payments, `carrier` is the trace context of the first request."""

    id: str
    key: str
    fingerprint: str
    cart_id: str
    state: str
    reason: str
    total: int
    currency: str
    attempts: int
    claimed_at: float
    carrier: str

    @property
    def decided(self) -> bool:
        """Whether the state is final."""
        return self.state in {ACCEPTED, REJECTED}

    @property
    def payment_key(self) -> str:
        """The key of the current payment attempt; a failed attempt is followed by one with a new key."""
        return f"{self.id}-{self.attempts}"


class Store:
    """Reads and writes orders."""

    def __init__(self, database: Database, clock: Callable[[], float] = time.time) -> None:
        self.database = database
        self._clock = clock
        database.prepare(METADATA)
        self.kpis = SqlKpiStore(database, SHARED_TABLES, clock)

    def find(self, order_id: str) -> Order | None:
        """Return the order with this ID; None if there is none."""
        with self.database.read() as connection:
            return _find_order(connection, ORDER.c.id == order_id)

    def by_cart(self, cart_id: str) -> Order | None:
        """Return the accepted or pending order of a cart; None if there is none."""
        with self.database.read() as connection:
            return _find_order(connection, _holds_cart(cart_id))

    def by_key(self, key: str, fingerprint: str) -> Order | None:
        """Return the order with this idempotency key; None if there is none.

        Raises:
            Problem: 422 if the key was used for another request.
        """
        with self.database.read() as connection:
            return _require_same_request(_find_order(connection, ORDER.c.key == key), fingerprint)

    def lines(self, order_id: str) -> list[Line]:
        """Return the lines of an order."""
        with self.database.read() as connection:
            rows = connection.execute(select(LINE).where(LINE.c.order_id == order_id).order_by(LINE.c.name)).all()
        return [Line(row.product_id, row.name, row.price, row.quantity) for row in rows]

    def require_unordered(self, cart_id: str) -> None:
        """Raise a problem (409) with the `order_id` if the cart is ordered, or being ordered."""
        with self.database.read() as connection:
            _require_free(connection, cart_id)

    def claim(self, request: OrderRequest) -> Order:
        """Create a pending order; if another request did so first, continue as `claim_again`.

        Raises:
            Problem: as `claim_again`.
        """
        with self.database.write() as connection:
            self.database.serialise(connection, request.key)
            self.database.serialise(connection, request.cart_id)
            old = _require_same_request(_find_order(connection, ORDER.c.key == request.key), request.fingerprint)
            return self._create(connection, request) if old is None else self._reclaim(connection, old)

    def claim_again(self, order: Order) -> Order:
        """Claim an existing order, or return it if it is decided.

        Raises:
            Problem: 409 if another request is processing it or its cart, or the cart was ordered.
        """
        with self.database.write() as connection:
            self.database.serialise(connection, order.key)
            self.database.serialise(connection, order.cart_id)
            stored = _find_order(connection, ORDER.c.key == order.key)
            return self._reclaim(connection, stored or order)

    def claim_abandoned(self) -> Order | None:
        """Claim a pending order whose claim has expired; None if there is none."""
        now = self._clock()
        left = (ORDER.c.state == PENDING) & (ORDER.c.claimed_at < now - CLAIM_S)
        with self.database.read(traced=False) as connection:
            order = _find_order(connection, left)
        if order is None:
            return None
        with self.database.write(traced=False) as connection:
            mine = left & (ORDER.c.id == order.id)
            taken = connection.execute(update(ORDER).where(mine).values(claimed_at=now)).rowcount == 1
        return replace(order, claimed_at=now) if taken else None

    def release(self, order: Order) -> None:
        """Release the claim on a pending order, so that any request may retry it."""
        mine = (ORDER.c.id == order.id) & (ORDER.c.state == PENDING) & (ORDER.c.claimed_at == order.claimed_at)
        with self.database.write() as connection:
            connection.execute(update(ORDER).where(mine).values(claimed_at=0.0))

    def accept(self, order: Order) -> Order:
        """Accept an order; its message and KPIs are written in the same transaction."""
        lines = [[line.product_id, line.quantity] for line in self.lines(order.id)]
        placed_at = f"{self._clock():.3f}"
        message = {"order_id": order.id, "cart_id": order.cart_id, "lines": json.dumps(lines), "placed_at": placed_at}
        with self.database.write() as connection:
            if _decide(connection, order, ACCEPTED, ""):
                outbox.add(connection, SHARED_TABLES, STREAM, message)
                self.kpis.record(connection, "shop.orders.placed", outcome="accepted")
                self.kpis.record(connection, "shop.orders.revenue", order.total, currency=order.currency)
                self.kpis.record(connection, "shop.checkout.completed")
            return _reload(connection, order)

    def reject(self, order: Order, reason: str) -> Order:
        """Reject an order that the customer's bank declined."""
        with self.database.write() as connection:
            if _decide(connection, order, REJECTED, reason):
                self.kpis.record(connection, "shop.orders.placed", outcome="rejected")
            return _reload(connection, order)

    def fail(self, order: Order, reason: str) -> Order:
        """Mark an order as failed with nothing charged; the key may be retried."""
        with self.database.write() as connection:
            _decide(connection, order, FAILED, reason)
            return _reload(connection, order)

    def _create(self, connection: Connection, request: OrderRequest) -> Order:
        _require_free(connection, request.cart_id)
        now = self._clock()
        order = Order(
            id=secrets.token_hex(8),
            key=request.key,
            fingerprint=request.fingerprint,
            cart_id=request.cart_id,
            state=PENDING,
            reason="",
            total=request.total,
            currency=request.currency,
            attempts=1,
            claimed_at=now,
            carrier=json.dumps(inject()),
        )
        connection.execute(insert(ORDER).values(**asdict(order), created_at=now))
        connection.execute(insert(LINE), [{"order_id": order.id, **asdict(line)} for line in request.lines])
        self.kpis.record(connection, "shop.checkout.started")
        return order

    def _reclaim(self, connection: Connection, old: Order) -> Order:
        now = self._clock()
        if old.decided:
            return old
        if old.state == PENDING and now - old.claimed_at < CLAIM_S:
            raise _in_progress(old, "Another request with this key is in progress.")
        _require_free(connection, old.cart_id, besides=old.id)
        # Only a failed payment gets a new key; one with an unknown result is repeated with the old key.
        attempts = old.attempts + (1 if old.state == FAILED else 0)
        taken = {"state": PENDING, "claimed_at": now, "attempts": attempts, "reason": ""}
        connection.execute(update(ORDER).where(ORDER.c.id == old.id).values(**taken))
        return replace(old, state=PENDING, claimed_at=now, attempts=attempts, reason="")


def _find_order(connection: Connection, condition: object) -> Order | None:
    columns = [ORDER.c[field.name] for field in fields(Order)]
    row = connection.execute(select(*columns).where(condition).limit(1)).first()  # type: ignore[arg-type]  # a comparison of columns
    return Order(*row) if row is not None else None


def _reload(connection: Connection, order: Order) -> Order:
    """Return the current state of the order, which another request may have decided."""
    return _find_order(connection, ORDER.c.id == order.id) or order


def _require_same_request(stored: Order | None, fingerprint: str) -> Order | None:
    if stored is not None and stored.fingerprint != fingerprint:
        raise Problem(
            422, "key-reused", "The idempotency key belongs to another request", "Use a new key for a new checkout."
        )
    return stored


def _holds_cart(cart_id: str) -> ColumnElement[bool]:
    return (ORDER.c.cart_id == cart_id) & ORDER.c.state.in_((PENDING, ACCEPTED))


def _require_free(connection: Connection, cart_id: str, besides: str = "") -> None:
    """Raise a problem if the cart is ordered, or being ordered, with another key."""
    other = _find_order(connection, _holds_cart(cart_id) & (ORDER.c.id != besides))
    if other is not None and other.state == ACCEPTED:
        raise Problem(409, "cart-closed", "The cart is closed", "It was ordered.", order_id=other.id)
    if other is not None:
        raise _in_progress(other, "Another checkout of this cart is in progress.")


def _in_progress(order: Order, detail: str) -> Problem:
    return Problem(409, "in-progress", "In progress", detail, headers={"Retry-After": "1"}, order_id=order.id)


def _decide(connection: Connection, order: Order, state: str, reason: str) -> bool:
    """Set the state of a pending order; return False if another request has decided it."""
    mine = (ORDER.c.id == order.id) & (ORDER.c.state == PENDING) & (ORDER.c.attempts == order.attempts)
    return connection.execute(update(ORDER).where(mine).values(state=state, reason=reason)).rowcount == 1
