"""No value of a query, a command or their errors leaves in a span, and no value makes a call for a span raise."""

import pytest

from tests.support.postgres import fresh_database
from tests.telemetry.receivers import receiver
from tests.telemetry.servers import LAUNCHERS, read_log, running

pytestmark = pytest.mark.slow
PROGRAM = """
import os
from contextlib import suppress
from sightline_telemetry import configure_from_env, record_error, set_attribute, span

telemetry = configure_from_env("app")
import psycopg, redis, sqlalchemy, sqlite3
from opentelemetry import trace

tracer = trace.get_tracer("app")
lite = sqlite3.connect(":memory:")
postgres = psycopg.connect(os.environ["POSTGRES"].replace("+psycopg", ""), autocommit=True)
engine = sqlalchemy.create_engine(os.environ["POSTGRES"])
telemetry.instrument_engine(engine)
cache = redis.Redis.from_url(os.environ["REDIS"])
mail = "@".join(["plum", "example.com"])

def fail(work):
    with suppress(psycopg.Error, sqlite3.Error, redis.RedisError, sqlalchemy.exc.DBAPIError):
        with span("failing"), tracer.start_as_current_span("inner"):
            work(os.environ["VALUE"])
        raise SystemExit("no error")

with span("job", attributes={"order_id": 1234567890123456789}):
    for database in (lite, postgres):
        database.execute("CREATE TABLE users (name text PRIMARY KEY, age int NOT NULL)")
        database.execute("INSERT INTO users VALUES ('plum', 73917391)")
        fail(lambda value: database.execute("INSERT INTO users VALUES ('plum', 1)"))
        fail(lambda value: database.execute(f"INSERT INTO users VALUES ('{value}2', NULL)"))
        fail(lambda value: database.execute(f"SELECT 1 '{value}' '{value}'"))
        fail(lambda value: database.execute(f"SELECT'{value}"))
    fail(lambda value: postgres.execute("INSERT INTO users VALUES ('a', %s)", [value]))
    execute = engine.connect().exec_driver_sql
    fail(lambda value: execute(f"INSERT INTO users\\nVALUES ('{value}', 1 + %s)", ("73917" + "391",)))
    cache.set("session:plum", "a\\nplum")
    cache.pipeline().set("plum", "a\\nplum").get("plum").execute()
    fail(lambda value: cache.pipeline().lpush(value, value).execute())
    fail(lambda value: cache.execute_command("NOTHING", value))
    with tracer.start_as_current_span("own", attributes={"db.statement": "SELECT 'plum'"}) as own:
        own.add_event("sent", {"to": [mail]})
        tracer.start_span("linked", links=[trace.Link(own.get_span_context(), {"to": mail})]).end()

class Unprintable(Exception):
    def __str__(self):
        raise RuntimeError

cycle = []
cycle.append(cycle)
for value in [Unprintable(), cycle, 10**5000, 2**64, float("nan"), "\\ud800", b"\\xff", None, {1: object()}]:
    with span(value, attributes={"value": value}), span("odd"):
        set_attribute("value", value)
        set_attribute(value, 1)
        record_error(ValueError(value))
with suppress(Unprintable), span("odd"):
    raise Unprintable
"""


@pytest.mark.known_harm
@pytest.mark.costly_except("otel-opentelemetry-instrument", "ddtrace-")
@pytest.mark.parametrize(("mode", "launcher"), [("otel", ""), ("ddtrace", ""), *LAUNCHERS.items()])
def test_values_neither_leave_nor_raise(mode, launcher, request, redis_url, tmp_path):
    (tmp_path / "work.py").write_text(PROGRAM)
    with fresh_database(request.getfixturevalue("_postgres_server")) as postgres, receiver() as state:
        variables = {"POSTGRES": postgres, "REDIS": redis_url, "VALUE": "plum"}
        with running(f"{launcher} python work.py", tmp_path, state, mode, **variables) as process:
            assert process.wait(100) == 0
    sent = state.every_byte()
    for value in (b"plum", b"73917391"):
        assert value not in sent, sent[sent.find(value) - 200 :][:300]
    assert b"INSERT INTO users VALUES (?, ?)" in sent
    assert b"Key (name)=(?) already exists" in sent
    assert mode == "otel" or b"1234567890123456789" in sent
    resources = [span.resource for span in state.spans()]
    assert {"SET", "own", "linked"} <= set(resources)
    assert (resources.count("failing"), resources.count("odd")) == (12, 10)
    assert read_log(tmp_path, level="error") == []


@pytest.mark.costly
@pytest.mark.parametrize(("tracer", "launcher"), LAUNCHERS.items())
def test_a_launcher_s_spans_are_scrubbed_without_a_mode(tracer, launcher, tmp_path):
    opens = {"otel": "opentelemetry.trace.get_tracer('a').start_span", "ddtrace": "ddtrace.trace.tracer.trace"}[tracer]
    imports = f"import sightline_telemetry, {opens.partition('.')[0]}.trace"
    code = f"{imports}\nsightline_telemetry.configure_from_env()\nwith {opens}('to ann@example.com'): pass"
    (tmp_path / "work.py").write_text(code)
    with receiver() as state, running(f"{launcher} python work.py", tmp_path, state, "none") as process:
        assert process.wait(100) == 0
    assert [span.resource for span in state.spans()] == ["to [email]"]
