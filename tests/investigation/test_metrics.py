"""The analysis of trace metrics, on a small system with seeded noise."""

import json
from dataclasses import asdict, replace

import numpy as np
import pytest

from sightline_investigation.metrics.analysis import analyse
from sightline_investigation.metrics.series import GaugeSeries, Metrics, Peer, Series, add_series
from sightline_investigation.model import Event, Question

STEP, SIZE, ONSET = 30_000, 120, 100
CALLS = frozenset({("web", "api"), ("web", "search"), ("api", "bank"), ("api", "mailer")})
HEALTHY = {
    "web": (300, 200), "search": (100, 400), "api": (100, 60), "bank": (100, 20), "blog": (50, 10),
    "mailer consumer": (100, 5), "api client": (100, 22), "api producer": (100, 1), "blog consumer": (9, 5),
}  # fmt: skip
FAILING = {"web": {"errors": 0.33}, "api": {"errors": 1}}
NO_MESSAGES = {"api producer": {"rate": 0}, "mailer consumer": {"rate": 0}}
SLOW_BANK = {"web": {"ms": 100}, "api": {"ms": 300}, "bank": {"ms": 300}}


def make(name, hits, usual_ms, *, rate=1, errors=0, ms=0, during=slice(ONSET, None), seed=0, **tag):
    random, faulty = np.random.default_rng([seed, *name.encode()]), np.zeros(SIZE)
    faulty[during] = 1
    counts = random.poisson(hits * np.where(faulty, rate, 1))
    failed = random.binomial(counts, np.maximum(faulty * errors, 0.001))
    time_ms = counts * (usual_ms * random.lognormal(0, 0.15, SIZE) + faulty * ms)
    service, _, role = name.partition(" ")
    return Series(service, counts * 1.0, failed * 1.0, time_ms, "operation", role or "server", **tag)


def build(faults, **options):
    series = tuple(make(name, *usual, **faults.get(name, {}), **options) for name, usual in HEALTHY.items())
    return Metrics(0, STEP, SIZE, series, CALLS)


def ask_about_parts(*parts):
    return analyse(Metrics(0, STEP, SIZE, (replace(add_series(list(parts)), key="", value=""), *parts)), Question())


@pytest.mark.slow
@pytest.mark.parametrize(
    ("faults", "asked", "expected"),
    [
        pytest.param(SLOW_BANK, "web", "bank latency", id="not the slowest"),
        pytest.param(SLOW_BANK | {"blog": {"errors": 1}}, "web", "bank latency", id="unrelated errors"),
        pytest.param(SLOW_BANK | {"bank": {"ms": 15}}, "web", "api latency", id="callee explains little"),
        pytest.param(FAILING | NO_MESSAGES | {"bank": {"errors": 1}}, "mailer", "bank errors", id="upstream"),
        pytest.param(
            FAILING | NO_MESSAGES | {"bank": {"rate": 0}, "api client": {"errors": 1}},
            "web", "bank no_answer", id="dead",
        ),
        pytest.param(
            FAILING | NO_MESSAGES | {"bank": {"rate": 0}, "api client": {"rate": 0}},
            "bank", "api errors", id="not called",
        ),
        pytest.param({"api": {"errors": 1, "ms": 1000}, "bank": {"ms": 3000}}, "api", "bank latency", id="timeouts"),
        pytest.param({"mailer consumer": {"rate": 0}}, "mailer", "mailer no_answer", id="stopped consumer"),
        pytest.param(
            {"mailer consumer": {"rate": 0}, "bank": {"errors": 0.3}, "api": {"errors": 0.3}},
            "mailer", "mailer no_answer", id="stopped consumer beside another fault",
        ),
        pytest.param({"blog consumer": {"rate": 0}}, "blog", "blog traffic", id="consumer in a server"),
        pytest.param(NO_MESSAGES, "mailer", "api calls", id="stopped producer"),
        pytest.param({"bank": {"rate": 8}}, "bank", "api calls", id="multiplied"),
        pytest.param({name: {"rate": 0} for name in HEALTHY}, "api", "web traffic", id="dead edge"),
    ],
)  # fmt: skip
def test_only_the_cause_is_named(faults, asked, expected):
    report = analyse(build(faults), Question((asked,)))
    assert [f"{cause.service} {cause.changes[0].signal}" for cause in report.causes] == [expected]
    assert report.window.start == ONSET * STEP
    json.dumps(asdict(report), allow_nan=False)


@pytest.mark.slow
def test_noise_is_no_change():
    assert {analyse(build({}, seed=seed), Question()).verdict for seed in range(10)} == {"unchanged"}


def test_an_alert_on_a_silent_service_is_not_explained_by_the_slow_minutes_before():
    metrics = build(SLOW_BANK, during=slice(ONSET, ONSET + 12))
    for series in metrics.series:
        series.hits[ONSET + 14 :] = series.errors[ONSET + 14 :] = series.time_ms[ONSET + 14 :] = 0
    report = analyse(metrics, Question(("api",), events=(Event((ONSET + 18) * STEP, "alert", "no traffic"),)))
    assert (report.causes[0].service, report.onset) == ("web", (ONSET + 14) * STEP)


def test_an_incident_that_has_ended_is_found_by_its_alert():
    question = Question(("web",), events=(Event(55 * STEP, "alert", "slow"),))
    report = analyse(build(SLOW_BANK, during=slice(50, 80)), question)
    assert (report.onset, report.window.end, report.causes[0].path) == (50 * STEP, 80 * STEP, ("web", "api", "bank"))


def test_an_earlier_incident_is_not_the_baseline():
    report = analyse(build(SLOW_BANK, during=np.r_[20:40, 60:78, ONSET:SIZE]), Question(start=ONSET * STEP))
    assert report.causes[0].changes[0].before == pytest.approx(20, rel=0.1)


def test_more_requests_for_a_slow_resource_are_no_delay():
    export = make("web", 10, 3000, rate=2.5, key="resource_name", value="export")
    assert ask_about_parts(make("web", 500, 10, key="resource_name", value="home"), export).causes == ()


@pytest.mark.parametrize(("fault", "tags"), [({}, []), ({"errors": 0.5}, ["2"]), ({"ms": 500}, ["2"])])
def test_a_new_version_is_only_a_cause_if_it_is_bad(fault, tags):
    """It is a canary with a tenth of the requests."""
    new = make("web", 1e-9, 10, rate=2e10, key="version", value="2", **fault)
    report = ask_about_parts(make("web", 200, 10, key="version", value="1"), new)
    assert [cause.tags[0].value for cause in report.causes] == tags
    assert [cause.action for cause in report.causes] == [f"Roll back version {tag} of web." for tag in tags]
    (release,) = (event for event in report.timeline if event.kind == "deployment")
    assert (release.text, release.at // STEP) == ("Version 2 of web was released", ONSET)


@pytest.mark.slow
def test_cpu_usage_is_compared():
    gauge = GaugeSeries("bank", "pod", "kubernetes.cpu.usage.total", np.where(np.arange(SIZE) < ONSET, 1e8, 2e9))
    report = analyse(replace(build({}), gauges=(gauge,)), Question(start=ONSET * STEP))
    assert [cause.title for cause in report.causes] == ["High CPU usage in bank"]


def test_status_4xx_is_a_change_though_it_is_no_error():
    status = {"key": "http.status_code"}
    report = ask_about_parts(
        make("web", 300, 20, rate=0.8, value="200", **status), make("web", 2, 20, rate=30, value="404", **status)
    )
    assert (report.causes[0].changes[0].text, report.onset) == ("requests with status 4xx", ONSET * STEP)


ALERT = (Event((ONSET + 5) * STEP, "alert", "Alert: web"),)
DATABASE = Peer("db1.internal", "database")
PROVIDER = Peer("api.example.com", "external")


def call(caller, peer, hits, usual_ms, **fault):
    peer = Peer(peer, "external") if isinstance(peer, str) else peer
    return make(f"{caller} client", hits, usual_ms, peer=peer, **fault)


def ask_web(faults, *more, **question):
    metrics = build(faults)
    series = (*(part for part in metrics.series if part.role != "client"), *more)
    return analyse(replace(metrics, series=series), Question(("web",), start=ONSET * STEP, **question))


def split_by(key, name, hits, usual_ms, **fault):
    """Return three tag values, of which the last has the fault."""
    return [
        make(name, hits / 3, usual_ms, seed=n, key=key, value=f"{key}{n}", **(fault if n == 2 else {}))
        for n in range(3)
    ]


def test_more_users_are_only_a_cause_under_an_alert():
    surge = {name: {"rate": 5} for name in HEALTHY}
    report = ask_web(surge)
    assert (report.verdict, report.other_changes[0].signal) == ("unchanged", "traffic")
    assert [(cause.service, cause.share) for cause in ask_web(surge, events=ALERT).causes] == [("web", None)]


def test_two_causes_share_the_symptom():
    report = ask_web({"web": {"ms": 400}, "search": {"ms": 900}, "api": {"ms": 300}, "bank": {"ms": 300}})
    assert {cause.service: cause.share for cause in report.causes} == pytest.approx(
        {"search": 0.75, "bank": 0.25}, abs=0.07
    )
    assert [cause.confidence for cause in report.causes] == ["likely", "possible"]
    assert report.symptoms[0].estimated


def test_a_share_is_at_most_the_whole_symptom():
    (cause,) = ask_web({"web": {"ms": 200}, "search": {"ms": 14_000}}).causes
    assert (cause.service, cause.share) == ("search", 1)


@pytest.mark.parametrize("asked", [("web",), ()])
def test_a_quiet_service_that_falls_silent_and_a_release_do_not_outrank_a_fault(asked):
    metrics = build({"web": {"errors": 0.02}, "api": {"errors": 0.06}, "bank": {"errors": 0.06}})
    versions = (
        make("search", 100, 400, rate=0, key="version", value="1"),
        make("search", 1e-9, 400, rate=1e11, key="version", value="2"),
    )
    series = (*metrics.series, *versions, make("coupons", 1, 5, rate=0))
    report = analyse(
        replace(metrics, series=series, calls=CALLS | {("web", "coupons")}), Question(asked, start=ONSET * STEP)
    )
    assert [cause.service for cause in report.causes] == ["bank"]
    assert ("search", "version") in {(change.service, change.signal) for change in report.other_changes}


def test_a_time_out_is_followed_to_the_third_party_that_takes_the_time():
    report = ask_web(
        {"web": {"errors": 0.33, "ms": 600}, "api": {"ms": 5000}, "bank": {"ms": 5000}},
        call("web", "api", 100, 62, errors=1, ms=1900),
        call("bank", PROVIDER, 100, 15, ms=5000),
    )
    assert [(cause.kind, cause.path) for cause in report.causes] == [
        ("external", ("web", "api", "bank", PROVIDER.name))
    ]
    assert report.affected == ("api", "bank", "web")


def test_a_slow_database_is_named_with_its_statement_and_new_client():
    """Most of the time goes into waiting for a connection."""
    (cause,) = ask_web(
        {"web": {"ms": 700}, "api": {"ms": 2100}},
        call("api", DATABASE, 100, 10, ms=500),
        call("api", DATABASE, 50, 10, ms=1000, key="resource_name", value="update_accounts"),
        call("api", DATABASE, 50, 10, key="resource_name", value="select_1"),
        call("blog", DATABASE, 1e-9, 9000, rate=3e9),
    ).causes
    assert (cause.service, cause.kind, cause.statement, cause.client) == (
        DATABASE.name,
        "database",
        "update_accounts",
        "blog",
    )


def test_an_alert_on_a_route_is_not_answered_with_another_routes_failures():
    def ask_route(route):
        paying = make("web", 150, 200, key="resource_name", value="post_/pay/_id", errors=0.5)
        reading = make("web", 150, 200, key="resource_name", value="get_/news")
        return ask_web({"web": {"errors": 0.25}}, paying, reading, route=route, events=ALERT).symptoms

    assert ask_route("/pay/{id}")[0].after == pytest.approx(0.5, abs=0.05)
    assert ask_route("get_/n*") == ()


@pytest.mark.parametrize("before", [2, 24])
def test_the_onset_is_that_of_the_latest_rise_even_if_it_has_just_ended(before):
    """Five minutes a point; with the longer baseline, a worse incident ended a quarter of an hour earlier."""
    delays = np.r_[np.zeros(18), 900, 900, 900, 0, 0, 0, 60, 70, 0][-before - 3 :]
    hits = np.linspace(300, 900, len(delays)).round()
    series = tuple(Series(name, hits, hits * 0, hits * (usual + delays)) for name, usual in (("web", 90), ("api", 9)))
    report = analyse(Metrics(0, 300_000, len(hits), series, CALLS), Question(("web",)))
    assert (report.onset, report.window.seconds, report.causes[0].service) == (before * 300_000, 600, "api")


def test_calls_that_a_host_no_longer_gets_are_the_hosts():
    faults = {"web": {"errors": 0.22}, "api": {"rate": 0.67}, "search": {"rate": 0.67}}
    calls = [call("web", name, 100, 60, errors=0.33) for name in ("api", "search")]
    hosts = [*split_by("host", "api", 100, 60, rate=0), *split_by("host", "search", 100, 400, rate=0)]
    assert [(cause.service, cause.kind) for cause in ask_web(faults, *calls, *hosts).causes] == [("host2", "node")]
