"""The map, the page of a service and the analysis agree on what a call is."""

import json

import duckdb
import pytest

from sightline_investigation.spans.calls import STATEMENT
from sightline_investigation.spans.duckdb_tables import Database, open_scratch
from sightline_investigation.spans.sample import leave_out, load_sample
from sightline_local import reads
from sightline_local.reads.investigation import open_input
from tests.local.kit import NOW
from tests.local.test_reads import write

pytestmark = pytest.mark.slow

BANK = {"server.address": "bank.test", "server.port": 8080}
REQUESTS = {"service": "requests", "entry": True}
POSTGRES = {"db.system": "postgresql", "server.address": "pg-1", "server.port": 5432}


def client(resource, tags, *children, **fields):
    own = {"kind": "client", "entry": False, "status_code": None, "resource": resource, "type": "http"}
    return own | {"tags": json.dumps(tags), "children": children} | fields


def failed(*arguments, **fields):
    return client(*arguments, error=True, **fields)


def bank(**fields):
    return {"service": "bank", "children": (), **fields}


def write_requests(store, requests):
    """Write a trace for each name, in an environment and with a first service of that name."""
    rows = []

    def add(span, parent, trace, name):
        number = len(rows) + 1
        own = {key: value for key, value in span.items() if key != "children"}
        rows.append({"trace_lo": trace, "span_id": number, "parent_id": parent, "at": NOW - 9, "service": name, **own})
        for child in span["children"]:
            add(child, number, trace, name)

    for trace, (name, spans) in enumerate(requests.items(), 1):
        add({"children": spans}, 0, trace, name)
    write(store, rows)


def query_sample(store, sql):
    with open_input(store) as cursor, open_scratch("200MB") as scratch:
        leave_out(Database(cursor), ())
        load_sample(Database(cursor, {"env": "", "since": 0, "start": 0, "end": NOW * 10**9}), Database(scratch))
        return scratch.execute(sql).fetchall()


SHAPES = {
    "node": (
        [client("GET", BANK, client("bank.test:8080", BANK, name="tcp.connect"), bank(error=True))],
        {"bank": (1, 1)},
    ),
    "dotnet": (
        [client("GET", BANK, client("HTTP wait_for_connection bank.test:8080", {}, kind="internal"), bank())],
        {"bank": (1, 0)},
    ),
    "go": (
        [client("GET", BANK, client("http.getconn", BANK, client("http.dns", {})), client("http.send", {}), bank())],
        {"bank": (1, 0)},
    ),
    "refused": (
        [failed("GET", BANK, failed("tls.connect", {}, failed("tcp.connect", BANK, failed("dns.lookup", {}))))],
        {"bank": (1, 1)},
    ),
    "beside": ([failed("tcp.connect", BANK), failed("GET", BANK)], {"bank": (1, 1)}),
    "opened-beside": ([client("tcp.connect", BANK), client("GET", BANK, bank())], {"bank": (1, 0)}),
    "two-libraries": ([client("GET", BANK, client("GET", BANK, bank()))], {"bank": (1, 0)}),
    "outer-header": ([client("GET", BANK, client("GET", BANK), bank())], {"bank": (1, 0)}),
    "retried": ([client("GET", BANK, failed("GET", BANK), client("GET", BANK, bank()))], {"bank": (2, 1)}),
    "pool": ([client("pg-pool.connect", POSTGRES), client("SELECT 1", POSTGRES)], {"pg-1": (1, 0)}),
    "obfuscated": (
        [client(resource, POSTGRES) for resource in ("pg - pool.connect", "REDIS.DIAL", "SELECT ?")],
        {"pg-1": (1, 0)},
    ),
    "no-database": ([failed("pg-pool.connect", POSTGRES, failed("pg.connect", POSTGRES))], {"pg-1": (1, 1)}),
    "no-socket": ([failed("tcp.connect", {"net.peer.name": "pg-1", "net.peer.port": 5432})], {"pg-1": (1, 1)}),
    "instances": (
        [
            client("SELECT 1", POSTGRES | {"server.address": host, "server.port": port})
            for host, port in [("pg-1", 5432), ("pg-1", 6432), ("localhost", 5432)]
        ],
        {"pg-1": (1, 0), "pg-1:6432": (1, 0), "localhost:5432": (1, 0)},
    ),
    "over-http": (
        [client("search", {"db.system": "elasticsearch"}, client("POST", {"url.full": "http://es:9200/_search"}))],
        {"elasticsearch": (1, 0)},
    ),
    "ddtrace": (
        [
            client("SELECT 1", tags, service="postgres", name="postgres.query", type="sql", entry=True)
            for tags in ({"out.host": "pg-2", "network.destination.port": 5432}, {})
        ],
        {"pg-2": (1, 0), "postgres": (1, 0)},
    ),
    "ddtrace-requests": (
        [client("GET", BANK, bank(), **REQUESTS), client("GET", {"out.host": "slow.test"}, **REQUESTS)],
        {"bank": (1, 0), "slow.test": (1, 0)},
    ),
    "ddtrace-two-libraries": (
        [client("GET", BANK, client("GET", BANK, bank(), service="urllib3", entry=True), **REQUESTS)],
        {"bank": (1, 0)},
    ),
}
"""The spans below a request, and its calls and failed calls by callee."""


def test_connections_and_wrappers_are_no_calls(store):
    write_requests(store, {name: spans for name, (spans, _) in SHAPES.items()})
    expected = {(name, callee): counts for name, (_, calls) in SHAPES.items() for callee, counts in calls.items()}
    drawn = reads.find_service_map(store, NOW * 1000, 900)
    assert {(edge["from"], edge["to"]): (edge["calls"], edge["errors"]) for edge in drawn["edges"]} == expected
    assert {node["service"]: node["system"] for node in drawn["nodes"]}["pg-2"] == "postgresql"
    served = [row["service"] for row in reads.find_overview(store, NOW * 1000, 900)["services"]]
    assert not {"requests", "urllib3"} & {*served, *(node["service"] for node in drawn["nodes"])}
    page = reads.find_neighbours(store, "node", NOW * 1000, 900)
    assert [(edge["to"], edge["calls"], edge["errors"]) for edge in page["dependencies"]] == [("bank", 1, 1)]
    analysed = query_sample(
        store,
        "SELECT r.service, coalesce(s.peer, s.store), count(*) FROM spans s JOIN spans r USING (trace) "
        "WHERE r.parent IS NULL AND s.role = 'call' GROUP BY ALL",
    )
    assert {row[:2]: row[2] for row in analysed} == {key: calls for key, (calls, _) in expected.items()}


def test_a_redirect_does_not_fail_with_the_request_that_follows_it(store):
    answers = (bank(status_code=302), bank(status_code=500, error=True))
    write_requests(store, {"web": [failed("GET", BANK, *answers, status_code=500)]})
    (edge,) = reads.find_service_map(store, NOW * 1000, 900)["edges"]
    assert (edge["to"], edge["calls"], edge["errors"]) == ("bank", 2, 1)
    assert query_sample(store, "SELECT peer FROM spans WHERE role = 'call'") == [("bank",)]


def test_the_sample_has_places_tenants_and_stores(store):
    place = {"k8s.pod.name": "bank-1", "kube_node": "n1", "cloud.availability_zone": "a", "tenant.id": 7}
    cache = client("GET", {"db.system": "redis", "db.statement": "GET user:ann", "server.address": "c1"})
    write_requests(store, {"web": [bank(tags=json.dumps(place)), cache, client("SELECT 1", {"db.system": "sqlite"})]})
    assert query_sample(
        store, "SELECT pod, node, zone, tenant, store, store_kind, statement FROM spans ORDER BY id"
    ) == [
        (None, None, None, "7", None, None, None),
        ("bank-1", "n1", "a", "7", None, None, None),
        (None, None, None, "7", "c1", "cache", "GET ?"),
        (None, None, None, "7", None, None, None),
    ]


def test_statements_lose_their_literals():
    columns = ", ".join(['"t"."name"'] * 30)
    for system, statement, expected in [
        (
            "postgresql",
            "UPDATE t2 SET a = 'it''s', \"b\" = 1.5\n WHERE c = $1",
            'UPDATE t2 SET a = ?, "b" = ? WHERE c = $1',
        ),
        (
            "postgresql",
            "SELECT 1 /* id='7' */ FROM t WHERE a IN (1, 2,3) OR b = 'cut",
            "SELECT ? FROM t WHERE a IN (?) OR b = ?",
        ),
        ("mysql", 'SELECT a FROM t WHERE b = "ann" AND c = 0xFF', "SELECT a FROM t WHERE b = ? AND c = ?"),
        ("mongodb", '{"find": "users", "age": 31}', '{"find": ?, "age": ?}'),
        ("postgresql", "SELECT " + "a" * 400, "SELECT " + "a" * 293),
        ("postgresql", "SELECT a, b, c, d, e FROM t", "SELECT a, b, c, d, e FROM t"),
        ("postgresql", f'SELECT {columns} FROM "t" JOIN u', 'SELECT "t"."name", … FROM "t" JOIN u'),  # noqa: S608
        ("postgresql", f"INSERT INTO t ({columns}) VALUES (1)", 'INSERT INTO t ("t"."name", …) VALUES (?)'),  # noqa: S608
        ("postgresql", "SELECT " + "t . name, " * 20 + "u FROM t", "SELECT t.name, … FROM t"),
        (
            "postgresql",
            "SELECT a, " + "lower(b), " * 30 + "EXISTS (SELECT c FROM u WHERE d) FROM t JOIN v WHERE e = 1",
            "SELECT a, … FROM u … FROM t … JOIN v … WHERE e = ?",
        ),
        ("postgresql", "SELECT a FROM t" + " JOIN u ON (u.name = t.name)" * 9, "SELECT a FROM t" + " JOIN u" * 9),
    ]:
        sql = f"SELECT {STATEMENT} FROM (SELECT ? AS system, ? AS statement)"  # noqa: S608 - a constant
        assert duckdb.execute(sql, [system, statement]).fetchall() == [(expected,)]
