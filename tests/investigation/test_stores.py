"""A store is called by its kind and name."""

import pytest

from sightline_investigation.model import Cause
from sightline_investigation.stores import name_store, name_stores


@pytest.mark.parametrize(
    ("peer", "system", "database", "expected"),
    [
        ("10.0.0.7:6543", "postgresql", "store", "PostgreSQL `store` at 10.0.0.7:6543"),
        ("cache.internal", "redis", "0", "Redis at cache.internal"),
        ("postgresql", "postgresql", None, "PostgreSQL"),
        ("postgres", "postgresql", "store", "PostgreSQL `store`"),
        ("store", "mysql", "store", "MySQL `store`"),
    ],
)
def test_names(peer, system, database, expected):
    assert name_store(peer, system, database) == expected


@pytest.mark.parametrize(
    ("title", "expected"),
    [
        ("db does not answer", "MySQL at db does not answer"),
        ("The calls of db-proxy to db fail", "The calls of db-proxy to MySQL at db fail"),
        ("web runs a query more often: SELECT 1 FROM db", "web runs a query more often: SELECT 1 FROM db"),
    ],
)
def test_titles(title, expected):
    assert name_stores(Cause("db", title, 1, ()), {"db": "MySQL at db"}).title == expected
