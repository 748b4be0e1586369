"""The table of payments: one row per key, never changed."""

import time
from dataclasses import asdict, dataclass

from sqlalchemy import BigInteger, Column, Connection, Float, MetaData, String, Table, insert, select

from sightline_service.database import Database
from sightline_service.kpis import SqlKpiStore
from sightline_service.tables import SharedTables
from sightline_telemetry.signals import failure_class

METADATA = MetaData()
SHARED_TABLES = SharedTables(METADATA)
PAYMENT = Table(
    "payment",
    METADATA,
    Column("key", String(64), primary_key=True),
    Column("amount", BigInteger, nullable=False),
    Column("currency", String(3), nullable=False),
    Column("last4", String(4), nullable=False),
    Column("provider", String(20), nullable=False),
    Column("status", String(20), nullable=False),
    Column("reason", String(40), nullable=False),
    Column("made_at", Float, nullable=False),
)
CANCELLED = "cancelled"


@dataclass(frozen=True, slots=True)
class Payment:
    """A payment; `amount` in minor units, `reason` empty if it was authorised.

    A payment cancelled before its request arrived has no amount and no card.
    """

    key: str
    amount: int
    currency: str
    last4: str
    provider: str
    status: str
    reason: str


class Store:
    """Reads and writes payments."""

    def __init__(self, database: Database) -> None:
        self.database = database
        database.prepare(METADATA)
        self.kpis = SqlKpiStore(database, SHARED_TABLES)

    def find(self, key: str) -> Payment | None:
        """Return a payment; None if there is none."""
        with self.database.read() as connection:
            return _find(connection, key)

    def settle(self, payment: Payment) -> Payment:
        """Store the result of a payment and its KPIs; return the earlier result if the key has one."""
        with self.database.write() as connection:
            self.database.serialise(connection, payment.key)
            old = _find(connection, payment.key)
            if old is None:
                _write(connection, payment)
                self._count(connection, payment.provider, payment.reason)
            elif old.status == CANCELLED:
                self._count(connection, payment.provider, "timeout")  # the caller has given up this attempt
            return old or payment

    def cancel(self, key: str) -> Payment:
        """Cancel a payment that has no result yet; return its state."""
        with self.database.write() as connection:
            self.database.serialise(connection, key)
            old = _find(connection, key)
            if old is not None:
                return old
            payment = Payment(key, 0, "", "", "", CANCELLED, "timeout")
            _write(connection, payment)
            return payment

    def _count(self, connection: Connection, provider: str, reason: str) -> None:
        self.kpis.record(connection, "shop.payments.attempted", provider=provider)
        if reason:
            blame = failure_class(reason)
            self.kpis.record(connection, "shop.payments.failed", failure_reason=reason, failure_class=blame)


def _write(connection: Connection, payment: Payment) -> None:
    connection.execute(insert(PAYMENT).values(**asdict(payment), made_at=time.time()))


def _find(connection: Connection, key: str) -> Payment | None:
    row = connection.execute(select(PAYMENT).where(PAYMENT.c.key == key)).mappings().first()
    if row is None:
        return None
    return Payment(**{name: row[name] for name in Payment.__dataclass_fields__})
