"""A symptom is divided among the places where it arises, and what explains nothing is listed apart."""

import pytest

from sightline_investigation.model import Event
from sightline_investigation.spans import sample
from tests.investigation.traces import END, ONSET, Telemetry, call, node

pytestmark = pytest.mark.slow

FAILED = {"error": "500"}
ALERT = (Event((ONSET + 60) * 1000, "alert", "Slow"),)


def web(*children, ms=5, route="POST /buy", **fields):
    return node("web", route, ms, *children, **fields)


def ask(caller, callee, *children, ms=10, wait=1, **fields):
    return call(caller, callee, node(callee, "GET /", ms, *children, **fields), ms=wait)


def query(service, ms=5, text="SELECT * FROM rooms WHERE id = 7", host="pg-1", **fields):
    tags = {"db.system": "postgresql", "server.address": host, "server.port": 5432, "db.statement": text}
    return node(service, "SELECT", ms, kind="client", tags=tags, **fields)


def cache(service, **fields):
    return node(service, "GET", 1, kind="client", tags={"db.system": "redis", "server.address": "cache-1"}, **fields)


def investigate(before, after, **question):
    return Telemetry(before, after).ask("web", start=ONSET * 1000, **question)


def summarize(report):
    return [(cause.service, cause.kind, cause.confidence) for cause in report.causes]


def test_two_faults_get_their_shares_and_the_rest_is_unexplained():
    def visit(number):
        if number % 10 < 6:
            return web(ask("web", "bank", error="x"), **FAILED)
        return web(
            ask("web", "bank"), ask("web", "mail", error="y" * (number % 10 < 8)), error="500" * (number % 10 < 8)
        )

    report = investigate(web(ask("web", "bank"), ask("web", "mail")), visit)
    assert [(cause.service, cause.share, cause.measure, cause.confidence) for cause in report.causes] == [
        ("bank", 0.75, "errors", "likely"),
        ("mail", 0.25, "errors", "possible"),
    ]
    assert [(s.measure, s.before, s.after, s.unexplained) for s in report.symptoms] == [("errors", 0, 0.8, 0)]


def test_time_beside_a_slower_call_has_no_share():
    def visit(bank, ads):
        return web(ask("web", "bank", ms=bank), ask("web", "ads", ms=ads), parallel=True)

    report = investigate(visit(200, 5), visit(600, 150))
    assert [(cause.service, cause.share) for cause in report.causes] == [("bank", pytest.approx(1, abs=0.05))]
    assert {change.service for change in report.other_changes} <= {"ads"}


def test_a_call_beside_the_span_of_its_handler_is_waited_for():
    def visit(ms):
        handler = node("web", "filter", 10 * ms, kind="internal", timeout=ms)
        return web(handler, ask("web", "bank", ms=10 * ms, timeout=ms - 3), parallel=True)

    assert summarize(investigate(visit(10), visit(300))) == [("bank", "service", "likely")]


RELEASED = ask("web", "stock", cache("stock"), version="2", logs=[("info", "cached")])
STOCK = ask("web", "stock", query("stock"), version="1", logs=[("info", "read")])


@pytest.mark.known_harm
def test_a_release_that_fails_nothing_is_listed_apart_from_a_fault():
    def visit(number):
        return (
            web(RELEASED, ask("web", "bank")) if number % 8 else web(RELEASED, ask("web", "bank", error="x"), **FAILED)
        )

    report = investigate(web(STOCK, ask("web", "bank")), visit)
    assert summarize(report) == [("bank", "service", "likely")]
    assert {(change.service, change.signal) for change in report.other_changes} == {
        ("stock", signal) for signal in ("calls", "logs", "version")
    }


@pytest.mark.known_harm
def test_a_release_is_no_cause_without_an_alert_and_a_possible_one_with_it():
    report = investigate(web(STOCK), web(RELEASED))
    assert (report.verdict, report.causes, report.other_changes[0].service) == ("unchanged", (), "stock")
    (cause,) = investigate(web(STOCK), web(RELEASED), events=ALERT).causes
    assert (cause.service, cause.share, cause.confidence) == ("stock", None, "possible")


def test_a_release_that_may_not_be_at_fault_is_not_rolled_back_outright():
    before = web(call("web", "api.example", version="1"), version="1")
    after = web(call("web", "api.example", version="2", status_code=403, error="x"), version="2", **FAILED)
    (cause,) = investigate(before, after).causes
    assert (cause.confidence, cause.action) == (
        "possible",
        "If the evidence convinces you, roll back version 2 of web.",
    )


def test_under_an_alert_nothing_is_called_unchanged():
    report = investigate(web(STOCK), web(STOCK), events=ALERT)
    assert (report.verdict, report.missing[0].signal) == ("unknown", "cause")


@pytest.mark.costly
def test_a_percentile_is_explained_by_its_own_requests_and_not_by_the_mean():
    def visit(bank=10, stock=10):
        return web(ask("web", "bank", ms=bank), ask("web", "stock", ms=stock))

    telemetry = (
        Telemetry()
        .add(visit(), [ONSET - number / 4 for number in range(1, 1000)])
        .add(lambda number: visit(10 if number % 30 else 2000, 200), [ONSET + number / 4 for number in range(480)])
    )
    tail = telemetry.ask("web", start=ONSET * 1000, symptom="latency", percentile=0.99)
    assert (tail.symptoms[0].text, tail.causes[0].service) == ("p99 latency of web", "bank")
    assert telemetry.ask("web", start=ONSET * 1000).causes[0].service == "stock"


def test_an_alert_makes_a_small_rise_a_symptom():
    before, after = (web(ask("web", "bank", ms=ms), ms=100) for ms in (100, 145))
    assert investigate(before, after).verdict == "unchanged"
    assert investigate(before, after, symptom="latency", events=ALERT).causes[0].service == "bank"


def test_another_mix_of_routes_is_no_symptom():
    light, heavy = web(route="GET /"), web(ask("web", "bank", ms=500, error="x"), **FAILED)
    report = investigate(lambda number: light if number % 10 else heavy, lambda number: light if number % 2 else heavy)
    assert (report.causes, report.symptoms) == ((), ())


def test_slow_requests_of_a_renamed_route_are_not_called_unchanged():
    assert investigate(web(route="GET /v1"), web(route="GET /v2", ms=900)).verdict == "unknown"


def test_without_a_baseline_an_alert_on_latency_gets_where_most_time_goes():
    (cause,) = investigate(None, web(ask("web", "bank", ms=900)), symptom="latency", events=ALERT).causes
    assert (cause.service, cause.confidence) == ("bank", "possible")


def test_the_service_that_ddtrace_makes_of_a_database_can_be_asked_about():
    before, after = (web(query("postgres", ms)) for ms in (5, 400))
    (cause,) = Telemetry(before, after).ask("postgres", start=ONSET * 1000).causes
    assert (cause.service, cause.measure) == ("pg-1", "latency")


def provider(ms, **fields):
    return call("pay", "api.example", ms=ms, **fields)


def through(*children, **fields):
    return ask("web", "orders", ask("orders", "pay", *children), **fields)


GAVE_UP = {"timeout": 2000, "error": "read timed out"}
RATES = query("stock", text="SELECT * FROM rates")
BOOKED = ask("web", "orders", query("orders"))
CASES = {
    "a time-out two services above": (
        web(through(provider(200))),
        web(through(provider(4000)) | GAVE_UP, **FAILED),
        ("api.example", "external"),
    ),
    "waiting for workers that a provider holds": (
        web(through(provider(200))),
        web(through(provider(3000)) | {"ms": 9000}),
        ("api.example", "external"),
    ),
    "waiting for a pool that a database holds": (
        web(ask("web", "stock", query("stock"))),
        lambda n: (
            web(ask("web", "stock", query("stock", 2000)))
            if n % 2
            else web(ask("web", "stock", ms=3000, error="pool timeout"), **FAILED)
        ),
        ("pg-1", "database"),
    ),
    "a pool that leaks": (
        web(ask("web", "stock", query("stock"))),
        web(ask("web", "stock", ms=3000, error="pool timeout"), **FAILED),
        ("stock", "service"),
    ),
    "an open circuit breaker": (
        web(ask("web", "pay", provider(20))),
        lambda n: web(
            ask("web", "pay", *[provider(20, error="x", status_code=503)] * (n % 8 == 0), error="open"), **FAILED
        ),
        ("api.example", "external"),
    ),
    "retries of the calls that a provider fails": (
        web(ask("web", "pay", provider(200))),
        web(ask("web", "pay", *[provider(200, error="x", status_code=503)] * 3, provider(200))),
        ("api.example", "external"),
    ),
    "a database to which no connection is made": (
        web(BOOKED),
        web(ask("web", "orders", error='connection to server at "pg-1", port 5432 failed'), **FAILED),
        ("pg-1", "database"),
    ),
    "waiting for connections that a database has closed": (
        web(BOOKED),
        lambda n: web(
            ask("web", "orders", ms=2000, error="pool timeout")
            if n % 15
            else ask("web", "orders", query("orders", error="terminating connection"), **FAILED),
            **FAILED,
        ),
        ("pg-1", "database"),
    ),
    "a database that all its clients stop using": (
        lambda n: web(ask("web", ("orders", "stock")[n % 2], query(("orders", "stock")[n % 2]))),
        lambda n: web(ask("web", ("orders", "stock")[n % 2], error="no connection in the pool"), **FAILED),
        ("pg-1", "database"),
    ),
    "multiplied queries under ddtrace's service for them": (
        web(ask("web", "stock", query("postgres"))),
        web(ask("web", "stock", *[query("postgres")] * 30)),
        ("stock", "service"),
    ),
    "a shorter time-out": (
        web(ask("web", "bank", ms=200)),
        web(ask("web", "bank", ms=200) | {"timeout": 100, "error": "timed out"}, **FAILED),
        ("web", "service"),
    ),
    "a refusal that is not marked as an error": (
        web(ask("web", "auth")),
        web(ask("web", "auth", status_code=401) | {"status_code": 401}, **FAILED),
        ("auth", "service"),
    ),
    "a release with a wrong address": (
        web(ask("web", "stock", query("stock", version="1"), version="1")),
        web(ask("web", "stock", query("stock", host="pg-l", error="no such host"), version="2", **FAILED), **FAILED),
        ("stock", "service"),
    ),
    "a release with a slow statement": (
        web(ask("web", "stock", query("stock"), version="1")),
        web(ask("web", "stock", query("stock", 500, "SELECT * FROM rooms, rates"), version="2")),
        ("stock", "service"),
    ),
    "a read-only database": (
        web(ask("web", "stock", RATES, query("stock", text="UPDATE rooms SET held = 1"))),
        web(
            ask("web", "stock", RATES, query("stock", text="UPDATE rooms SET held = 1", error="read-only"), **FAILED),
            **FAILED,
        ),
        ("pg-1", "database"),
    ),
    "one of two database servers": (
        web(BOOKED, ask("web", "stock", query("stock", host="pg-2"))),
        web(BOOKED, ask("web", "stock", query("stock", 300, host="pg-2"))),
        ("pg-2", "database"),
    ),
    "a cache that misses, before a database that slows": (
        lambda n: web(BOOKED, ask("web", "stock", cache("stock"), *[RATES] * (n % 10 == 0))),
        web(ask("web", "orders", query("orders", 150)), ask("web", "stock", cache("stock"), RATES | {"ms": 150})),
        ("cache-1", "cache"),
    ),
    "a cache that is down": (
        lambda n: web(BOOKED, ask("web", "stock", cache("stock"), *[RATES] * (n % 10 == 0))),
        web(
            ask("web", "orders", query("orders", 150)),
            ask("web", "stock", cache("stock", error="connection refused"), RATES | {"ms": 150}),
        ),
        ("cache-1", "cache"),
    ),
    "multiplied calls that slow their callee": (
        web(ask("web", "stock", ask("stock", "prices"))),
        web(ask("web", "stock", *[ask("stock", "prices", ms=40)] * 12)),
        ("stock", "service"),
    ),
}


@pytest.mark.parametrize(("before", "after", "expected"), CASES.values(), ids=CASES)
def test_the_symptom_goes_down_to_where_it_arises(before, after, expected):
    (cause,) = investigate(before, after).causes
    assert ((cause.service, cause.kind), cause.share) == (expected, pytest.approx(1, abs=0.1))


def test_a_database_has_its_statement_and_its_new_client():
    telemetry = Telemetry(web(BOOKED), web(ask("web", "orders", query("orders", 400), logs=[("info", "done")])))
    telemetry.add(web(BOOKED | {"children": [BOOKED["children"][0] | {"logs": [("info", "done")]}]}), [ONSET - 9])
    export = node("reports", "export", 1, query("reports", 2500, "SELECT * FROM guests"), kind="internal")
    (cause,) = telemetry.add(export, range(ONSET, END, 2)).ask("web", start=ONSET * 1000).causes
    assert (cause.service, cause.statement, cause.client) == ("pg-1", "SELECT * FROM rooms WHERE id = ?", "reports")
    assert (cause.path, cause.log) == (("web", "orders", "pg-1"), None)
    assert "reports" in cause.action


def test_the_hit_rate_of_a_cache_is_shown():
    change = investigate(*CASES["a cache that misses, before a database that slows"][:2]).causes[0].changes[0]
    assert (change.text.startswith("hit rate"), change.before, change.after) == (True, pytest.approx(0.9), 0)


def place(span, number, key, values):
    """Put all spans of a trace at one of the values, each service in a pod of its own."""
    value = values[number % len(values)]
    tags = span.get("tags", {}) | {key: value, "k8s.pod.name": f"{span['service']}-{number % len(values)}"}
    return span | {"tags": tags, "children": [place(child, number, key, values) for child in span["children"]]}


@pytest.mark.parametrize(("key", "kind"), [("k8s.node.name", "node"), ("cloud.availability_zone", "zone")])
def test_a_place_that_slows_several_services_is_one_cause(key, kind):
    def visit(number, ms):
        return place(web(ask("web", "bank", ms=ms), ask("web", "stock", ms=ms)), number, key, ["a", "b", "c"])

    report = investigate(lambda n: visit(n, 10), lambda n: visit(n, 300 if n % 3 == 1 else 10))
    assert summarize(report) == [("b", kind, "likely")]
    assert (report.affected, [impact.service for impact in report.impact]) == (("bank", "stock", "web"), ["web"])


def test_a_zone_that_calls_do_not_reach_is_found_by_what_it_no_longer_serves():
    def visit(number, dead):
        callee = ("bank", "stock")[number % 2]
        if number % 3 == dead:
            return web(call("web", callee, error="connection reset"), **FAILED)
        return web(ask("web", callee, tags={"cloud.availability_zone": "abc"[number % 3]}))

    assert summarize(investigate(lambda n: visit(n, None), lambda n: visit(n, 2))) == [("c", "zone", "likely")]


def test_one_pod_whose_calls_fail_is_the_fault_of_its_service():
    def visit(number, broken):
        callee = ("bank", "stock")[number % 2]
        calls = call("web", callee, error="cannot resolve the name") if broken else ask("web", callee)
        return place(web(calls, error="500" * broken), number, "k8s.node.name", ["a", "b", "c"])

    (cause,) = investigate(lambda n: visit(n, broken=False), lambda n: visit(n, n % 3 == 1)).causes
    assert (cause.service, cause.action) == (
        "web",
        "Take web-1 out of service; web has other instances that are healthy.",
    )
    assert {tag.service for tag in cause.tags} == {"web"}


def test_the_pod_of_a_dead_services_caller_is_not_blamed():
    """Two callers differ in their pods, which says nothing about the service that both call."""

    def visit(number, dead):
        def ask_mail(caller):
            return call(caller, "mail", error="connection refused") if dead else ask(caller, "mail")

        failed = FAILED if dead else {}
        if number % 5 == 0:
            return web(ask_mail("web"), route="GET /news", tags={"k8s.pod.name": "web-1"}, **failed)
        if number % 5 == 1:
            return web(route="GET /", tags={"k8s.pod.name": "web-1"})
        bank = node("bank", "GET /", 5, ask_mail("bank"), tags={"k8s.pod.name": "bank-1"}, **failed)
        return web(call("web", "bank", bank), tags={"k8s.pod.name": "web-1"}, **failed)

    cause = investigate(lambda n: visit(n, dead=False), lambda n: visit(n, dead=True)).causes[0]
    assert (cause.action, cause.tags) == ("Check whether mail is running and can be reached.", ())


def test_a_tenant_that_floods_a_service_is_the_cause():
    def visit(tenant, ms):
        return web(ask("web", "search", ms=ms), tags={"tenant.id": tenant})

    telemetry = Telemetry(None, lambda n: visit(f"t{n % 5}", 400))
    for seconds in (range(ONSET - 300, ONSET), range(ONSET - 300, ONSET)):
        telemetry.add(lambda n: visit(f"t{n % 5}", 20), seconds)
    telemetry.add(lambda n: visit(f"t{n % 5}", 400), range(ONSET, END))
    telemetry.add(visit("t3", 400), [ONSET + number / 6 for number in range(720)])
    (cause,) = telemetry.ask("web", start=ONSET * 1000).causes
    assert (cause.service, cause.kind, cause.trace.service) == ("t3", "tenant", "search")


def test_lost_spans_and_a_wrong_clock_are_no_fault_of_a_consumer():
    def visit(*, lost=False, wait=5):
        mail = [] if lost else [node("mail", "process", 5, kind="consumer", wait=wait)]
        calls = [call("web", name, ms=11) if lost else ask("web", name) for name in ("bank", "stock")]
        return web(*calls, node("web", "send", 1, *mail, kind="producer", tags={"messaging.system": "kafka"}))

    assert investigate(visit(), lambda number: visit(lost=number % 3 == 0)).causes == ()
    assert investigate(visit(), visit(wait=600)).causes == ()


def test_a_new_job_that_nobody_waits_for_is_no_cause():
    job = node("reports", "export", 900, kind="internal", error="dry run")
    assert Telemetry(web(BOOKED), web(BOOKED)).add(job, range(ONSET, END, 2)).ask(start=ONSET * 1000).causes == ()


@pytest.mark.parametrize("failure", [{"status_code": 504, "error": "504"}, {"error": "canceled by the server"}])
def test_a_callee_that_fails_fast_is_not_its_callers_impatience(failure):
    (cause,) = investigate(
        web(call("web", "api.example", ms=200)), web(call("web", "api.example", ms=3, **failure), **FAILED)
    ).causes
    assert cause.service == "api.example"


def test_failures_that_the_baseline_has_too_are_not_called_unchanged():
    report = investigate(web(**FAILED), web(**FAILED))
    assert (report.verdict, report.missing[0].signal) == ("unknown", "baseline")


def test_a_new_entry_that_fails_is_a_cause():
    telemetry = Telemetry(web(), web()).add(node("web-2", "GET /", 5, **FAILED), range(ONSET, END))
    assert [cause.service for cause in telemetry.ask(start=ONSET * 1000).causes] == ["web-2"]


def test_a_release_that_slows_a_consumer_is_not_called_unchanged():
    def visit(ms, version):
        mail = node("mail", "process", ms, kind="consumer", version=version)
        return web(node("web", "send", 1, mail, kind="producer", tags={"messaging.system": "kafka"}))

    report = investigate(visit(20, "1"), visit(2000, "2"))
    assert (report.verdict, report.other_changes[0].signal) == ("unknown", "self_time")


def test_requests_without_a_resource_have_a_symptom():
    assert investigate(web(route=None, ms=500), web(route=None, ms=950)).causes[0].measure == "latency"


def test_a_version_that_has_long_worked_is_not_rolled_back():
    telemetry = Telemetry(None, web(ask("web", "bank", version="2", error="disk full"), **FAILED))
    telemetry.add(web(ask("web", "bank", version="1")), range(ONSET - 3500, ONSET - 1200, 10))
    telemetry.add(web(ask("web", "bank", version="2")), range(ONSET - 1200, ONSET, 10))
    (cause,) = telemetry.ask("web", start=ONSET * 1000).causes
    assert (cause.service, cause.tags, "back" in cause.action) == ("bank", (), False)


def test_the_host_of_the_entry_is_not_that_of_the_cause():
    def visit(number, error=None):
        error = error if number % 2 else None
        return web(ask("web", "bank", error=error), error=error, tags={"host.name": f"web-{number % 2}"})

    (cause,) = investigate(visit, lambda number: visit(number, "x")).causes
    assert (cause.service, cause.tags) == ("bank", ())


def test_a_percentile_allows_for_a_sample_that_favours_failures(monkeypatch):
    monkeypatch.setattr(sample, "MAX_SPANS", 100)

    def visit(number):
        return web(ms=3000, **FAILED) if number % 200 == 0 else web(ms=10 if number < 3000 else 100)

    telemetry = Telemetry().add(visit, [ONSET + number / 25 for number in range(-3000, 3000)])
    (symptom,) = telemetry.ask("web", start=ONSET * 1000, symptom="latency", percentile=0.99).symptoms
    assert (symptom.before, symptom.after) == (pytest.approx(14, rel=0.3), pytest.approx(140, rel=0.3))
