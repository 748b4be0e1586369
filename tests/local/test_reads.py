"""What the console reads from spans: pages of traces, rates, and where a request failed."""

import pytest

from sightline_investigation.failure_origins import find_origin
from sightline_local import reads
from sightline_local.reads.failure_origins import load_children
from sightline_local.store.arrow_batches import SpanColumns
from tests.local.kit import NOW, add_span

MS = 1_000_000


def write(store, spans):
    columns = SpanColumns()
    for span in spans:
        add_span(columns, **span)
    assert store.offer_spans(columns)
    store.flush()


def chain(trace, at, *spans):
    """Return spans of which each is the parent of the next."""
    return [
        {"trace_lo": trace, "at": at, "span_id": depth + 1, "parent_id": depth, **span}
        for depth, span in enumerate(spans)
    ]


@pytest.mark.slow
@pytest.mark.parametrize(("sort", "field"), [("time", "start"), ("duration", "duration_ms")])
def test_pages_have_each_trace_once_despite_ties(store, sort, field):
    write(store, [{"trace_lo": 2**64 - n, "at": NOW - n % 3, "duration_ns": n % 4 * MS} for n in range(1, 24)])
    page = reads.find_traces(store, reads.TraceFilter(sort=sort, limit=5))
    rows = page["traces"]
    while page["next"]:
        after = tuple(map(int, page["next"].split("_")))
        page = reads.find_traces(store, reads.TraceFilter(sort=sort, limit=5, after=after))
        rows += page["traces"]
    assert len({row["trace_id"] for row in rows}) == len(rows) == 23
    assert [row[field] for row in rows] == sorted((row[field] for row in rows), reverse=True)


def test_traces_are_found_by_short_numbers_and_by_the_routes_of_metrics(store):
    write(store, [{"trace_lo": 1, "tags": '{"order": 4711}', "route": "/Orders/<int:id>"}, {"trace_lo": 4711}])
    assert len(reads.find_traces(store, reads.TraceFilter(q="4711"))["traces"]) == 2
    assert len(reads.find_traces(store, reads.TraceFilter(route="/orders/:id"))["traces"]) == 1


@pytest.mark.slow
def test_a_trace_has_the_outcome_of_its_request_in_the_filter_and_in_its_row(store):
    failed, inner = {"error": True, "status_code": 500}, {"entry": False, "kind": "internal", "resource": "checkout"}
    journey = [
        {"trace_lo": 4, "span_id": 1, "parent_id": 9},
        {"trace_lo": 4, "span_id": 2, "parent_id": 9, "at": NOW + 1},
    ]
    journey[1] |= failed | {"resource": "GET /cart"}
    write(store, [*chain(1, NOW, failed, inner), *chain(2, NOW, {}, inner | failed), *journey])
    write(store, [*chain(3, NOW, {}, failed | {"service": "bank"}), *chain(5, NOW, {}, failed | {"kind": "consumer"})])

    def find(**wanted):
        rows = reads.find_traces(store, reads.TraceFilter(**wanted))["traces"]
        return {int(row["trace_id"], 16): (row["resource"], row["error"], row["status_code"]) for row in rows}

    assert find(error=False) == dict.fromkeys([2, 3], ("GET /", False, 200))
    assert find(error=True) == dict.fromkeys([1, 5], ("GET /", True, 500)) | {4: ("GET /cart", True, 500)}
    assert find() == find(error=False) | find(error=True)
    assert list(find(error=False, q="checkout")) == [2]
    (row,) = reads.find_traces(store, reads.TraceFilter(service="bank", error=True))["traces"]
    assert (row["error"], row["status_code"], row["outcome_of"]) == (True, 500, "bank")


def test_the_caller_of_a_trace_is_not_a_missing_parent(store):
    write(store, [{"parent_id": 90}, {"parent_id": 91, "service": "db", "at": NOW + 1}])
    trace = reads.find_trace(store, "1")
    assert (trace["external_parents"], trace["missing_parents"]) == ([f"{90:016x}"], [f"{91:016x}"])


@pytest.mark.slow
def test_rates_are_over_the_time_with_traffic(store):
    ages = {
        "new": [*range(1, 61)] * 2,
        "restarted": [*range(1, 61), *range(3000, 3060)],
        "sparse": range(1, 3600, 300),
        "once": [5],
    }
    write(store, [{"service": service, "at": NOW - age} for service in ages for age in ages[service]])
    rates = {row["service"]: row["rate_per_s"] for row in reads.find_overview(store, NOW * 1000, 3600)["services"]}
    assert rates == pytest.approx({"new": 2, "restarted": 1, "sparse": 1 / 300, "once": 1 / 3600})
    later = reads.find_overview(store, (NOW + 99) * 1000, 3600)["services"]
    assert {row["service"]: row["silent_s"] for row in later} == {"new": 100, "restarted": 100, "sparse": 0, "once": 0}


@pytest.mark.slow
def test_the_origin_of_a_request_is_no_handled_error_and_no_parallel_call(store):
    spans = chain(
        1, NOW, {"error": True, "duration_ns": 1000 * MS}, {"service": "profile"}, {"service": "cache", "error": True}
    )
    calls = [
        {"span_id": 10 + n, "parent_id": 1, "service": "bank", "duration_ns": 150 * MS, "error": True} for n in range(8)
    ]
    write(store, spans + calls)
    children = load_children(store, [1])
    assert [find_origin(children[1, 0][0], children, slow=slow).service for slow in (False, True)] == ["bank", "web"]
