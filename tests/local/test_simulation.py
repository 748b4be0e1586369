"""A timeline answers as a store does that has really received the same traffic."""

import random
from contextlib import closing

import pytest

from sightline_datadog.evaluate.source import SumRequest
from sightline_datadog.query import read_monitor_query
from sightline_local.intake.counters import Counter
from sightline_local.intake.dogstatsd import Dogstatsd
from sightline_local.search.event_source import EventsAndSpans
from sightline_local.simulation.sample import read_sample
from sightline_local.simulation.timeline import Phase, Timeline
from sightline_local.store import Store
from sightline_local.store.arrow_batches import LogColumns, SpanColumns
from tests.local.kit import NOW, add_log, add_span, query

pytestmark = pytest.mark.slow
# The first phase is kept as stored data, and the others are simulated. The hour changes within the second.
EDGES = [NOW - 600, NOW - 300, NOW + 300, NOW + 900]
QUERIES = [
    "sum:paid{*} by {provider}.as_count()",
    "avg:paid{provider:p1}",
    "sum:paid{*}.as_rate()",
    "max:queue{*}.rollup(avg, 120)",
    "p90:latency{*} by {provider}",
    "count(v: v>1):latency{*}",
    "avg:latency{*}",
    "sum:trace.flask.request.errors{*}.as_count()",
    "sum:missing{*}",
]


@pytest.fixture(scope="module")
def stores(tmp_path_factory):
    with closing(Store.open(tmp_path_factory.mktemp("store"), clock=lambda: 0)) as store:
        spans, logs = SpanColumns(), LogColumns()
        for second in range(EDGES[0], EDGES[-1], 10):
            size = sum(second >= edge for edge in EDGES)
            for number in range(size):
                tags = f"|#provider:p{number}"
                lines = [f"paid:{size}|c{tags}", f"queue:{size}|g{tags}", f"latency:{size}:{number}|d{tags}"]
                lines.append(f"_sc|up|{size % 3}{tags}")
                Dogstatsd(store, lambda second=second: second).datagram("\n".join(lines).encode(), Counter())
                add_span(spans, at=second, error=bool(number), duration_ns=size * 1000, tags=f'{{"provider":{number}}}')
                add_log(logs, at=second, attributes=f'{{"provider":{number},"duration":{size}}}')
        assert store.offer_spans(spans)
        assert store.offer_logs(logs)
        store.flush()
        phases = [Phase(read_sample(store, start, start + 20), 1 / 20, start, start + 600) for start in EDGES[1:3]]
        with closing(Timeline(store, phases, keep_until=EDGES[1])) as timeline:
            yield store, timeline


def list_windows(seed):
    generator = random.Random(seed)
    for step in (60, 60, 10, 1):
        start = generator.randrange(EDGES[0] - 120, EDGES[-1], step)
        yield start, start + generator.randrange(step, 1500, step)


@pytest.mark.parametrize("text", QUERIES)
def test_metrics(stores, text):
    store, timeline = stores
    for start, end in list_windows(text):
        requests = [SumRequest(query(text), start, end)]
        if "rollup" not in text:
            assert timeline.metrics.sums(requests) == pytest.approx(store.source.sums(requests))
        simulated, real = (
            {(series.tags, series.kind, at): value for series in found for at, value in series.points}
            for found in (source.series(query(text), start, end, 20) for source in (timeline.metrics, store.source))
        )
        assert simulated == pytest.approx(real)


@pytest.mark.parametrize("source", ["logs", "trace-analytics"])
@pytest.mark.parametrize("method", ["count", "sum", "avg", "max", "pc75", "cardinality"])
def test_logs_and_spans(stores, source, method):
    store, timeline = stores
    kind = "log alert" if source == "logs" else "trace-analytics alert"
    alert, _ = read_monitor_query(kind, f'{source}("service:web").rollup("count").last("5m") > 1')
    for window in list_windows(source + method):
        arguments = (alert, ["@provider"], window, method, "@duration")
        assert timeline.events.measure(*arguments) == pytest.approx(EventsAndSpans(store.rows).measure(*arguments))


def test_service_checks(stores):
    store, timeline = stores
    check, _ = read_monitor_query("service check", '"up".over("*").by("provider").last(3).count_by_status()')
    for now in (EDGES[0] + 50, EDGES[1] + 10, EDGES[2] + 15, EDGES[3] + 100):
        assert timeline.checks.statuses(check, ["provider"], 3, now) == store.checks.statuses(
            check, ["provider"], 3, now
        )


def test_the_store_is_not_changed(stores):
    store, timeline = stores
    timeline.metrics.series(query(QUERIES[0]), NOW, NOW + 7200, 60)
    assert store.rows("SELECT min(ts), max(ts) FROM counts") == [(EDGES[0], EDGES[-1] - 10)]
