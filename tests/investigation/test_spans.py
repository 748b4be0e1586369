"""The analysis of spans, logs and gauges names what changed, and only that."""

import pytest

from sightline_core.errors import SightlineError
from sightline_investigation.model import ChangeEvent, Event
from sightline_investigation.spans import sample
from tests.investigation.traces import END, ONSET, Telemetry, call, node

pytestmark = pytest.mark.slow


def web(*children, ms=5, **fields):
    return node("web", "POST /buy", ms, *children, **fields)


def bank(*children, ms=10, **fields):
    return call("web", "10.0.0.7", node("bank", "POST /pay", ms, *children, **fields))


def query(service="bank", ms=1, **fields):
    return node(service, "SELECT x", ms, kind="client", tags={"db.system": "postgresql"}, **fields)


def send(*consumers, **fields):
    return node("web", "send", 1, *consumers, kind="producer", tags={"messaging.system": "kafka"}, **fields)


def titles(report):
    return [cause.title for cause in report.causes]


def gaps(report):
    return {gap.signal: gap.reason for gap in report.missing}


HEALTHY, FAILING = web(bank()), web(bank(error="disk full"), error="500")
SEARCH, LEDGER = node("search", "GET /find", 400), node("ledger", "POST /book", 5)
CACHE_MISS = node("profile", "GET /me", 2, node("profile", "get", 1, kind="client", error="miss"))
OPTIONAL = node("ads", "GET /ad", 2, error="no ads")
PRICES = [node("prices", "GET /price", 150)] * 8
MAIL = node("mail", "process", 5, kind="consumer")
REFUSED = call("web", "10.0.0.7", error="Connection refused")
GAVE_UP = {"error": "500", "logs": [("error", "cannot buy")]}
CASES = {
    "handled error": (web(CACHE_MISS, bank()), web(bank(error="x"), CACHE_MISS, error="500"), "Errors in bank"),
    "usual error": (web(OPTIONAL), web(OPTIONAL, error="KeyError"), "Errors in web"),
    "retries at a dead peer": (HEALTHY, web(REFUSED, REFUSED, REFUSED, **GAVE_UP), "bank does not answer"),
    "timeout": (
        HEALTHY,
        web(bank(ms=3000, error="locked") | {"timeout": 500, "error": "timed out"}, **GAVE_UP),
        "Errors in bank",
    ),
    "failing host": (
        web(call("web", "api.example")),
        web(call("web", "api.example", error="x", status_code=503), **GAVE_UP),
        "Errors in api.example",
    ),
    "dead database": (
        web(query("web")),
        web(query("web", error="could not connect"), **GAVE_UP),
        "PostgreSQL does not answer",
    ),
    "failing query": (
        web(query("web")),
        web(query("web", error="no such column"), error="500"),
        "Errors in PostgreSQL",
    ),
    "slow shared database": (
        web(query("web"), bank(query())),
        web(query("web", 300), bank(query(ms=300))),
        "Slow requests in PostgreSQL",
    ),
    "usual slowest": (web(SEARCH, bank()), web(SEARCH, bank(ms=300)), "Slow requests in bank"),
    "parallel calls": (web(*PRICES, parallel=True), web(*PRICES, parallel=True, ms=850), "Slow requests in web"),
    "network": (
        web(bank(call("bank", "b", LEDGER))),
        web(bank(call("bank", "b", LEDGER, ms=300)) | {"ms": 300}),
        "Calls wait on their way to bank",
    ),
    "multiplied calls": (
        web(bank(query())),
        web(bank(*[query()] * 8)),
        "N+1 in bank, which runs one query 8 times a request: SELECT x",
    ),
    "early return": (web(bank(query()), LEDGER), web(bank()), "bank no longer makes a call: SELECT x on postgresql"),
    "missing log line": (
        web(bank(logs=[("info", "start"), ("info", "paid 17")])),
        web(bank(logs=[("info", "start")])),
        "bank no longer logs a line: paid",
    ),
    "error without a level": (
        HEALTHY,
        web(bank(logs=[("", "12:00:01 ERROR no rate")])),
        "bank logs errors: ERROR no rate",
    ),
    "empty result": (
        web(bank(logs=[("info", "found", ("rows", 3))])),
        web(bank(logs=[("info", "found", ("rows", 0))]), **GAVE_UP),
        "Empty results in bank",
    ),
    "invalid call": (
        HEALTHY,
        web(bank(status_code=422), status_code=422),
        "bank rejects the requests of web as invalid",
    ),
    "other outcome": (
        web(bank(logs=[("info", "done", ("status", "paid"))])),
        web(bank(logs=[("info", "done", ("status", "declined"))]), status_code=402),
        "bank reports status: declined more often",
    ),
    "other outcome, in a renamed field": (
        web(bank(logs=[("info", "done", ("status", "paid"))])),
        web(bank(logs=[("info", "done", ("status_", "declined"))]), status_code=402),
        "bank reports status: declined more often",
    ),
    "refusals": (HEALTHY, web(bank(status_code=429), **GAVE_UP), "bank answers with status 429"),
    "stopped consumer": (web(send(MAIL)), web(send()), "mail does not process its messages"),
    "late consumer": (web(send(MAIL)), web(send(MAIL | {"wait": 4000})), "Messages wait for mail"),
    "dead queue": (web(send(MAIL)), web(send(error="Connection refused")), "Kafka does not answer"),
    "silence": (HEALTHY, None, "web is silent: it is down, or no requests reach it"),
}


@pytest.mark.parametrize(("before", "after", "title"), CASES.values(), ids=CASES)
def test_the_cause_and_its_onset_are_found(before, after, title):
    report = Telemetry(before, after).ask()
    assert titles(report) == [title]
    assert report.onset / 1000 == pytest.approx(ONSET, abs=20)


def test_the_report_has_figures_examples_and_the_new_version():
    after = web(bank(error="disk full", version="2", logs=[("error", "cannot write 7 bytes")]), **GAVE_UP)
    report = Telemetry(web(bank(version="1")), after).ask("web", start=ONSET * 1000)
    (cause,), (impact,) = report.causes, report.impact
    assert (impact.before.count, impact.before.errors, impact.after.count, impact.after.errors) == (150, 0, 120, 120)
    assert [(change.signal, change.before, change.after) for change in cause.changes] == [
        ("errors", 0, 1),
        ("logs", 0, 1),
        ("version", 0, 1),
    ]
    assert (cause.path, report.affected) == (("web", "bank"), ("web",))
    assert (cause.trace.error, cause.log.message) == ("disk full", "cannot write 7 bytes")
    assert [(tag.key, tag.value) for tag in cause.tags] == [("version", "2")]
    assert (cause.charts[0].values[0], cause.charts[0].values[-1]) == (0, 1)
    assert gaps(report)["CPU and memory"] == "none found"


@pytest.mark.parametrize("fault", [{"error": "no key"}, {"ms": 900}])
def test_a_fault_of_one_tenant_in_twelve_is_named_by_the_tag_at_the_edge(fault):
    def visit(number, fault):
        own = {} if number % 12 else fault
        return web(bank(**own), error=own.get("error"), tags={"tenant": f"t{number % 12}'; --"})

    (cause,) = (
        Telemetry(lambda number: visit(number, {}), lambda number: visit(number, fault)).ask(start=ONSET * 1000).causes
    )
    assert (cause.service, [(tag.key, tag.value) for tag in cause.tags]) == ("bank", [("tenant", "t0'; --")])


@pytest.mark.parametrize("seed", range(3))
def test_usual_errors_and_a_harmless_deployment_are_no_cause(seed):
    telemetry = Telemetry(seed=seed)

    def visit(number):
        draw = telemetry.random.random()
        return FAILING if draw < 0.015 else web(bank(ms=500 if draw > 0.97 else 10), version=str(number // 300))

    deployment = ChangeEvent("release", ONSET * 1000, "bank")
    report = telemetry.add(visit, range(ONSET - 300, END)).ask(reported_changes=(deployment,))
    assert (report.verdict, len(report.timeline)) == ("unchanged", 2)
    assert {change.service for change in report.nearby_changes} == {"bank", "web"}


@pytest.mark.parametrize("after", [None, HEALTHY])
def test_without_a_baseline_nothing_is_called_unchanged(after):
    assert Telemetry(None, after).ask(start=ONSET * 1000).verdict == "unknown"


def test_a_slowdown_of_all_services_is_blamed_on_none():
    before, after = (web(*(node(name, "GET /", ms) for name in "abcd"), ms=ms) for ms in (20, 200))
    report = Telemetry(before, after).ask()
    assert report.verdict == "unknown"
    assert "times slower" in gaps(report)["hosts"]


def test_lost_telemetry_is_no_fault():
    report = Telemetry(web(bank(), logs=[("info", "bought")]), web(call("web", "10.0.0.7", ms=11))).ask(
        start=ONSET * 1000
    )
    assert (report.causes, gaps(report)["logs"]) == ((), "none in the window")
    assert gaps(report)["traces"] == "bank answers, but its spans are missing"


def test_other_environments_and_unrelated_services_are_named_but_not_blamed():
    telemetry = Telemetry(HEALTHY, HEALTHY).add(FAILING, range(ONSET, END), env="staging")
    report = telemetry.add(OPTIONAL, range(ONSET, END)).ask("web", start=ONSET * 1000)
    assert (report.env, report.verdict) == ("prod", "unchanged")
    assert ["staging" in gaps(report)["environments"], "ads" in gaps(report)["other services"]] == [True, True]
    with pytest.raises(SightlineError) as refusal:
        telemetry.ask("wev")
    assert refusal.value.help == "did you mean `web`?"


def test_an_earlier_incident_does_not_hide_the_current_one():
    telemetry = Telemetry(HEALTHY, web(bank(), ms=300)).add(FAILING, range(ONSET - 600, ONSET - 300, 2))
    assert titles(telemetry.add(HEALTHY, range(ONSET - 1200, ONSET - 600, 2)).ask()) == ["Slow requests in web"]


@pytest.mark.parametrize("delay", [0, 7, 25])
def test_a_short_burst_of_slow_requests_after_sparse_traffic(delay):
    telemetry = Telemetry().add(web(SEARCH, bank()), range(END - 3000, END - 400, 20))
    telemetry.add(web(SEARCH, bank(ms=300)), range(END - 60, END - 30))
    end = (END + delay) * 1000
    report = telemetry.ask("web", end=end, symptom="latency", events=(Event(end - 1000, "alert", "Slow"),))
    assert titles(report)[0] == "Slow requests in bank"


def test_the_path_is_that_of_most_bad_requests():
    probe = node("probe", "run", 1, FAILING, error="failed")
    report = Telemetry(HEALTHY, lambda number: FAILING if number % 20 else probe).ask(start=ONSET * 1000)
    assert (report.causes[0].path, report.impact[0].service) == (("web", "bank"), "web")


def test_an_older_alert_does_not_hide_a_change():
    report = Telemetry(HEALTHY, FAILING).ask(events=(Event((ONSET - 290) * 1000, "alert", "Disk is full"),))
    assert (titles(report), report.onset / 1000) == (["Errors in bank"], pytest.approx(ONSET, abs=10))


def test_a_surge_is_the_trigger_of_the_service_that_it_slows():
    telemetry = Telemetry(HEALTHY).add(web(bank(ms=300)), [ONSET + number / 5 for number in range(600)])
    report = telemetry.ask()
    assert titles(report) == ["More traffic at web overloads bank"]
    assert [(change.service, change.signal) for change in report.other_changes] == [("web", "traffic")]


def test_gauges_and_logs_are_enough_without_spans():
    telemetry, cpu = Telemetry(), {"service": "bank", "instance": "a", "metric": "k8s.pod.cpu_limit_utilization"}
    telemetry.add_rows("input_usage", range(ONSET - 300, ONSET, 30), value=0.2, **cpu)
    telemetry.add_rows("input_usage", range(ONSET, END, 30), value=0.99, **cpu)
    telemetry.add_rows("input_logs", range(ONSET - 300, END, 3), service="db", level="info", message="checkpoint")
    telemetry.add_rows("input_logs", range(ONSET, END, 3), service="db", level="error", message="too many clients")
    report = telemetry.ask(start=ONSET * 1000)
    assert titles(report) == ["High CPU usage in bank", "db now logs a line: too many clients"]
    assert (report.causes[1].log.message, gaps(report)["traces"]) == ("too many clients", "none found")


def test_a_sample_keeps_rare_errors_and_does_not_depend_on_the_order(monkeypatch):
    monkeypatch.setattr(sample, "MAX_SPANS", 100)
    seconds = [ONSET + number / 10 for number in range(-1200, 1200)]
    telemetry = Telemetry().add(lambda number: FAILING if number >= 1200 and number % 100 == 0 else HEALTHY, seconds)
    report = telemetry.ask(start=ONSET * 1000)
    assert (titles(report), report.impact[0].after.errors) == (["Errors in bank"], 12)
    assert report.causes[0].changes[0].after == pytest.approx(0.01, rel=0.2)
    assert "sample" in gaps(report)["traces"]
    telemetry.random.shuffle(telemetry.tables["input_spans"])
    assert telemetry.ask(start=ONSET * 1000) == report


def test_repeated_spans_cycles_and_orphans_do_not_change_the_cause():
    telemetry = Telemetry(HEALTHY, FAILING)
    spans = telemetry.tables["input_spans"]
    spans[-1]["parent_id"], spans[-5]["parent_id"], spans[-8]["parent_id"] = (
        spans[-3]["span_id"],
        spans[-5]["span_id"],
        1,
    )
    spans += spans[-200:]
    assert titles(telemetry.ask(start=ONSET * 1000)) == ["Errors in bank"]
