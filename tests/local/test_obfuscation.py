"""Statements lose their values as in Datadog's Agent, whose `pkg/obfuscate` v0.82.0 returns the same texts."""

import json

import msgspec
import pytest
from opentelemetry.proto.collector.trace.v1.trace_service_pb2 import ExportTraceServiceRequest

from sightline_local.intake.ddtrace import decode_v04, decode_v05
from sightline_local.intake.ddtrace_v1 import decode_v1
from sightline_local.intake.obfuscation import obfuscate_span
from sightline_local.intake.otlp_traces import decode_traces
from sightline_local.intake.sql_obfuscation import NON_PARSABLE
from sightline_local.intake.trace_stats import decode_stats
from tests.local import examples

STATEMENTS = [
    ("select * from users where mail='a@example.com'", "select * from users where mail = ?"),
    (r"SELECT 'it''s', 'it\'s' FROM t", "SELECT ? FROM t"),
    (r"SELECT * FROM t WHERE path = 'C:\' AND n = 1", "SELECT * FROM t WHERE path = ? AND n = ?"),
    ("SELECT $$a'b$$ || $x$ $$ $x$ FROM t", "SELECT ? | | ? FROM t"),
    ("UPDATE t2 SET a=-1.5e3, b=0xFF, c=.5, d=null, e=True", "UPDATE t2 SET a = ? b = ? c = ? d = ? e = ?"),
    ("SELECT t.* FROM t WHERE id IN (1, 2, 3) LIMIT 5;", "SELECT t.* FROM t WHERE id IN ( ? ) LIMIT ?"),
    ("INSERT INTO t (a,b) VALUES (1,'x'), (2,'y'), (3,now())", "INSERT INTO t ( a, b ) VALUES ( ? )"),
    ("INSERT INTO t (a,b) VALUES (1,'x'), (2,'y') RETURNING id", "INSERT INTO t ( a, b ) VALUES ( ? )"),
    ("SELECT f(1), (SELECT max(a) FROM u) FROM t", "SELECT f ( ? ) ( SELECT max ( a ) FROM u ) FROM t"),
    ("/* user='ann' */ SELECT a -- it's 5\nFROM t # 6", "SELECT a FROM t"),
    ("SELECT a AS b, c AS [d e] FROM t as u", "SELECT a, c FROM t"),
    ("SELECT * FROM t WHERE a IN ($1, %s, %(name)s, ?, $?) AND b=:b", "SELECT * FROM t WHERE a IN ( ? ) AND b = :b"),
    ('SELECT "t"."a", `b` FROM größen WHERE c = "secret"', "SELECT t . a, b FROM größen WHERE c = ?"),
    ("SELECT a::text, b[1:], c->>'d' FROM t", "SELECT a :: text, b [ ? : ], c ? > > ? FROM t"),
    ('SAVEPOINT "s140_x7"', "SAVEPOINT ?"),
    ("{call pay(7)}", "{ call pay ( ? ) }"),
    ("UPDATE t SET m = {'a': 1} WHERE k = 2", "UPDATE t SET m = ? WHERE k = ?"),
    ("SELECT * FROM t WHERE mail = 'a@exam", NON_PARSABLE),
    ("SELECT 1 /* a@example.com", NON_PARSABLE),
    ("SELECT $x$ a@example.com", NON_PARSABLE),
    ("-- nothing", NON_PARSABLE),
]
COMMANDS = [
    ("get user:7", "GET"),
    ("config set maxmemory 1gb", "CONFIG SET"),
    ("SET a 1\n\nEXPIRE a 5", "SET EXPIRE"),
    ("GET a\nGET b\nDEL c\nDEL d", "GET GET DEL ..."),
    ("GET a\nSE...", "GET ..."),
]
SENT = "select * from users where mail = 'a@example.com'"
STORED = "select * from users where mail = ?"


@pytest.mark.parametrize(("statement", "resource"), STATEMENTS)
def test_sql(statement, resource):
    assert obfuscate_span("sql", statement, {}) == obfuscate_span("cassandra", statement, {}) == resource


@pytest.mark.parametrize(("pipeline", "resource"), COMMANDS)
def test_redis(pipeline, resource):
    assert obfuscate_span("redis", pipeline, {}) == obfuscate_span("valkey", pipeline, {}) == resource


def test_a_long_resource_is_cut_to_5000_bytes_after_it_has_lost_its_values():
    assert obfuscate_span("sql", f"SELECT '{'a' * 9000}' FROM t", {}) == "SELECT ? FROM t"  # noqa: S608 - a span's text
    assert obfuscate_span("sql", "SELECT " + "ö" * 3000, {}) == "SELECT " + "ö" * 2496
    assert obfuscate_span("web", "GET /7" + "a" * 9000, {}) == "GET /7" + "a" * 4994


def decode_as_v1(span):
    data = examples.v1_data()
    data[11][0][4] = [{**data[11][0][4][0], 3: span["resource"], 10: "sql", 9: ["sql.query", 1, SENT]}]
    return decode_v1(msgspec.msgpack.encode(data))


@pytest.mark.parametrize(
    "decode",
    [
        lambda span: decode_v04(examples.v04(span)),
        lambda span: decode_v05(msgspec.msgpack.encode(examples.v05_data(span))),
        decode_as_v1,
    ],
    ids=["v0.4", "v0.5", "v1.0"],
)
def test_spans_of_datadogs_tracers(decode):
    columns = decode(examples.v04_span(type="sql", resource=SENT, meta={"sql.query": SENT}))
    assert (columns.resource, json.loads(columns.tags[0])["sql.query"]) == ([STORED], STORED)


def test_client_statistics():
    data = examples.stats_data()
    data["Stats"][0]["Stats"][0] |= {"Type": "sql", "Resource": SENT}
    [group] = decode_stats(msgspec.msgpack.encode(data))
    assert "resource_name:select_from_users_where_mail" in group.tags


@pytest.mark.parametrize(
    ("attributes", "resource", "statement"),
    [
        ({"db.system": "mysql", "db.statement": SENT}, STORED, STORED),
        ({"db.system.name": "microsoft.sql_server", "db.query.text": SENT}, STORED, STORED),
        ({"db.system": "sqlite", "resource.name": "SELECT users", "db.statement": SENT}, "SELECT users", STORED),
        ({"db.system": "redis", "db.statement": "GET user:7"}, "GET", "GET user:7"),
        ({"db.system": "neo4j", "db.statement": "MATCH (a) LIMIT 1"}, "MATCH (a) LIMIT 1", "MATCH (a) LIMIT 1"),
    ],
)
def test_otlp(attributes, resource, statement):
    request = ExportTraceServiceRequest()
    spans = request.resource_spans.add().scope_spans.add().spans
    span = spans.add(trace_id=b"t" * 16, span_id=b"s" * 8, kind=3, start_time_unix_nano=1)
    for key, value in attributes.items():
        span.attributes.add(key=key).value.string_value = value
    columns, _ = decode_traces(request)
    assert (columns.resource, list(json.loads(columns.tags[0]).values())[-1]) == ([resource], statement)
