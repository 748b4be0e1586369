"""The table of shipments, one per order."""

import time

from sqlalchemy import Column, Connection, Float, MetaData, String, Table, Text, insert, select

from sightline_service.database import Database
from sightline_service.kpis import SqlKpiStore
from sightline_service.tables import SharedTables

METADATA = MetaData()
SHARED_TABLES = SharedTables(METADATA)
SHIPMENT = Table(
    "shipment",
    METADATA,
    Column("order_id", String(64), primary_key=True),
    Column("lines", Text, nullable=False),
    Column("shipped_at", Float, nullable=False),
)


class Store:
    """Reads and writes shipments."""

    def __init__(self, database: Database) -> None:
        self.database = database
        database.prepare(METADATA)
        self.kpis = SqlKpiStore(database, SHARED_TABLES)

    def ship(self, connection: Connection, order_id: str, lines: str) -> float:
        """Insert a shipment and its KPI in the given transaction; return the time of shipment."""
        shipped_at = time.time()
        connection.execute(insert(SHIPMENT).values(order_id=order_id, lines=lines, shipped_at=shipped_at))
        self.kpis.record(connection, "shop.orders.fulfilled")
        return shipped_at

    def find(self, order_id: str) -> dict[str, object] | None:
        """Return the shipment of an order; None if there is none."""
        with self.database.read() as connection:
            row = connection.execute(select(SHIPMENT).where(SHIPMENT.c.order_id == order_id)).first()
        return {"order_id": row.order_id, "shipped_at": row.shipped_at} if row is not None else None
