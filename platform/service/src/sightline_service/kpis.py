"""The SQL outbox of KPIs: rows are written in the transaction of their event and sent from a saved cursor.

PostgreSQL's transactions commit in any order, so the cursor could pass a row that is not committed yet. A row is
therefore written with a negative ID, which needs no lock, and after its commit a relay moves it to the outbox's end.
"""

import json
import os
import time
from collections.abc import Callable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from functools import lru_cache
from typing import Any

from sqlalchemy import Connection, MetaData, delete, func, insert, inspect, literal, or_, select, text, update
from sqlalchemy.exc import SQLAlchemyError

from sightline_service._guest_database import MAX_WAIT_S, GuestDatabase
from sightline_service._kpi_backlog import Backlog, describe
from sightline_service._kpi_transactions import NotRecordedError, Row, Writer, after_django_commits, pending_id
from sightline_service.database import _SCHEMA_LOCK, Database
from sightline_service.tables import SharedTables
from sightline_telemetry import Kpi, UndeclaredSignalError, get_logger
from sightline_telemetry._otlp_variables import prefers_deltas
from sightline_telemetry.kpi import _DISCARDS, _MIN_BUSY_ROWS, _SENDS, KpiRow, Series
from sightline_telemetry.metric_registry import MAX_KPI_NAME
from sightline_telemetry.process_names import is_gone
from sightline_telemetry.telemetry import active

RETENTION_S = 7 * 86400
_ORDER_LOCK = 7_263_002  # the advisory lock for positive IDs; writers of earlier releases hold it until they commit
_MAX_VALUE = 2**53  # receivers store floats, which are exact up to here
_MAX_ROWS = 5000  # moved or deleted in one transaction
_FORGET_EVERY_S = 3600.0
_ID_GAP = 1_000_000
_SET_LAST_ID = {
    "sqlite": "INSERT INTO sqlite_sequence VALUES ('kpi_outbox', :id)",
    "postgresql": "SELECT setval(pg_get_serial_sequence('kpi_outbox', 'id'), :id)",
}
# With SERIALIZABLE as the default, even our reads could make a transaction of the service fail.
_TRANSACTION_SETTINGS = (
    f"SET TRANSACTION ISOLATION LEVEL READ COMMITTED; SET LOCAL lock_timeout = '{MAX_WAIT_S}s'; "
    "SET LOCAL idle_in_transaction_session_timeout = '10s'"
)


def start_kpis(url: str) -> SqlKpiStore:
    """Create the tables of KPIs in a database, and send in the background what is recorded there.

    Call it after the telemetry is configured, in each process that should send; others may record, too.
    If the database is unavailable, this is logged, and the relay keeps trying.

    Args:
        url: a SQLAlchemy URL of SQLite or PostgreSQL.
    """
    store = SqlKpiStore(GuestDatabase(url), SharedTables(MetaData()))
    active().kpi_relay(store).start()
    return store


class SqlKpiStore:
    """Implements `sightline_telemetry.kpi.KpiStore` for the database of a service."""

    def __init__(self, database: Database, shared_tables: SharedTables, clock: Callable[[], float] = time.time) -> None:
        self._database = database
        self._shared_tables = shared_tables
        self._clock = clock
        self._writer = Writer(database.engine.dialect.identifier_preparer.format_table(shared_tables.kpi_outbox))
        self._backlogs: dict[int, Backlog] = {}
        self._failing: set[str] = set()
        self._prepared = False
        self._is_busy = False
        self._forget_at = 0.0
        self._attempt("prepare the kpi tables", self._prepare)

    def add(self, name: str | Kpi, value: int = 1, **attributes: str) -> None:
        """Record an increment of a KPI in a transaction of its own; in Django's `atomic()`, after that has committed.

        While the database is unavailable, the increment waits in memory.
        """
        if row := self._make_row(name, value, attributes):
            after_django_commits(lambda: self._backlog.add(row))

    def record(self, connection: Any, name: str | Kpi, value: int = 1, **attributes: str) -> None:
        """Record an increment of a KPI in the given transaction, in the database of this store.

        `connection` is SQLAlchemy's `Connection` or `Session`, or Django's `connection`. An increment that cannot be
        written is logged as lost. An error of the database is raised only if the transaction cannot commit any more.

        `traffic` defaults to that of the current request or message. What contradicts the declaration of the KPI
        raises in tests; elsewhere it is counted and dropped.
        """
        if row := self._make_row(name, value, attributes):
            try:
                self._writer.write(connection, row)
            except NotRecordedError as error:
                self._backlog.lose([str(row["name"])], error)

    def created_at(self) -> float:
        """Return the time at which the outbox was created."""
        with self._connect() as connection:
            return float(connection.execute(select(self._shared_tables.kpi_cursor.c.created_at)).scalar_one())

    def cursor(self) -> int:
        """Return the ID of the last row that was sent."""
        with self._connect() as connection:
            return int(connection.execute(select(self._shared_tables.kpi_cursor.c.cursor)).scalar_one())

    def totals(self) -> Mapping[Series, int]:
        """Return the totals of the series up to the cursor."""
        with self._connect() as connection:
            rows = connection.execute(select(self._shared_tables.kpi_total)).all()
        return {Series(row.name, _series(row.attributes)): int(row.total) for row in rows}

    def read_after(self, cursor: int, limit: int) -> Sequence[KpiRow]:
        """Return the committed rows after the cursor."""
        if not self._database.sqlite:
            self._attempt("number the new kpis", self._move_committed)
        outbox = self._shared_tables.kpi_outbox
        query = select(outbox).where(outbox.c.id > cursor).order_by(outbox.c.id).limit(limit)
        rows = self._rows(query)
        self._is_busy = len(rows) >= _MIN_BUSY_ROWS
        return rows

    def read_between(self, start: float, end: float, up_to_id: int) -> Sequence[KpiRow]:
        """Return the rows of a time range."""
        outbox = self._shared_tables.kpi_outbox
        when = (outbox.c.occurred_at >= start, outbox.c.occurred_at < end, outbox.c.id.between(1, up_to_id))
        return self._rows(select(outbox).where(*when).order_by(outbox.c.id))

    def advance(self, cursor: int, totals: Mapping[Series, int]) -> None:
        """Save the cursor and the totals; does nothing if the cursor is already there or further."""
        table, place = self._shared_tables.kpi_total, self._shared_tables.kpi_cursor
        with self._connect(write=True) as connection:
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
        with self._connect(write=True) as connection:
            now = self._now(connection)
            last = connection.execute(select(table.c.holder)).scalar_one()
            # A process without telemetry, such as a one-off command, must not use up the rows of the service.
            if holder.endswith(_DISCARDS) and last.endswith(_SENDS) and not self._has_expired_rows(connection):
                return False
            ours = last if is_gone(last.partition(" ")[0]) else holder
            # A lease that ends later than any valid one was taken before the clock was set back.
            free = or_(table.c.holder == ours, table.c.until <= now, table.c.until > now + 2 * seconds)
            taken = connection.execute(update(table).where(free).values(holder=holder, until=now + seconds))
        return bool(taken.rowcount)

    def release(self, holder: str) -> None:
        """Release the lease."""
        table = self._shared_tables.kpi_lease
        with self._connect(write=True) as connection:
            connection.execute(update(table).where(table.c.holder == holder).values(until=0.0))

    def forget(self, now: float) -> None:
        """Delete sent rows older than the retention; the totals stay."""
        while self._forget_some(now):
            pass

    def close(self) -> None:
        """Write or report what waits in memory, and close the database's idle connections."""
        self._backlog.close()
        self._database.dispose()

    @property
    def _backlog(self) -> Backlog:
        # One for each process, so that a forked child does not write the rows of its parent again.
        pid = os.getpid()
        return self._backlogs.get(pid) or self._backlogs.setdefault(pid, Backlog(self._insert, self._clock))

    @contextmanager
    def _connect(self, *, write: bool = False) -> Iterator[Connection]:
        database = self._database
        connect = database.read if database.sqlite and not write else database.write
        try:
            with connect(traced=False) as connection:
                if not database.sqlite:
                    connection.exec_driver_sql(_TRANSACTION_SETTINGS)
                yield connection
        except SQLAlchemyError:
            self._prepared = False  # a table or its only row may be gone
            raise

    def _attempt(self, task: str, work: Callable[[], None]) -> None:
        """Do work that is tried again later, and log the first of a run of failures."""
        try:
            work()
            self._failing.discard(task)
        except SQLAlchemyError as error:
            if task not in self._failing:
                get_logger(__name__).warning(f"cannot {task}, retrying", reason=describe(error))
            self._failing.add(task)

    def _before_relay_round(self) -> None:
        self._attempt("prepare the kpi tables", self._prepare)
        self._backlog.flush()
        # Services with their own `Database` delete rows through `upkeep`.
        if isinstance(self._database, GuestDatabase) and self._prepared and self._clock() >= self._forget_at:
            self._attempt("delete sent kpis", self._forget_or_pause)

    def _read_merged(self, start: float, end: float, up_to_id: int) -> Sequence[KpiRow]:
        """Like `read_between`, but equal increments are one row, with their sum and the time `start`."""
        outbox = self._shared_tables.kpi_outbox
        when = (outbox.c.occurred_at >= start, outbox.c.occurred_at < end, outbox.c.id.between(1, up_to_id))
        same = (outbox.c.name, outbox.c.value, outbox.c.attributes)  # SQLite's own sum fails beyond 64 bits
        with self._connect() as connection:
            rows = connection.execute(select(*same, func.count()).where(*when).group_by(*same)).all()
        return [KpiRow(up_to_id, start, name, value * times, dict(_series(tags))) for name, value, tags, times in rows]

    def _prepare(self) -> None:
        if self._prepared:
            return
        tables = self._shared_tables
        with self._connect(write=True) as connection:
            # Several workers may start at the same time.
            self._database.serialise(connection, "kpi_cursor")
            if isinstance(self._database, GuestDatabase):
                self._create_tables(connection)
            if connection.scalar(select(tables.kpi_cursor.c.one)) is None:
                cursor = 0
                if connection.scalar(select(func.count()).select_from(tables.kpi_total)):
                    get_logger(__name__).error("kpi_cursor was deleted: unsent kpis are skipped, so none counts twice")
                    cursor = max(connection.scalar(select(func.max(tables.kpi_outbox.c.id))) or 0, 0)
                connection.execute(insert(tables.kpi_cursor).values(one=1, cursor=cursor, created_at=self._clock()))
            if connection.scalar(select(tables.kpi_lease.c.one)) is None:
                connection.execute(insert(tables.kpi_lease).values(one=1, holder="", until=0.0))
        self._prepared = True

    def _create_tables(self, connection: Connection) -> None:
        tables = self._shared_tables
        if not self._database.sqlite:
            connection.execute(select(func.pg_advisory_xact_lock(_SCHEMA_LOCK)))
        for table in (tables.kpi_cursor, tables.kpi_total, tables.kpi_lease):
            table.create(connection, checkfirst=True)
        if not inspect(connection).has_table(tables.kpi_outbox.name):
            tables.kpi_outbox.create(connection)
            if cursor := connection.scalar(select(tables.kpi_cursor.c.cursor)):
                # It was dropped. New IDs must lie past the cursor, and past a batch that a relay is just sending.
                connection.execute(text(_SET_LAST_ID[connection.dialect.name]), {"id": cursor + _ID_GAP})

    def _make_row(self, kpi: str | Kpi, value: int, attributes: Mapping[str, str]) -> Row | None:
        name = kpi if isinstance(kpi, str) else kpi.name
        try:
            checked = active().check_kpi(name, value, attributes)
        except UndeclaredSignalError:
            raise
        except (TypeError, ValueError, ArithmeticError) as error:
            self._backlog.lose([name], f"the value is not a usable number: {error}")
            return None
        if checked is None:
            return None
        if value > _MAX_VALUE or len(name) > MAX_KPI_NAME:
            self._backlog.lose([name], f"the value is over {_MAX_VALUE}, or the name over {MAX_KPI_NAME} characters")
            return None
        pairs = _pairs(*checked.items())
        return {"occurred_at": self._clock(), "name": name, "value": int(value), "attributes": pairs}

    def _insert(self, rows: Sequence[Row]) -> None:
        if not self._database.sqlite:
            rows = [{**row, "id": pending_id()} for row in rows]
        committing = False
        try:
            if isinstance(self._database, GuestDatabase):
                self._prepare()
                self._database.use_wal_if_alone()
            with self._connect(write=True) as connection:
                connection.execute(insert(self._shared_tables.kpi_outbox), rows)
                committing = True
        except SQLAlchemyError as error:
            if committing:
                raise
            raise NotRecordedError(error) from error

    def _move_committed(self) -> None:
        outbox = self._shared_tables.kpi_outbox
        pending = select(outbox.c.id).where(outbox.c.id < 0)
        if not self._is_busy:
            with self._connect() as connection:
                if connection.scalar(pending.order_by(outbox.c.id).limit(1)) is None:
                    return
        # `+ 0` keeps the planner from reading the whole outbox in the order of time.
        oldest = pending.order_by(outbox.c.occurred_at + 0).limit(_MAX_ROWS).correlate(None)
        moved = delete(outbox).where(outbox.c.id < 0, outbox.c.id.in_(oldest)).returning(outbox).cte()
        with self._connect(write=True) as connection:
            # A new transaction, which holds no lock while it waits and so cannot cause a deadlock.
            connection.execute(select(func.pg_advisory_xact_lock(_ORDER_LOCK)))
            # OTLP's baseline has the time of a row, and the Agent would drop that of a late commit as too old.
            with_baselines = prefers_deltas() and active().settings.mode != "ddtrace"
            at = literal(self._clock()) if with_baselines else moved.c.occurred_at
            rows = select(at, moved.c.name, moved.c.value, moved.c.attributes).order_by(moved.c.occurred_at)
            connection.execute(insert(outbox).from_select(["occurred_at", "name", "value", "attributes"], rows))

    def _forget_or_pause(self) -> None:
        if not self._forget_some(self._clock()):
            self._forget_at = self._clock() + _FORGET_EVERY_S

    def _forget_some(self, now: float) -> bool:
        """Delete one batch of old rows; return whether there were any."""
        outbox = self._shared_tables.kpi_outbox
        sent = (outbox.c.id.between(1, self.cursor()), outbox.c.occurred_at < now - RETENTION_S)
        with self._connect() as connection:
            ids = connection.scalars(select(outbox.c.id).where(*sent).limit(_MAX_ROWS)).all()
        if ids:
            with self._connect(write=True) as connection:
                connection.execute(delete(outbox).where(outbox.c.id.in_(ids)))
        return bool(ids)

    def _has_expired_rows(self, connection: Connection) -> bool:
        """Whether the next row has waited for longer than the retention, so that nobody is going to send it."""
        outbox = self._shared_tables.kpi_outbox
        unsent = outbox.c.id > select(self._shared_tables.kpi_cursor.c.cursor).scalar_subquery()
        oldest = connection.scalar(select(outbox.c.occurred_at).where(unsent).order_by(outbox.c.id).limit(1))
        return oldest is not None and oldest < self._clock() - RETENTION_S

    def _now(self, connection: Connection) -> float:
        # Workers on several machines share the clock of PostgreSQL.
        if self._database.sqlite:
            return self._clock()
        return float(connection.execute(text("SELECT extract(epoch FROM clock_timestamp())")).scalar_one())

    def _rows(self, query: object) -> list[KpiRow]:
        with self._connect() as connection:
            rows = connection.execute(query).all()  # type: ignore[call-overload]  # any select of the outbox
        return [KpiRow(row_id, at, name, value, dict(_series(tags))) for row_id, at, name, value, tags in rows]


@lru_cache(maxsize=1024)
def _pairs(*attributes: tuple[str, str]) -> str:
    return json.dumps(sorted(attributes))


@lru_cache(maxsize=1024)
def _series(attributes: str) -> tuple[tuple[str, str], ...]:
    return tuple((key, value) for key, value in json.loads(attributes))
