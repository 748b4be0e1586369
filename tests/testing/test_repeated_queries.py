"""`sightline run --fail-on n-plus-one`, on a Flask application under each stock tracer."""

import json
import sys

import pytest

from tests.testing.test_run import BIN, run

pytestmark = pytest.mark.slow

SUITE = """
import flask, pytest, sqlalchemy

engine = sqlalchemy.create_engine("sqlite:///shop.db")
app = flask.Flask("shop")


def execute(statement, times):
    with engine.begin() as connection:
        for number in range(times):
            connection.execute(sqlalchemy.text(statement), {"n": number})
    return "ok"


app.get("/orders", endpoint="a")(lambda: execute("SELECT id FROM lines WHERE id = :n", 12))
app.get("/short", endpoint="b")(lambda: execute("SELECT id FROM lines WHERE id = :n", 9))
app.get("/import", endpoint="c")(lambda: execute("INSERT INTO lines VALUES (:n)", 15))
app.get("/ping", endpoint="d")(lambda: "ok")


@pytest.mark.parametrize("page", ["orders", "short", "import", "ping"])
def test_page(page):
    execute("CREATE TABLE IF NOT EXISTS lines (id INTEGER)", 1)
    execute("SELECT count(*) FROM lines", 30)
    assert app.test_client().get(f"/{page}").status_code == 200
    execute("SELECT count(*) FROM lines", 30)
"""
ACCEPTED = """
version: sightline/project/v1
name: shop
monitors: []
n_plus_one:
  min_count: 9
  accept: [{endpoint: "GET /*r*", table: lines}, {endpoint: GET /gone, table: "*"}]
"""


def check(folder, tracer, *options):
    (folder / "test_shop.py").write_text(SUITE)
    command = [BIN / tracer, sys.executable, "-m", "pytest", "-q", "-p", "no:ddtrace", *options]
    names = {"DD_SERVICE": "shop", "OTEL_SERVICE_NAME": "shop"}
    code, _, errors = run(folder, "--fail-on=n-plus-one", "--report=report.json", "--", *command, **names)
    repeats = json.loads((folder / "report.json").read_text())["data"]["n_plus_one"]["repeats"]
    return code, errors, [(row["verdict"], row["endpoint"], row["count"]) for row in repeats]


@pytest.mark.parametrize("tracer", ["ddtrace-run", "opentelemetry-instrument"])
def test_only_the_reads_that_one_request_repeats_fail(tmp_path, tracer):
    """The tests read no response, so ddtrace alone would end none of the requests."""
    code, errors, found = check(tmp_path, tracer)
    assert (code, found) == (1, [("repeated", "GET /import", 15), ("N+1", "GET /orders", 12)])
    assert "N+1: GET /orders of shop reads lines 12 times\n  SELECT id FROM lines WHERE id = ?\n" in errors


def test_the_project_changes_the_number_and_accepts_known_ones(tmp_path):
    (tmp_path / "sightline.yaml").write_text(ACCEPTED)
    code, errors, found = check(tmp_path, "ddtrace-run")
    assert (code, found[1:]) == (0, [("accepted", "GET /orders", 12), ("accepted", "GET /short", 9)])
    assert "warning: `GET /gone` with the table `*`" in errors


def test_sql_outside_of_requests_is_no_pass(tmp_path):
    code, errors, found = check(tmp_path, "ddtrace-run", "-k", "ping")
    assert (code, found) == (1, [])
    assert "no SQL was seen inside a request or task" in errors


def test_after_a_crash_the_command_s_error_is_last(tmp_path):
    code, _, errors = run(tmp_path, "--fail-on=n-plus-one", "--", sys.executable, "-c", "import nothing_here")
    *_, own, last = errors.splitlines()
    assert (code, own) == (1, "ModuleNotFoundError: No module named 'nothing_here'")
    assert last == f"error: the command exited with 1, and sent no spans or metrics: {own}"
