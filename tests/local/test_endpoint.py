"""The analysis of an endpoint, the ranking of a service's endpoints, and the outline of a trace."""

import json

import pytest

from sightline_core.errors import SightlineError
from sightline_investigation.spans.endpoints import analysis
from sightline_local import reads
from tests.local.kit import NOW
from tests.local.test_reads import MS, write

pytestmark = pytest.mark.slow

LINES = "SELECT id FROM order_lines WHERE order_id = ?"
STORE = {"db.system": "postgresql", "db.name": "store", "server.address": "pg-1"}


def span(resource, at, ms, *children, tags=None, **fields):
    own = {"resource": resource, "offset": at, "duration_ns": int(ms * MS), "tags": json.dumps(tags or {})}
    inner = {"kind": "internal", "entry": False, "type": "", "name": "step", "status_code": None}
    return inner | own | {"children": children} | fields


def query(statement, at, ms, **fields):
    return span(statement, at, ms, **{"kind": "client", "type": "sql", "tags": STORE} | fields)


def get(host, at, ms, *children, **fields):
    return span("GET", at, ms, *children, kind="client", type="http", tags={"server.address": host}, **fields)


def request(ms, *children, resource="GET /orders", **fields):
    return span(resource, 0, ms, *children, **{"kind": "server", "entry": True, "type": "web"} | fields)


def send(store, requests):
    """Write a trace for each request, a tenth of a second apart."""
    rows = []

    def add(made, parent, shared):
        own = {key: value for key, value in made.items() if key not in {"children", "offset"}}
        shared = shared | {key: own[key] for key in ("version",) if key in own}
        number = len(rows) + 1
        start_ns = (NOW - 800) * 10**9 + shared["trace_lo"] * 100 * MS + int(made["offset"] * MS)
        rows.append(shared | {"span_id": number, "parent_id": parent, "start_ns": start_ns} | own)
        for child in made["children"]:
            add(child, number, shared)

    for trace, made in enumerate(requests, 1):
        add(made, 0, {"trace_lo": trace})
    write(store, rows)


def analyse(store, **chosen):
    return reads.find_endpoint(store, analysis.EndpointQuestion("web", "GET /orders", 0, NOW * 1000, **chosen))


def list_parts(found):
    return [(row.part.kind, row.part.name, round(row.mean_ms, 3), row.calls) for row in found.parts]


def with_loop(version):
    loop = [query(LINES, 10 + 2 * row, 1.5) for row in range(40)]
    return request(100, span("orders.html", 10, 85, *loop, type="template"), version=version)


def test_a_release_that_brings_an_n_plus_one(store):
    send(
        store, [*[request(20, span("orders.html", 10, 5, type="template"), version="1.0")] * 6, *[with_loop("1.1")] * 6]
    )
    found = analyse(store)
    assert found.summary[0] == (
        "60 % of the time is one query on `order_lines`, 40 times a request, in `orders.html`; "
        "it came with version 1.1."
    )
    assert found.summary[1] == (
        "With version 1.1, requests take 100 ms, against 20 ms with version 1.0; "
        "75 % of the difference is one query on `order_lines`."
    )
    assert list_parts(found) == [("query", LINES, 60, 40), ("template", "orders.html", 25, 1), ("own", None, 15, None)]
    assert (found.parts[0].total_ms, found.parts[0].p95_ms) == pytest.approx((360, 1.5))
    assert found.parts[0].part.callee_title == "PostgreSQL `store` at pg-1"
    assert analyse(store, version="1.0").summary[0].startswith("75 % of the time is the service's own code")
    with pytest.raises(SightlineError, match="version 2 has no requests"):
        analyse(store, version="2")
    (row,) = reads.find_service(store, "web", NOW * 1000, 900)["endpoints"]
    assert row["slower"] == {"before_ms": 20, "after_ms": 100, "version": "1.1"}


def test_a_statement_that_has_only_changed_did_not_bring_its_time(store):
    old, new = (request(50, query(text, 1, 40)) for text in ("SELECT id FROM orders", "SELECT id, note FROM orders"))
    send(store, [*[old | {"version": "1"}] * 6, *[new | {"version": "2"}] * 6])
    assert analyse(store).summary == ("80 % of the time is one query on `orders`, 40 ms a request.",)


def test_calls_that_overlap_add_up_and_lead_to_their_endpoints(store):
    answer = span("GET /stock", 11, 38, kind="server", entry=True, service="stock")
    connect = span("connect", 60, 10, kind="client", tags=STORE)
    send(
        store, [request(100, get("stock:80", 10, 40, answer), get("rates.test", 10, 40), connect, span("sort", 72, 25))]
    )
    found = analyse(store)
    assert sorted(list_parts(found), key=str) == [
        ("call", "GET /stock", 20, 1),
        ("call", "GET", 20, 1),
        ("connection", None, 10, 1),
        ("own", "sort", 25, None),
        ("own", None, 25, None),
    ]
    assert {row.part.callee: row.part.is_endpoint for row in found.parts if row.part.kind == "call"} == {
        "stock": True,
        "rates.test": False,
    }


def test_a_call_that_is_named_after_its_host_has_it_once(store):
    send(store, [request(10, get("10.0.0.9", 1, 8) | {"resource": "GET 10.0.0.9"})])
    assert analyse(store).summary == ("80 % of the time is the call `GET` to 10.0.0.9, 8 ms a request.",)


def test_sqlalchemy_s_span_beside_the_driver_s_is_no_second_query(store):
    libraries = [f"opentelemetry.instrumentation.{name}" for name in ("sqlalchemy", "psycopg")]
    outer, inner = (STORE | {"otel.scope.name": name} for name in libraries)
    send(store, [request(10, query(LINES, 1, 6, tags=outer), query(LINES, 2, 4, tags=inner))])
    assert ("query", LINES, 4, 1) in list_parts(analyse(store))
    assert [edge["calls"] for edge in reads.find_service_map(store, NOW * 1000, 900)["edges"]] == [1]


def test_a_sample_keeps_the_few_slow_requests(store, monkeypatch):
    monkeypatch.setattr(analysis, "_CHOOSE", analysis._CHOOSE.replace(str(analysis.MAX_SPANS), "600"))
    usual, slow = request(10, query(LINES, 1, 2)), request(5010, query(LINES, 1, 2), get("rates.test", 5, 5000))
    send(store, [slow if number % 500 == 7 else usual for number in range(3000)])
    found = analyse(store)
    assert found.analysed < 300
    assert (found.parts[0].part.callee, found.parts[0].share) == ("rates.test", pytest.approx(0.5, abs=0.05))
    assert sum(row.total_ms for row in found.parts) == pytest.approx(60_000)
    assert found.summary[-1].endswith("100 % of the difference is the call `GET` to rates.test.")


def test_a_fast_n_plus_one_is_named_beside_the_largest_part(store):
    send(store, [request(100, *(query(LINES, row, 0.5) for row in range(20)))])
    assert analyse(store).summary[1] == "10 % is one query on `order_lines`, up to 20 times a request."


def test_a_cut_list_keeps_the_failing_endpoint_and_a_slowdown_needs_no_release(store):
    busy = [request(50, resource=f"GET /page/{chr(65 + number)}") for number in range(60)]
    send(store, [*busy, request(1, resource="POST /pay", error=True), *[request(10)] * 30, *[request(30)] * 20])
    endpoints = reads.find_service(store, "web", NOW * 1000, 900)["endpoints"]
    assert [row["resource"] for row in endpoints[:2]] == ["GET /orders", "POST /pay"]
    assert [row["slower"] for row in endpoints if row["slower"]] == [{"before_ms": 10, "after_ms": 30, "version": None}]


def test_a_store_has_its_statements_and_its_traces(store):
    failed = query("DELETE FROM carts", 1, 1, error=True)
    send(store, [with_loop("1"), request(5, failed), request(5)])
    page = reads.find_neighbours(store, "pg-1", NOW * 1000, 900)
    rows = [
        (row["statement"], row["calls"], row["errors"], row["time_ms"], row["callers"]) for row in page["statements"]
    ]
    assert rows == [(LINES, 40, 0, 60, ["web"]), ("DELETE FROM carts", 1, 1, 1, ["web"])]
    for error, traces in {None: [2, 1], True: [2], False: [1]}.items():
        found = reads.find_traces(store, reads.TraceFilter(service="pg-1", error=error))["traces"]
        assert [(int(row["trace_id"], 16), row["error"]) for row in found] == [(trace, trace == 2) for trace in traces]


def test_a_request_waited_for_a_server_that_ends_its_span_late(store):
    answer = span("GET /stock", 12, 45, kind="server", entry=True, service="stock")
    file = {"db.system": "sqlite", "db.name": "/srv/data/shop.db"}
    send(store, [request(100, get("stock", 10, 40, answer), query(LINES, 60, 12, tags=file))])
    trace = reads.find_trace(store, "1")
    assert [row["critical"] for row in trace["spans"]] == [True] * 4
    shares = {row["owner"]: round(100 * row["share"]) for row in trace["shares"]}
    assert shares == {"web": 50, "stock": 38, "SQLite shop.db": 12}


def test_a_trace_has_its_folds_its_path_and_its_owners(store):
    rows = [span("row", 2 * row, 2, query(LINES, 2 * row, 1, service="postgres", entry=True)) for row in range(10)]
    renamed = get("rates.test", 30, 60, service="requests", entry=True)
    send(store, [request(100, *rows, get("fast.test", 30, 20), renamed)])
    trace = reads.find_trace(store, "1")
    shares = {row["owner"]: round(100 * row["share"]) for row in trace["shares"]}
    assert shares == {"rates.test": 50, "web": 30, "fast.test": 10, "PostgreSQL store at pg-1": 10}
    assert [row["owner"] for row in trace["spans"] if not row["critical"]] == ["fast.test"]
    folds = {(row["resource"], row["fold"]) for row in trace["spans"] if row["fold"]}
    assert folds == {("row", f"{2:016x}"), (LINES, f"{3:016x}")}
