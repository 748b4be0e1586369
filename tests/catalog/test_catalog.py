"""Searching products, and the faults of the catalog."""

from collections.abc import Iterator
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path
from types import SimpleNamespace

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st
from sqlalchemy import Engine, event

from sightline_catalog.app import create
from sightline_catalog.store import PRODUCTS, Store
from sightline_service.database import Database
from tests.support.service import Service, require_problem, running


@pytest.fixture(scope="module")
def catalog(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Service]:
    """The service on a SQLite file; no test changes its products."""
    with running("catalog", create, tmp_path_factory.mktemp("catalog")) as service:
        yield service


def found(catalog: Service, **query: object) -> list[str]:
    answer = catalog.client.get("/products", query_string=query)
    assert answer.status_code == 200, answer.text
    return [item["id"] for item in answer.json["products"]]


def test_every_product_is_there_in_the_shops_order(catalog: Service) -> None:
    """Thirty products with whole, positive prices in minor units."""
    listed = catalog.client.get("/products").json["products"]
    assert [item["id"] for item in listed] == [product.id for product in PRODUCTS]
    assert len(listed) == 30
    for item in listed:
        assert isinstance(item["price"], int)
        assert item["price"] > 0
        assert item["currency"] == "EUR"
        assert catalog.client.get(f"/products/{item['id']}").json == item


WORDS = sorted({word.strip(",.") for product in PRODUCTS for word in f"{product.name} {product.description}".split()})


@pytest.mark.slow
@settings(deadline=None, max_examples=60)
@given(st.lists(st.sampled_from(WORDS), min_size=1, max_size=3), st.booleans())
def test_a_search_matches_all_words_in_any_case(catalog: Service, words: list[str], shout: bool) -> None:  # noqa: FBT001 - drawn
    wanted = " ".join(words)
    expected = [
        each.id
        for each in PRODUCTS
        if all(word.lower() in each.name.lower() or word.lower() in each.description.lower() for word in wanted.split())
    ]
    assert found(catalog, q=wanted.upper() if shout else wanted) == expected


@pytest.mark.parametrize("pattern", ["%", "_", "\\", "a%", "%%", "'", '"', "--", "\x00%", "*", "[a-z]"])
def test_sql_wildcards_are_matched_literally(catalog: Service, pattern: str) -> None:
    word = pattern.replace("\x00", "")
    expected = [product.id for product in PRODUCTS if word in product.name or word in product.description]
    assert found(catalog, q=pattern) == expected


@pytest.mark.parametrize("limit", ["0", "-1", "101", "1e3", "x", "", "\u0661", "9" * 5000])
def test_a_bad_limit_is_refused(catalog: Service, limit: str) -> None:
    """Only a whole number from 1 to 100 limits a list."""
    assert require_problem(catalog.client.get("/products", query_string={"limit": limit}), 422)["member"] == "limit"


def test_a_limit_returns_the_first_products(catalog: Service) -> None:
    assert found(catalog, limit=3) == [product.id for product in PRODUCTS[:3]]


@pytest.mark.parametrize(
    ("method", "path", "status"),
    [
        ("GET", "/products/none", 404),
        ("GET", "/products/%00", 404),
        ("GET", "/products/" + "x" * 200, 404),
        ("GET", "/products?q=" + "x" * 101, 422),
        ("POST", "/products", 405),
        ("GET", "/", 404),
    ],
)
def test_an_invalid_method_or_url_is_refused(catalog: Service, method: str, path: str, status: int) -> None:
    require_problem(catalog.client.open(path, method=method), status)


def test_a_slow_query_takes_its_time_in_the_database(tmp_path: Path, monkeypatch: pytest.MonkeyPatch) -> None:
    """While the switch is on, the database takes the time, and the request's line names the fault; then no more."""
    slept: list[float] = []
    # A service of its own, because a connection keeps the function that it got when it was opened.
    monkeypatch.setattr("sightline_service.database.time", SimpleNamespace(sleep=slept.append))
    with running("catalog", create, tmp_path) as catalog:
        catalog.fault("slow_query", delay_ms=120)
        assert catalog.client.get("/products/assam").status_code == 200
        assert slept == [0.12]
        catalog.mend("slow_query")
        catalog.client.get("/products/sencha")
        assert slept == [0.12]
    looked = [line for line in catalog.lines() if line["message"] == "request" and line["status"] == 200]
    assert [line.get("faults") for line in looked if line["path"] == "/products/assam"][-1] == ["slow_query"]
    assert "faults" not in looked[-1]


@pytest.mark.slow
def test_replicas_may_start_at_the_same_time(postgres_url: str) -> None:
    """Each fills the table, and none meets the rows of another."""
    databases = [Database(postgres_url) for _ in range(4)]
    try:
        with ThreadPoolExecutor(len(databases)) as pool:
            stores = list(pool.map(Store, databases * 10))
        assert len(stores[0].search("", 100)) == len(PRODUCTS)
    finally:
        for database in databases:
            database.dispose()


@pytest.mark.parametrize(("fault", "products", "queries"), [("n_plus_one", 30, 31), ("empty_results", 0, 1)])
def test_faults_of_the_list_keep_status_200(catalog, fault, products, queries):
    right, statements = found(catalog), []

    def record(_connection, _cursor, statement, *_):
        statements.append(statement)

    catalog.fault(fault, delay_ms=1)
    event.listen(Engine, "before_cursor_execute", record)
    try:
        assert found(catalog) == right[:products]
    finally:
        event.remove(Engine, "before_cursor_execute", record)
        catalog.mend(fault)
    assert sum("FROM product" in statement for statement in statements) == queries


@pytest.mark.slow
def test_a_delayed_query_finds_the_same_product_in_postgresql(postgres_url):
    store = Store(Database(postgres_url))
    try:
        assert store.find("assam", delay_s=0.001) == store.find("assam")
    finally:
        store.database.dispose()
