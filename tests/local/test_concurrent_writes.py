"""Requests that arrive while good and total events are read do not count as bad events."""

import time
from concurrent.futures import ThreadPoolExecutor
from unittest.mock import Mock

import duckdb
import pytest

from sightline_local.evaluator.loop import Evaluator, Runs
from sightline_local.store import read_connections
from tests.local import examples
from tests.local.kit import NOW

GOOD, TOTAL = "count(v: v<=0.3):took{*}.as_count()", "count:took{*}.as_count()"
COUNT = "SELECT coalesce(sum(n), 0) FROM samples"


def add_fast_request(store, at=NOW):
    store.metrics.add_sample(store.index.intern("took", "distribution", ()), int(at), 0.01)
    store.flush()


@pytest.fixture
def slo_id(backend, monkeypatch):
    """A latency SLO that gets a fast request after each query of the database."""
    fetch = read_connections._fetch

    def fetch_and_write(*arguments):
        found = fetch(*arguments)
        add_fast_request(backend.store, time.time() - 60)
        return found

    add_fast_request(backend.store, time.time() - 60)
    created = backend.api("POST", "/api/v1/slo", examples.slo(query={"numerator": GOOD, "denominator": TOTAL}))
    monkeypatch.setattr(read_connections, "_fetch", fetch_and_write)
    return created["data"][0]["id"]


def test_monitors_see_no_bad_events(backend, slo_id):
    query = f'burn_rate("{slo_id}").over("30d").long_window("1h").short_window("5m") > 1'
    body = examples.monitor(type="slo alert", query=query, options={"thresholds": {"critical": 1}})
    monitor_id = str(backend.api("POST", "/api/v1/monitor", body)["id"])
    states = backend.backend.group_states
    Evaluator(backend.backend.objects, states, backend.store.source, Mock(), time.time, Runs(10)).run_once()
    assert states.all()[monitor_id].state == "OK"


@pytest.mark.slow
def test_the_console_and_the_api_show_no_bad_events(backend, slo_id):
    now = int(time.time())
    page = backend.api("GET", f"/api/local/v1/slos/{slo_id}")
    assert {status["sli"] for status in page["statuses"]} == {100}
    history = backend.api("GET", f"/api/v1/slo/{slo_id}/history?from_ts={now - 3600}&to_ts={now}")
    assert history["data"]["overall"]["sli_value"] == 100
    (ratio,) = backend.api("GET", f"/api/v1/query?from={now - 3600}&to={now}&query={GOOD}/{TOTAL}")["series"]
    assert {value for _, value in ratio["pointlist"] if value is not None} == {1}


@pytest.mark.slow
def test_a_transaction_sees_the_data_of_its_start_in_its_thread_only(store):
    with store.source.transaction(), ThreadPoolExecutor(1) as other_thread:
        add_fast_request(store)
        with store.source.transaction():
            assert store.rows(COUNT) == [(0,)]
        assert store.rows(COUNT) == [(0,)]
        assert other_thread.submit(store.rows, COUNT).result() == [(1,)]
    assert store.rows(COUNT) == [(1,)]


def test_a_failed_query_does_not_fail_the_next(store):
    with store.source.transaction():
        with pytest.raises(duckdb.InvalidInputException):
            store.rows("SELECT error('failed')")
        assert store.rows(COUNT) == [(0,)]
