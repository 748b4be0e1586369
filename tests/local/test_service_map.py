"""Who called whom, by the spans of OpenTelemetry and ddtrace."""

import json

import pytest

from sightline_investigation.spans import peers
from sightline_local import reads
from tests.local.kit import NOW
from tests.local.test_reads import chain, write

pytestmark = pytest.mark.slow

OTEL = {"server.address": "10-0-3-7.pods", "server.port": 4304}
DDTRACE = {"http.url": "http://10-0-3-7.pods:4304/pay", "out.host": "10-0-3-7.pods"}
BANK = {"service": "bank"}


def call(tags, **more):
    return {"kind": "client", "entry": False, "status_code": None, "tags": json.dumps(tags), **more}


def read_map(store, *traces, env=None):
    """Each trace is its age and its spans. Return calls and errors by edge, and the kinds of nodes."""
    write(store, [span for n, (age, *spans) in enumerate(traces, 1) for span in chain(n, NOW - age, *spans)])
    found = reads.find_service_map(store, NOW * 1000, 900, env)
    edges = {(edge["from"], edge["to"]): (edge["calls"], edge["errors"]) for edge in found["edges"]}
    return edges, {node["service"]: node["kind"] for node in found["nodes"]}


def test_addresses(store):
    for tags, address in [
        ({"url.full": "HTTPS://me:secret@Bank.test:443/a@b"}, "bank.test"),
        ({"url.full": "http://bank.test?to=a@b.test"}, "bank.test"),
        ({"http.url": "http://[::1]:8080/"}, "[::1]:8080"),
        ({"http.url": "/pay", "server.address": "", "out.host": "bank", "out.port": 81.0}, "bank:81"),
        ({"server.port": 81}, None),
    ]:
        sql = f"SELECT target.address FROM {peers.read_targets('(SELECT ? AS tags)')}"  # noqa: S608 - a constant
        assert store.rows(sql, [json.dumps(tags)]) == [(address,)]


@pytest.mark.parametrize(("tags", "age", "calls"), [(OTEL, 60, 2), (DDTRACE, 20_000, 1)])
def test_a_refused_call_belongs_to_the_service_that_answered_at_its_address(store, tags, age, calls):
    staging = {"env": "staging"}
    assert read_map(
        store,
        (age, {}, call(tags), BANK),
        (age, staging, call(tags, **staging), {"service": "other", **staging}),
        (5, {}, call(tags, error=True)),
        env="demo",
    ) == ({("web", "bank"): (calls, 1)}, {"web": "service", "bank": "service"})


def test_no_service_is_blamed_for_a_gateway_or_for_its_callers_mistake(store):
    edges, kinds = read_map(
        store,
        (9, {}, call(OTEL, error=True, status_code=404), BANK),
        (9, {}, call(OTEL), call(OTEL), {"service": "stock"}),
        (5, {}, call(OTEL, error=True)),
        (5, {}, call({"peer.service": "mail", "server.address": "mail.test"}, error=True)),
    )
    assert edges == {
        ("web", "bank"): (1, 0),
        ("web", "stock"): (1, 0),
        ("web", "10-0-3-7.pods:4304"): (1, 1),
        ("web", "mail"): (1, 1),
    }
    assert kinds["mail"] == "external"


def test_databases_and_queues(store):
    queue = {"messaging.system": "redis"}
    consumer = call(queue, kind="consumer", entry=True, error=True, **BANK)
    edges, kinds = read_map(
        store,
        (9, {}, call({"db.system.name": "sqlite"})),
        (9, BANK, call({"sql.db": "/data/bank.db"}, **BANK)),
        (9, BANK, call({"db.system": "sqlite"}, service="sqlite", type="sql", entry=True)),
        (9, {}, call({"db.system": "postgresql", **OTEL}, error=True)),
        (9, BANK, call({}, name="postgres.query", type="sql", **BANK)),
        (9, {}, call(queue, kind="producer"), consumer),
        (9, consumer),
        (9, {}, call(queue, kind="producer", entry=True)),  # an outbox continues the trace
    )
    assert edges == {
        ("web", "sqlite (web)"): (1, 0),
        ("bank", "sqlite (bank)"): (2, 0),
        ("web", "10-0-3-7.pods:4304"): (1, 1),
        ("bank", "postgresql"): (1, 0),
        ("web", "redis"): (2, 0),
        ("redis", "bank"): (2, 2),
    }
    assert (kinds["postgresql"], kinds["redis"], "sqlite" in kinds) == ("database", "queue", False)


def test_a_statement_without_an_address_belongs_to_the_only_one_of_its_database(store):
    def query(name, address=None, **more):
        return 9, more, call({"db.system": "postgresql", "db.name": name, "server.address": address}, **more)

    known = [query("shop", "db"), query("shop", "other", env="qa"), query("sharded", "a"), query("sharded", "b")]
    edges, _ = read_map(store, *known, query("shop"), query("shop"), query("sharded"), query("shop", **BANK))
    assert (edges["web", "db"], edges["web", "postgresql"], edges["bank", "postgresql"]) == ((3, 0), (1, 0), (1, 0))
