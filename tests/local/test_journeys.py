"""Journeys and their runs in the console's API, from records that come through the intake."""

import itertools
import time

import pytest

from sightline_local.store.arrow_batches import LogColumns, SpanColumns
from tests.local.kit import add_log, add_span
from tests.local.run_records import record, step

pytestmark = pytest.mark.slow

API = "/api/local/v1"
DAY_S = 86_400
_traces = itertools.count(1)


def send(backend, *records):
    backend.api("POST", "/api/v2/logs", list(records))
    backend.store.flush()


def find(backend, name):
    return next(row for row in backend.api("GET", f"{API}/journeys?window=3600")["journeys"] if row["name"] == name)


def test_other_logs_are_stored_and_are_no_runs(backend):
    """A batch without any record of a run takes another way through the writer."""
    send(backend, {"service": "journeys", "message": "started"}, {**record("other", time.time()), "service": "web"})
    assert (backend.count("logs", "message IN ('started', 'other: passed')"), backend.store.lost) == (2, 0)
    assert backend.count("runs", "journey = 'other'") == 0


def test_runs_without_an_answer_are_not_in_the_availability(backend):
    now = time.time()
    causes = ["passed", "passed", "flaky", "failed", "runner_fault", "script_error"]
    durations = [100, 200, 300, 400, 90_000, 90_000]
    send(backend, *(record("sums", now - 70 * (n + 1), causes[n], duration_ms=durations[n]) for n in range(6)))
    send(backend, record("sums", now - 4000, "failed"))
    row = find(backend, "sums")
    assert (row["good"], row["bad"], row["no_answer"], row["availability"], row["p50_ms"]) == (3, 1, 2, 0.75, 250)
    assert [bar.index(1) for bar in row["timeline"] if any(bar)] == [4, 3, 2, 1, 0, 0]


def test_a_record_that_is_sent_again_counts_once(backend):
    first, second = (record("twice", time.time() - age) for age in (10, 70))
    send(backend, first, first)
    send(backend, second, first)
    assert find(backend, "twice")["good"] == 2
    assert len(backend.api("GET", f"{API}/journeys/twice/runs")["runs"]) == 2


@pytest.mark.parametrize(
    ("name", "runs", "state"),
    [
        ("recovered", [("a", 70, "failed"), ("a", 10, "flaky")], "passing"),
        ("down", [("a", 70, "passed"), ("a", 10, "failed"), ("b", 10, "runner_fault")], "failing"),
        ("partly", [("a", 10, "passed"), ("b", 10, "failed")], "degraded"),
        ("still-down", [("a", 70, "failed"), ("a", 10, "runner_fault")], "failing"),
        ("blind", [("a", 900, "failed"), ("a", 10, "script_error")], "no_answer"),
        ("one-left", [("a", 10, "passed"), ("b", 900, "failed")], "passing"),
        ("stopped", [("a", 900, "passed")], "stopped"),
        ("wrong-clock", [("a", -DAY_S, "passed"), ("a", 10, "failed")], "failing"),
    ],
)
def test_the_state_follows_the_recent_runs_of_each_location(backend, name, runs, state):
    send(backend, *(record(name, time.time() - age, cause, location=place) for place, age, cause in runs))
    assert find(backend, name)["state"] == state


def test_a_rare_journey_has_not_stopped_but_a_silent_location_has(backend):
    send(backend, record("hourly", time.time() - 3000, location="a", check={"every_s": 3600, "locations": ["a", "b"]}))
    journey = backend.api("GET", f"{API}/journeys/hourly?window=3600")["journey"]
    assert [(place["state"], place["good"]) for place in journey["locations"]] == [("passing", 1), ("stopped", 0)]


def test_environments_are_counted_apart(backend):
    send(backend, record("both", time.time() - 20, env="prod"), record("both", time.time() - 10, "failed"))
    newest, prod = (backend.api("GET", f"{API}/journeys/both{query}") for query in ("", "?env=prod"))
    assert newest["envs"] == ["prod", "staging"]
    assert (newest["journey"]["availability"], prod["journey"]["availability"]) == (0, 1)


def test_pages_have_each_run_once_also_if_runs_start_together(backend):
    now = time.time()
    records = [record("paged", now - 10 - n // 4, ("failed", "passed", "flaky")[n % 3]) for n in range(24)]
    send(backend, *records)
    seen, cursor = [], ""
    while cursor is not None:
        page = backend.api("GET", f"{API}/journeys/paged/runs?cause=failed,flaky&limit=3&cursor={cursor}")
        seen += [run["run_id"] for run in page["runs"]]
        cursor = page["next"]
    assert sorted(seen) == sorted(each["run"]["run_id"] for each in records if each["run"]["cause"] != "passed")


def test_a_run_is_kept_whole_and_its_result_outlives_its_record(backend):
    error = "é" * 100_000
    steps = [step(f"step {n}", n, 1, n + 1) for n in range(200)]
    old = record("whole", time.time() - 3 * DAY_S, "failed", error=error, steps=steps)
    expired = record("whole", time.time() - 93 * DAY_S)
    send(backend, old, expired, record("whole", time.time() - 5))
    path = f"{API}/runs/{old['run']['run_id']}"
    details = backend.api("GET", path)["details"]
    assert (details["error"], details["steps"]) == (error, steps)
    backend.store.maintain()
    backend.store.flush()
    found = backend.api("GET", path)
    assert (found["details"], found["run"]["cause"], found["run"]["error"]) == (None, "failed", error[:500])
    assert backend.send("api", "GET", f"{API}/runs/{expired['run']['run_id']}").status == 404


def test_malformed_records_lose_no_log_and_break_no_page(backend):
    before, now = backend.count("logs"), time.time()
    records = []
    for value in (None, 7, -1, 1e300, "nan", "", [[]], {"a": 1}, True):
        valid = record("odd", now - 5, "failed", trace_id="ab" * 16, status=500, error="", reason="", url="")
        records += [{**record("odd", now - 5), key: value} for key in ("run", "check")]
        records.append(record("odd", now - 4, "failed", steps=[value, dict.fromkeys(step("", 0, 0, 1), value)]))
        records.append(record("odd", now - 3, check=dict.fromkeys(valid["check"], value)))
        for key in valid["run"]:
            records.append(record("odd", now - 5, "failed"))
            records[-1]["run"][key] = value
    send(backend, *records)
    assert (backend.count("logs") - before, backend.store.lost) == (len(records), 0)
    for path in ("journeys", "journeys/odd", "status", "status.html"):
        assert backend.send("api", "GET", f"{API}/{path}").status == 200
    runs = backend.api("GET", f"{API}/journeys/odd/runs?limit=1000")["runs"]
    assert 100 < len(runs) < len(records)
    for run in runs:
        backend.api("GET", f"{API}/runs/{run['run_id']}")


@pytest.mark.parametrize(
    ("path", "status"),
    [("journeys/x/runs?cause=red", 400), ("journeys/x/runs?cursor=1", 400), ("journeys/x", 404), ("runs/x", 404)],
)
def test_what_is_invalid_or_missing_is_refused(backend, path, status):
    assert backend.send("api", "GET", f"{API}/{path}").status == status


def follow(backend, spans, *, step_ids=(1, 2), logs=(), **fields):
    """Return the origin of a run whose second step failed; a span is (ID, parent, service, status, seconds).

    A sixth item has further columns.
    """
    trace, now = next(_traces), time.time() - 30
    columns, lines = SpanColumns(), LogColumns()
    for number, (span_id, parent, service, status, seconds, *more) in enumerate(spans):
        values = {"service": service, "status_code": status, "error": status >= 500, "duration_ns": int(seconds * 1e9)}
        values.update(*more)
        add_span(columns, trace_lo=trace, span_id=span_id, parent_id=parent, at=now + number / 1000, **values)
    for service in logs:
        add_log(lines, trace_lo=trace, service=service, level="error", message=f"{service} is ill", at=now)
    backend.store.offer_spans(columns)
    backend.store.offer_logs(lines)
    steps = [step("open", 0, 100, step_ids[0]), step("pay", 100, 5000, step_ids[1], "no")]
    sent = record("traced", now, "failed", trace_id=f"{trace:032x}", steps=steps, **fields)
    send(backend, sent)
    origin = backend.api("GET", f"{API}/runs/{sent['run']['run_id']}")["origin"]
    return origin and (origin["kind"], origin["service"], (origin["log"] or {}).get("message"), origin["in_step"])


RUNNER = [(9, 0, "journeys", 500, 6), (1, 9, "journeys", 200, 1), (2, 9, "journeys", 500, 5)]


def test_the_failing_step_leads_to_its_deepest_failing_service(backend):
    """The later error of another step is not the cause."""
    spans = [*RUNNER, (3, 2, "web", 502, 1), (4, 3, "payments", 500, 1), (5, 1, "ads", 502, 1)]
    found = follow(backend, spans, logs=("web", "payments", "ads"), status=502)
    assert found == ("error", "payments", "payments is ill", True)


def test_without_spans_of_the_runner_the_last_failed_request_is_followed(backend):
    spans = [(3, 7, "ads", 500, 1), (4, 7, "web", 502, 1), (5, 4, "payments", 500, 1), (6, 7, "web", 200, 1)]
    assert follow(backend, spans, step_ids=(7, 7), logs=["payments"]) == ("error", "payments", "payments is ill", True)


def test_a_call_with_a_name_of_its_own_belongs_to_its_caller(backend):
    """Tracers name a call after its library or its host, also a call inside another."""
    sql = {"kind": "client", "type": "sql", "name": "postgres.query"}
    http = {"kind": "client", "type": "http"}
    view = [*RUNNER, (3, 2, "cms", 500, 1), (4, 3, "cms", 500, 1, {"kind": "internal"})]
    for calls, service in (
        ([(5, 4, "defaultdb", 500, 1, sql), (6, 5, "postgres", 500, 1, sql)], "cms"),
        ([(5, 4, "requests", 500, 1, http), (6, 5, "requests", 500, 1, http)], "cms"),
        ([(5, 4, "search", 500, 1, http), (6, 5, "search", 500, 1)], "search"),
    ):
        assert follow(backend, view + calls, logs=("cms", "search")) == ("error", service, f"{service} is ill", True)


def test_other_origins(backend):
    assert follow(backend, [*RUNNER, (3, 1, "web", 200, 1), (4, 3, "cart", 500, 1)]) == ("error", "cart", None, False)
    assert follow(backend, [*RUNNER, (3, 2, "web", 404, 1)], status=404) == ("status", "web", None, True)
    slow = [*RUNNER, (3, 2, "web", 200, 5), (4, 3, "orders", 200, 4.5)]
    assert follow(backend, slow, reason="slowness") == ("slow", "orders", None, True)
    assert follow(backend, [], logs=["web"]) == ("log", "web", "web is ill", True)


def test_neither_the_runner_nor_a_fast_request_is_blamed(backend):
    assert follow(backend, [*RUNNER, (3, 2, "web", 200, 0.01)], reason="slowness") is None
