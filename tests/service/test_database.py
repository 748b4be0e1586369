"""Transactions, concurrency and tracing of the database."""

import time
from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from importlib import import_module
from pathlib import Path
from types import SimpleNamespace

import pytest
from sqlalchemy import NullPool, create_engine, event, insert, make_url, select, text, update

from sightline_service.database import Database
from tests.service.kit import FACT, METADATA, SHARED_TABLES, made, roll_back_after
from tests.support.service import running
from tests.support.waiting import wait_until


@pytest.fixture
def database(tmp_path: Path) -> Iterator[Database]:
    database, _ = made(f"sqlite:///{tmp_path}/folder/d.db")
    yield database
    database.dispose()


def test_an_exception_rolls_back(database: Database) -> None:
    """Nothing of a transaction that failed is there."""
    with pytest.raises(ZeroDivisionError):
        roll_back_after(database, lambda connection: connection.execute(insert(FACT).values(number=1)))
    with database.read() as connection:
        assert connection.execute(select(FACT)).all() == []


def test_concurrent_writers_lose_no_update(database: Database) -> None:
    with database.write() as connection:
        connection.execute(insert(SHARED_TABLES.kpi_total).values(name="n", attributes="", total=0))

    def add_one(_: int) -> None:
        with database.write() as connection:
            total = connection.execute(select(SHARED_TABLES.kpi_total.c.total)).scalar_one()
            time.sleep(0.001)
            connection.execute(update(SHARED_TABLES.kpi_total).values(total=total + 1))

    with ThreadPoolExecutor(8) as pool:
        list(pool.map(add_one, range(40)))
    with database.read() as connection:
        assert connection.execute(select(SHARED_TABLES.kpi_total.c.total)).scalar_one() == 40


def test_a_reader_waits_for_no_writer(database: Database) -> None:
    """While a transaction is open, a reader sees what was before it, at once."""
    with database.write() as writing:
        writing.execute(insert(FACT).values(number=1))
        with database.read() as reading:
            assert reading.execute(select(FACT)).all() == []
            assert reading.execute(text("PRAGMA journal_mode")).scalar_one() == "wal"


def test_untraced_queries_bypass_the_instrumented_engine(database: Database) -> None:
    said: list[str] = []
    event.listen(database.engine, "before_cursor_execute", lambda _c, _u, statement, *_: said.append(statement))
    with database.read(traced=False) as connection:
        connection.execute(text("SELECT 1"))
    with database.write(traced=False) as connection:
        connection.execute(text("SELECT 2"))
    assert database.is_available()
    database.create(METADATA)
    assert said == []
    with database.read() as connection:
        connection.execute(text("SELECT 3"))
    assert said == ["SELECT 3"]


def test_a_slow_query_is_slow_in_the_database(database: Database, monkeypatch: pytest.MonkeyPatch) -> None:
    """The statement itself takes the time."""
    slept: list[float] = []
    monkeypatch.setattr("sightline_service.database.time", SimpleNamespace(sleep=slept.append))
    database.dispose()  # a connection keeps the function that it got when it was opened
    statement = database.sleep_statement(0.05)
    assert slept == []
    with database.read() as connection:
        connection.execute(text(statement))
    assert slept == [0.05]


def test_an_unreachable_database_is_not_available() -> None:
    database = Database("postgresql+psycopg://nobody@127.0.0.1:1/none")
    assert not database.is_available()
    database.dispose()


@pytest.mark.costly_except("cart")
@pytest.mark.slow
@pytest.mark.parametrize("name", ["cart", "catalog", "fulfilment", "orders", "payments"])
def test_a_sample_service_starts_while_its_database_is_down(name, postgres_url, tmp_path):
    server = make_url(postgres_url).set(database="postgres")
    allow = f"ALTER DATABASE {make_url(postgres_url).database} ALLOW_CONNECTIONS"
    peers = dict.fromkeys(("cart", "catalog", "payments"), "http://unused.test")
    create = import_module(f"sightline_{name}.app").create
    with create_engine(server, isolation_level="AUTOCOMMIT", poolclass=NullPool).connect() as admin:
        admin.exec_driver_sql(f"{allow} false")
        with running(name, create, tmp_path, database_url=postgres_url, peers=peers) as service:
            assert service.client.get("/readyz").get_json(force=True)["checks"]["database"] is False
            admin.exec_driver_sql(f"{allow} true")
            assert service.client.get("/readyz").get_json(force=True)["checks"]["database"] is True
            wait_until(
                lambda: service.rows("SELECT * FROM product" if name == "catalog" else "SELECT * FROM kpi_cursor")
            )
