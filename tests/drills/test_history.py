"""The seeded past and the simulated future have the measured rates."""

import duckdb
import pytest

from sightline_drills.shop.metric_backfill import Sample
from sightline_local.store.schema import TABLES

NOW = 1_800_000_000


@pytest.fixture
def database():
    with duckdb.connect() as connection:
        connection.execute(TABLES)
        connection.execute("INSERT INTO series (id, name) VALUES (1, 'requests'), (2, 'trace.a.hits'), (3, 'time')")
        connection.execute("INSERT INTO counts VALUES (1, $1, 30, 0), (1, $1 + 10, 10, 0), (2, $1, 5, 0)", [NOW])
        connection.execute("INSERT INTO bins VALUES (3, $1, 0, 1, 30), (3, $1, 1, 2, 10)", [NOW])
        yield connection


def test_each_window_of_the_history_has_the_measured_rates(database):
    Sample(database.cursor(), NOW, NOW + 20, 20).seed_history(NOW)
    for window_s in (60, 300, 3600, 21_600, 86_400):
        window = [NOW - window_s, NOW - 1]
        counts = database.execute("SELECT series, sum(value) FROM counts WHERE ts BETWEEN ? AND ? GROUP BY 1", window)
        assert counts.fetchall() == [(1, 2 * window_s)]
        bins = database.execute("SELECT high, sum(n) FROM bins WHERE ts BETWEEN ? AND ? GROUP BY 1", window)
        assert dict(bins.fetchall()) == {1: 1.5 * window_s, 2: 0.5 * window_s}


def test_a_simulation_and_the_real_data_do_not_see_each_other(database):
    cursor = database.cursor()
    sample = Sample(cursor, NOW, NOW + 10, 10)
    sample.fork(NOW + 10)
    sample.repeat(NOW + 10, NOW + 100)
    total = "SELECT sum(value) FROM counts WHERE series = 1"
    assert (cursor.execute(total).fetchone(), database.execute(total).fetchone()) == ((300,), (40,))
