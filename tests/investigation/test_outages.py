"""Outages whose spans mislead when each is read alone. `edge` calls `booking`, which calls `seats` and its database."""

import re

import pytest

from sightline_investigation.model import ChangeEvent
from sightline_investigation.output.summary import summarize
from tests.investigation.traces import END, ONSET, Telemetry, call, node
from tests.support.tables import table

pytestmark = pytest.mark.slow
REFUSED = "dial tcp 10.0.0.7:5432: connect: connection refused"
CANCELLED, DEADLINE = "context canceled", "context deadline exceeded"
HUNG_UP = {"error": CANCELLED, "status_code": None}


def serve(service, *children, status=200, pod="a", ms=3, **fields):
    usual = {"status_code": status, "error": "failed" if (status or 0) >= 500 else "", "version": "1"}
    return node(service, "POST /book", ms, *children, tags={"k8s.pod.name": f"{service}-{pod}"}, **usual | fields)


def ask(caller, served, **fields):
    """Return a call with the status of its answer. OpenTelemetry marks one with a 4xx as failed too."""
    status = fields.get("status_code", served["status_code"])
    usual = {"status_code": status, "error": "failed" if (status or 0) >= 400 else ""}
    return call(caller, served["service"], served, **usual | fields)


def query(service="seats", address="db:5432", statement="SELECT", name="office", ms=2, **fields):
    tags = {"db.system": "postgresql", "db.name": name, "server.address": address}
    return node(service, statement, ms, kind="client", tags={key: text for key, text in tags.items() if text}, **fields)


def seats(*steps, **fields):
    return ask("booking", serve("seats", *steps or (query(), query(address="", statement="COMMIT")), **fields))


def book(*steps, status=200, seen=None, edge=None, **fields):
    """Return a trace. `seen` changes the call of `edge`, and `edge` its request."""
    called = ask("edge", serve("booking", *steps or [seats()], status=status, **fields), **seen or {})
    return serve("edge", called, **{"status": called["status_code"] or 502} | (edge or {}))


def sometimes(trace, every=25, other=None):
    return lambda number: (other or HEALTHY) if number % every else trace


def unsent(error):
    return call("booking", "seats", error=error)


def investigate(after, before=None, service="edge", **question):
    return Telemetry(before or HEALTHY, after).ask(service, start=ONSET * 1000, **question)


def name_answer(report):
    """Return the titles, with a question mark where they are only possible; else the verdict."""
    titles = [cause.title + "?" * (cause.confidence == "possible") for cause in report.causes]
    return ", ".join(titles) or report.verdict


def fail_query(error, **fields):
    return book(seats(query(error=error, **fields), status=500), status=500)


HEALTHY = book()
HANG_UP = book(seats(), unsent(CANCELLED), status=500, seen=HUNG_UP)
FROZEN = book(call("booking", "seats", ms=5000, error=CANCELLED), status=500, seen=HUNG_UP)
HIDDEN = book(unsent(REFUSED), status=401)
DEAD_DATABASE = "PostgreSQL `office` at db does not answer"
CASES = {
    "a dead database's spans have no address": (fail_query(REFUSED, address=""), DEAD_DATABASE),
    "nor its name": (fail_query(REFUSED, address="", name=""), DEAD_DATABASE),
    "its driver only tries to connect": (fail_query(REFUSED, address="", statement="connect"), DEAD_DATABASE),
    "another database is not this one": (
        fail_query(REFUSED, address="", name="archive"), "The calls of seats to PostgreSQL `archive` fail"
    ),
    "a wrong address is the caller's": (
        fail_query(REFUSED, address="old:5432"), "The calls of seats to PostgreSQL `office` at old fail"
    ),
    "a panic leaves no status": (book(seats(), status=None, seen={"status_code": 500}), "Errors in booking"),
    "users hang up": (sometimes(HANG_UP), "unchanged"),
    "during a query": (
        sometimes(book(seats(query(error=CANCELLED), status=500) | HUNG_UP, status=500, seen=HUNG_UP)), "unchanged"
    ),
    "by gRPC": (
        sometimes(book(unsent("rpc error: code = Canceled"), status=500, seen=HUNG_UP | {"error": "1 CANCELLED"})),
        "unchanged",
    ),
    "many do": (sometimes(HANG_UP, every=8), "unknown"),
    "half do": (sometimes(HANG_UP, every=2), "unknown"),
    "the first service's driver calls it a time-out": (
        sometimes(serve("edge", query("edge", error=f"timeout: {CANCELLED}"), status=500)), "unchanged"
    ),
    "the first service cancels its own calls": (
        serve("edge", call("edge", "booking", error=CANCELLED), status=502), "booking does not answer"
    ),
    "they leave because a service is frozen": (FROZEN, "seats does not answer"),
    "few wait for it": (sometimes(FROZEN, every=10), "seats does not answer"),
    "a service cancels its own calls": (book(unsent(CANCELLED), status=500), "seats does not answer"),
    "a caller's time-out is a failure": (
        book(call("booking", "seats", ms=1000, error=DEADLINE), status=504), "seats does not answer"
    ),
    "a call after that time-out is none": (
        book(unsent(DEADLINE), status=500, ms=3000, seen={"error": DEADLINE, "status_code": None, "timeout": 1000}),
        "Slow requests in booking",
    ),
    "the first failure cancels a parallel call": (
        book(call("booking", "texts", error="failed", status_code=500), unsent(CANCELLED), status=500),
        "Errors in texts",
    ),
    "a 401 hides a dead service": (HIDDEN, "seats does not answer"),
    "or a dead database further down": (book(seats(query(error=REFUSED), status=500), status=401), DEAD_DATABASE),
}  # fmt: skip


@table("after, expected", CASES)
def test_the_rest_of_the_trace_decides(after, expected):
    assert name_answer(investigate(after)) == expected


@table(
    "before, after, failed",
    {
        "a 401 after a refused call": (HEALTHY, HIDDEN, 1),
        "after a refusal by gRPC that hides one": (
            HEALTHY, book(seats(query(error=REFUSED), status=None) | {"error": "code = Unauthenticated"}, status=401), 1
        ),
        "or an unknown host": (HEALTHY, book(unsent("getaddrinfo ENOTFOUND seats"), status=401), 1),
        "a 404 after an empty result": (HEALTHY, book(query("booking", error="sql: no rows"), status=404), 0),
        "a 409 after a conflict": (HEALTHY, book(query("booking", error="duplicate key value"), status=409), 0),
        "a 404 that is passed on": (HEALTHY, book(seats(status=404), status=404), 0),
        "the usual 404 beside a dead cache": (
            sometimes(book(status=404), every=5), sometimes(book(unsent(REFUSED), status=404), every=5), 0
        ),
        "users hang up": (HEALTHY, sometimes(HANG_UP), 0),
    },
)  # fmt: skip
def test_the_impact_and_its_chart_count_the_completed_spans(before, after, failed):
    for service in ("edge", "booking"):
        impact = investigate(after, before, service).impact[0]
        assert impact.after.errors == failed * impact.after.count
        assert impact.charts[1].values[-1] == failed


@table(
    "after, impact",
    {
        "many 4xx": (book(status=403), "Answers of edge with status 4xx rose from 0 % to 100 %."),
        "many hang-ups": (
            sometimes(HANG_UP, every=8),
            "Requests of edge that their clients gave up, though they were not late, rose from 0 % to 12.5 %.",
        ),
    },
)
def test_the_impact_names_what_is_no_failure(after, impact):
    assert summarize(investigate(after)).impact == impact


def test_a_service_whose_caller_gives_up_early_is_not_called_well():
    after = book(unsent(CANCELLED), status=500, seen={"error": DEADLINE, "status_code": None, "timeout": 3})
    assert name_answer(investigate(after, service="booking")) == "unknown"
    assert name_answer(investigate(after)).startswith("edge gives up on booking sooner")


@pytest.mark.parametrize("seen", [{"status_code": 500}, {"status_code": None, "error": "EOF"}])
def test_a_callees_release_counts_whichever_span_shows_the_failure(seen):
    trigger = investigate(book(seats(version="2"), status=None, seen=seen)).causes[0].trigger
    assert (trigger.service, trigger.value) == ("seats", "2")


RESTARTED = sometimes(book(status=503, pod="b"), every=3, other=book(pod="b"))


def test_a_restart_is_a_possible_trigger_and_nothing_is_undone():
    cause = investigate(RESTARTED).causes[0]
    assert (cause.trigger.kind, cause.trigger.service, cause.confidence) == ("restart", "booking", "possible")
    assert cause.action.startswith("Check why all instances of booking were replaced")


def test_a_reported_change_explains_the_restart():
    setting = ChangeEvent("configuration", ONSET * 1000, "booking", "pool")
    report = investigate(RESTARTED, reported_changes=(setting,))
    assert (report.causes[0].trigger, report.nearby_changes) == (setting, ())


def test_the_restart_of_another_service_is_only_nearby():
    report = investigate(book(seats(pod="b"), status=500))
    assert (report.causes[0].trigger, [change.kind for change in report.nearby_changes]) == (None, ["restart"])


def test_a_restart_without_a_symptom_is_no_trigger():
    report = investigate(book(seats(query(), pod="b")))
    assert [(cause.service, cause.trigger) for cause in report.causes] == [("seats", None)]


def on_pods(first, second):
    """Return traffic in which two pods of `booking` fail this many of ten requests."""
    return lambda number: book(
        pod="ab"[number % 2], status=500 if number // 2 % 10 < (first, second)[number % 2] else 200
    )


@table(
    "after, action",
    {
        "the other pod is healthy": (on_pods(0, 10), "Take booking-b out of service"),
        "it fails less": (on_pods(3, 10), "Read the example trace"),
        "it has gone": (lambda number: on_pods(0, 10)(number if number < 40 else 1), "Read the example trace"),
    },
)
def test_an_instance_is_taken_out_only_if_a_healthy_one_remains(after, action):
    assert investigate(after, on_pods(0, 0)).causes[0].action.startswith(action)


@pytest.mark.known_harm
@pytest.mark.parametrize("name", ["a 401 hides a dead service", "few wait for it", "a panic leaves no status"])
def test_no_action_names_an_instance_or_version_of_another_service(name):
    """Only the new second pod of `edge` has the bad requests, which is what sets them apart best."""
    after = CASES[name][0]
    bad = (after(0) if callable(after) else after) | {"tags": {"k8s.pod.name": "edge-b"}, "version": "7"}
    for cause in investigate(sometimes(bad, every=2)).causes:
        named = set(re.findall(r"(\w+)-[ab]\b", cause.action)) | set(re.findall(r"version \d+ of (\w+)", cause.action))
        assert named <= {cause.service}, cause.action


@pytest.mark.parametrize(("level", "texts"), [("info", []), ("error", ['log lines "error"'])])
def test_a_log_line_without_words_is_evidence_only_by_its_level(level, texts):
    telemetry = Telemetry(HEALTHY, HEALTHY)
    telemetry.add_rows("input_logs", range(ONSET - 300, END), service="edge", level="info", message="tick")
    telemetry.add_rows("input_logs", range(ONSET, END), service="edge", level=level, message="")
    report = telemetry.ask("edge", start=ONSET * 1000)
    changes = [*report.other_changes, *(change for cause in report.causes for change in cause.changes)]
    assert [change.text for change in changes] == texts
