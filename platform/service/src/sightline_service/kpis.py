"""The SQL outbox of KPIs: rows are written in the transaction of their event and sent from a saved cursor."""

from __future__ import annotations

import json
import time
from typing import TYPE_CHECKING

from sqlalchemy import MetaData, delete, insert, or_, select, text, update

from sightline_core.renamed_arguments import renamed_arguments
from sightline_service.database import Database
from sightline_service.tables import SharedTables
from sightline_telemetry.kpi import KpiRow, Series
from sightline_telemetry.process_names import is_gone
from sightline_telemetry.telemetry import active

if TYPE_CHECKING:
    from collections.abc import Callable, Mapping, Sequence

    from sqlalchemy import Connection

    from sightline_telemetry import Kpi

RETENTION_S = 7 * 86400
_ORDER_LOCK = 7_263_002  # an arbitrary ID of a PostgreSQL advisory lock


def start_kpis(url: str) -> SqlKpiStore:
    """Create the tables of KPIs in a database, and send in the background what is recorded there.

    Call it after the telemetry is configured, in each process that should send; others may record, too.

    Args:
        url: a SQLAlchemy URL of SQLite or PostgreSQL.
    """
    metadata = MetaData()
    tables = SharedTables(metadata)
    database = Database(url)
    database.create(metadata)
    store = SqlKpiStore(database, tables)
    active().kpi_relay(store).start()
    return store


class SqlKpiStore:
    """Implements `sightline_telemetry.kpi.KpiStore` for the database of a service."""

    @renamed_arguments(kit="shared_tables")
    def __init__(self, database: Database, shared_tables: SharedTables, clock: Callable[[], float] = time.time) -> None:
        self._database = database
        self._shared_tables = shared_tables
        self._clock = clock
        with database.write(traced=False) as connection:
            # Several workers may start at the same time.
            database.serialise(connection, "kpi_cursor")
            if connection.execute(select(shared_tables.kpi_cursor.c.one)).first() is None:
                connection.execute(insert(shared_tables.kpi_cursor).values(one=1, cursor=0, created_at=clock()))
            if connection.execute(select(shared_tables.kpi_lease.c.one)).first() is None:
                connection.execute(insert(shared_tables.kpi_lease).values(one=1, holder="", until=0.0))

    def add(self, name: str | Kpi, value: int = 1, **attributes: str) -> None:
        """Record an increment of a KPI in a transaction of its own, where there is no other."""
        with self._database.write(traced=False) as connection:
            self.record(connection, name, value, **attributes)

    def record(self, connection: Connection, name: str | Kpi, value: int = 1, **attributes: str) -> None:
        """Record an increment of a KPI in the given transaction, in the database of this store.

        `traffic` defaults to that of the current request or message. What contradicts the declaration of the KPI
        raises in tests; elsewhere it is counted and dropped.
        """
        name = name if isinstance(name, str) else name.name
        checked = active().check_kpi(name, value, attributes)
        if checked is None:
            return
        if not self._database.sqlite:
            # IDs are assigned before the commit: without a lock the cursor could pass a row that is not committed yet.
            connection.execute(text(f"SELECT pg_advisory_xact_lock({_ORDER_LOCK})"))
        row = {"occurred_at": self._clock(), "name": name, "value": int(value), "attributes": _pairs(checked)}
        connection.execute(insert(self._shared_tables.kpi_outbox).values(**row))

    def created_at(self) -> float:
        """Return the time at which the outbox was created."""
        with self._database.read(traced=False) as connection:
            return float(connection.execute(select(self._shared_tables.kpi_cursor.c.created_at)).scalar_one())

    def cursor(self) -> int:
        """Return the ID of the last row that was sent."""
        with self._database.read(traced=False) as connection:
            return int(connection.execute(select(self._shared_tables.kpi_cursor.c.cursor)).scalar_one())

    def totals(self) -> Mapping[Series, int]:
        """Return the totals of the series up to the cursor."""
        with self._database.read(traced=False) as connection:
            rows = connection.execute(select(self._shared_tables.kpi_total)).all()
        return {Series(row.name, _series(row.attributes)): int(row.total) for row in rows}

    def read_after(self, cursor: int, limit: int) -> Sequence[KpiRow]:
        """Return the committed rows after the cursor."""
        outbox = self._shared_tables.kpi_outbox
        query = select(outbox).where(outbox.c.id > cursor).order_by(outbox.c.id).limit(limit)
        return self._rows(query)

    def read_between(self, start: float, end: float, up_to_id: int) -> Sequence[KpiRow]:
        """Return the rows of a time range."""
        outbox = self._shared_tables.kpi_outbox
        when = (outbox.c.occurred_at >= start, outbox.c.occurred_at < end, outbox.c.id <= up_to_id)
        return self._rows(select(outbox).where(*when).order_by(outbox.c.id))

    def advance(self, cursor: int, totals: Mapping[Series, int]) -> None:
        """Save the cursor and the totals; does nothing if the cursor is already there or further."""
        table, place = self._shared_tables.kpi_total, self._shared_tables.kpi_cursor
        with self._database.write(traced=False) as connection:
            moved = connection.execute(update(place).where(place.c.cursor < cursor).values(cursor=cursor))
            if not moved.rowcount:
                return
            for series, total in totals.items():
                key = {"name": series.name, "attributes": json.dumps(series.attributes)}
                connection.execute(delete(table).where(*(table.c[name] == value for name, value in key.items())))
                connection.execute(insert(table).values(**key, total=total))

    def lease(self, holder: str, seconds: float) -> bool:
        """Acquire or renew the lease; return False if another live process holds it."""
        table = self._shared_tables.kpi_lease
        with self._database.write(traced=False) as connection:
            now = self._now(connection)
            last = connection.execute(select(table.c.holder)).scalar_one()
            ours = last if is_gone(last.partition(" ")[0]) else holder
            # A lease that ends later than any valid one was taken before the clock was set back.
            free = or_(table.c.holder == ours, table.c.until <= now, table.c.until > now + 2 * seconds)
            taken = connection.execute(update(table).where(free).values(holder=holder, until=now + seconds))
        return bool(taken.rowcount)

    def release(self, holder: str) -> None:
        """Release the lease."""
        table = self._shared_tables.kpi_lease
        with self._database.write(traced=False) as connection:
            connection.execute(update(table).where(table.c.holder == holder).values(until=0.0))

    def forget(self, now: float) -> None:
        """Delete sent rows older than the retention; the totals stay."""
        outbox = self._shared_tables.kpi_outbox
        sent = (outbox.c.id <= self.cursor(), outbox.c.occurred_at < now - RETENTION_S)
        with self._database.write(traced=False) as connection:
            connection.execute(delete(outbox).where(*sent))

    def close(self) -> None:
        """Close the database's idle connections."""
        self._database.dispose()

    def _now(self, connection: Connection) -> float:
        # Workers on several machines share the clock of PostgreSQL.
        if self._database.sqlite:
            return self._clock()
        return float(connection.execute(text("SELECT extract(epoch FROM clock_timestamp())")).scalar_one())

    def _rows(self, query: object) -> list[KpiRow]:
        with self._database.read(traced=False) as connection:
            rows = connection.execute(query).all()  # type: ignore[call-overload]  # any select of the outbox
        return [KpiRow(row.id, row.occurred_at, row.name, row.value, dict(json.loads(row.attributes))) for row in rows]


def _pairs(attributes: Mapping[str, str]) -> str:
    return json.dumps(sorted(attributes.items()))


def _series(attributes: str) -> tuple[tuple[str, str], ...]:
    return tuple((key, value) for key, value in json.loads(attributes))
