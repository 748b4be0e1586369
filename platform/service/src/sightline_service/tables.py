"""The outbox and KPI tables that services share."""

from typing import Any

from sqlalchemy import BigInteger, Column, Float, Integer, MetaData, String, Table, Text

_ID = BigInteger().with_variant(Integer, "sqlite")


class SharedTables:
    """Adds these tables to the metadata of a service.

    Attributes:
        kpi_outbox: one row per KPI increment. On PostgreSQL its ID is negative until a relay has seen it.
        kpi_cursor: one row: the ID of the last row sent, and when the outbox was created.
        kpi_total: the total of each series up to the cursor.
        kpi_lease: one row: the relay that may send, and until when.
        outbox: messages to publish.
        seen: keys of handled messages, to ignore duplicates.
    """

    def __init__(self, metadata: MetaData) -> None:
        def table(name: str, *columns: Column[Any]) -> Table:
            # IDs of deleted rows must not be reused: the cursor has passed them.
            return Table(name, metadata, *columns, sqlite_autoincrement=True)

        self.kpi_outbox = table(
            "kpi_outbox",
            Column("id", _ID, primary_key=True, autoincrement=True),
            Column("occurred_at", Float, nullable=False, index=True),
            Column("name", String(100), nullable=False),
            Column("value", BigInteger, nullable=False),
            Column("attributes", Text, nullable=False),
        )
        self.kpi_cursor = Table(
            "kpi_cursor",
            metadata,
            Column("one", Integer, primary_key=True),
            Column("cursor", BigInteger, nullable=False),
            Column("created_at", Float, nullable=False),
        )
        self.kpi_total = Table(
            "kpi_total",
            metadata,
            Column("name", String(100), primary_key=True),
            Column("attributes", String(400), primary_key=True),
            Column("total", BigInteger, nullable=False),
        )
        self.kpi_lease = Table(
            "kpi_lease",
            metadata,
            Column("one", Integer, primary_key=True),
            Column("holder", String(100), nullable=False),
            Column("until", Float, nullable=False),
        )
        self.outbox = table(
            "outbox",
            Column("id", _ID, primary_key=True, autoincrement=True),
            Column("stream", String(100), nullable=False),
            Column("fields", Text, nullable=False),
            Column("carrier", Text, nullable=False),
        )
        self.seen = Table(
            "seen_message",
            metadata,
            Column("key", String(200), primary_key=True),
            Column("at", Float, nullable=False, index=True),
        )
