"""The store's work does not grow with deleted series, nor its scans with the number of monitors and SLOs."""

from collections.abc import Iterator
from contextlib import closing
from unittest.mock import DEFAULT, Mock

import duckdb
import pytest

from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.monitor import evaluate
from sightline_local.config.database import Database
from sightline_local.config.group_states import GroupStates
from sightline_local.config.objects import Objects
from sightline_local.evaluator.loop import Evaluator, Runs
from sightline_local.intake.counters import Counters
from sightline_local.intake.dogstatsd import Dogstatsd
from sightline_local.slo_statuses import compute_statuses
from sightline_local.store import Store
from sightline_local.store.arrow_batches import SpanColumns
from sightline_local.store.events import StoreEvents
from sightline_local.store.metric_source import StoreSource
from sightline_local.store.query_batches import batch_queries
from sightline_local.store.records import Records
from sightline_local.store.retention import DAY_S
from sightline_local.store.service_checks import StoreChecks
from tests.local import examples
from tests.local.kit import NOW, Clock, add_span, query, total

pytestmark = pytest.mark.slow
APPS = range(1, 5)


@pytest.fixture(scope="module")
def filled(tmp_path_factory: pytest.TempPathFactory) -> Iterator[Store]:
    with closing(Store.open(tmp_path_factory.mktemp("store"), clock=Clock())) as store:
        receiver = Dogstatsd(store, Clock(NOW - 90))
        for app in APPS:
            lines = [f"good:{app}|c", "all:10|c", f"load:{app}|g", f"took:{app}|d", f"_sc|up|{app % 3}"]
            for line in lines + ["_e{1,1}:a|b"] * app:
                receiver.datagram(f"{line}|#app:{app}".encode(), Counters()["dogstatsd.udp"])
        store.flush()
        yield store


def test_series_are_deleted_with_their_last_value(store: Store, clock: Clock) -> None:
    """They no longer count against the limit. A sender that returns is stored again, under IDs of its own."""
    receiver = Dogstatsd(store, clock)

    def send(*, error: bool) -> None:
        receiver.datagram(b"load:3|g", Counters()["dogstatsd.udp"])
        spans = SpanColumns()
        add_span(spans, at=clock.now, error=error)
        assert store.offer_spans(spans)
        store.flush()

    def maintain(after_days: int) -> None:
        clock.now += after_days * DAY_S
        store.index.intern("awaited", "count", ())
        store.maintain()
        store.flush()

    send(error=False)
    maintain(after_days=100)
    assert store.index.names() == ["awaited"]
    assert store.rows("SELECT name FROM series") == [("awaited",)]
    send(error=False)
    maintain(after_days=1)
    send(error=True)
    store.close()
    with closing(Store.open(store.directory, clock=clock)) as reopened:
        reopened.metrics.add(reopened.index.intern("new", "count", ()) or 0, int(clock.now), 50)
        names = ("new", "load", "trace.flask.request.hits", "trace.flask.request.errors", "awaited")
        assert [total(reopened, f"sum:{name}{{*}}") for name in names] == [50, 6, 2, 1, None]


@pytest.mark.parametrize(
    ("kind", "text"),
    [
        ("metric alert", "sum(last_5m):sum:good{app:N}.as_count() / sum:all{*}.as_count() > 1"),
        ("metric alert", "avg(last_5m):avg:load{app:N} by {app} / avg:load{*} > 1"),
        ("metric alert", "max(last_5m):sum:good{app:N} > 1"),
        ("metric alert", "max(last_5m):p95:took{app:N} > 1"),
        ("event-v2 alert", 'events("app:N").rollup("count").last("5m") > 1'),
        ("service check", '"up".over("app:N").by("app").last(2).count_by_status()'),
    ],
)
def test_monitors_share_one_scan(filled: Store, kind: str, text: str) -> None:
    """Each gets the values that it gets alone."""
    rows = Mock(wraps=filled.rows)
    source, checks, events = StoreSource(filled.index, rows), StoreChecks(Records(rows)), StoreEvents(Records(rows))
    with closing(Database(None)) as database:
        objects, states = Objects(database, int), GroupStates(database)
        for app in APPS:
            body = examples.monitor(id=app, type=kind, query=text.replace("N", str(app)), options={})
            objects.put("monitor", str(app), body)
        Evaluator(objects, states, source, Mock(), Clock(), Runs(10), checks, events).run_once()
        assert rows.call_count == 1
        for body in objects.all("monitor"):
            (alone,) = evaluate(body, Sources(source, {}.get, checks, events), NOW).groups.values()
            assert alone.values
            assert states.all()[str(body["id"])].values == alone.values


def test_slos_share_one_scan_although_one_fails(filled: Store) -> None:
    """The SLO that cannot be evaluated gets its reason."""
    rows = Mock(wraps=filled.rows)
    slos = [examples.slo(id="broken", type="monitor", monitor_ids=[1])]
    for app in APPS:
        good, every = (f"sum:{name}{{app:{app}}}.as_count()" for name in ("good", "all"))
        slos.append(examples.slo(id=str(app), query={"numerator": good, "denominator": every}))
    found = compute_statuses(slos, NOW, Sources(StoreSource(filled.index, rows), {}.get))
    assert isinstance(found.pop("broken"), str)
    assert [status.sli for (status,) in found.values()] == pytest.approx([10, 20, 30, 40])
    assert rows.call_count == 1


def test_queries_are_read_alone_if_their_batch_fails(filled: Store) -> None:
    """Together they may need more memory than the database has."""
    rows = Mock(wraps=filled.rows, side_effect=[duckdb.OutOfMemoryException(), *[DEFAULT] * len(APPS)])
    requests = [(query(f"avg:load{{app:{app}}}"), NOW - 300, NOW, 10) for app in APPS]
    sources = Sources(StoreSource(filled.index, rows), {}.get)
    source = batch_queries(sources, requests, lambda request, given: given.metrics.series(*request))
    assert [source.series(*request)[0].points for request in requests] == [((NOW - 90, app),) for app in APPS]
