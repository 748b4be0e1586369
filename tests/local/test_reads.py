"""What the console reads from spans: pages of traces, rates, and the causes of alerts."""

import pytest

from sightline_local import reads
from sightline_local.reads.causes import Symptom, find_causes
from sightline_local.store.columns import SpanColumns

from .kit import NOW, add_span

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


def test_the_caller_of_a_trace_is_not_a_missing_parent(store):
    write(store, [{"parent_id": 90}, {"parent_id": 91, "service": "db", "at": NOW + 1}])
    trace = reads.find_trace(store, "1")
    assert (trace["external_parents"], trace["missing_parents"]) == ([f"{90:016x}"], [f"{91:016x}"])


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


def test_the_cause_is_the_first_error_of_the_deepest_service(store):
    """Not an error of an hour before, nor a single one of another service; spans between need not have failed."""
    web, view = {"error": True}, {"entry": False}
    bank = {"service": "bank", "error": True, "tags": '{"error.type": "Refused", "error.message": "closed"}'}
    spans = [span for age in (4000, 500, 200, 100) for span in chain(age, NOW - age, web, view, bank)]
    write(store, spans + chain(1, NOW - 1, web, {"service": "mail", "error": True}))
    symptom = Symptom("service:web")
    causes = find_causes(store, {symptom: NOW - 300, Symptom("service:quiet"): NOW - 300})
    assert list(causes) == [symptom]
    cause = causes[symptom]
    assert (cause["service"], cause["at"], cause["error"]) == ("bank", (NOW - 500) * 1000, "Refused: closed")


def test_routes_of_one_service_have_their_own_causes(store):
    spans = []
    for trace, name in enumerate(["mail", "bank", "bank", "bank"], 1):
        spans += chain(trace, NOW, {"error": True, "route": f"/{name}"}, {"service": name, "error": True})
    write(store, spans)
    causes = find_causes(store, {Symptom("service:web", route): 0 for route in ("/mail", "/bank")})
    assert {symptom.route: cause["service"] for symptom, cause in causes.items()} == {"/mail": "mail", "/bank": "bank"}


def test_the_cause_of_slow_requests_has_the_most_self_time(store):
    durations = {"web": 900, "bank": 880, "db": 5}
    write(store, chain(1, NOW, *({"service": name, "duration_ns": ms * MS} for name, ms in durations.items())))
    (cause,) = find_causes(store, {Symptom("service:web", min_ns=300 * MS): 0}).values()
    assert (cause["kind"], cause["service"]) == ("slow", "bank")


@pytest.mark.parametrize(("message", "latest"), [("no route", "no route"), ("no order 5f0c9e12ab", None)])
def test_the_latest_error_is_named_if_it_is_another_one(store, message, latest):
    """The first error is that of the operation that fails most; another ID makes no other error."""
    errors = [(30, "GET /", "no order 17"), (20, "GET /", "no order 18"), (10, "POST /", message)]
    spans = [
        {
            "trace_lo": age,
            "at": NOW - age,
            "error": True,
            "resource": resource,
            "tags": f'{{"error.message": "{text}"}}',
        }
        for age, resource, text in errors
    ]
    write(store, spans)
    (cause,) = find_causes(store, {Symptom("service:web"): 0}).values()
    assert (cause["resource"], cause["error"]) == ("GET /", "no order 17")
    assert (cause["latest"] and cause["latest"]["error"]) == latest
