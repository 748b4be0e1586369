"""The analysis of trace metrics, on a small system with seeded noise."""

import json
from dataclasses import asdict, replace

import numpy as np
import pytest

from sightline_investigation.metrics.analysis import analyse
from sightline_investigation.metrics.series import GaugeSeries, Metrics, Series, add_series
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
@pytest.mark.parametrize("start", [None, ONSET * STEP])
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
        pytest.param({"blog consumer": {"rate": 0}}, "blog", "blog traffic", id="consumer in a server"),
        pytest.param(NO_MESSAGES, "mailer", "api calls", id="stopped producer"),
        pytest.param({"bank": {"rate": 8}}, "bank", "api calls", id="multiplied"),
        pytest.param({name: {"rate": 5} for name in HEALTHY}, "api", "web traffic", id="surge"),
        pytest.param({name: {"rate": 0} for name in HEALTHY}, "api", "web traffic", id="dead edge"),
    ],
)  # fmt: skip
def test_only_the_cause_is_named(faults, asked, expected, start):
    report = analyse(build(faults), Question((asked,), start=start))
    assert [f"{cause.service} {cause.changes[0].signal}" for cause in report.causes] == [expected]
    assert report.window.start == ONSET * STEP
    json.dumps(asdict(report), allow_nan=False)


@pytest.mark.slow
def test_noise_is_no_change():
    assert {analyse(build({}, seed=seed), Question()).verdict for seed in range(10)} == {"unchanged"}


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
    new = make("web", 1e-9, 10, rate=2e10, key="version", value="2", **fault)
    report = ask_about_parts(make("web", 200, 10, key="version", value="1"), new)
    assert [cause.tags[0].value for cause in report.causes] == tags
    assert Event(ONSET * STEP, "deployment", "First request of web 2", "web") in report.timeline


@pytest.mark.slow
def test_cpu_usage_is_compared():
    gauge = GaugeSeries("bank", "pod", "kubernetes.cpu.usage.total", np.where(np.arange(SIZE) < ONSET, 1e8, 2e9))
    report = analyse(replace(build({}), gauges=(gauge,)), Question(start=ONSET * STEP))
    assert [cause.title for cause in report.causes] == ["High CPU usage in bank"]


@pytest.mark.parametrize(
    ("series", "start", "reason"),
    [
        (make("other", 100, 10), None, "too few requests"),
        (make("web", 0, 10), None, "too few requests"),
        (make("web", 100, np.nan), None, "no durations"),
        (make("web", 100, 10, errors=1, during=slice(None)), None, "already fail"),
        (make("web", 100, 10), 3 * STEP, "too short"),
        (make("web", 100, 10), STEP, "too few complete intervals"),
        (make("web", 100, 10), SIZE * STEP, "too few complete intervals"),
    ],
)
def test_what_cannot_be_compared_is_unknown(series, start, reason):
    report = analyse(Metrics(0, STEP, SIZE, (series,)), Question(("web",), start=start))
    assert report.verdict == "unknown"
    assert reason in report.missing[0].reason


def test_status_4xx_is_a_change_though_it_is_no_error():
    status = {"key": "http.status_code"}
    report = ask_about_parts(
        make("web", 300, 20, rate=0.8, value="200", **status), make("web", 2, 20, rate=30, value="404", **status)
    )
    assert (report.causes[0].changes[0].text, report.onset) == ("requests with status 4xx", ONSET * STEP)
