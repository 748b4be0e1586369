"""The pure rules: which times are searched, what a trace weighs, and what a report may claim."""

from dataclasses import replace

import numpy as np
import pytest

from sightline_investigation.degradations import Activity, Grid
from sightline_investigation.history import Periods
from sightline_investigation.model import (
    Cause,
    Change,
    ChangeEvent,
    Event,
    Impact,
    Question,
    Report,
    Requests,
    Symptom,
    Window,
)
from sightline_investigation.sources.jaeger.claims import Sample, limit_claims
from sightline_investigation.sources.jaeger.onsets import correct_onsets
from sightline_investigation.sources.jaeger.searches import Searched, choose_limit
from sightline_investigation.sources.jaeger.slices import list_strata, slice_episodes, slice_evenly
from sightline_investigation.sources.jaeger.weights import TracedRequest, weigh_traces
from sightline_investigation.sources.prometheus.counters import Counter, choose_range, find_history
from sightline_investigation.sources.prometheus.slos import is_in_environment, is_page, read_symptom
from sightline_slo.compiler import Options, compile_specs
from sightline_slo.model import Backend

MINUTE = 60_000
BASELINE = Window(0, 10 * MINUTE)
READ = Searched(50)
WINDOW = Window(10 * MINUTE, 12 * MINUTE)


def compile_slo(sli, alerting="{}"):
    text = f"version: sightline/v1\nservice: web\nslos: [{{name: a, objective: 99, sli: {sli}, alerting: {alerting}}}]"
    (slo,) = compile_specs({"a.yaml": text}, Options(backends=(Backend.PROMETHEUS,))).slos
    return slo


def counter(hits, bad, sli="{otel: {}}"):
    """Counts so many in each ten seconds."""
    slo = compile_slo(sli)
    symptom = read_symptom(slo, "")
    hits, bad = np.array(hits, float), np.array(bad, float)
    return Counter(
        slo, symptom.kind, symptom.slow_ms, Grid(0, 10_000), [Activity("web", "", hits, bad, 0 * hits, np.nan * hits)]
    )


def outage(sli="{otel: {}}"):
    """Has 1,200 requests in the window, of which a tenth is bad."""
    return counter([100] * 72, [0] * 60 + [10] * 12, sli)


def requests(good, failed, at=WINDOW.start, *, service="web", ms=5, has_text=True):
    return [
        TracedRequest(at + number, service, "GET /", at, ms, number >= good, has_text)
        for number in range(good + failed)
    ]


@pytest.mark.parametrize(
    ("covered", "expected"),
    [
        ([85] * 7, 4),
        ([0, 0, 28, 85, 85, 85, 85], 30),  # a scrape every 15 s
        ([0, 0, 0, 0, 1, 85, 85], 120),
        ([0, 0, 10, 30, 33, 41, 66], 30),  # the service has died, and longer ranges still see it
        ([0, 0, 0, 0, 0, 20, 85], 300),
    ],
)
def test_the_shortest_range_with_two_samples_is_chosen(covered, expected):
    assert choose_range(covered) == expected


@pytest.mark.parametrize(
    ("sli", "kind"), [("{otel: {}}", "errors"), ("{otel: {measure: latency, within: 1s}}", "latency")]
)
def test_a_counter_has_the_episodes_of_its_measure(sli, kind):
    (episode,) = find_history([outage(sli)], WINDOW.end).episodes
    assert (episode.start, episode.kinds, episode.has_ended) == (WINDOW.start, {kind}, False)


@pytest.mark.parametrize("budget", [60, 240])
def test_the_slices_cover_an_old_episode_and_its_baseline_within_the_budget(budget):
    history = find_history([counter([100] * 720, [0] * 120 + [50] * 30 + [0] * 570)], 120 * MINUTE)
    question = Question(("web",), events=(Event(22 * MINUTE, "alert", "a"),))
    slices = slice_episodes(history, [question], 10, budget)
    assert len(slices) <= budget
    assert (min(part.start for part in slices), max(part.end for part in slices)) == (15 * MINUTE, 26 * MINUTE)
    assert sum(part.seconds for part in slices) == pytest.approx(11 * 60)
    assert [part.start // MINUTE for part in list_strata(slices, history, None)] == [15, 19, 20, 25]


@pytest.mark.parametrize(("start", "first", "last"), [(None, 270, 300), (100, 90, 120), (295, 285, 300)])
def test_without_counters_half_an_hour_is_searched_evenly(start, first, last):
    slices = slice_evenly(start and start * MINUTE, 300 * MINUTE, 240)
    assert (slices[0].start // MINUTE, slices[-1].end // MINUTE, {part.seconds for part in slices}) == (
        first,
        last,
        {15},
    )


@pytest.mark.parametrize(
    ("size", "traces", "expected"), [(0, 0, 20), (2**20, 10, 5), (2**20, 10**4, 500), (2**25, 9, 2)]
)
def test_the_cap_follows_the_size_of_the_traces(size, traces, expected):
    assert choose_limit(size, traces, 46) == expected


@pytest.mark.parametrize(
    ("good", "failed", "expected"),
    [
        (1080, 120, (1, 1)),
        (1000, 100, (1, 1)),  # a counter is exact only to a scrape
        (108, 12, (10, 10)),
        (108, 120, (10, 1)),  # tail sampling
        (118, 2, (10, 10)),  # two failures do not stand for all
    ],
)
def test_traces_weigh_what_prometheus_counts(good, failed, expected):
    traced = requests(good, failed)
    weights = weigh_traces([outage()], traced, [WINDOW])
    assert (weights[traced[0].trace], weights[traced[-1].trace]) == pytest.approx(expected)


@pytest.mark.parametrize(
    ("fields", "resource", "expected"),
    [
        ("routes: ['/a/[id]']", "GET /a/[id]", True),
        ("routes: ['/a/[id]']", "GET /a/i", False),
        ("routes: ['/a/*']", "GET /a/b", True),
        ("exclude_routes: [/health]", "GET /health", False),
    ],
)
def test_a_counter_has_the_requests_of_its_routes(fields, resource, expected):
    assert outage(f"{{otel: {{{fields}}}}}").includes(resource) is expected


def test_the_traces_of_a_quiet_callee_do_not_distort_its_caller():
    quiet = replace(counter([10] * 72, [0] * 72), slo=compile_slo("{otel: {service: pay}}"))
    traced = [*requests(120, 0, service="pay"), *requests(228, 0)]
    weights = weigh_traces([counter([100] * 72, [0] * 72), quiet], traced, [WINDOW])
    assert sorted(set(weights.values())) == [1, 10]


def claim(traced, counters, searched=READ, *, verdict="cause", signal="errors", incomplete=(), nearby=()):
    change = Change("pay", "errors", "failed", 0, 0.5, "ratio", 9)
    if signal == "traffic":
        change = Change("web", signal, "requests", 10, 0.1, "per_second", 5)
    cause = Cause(change.service, "Errors in pay", 9, (change,), ("web", "pay"), confidence="likely", share=1)
    symptom = Symptom("errors", "failed requests of web", 0, 0.5, "ratio", 0, service="web")
    report = Report(verdict, "", WINDOW, BASELINE, impact=(Impact("web", None, Requests(2, 1, 1, 5)),))
    if verdict == "cause":
        report = replace(report, causes=(cause,), symptoms=(symptom,), nearby_changes=nearby)
    sample = Sample(searched, traced, counters, weigh_traces(counters, traced, [WINDOW]), incomplete)
    return limit_claims(report, Question(("web",)), sample, Periods(0, WINDOW))


UNREAD = Searched(50, unread=3, problem="no response from Jaeger")


@pytest.mark.parametrize(
    ("good", "failed", "searched", "confidence", "gap"),
    [
        (216, 24, Searched(50, 9), "likely", "a sample of 240 of the 1,200 requests"),
        (108, 12, Searched(50, 9), "possible", "the sample shows the fault in only 12 requests"),
        (108, 120, Searched(50), "likely", "a sample of 228"),
        (120, 0, Searched(50, 9), None, "counts 120 failed requests of web, but the sample of 120 has none"),
        (0, 0, Searched(50), None, "counts 1,200 requests of web, but none was read from Jaeger"),
        (597, 3, Searched(50), "possible", "are 10 % in Prometheus, but 0.5 % in the traces"),
        (216, 24, UNREAD, "possible", "3 of 50 searches were not read: no response from Jaeger"),
    ],
)
def test_a_cause_needs_traces_that_show_what_prometheus_counts(good, failed, searched, confidence, gap):
    report = claim(requests(good, failed), [outage()], searched)
    assert [cause.confidence for cause in report.causes] == [confidence] * bool(confidence)
    assert report.verdict == ("cause" if confidence else "unknown")
    assert any(gap in row.reason for row in report.missing)
    assert (report.symptoms[0].before, report.symptoms[0].after) == (0, pytest.approx(0.1))
    assert (report.impact[0].after.count, report.impact[0].after.errors) == (1200, 120)


@pytest.mark.parametrize(
    ("options", "confidence"),
    [
        ({}, "likely"),
        ({"traced": [*requests(216, 24), *requests(0, 24, service="pay", has_text=False)]}, "possible"),
        ({"nearby": [ChangeEvent("restart", WINDOW.start - 4000, "web")]}, "possible"),
        ({"nearby": [ChangeEvent("restart", WINDOW.start - 2 * MINUTE, "web")]}, "likely"),
        ({"nearby": [ChangeEvent("restart", WINDOW.start, "mail")]}, "likely"),
        ({"counters": [counter([100] * 72, [0] * 72)]}, "possible"),
    ],
)
def test_a_cause_is_not_likely_if_what_jaeger_lacks_could_contradict_it(options, confidence):
    report = claim(**{"traced": requests(216, 24), "counters": [outage()], **options})
    assert report.causes[0].confidence == confidence


@pytest.mark.parametrize(
    ("first_failure_ms", "shift_ms"), [(None, 10_000), (7500, 7000), (50_000, 10_000), (-8000, -8000)]
)
def test_the_first_bad_trace_moves_an_onset_by_at_most_a_scrape(first_failure_ms, shift_ms):
    counters = [replace(outage(), lead_ms=20_000)]
    traced = requests(0, 1, WINDOW.start + first_failure_ms) if first_failure_ms else []
    (episode,) = correct_onsets(find_history(counters, WINDOW.end), counters, [*requests(5, 0), *traced]).episodes
    assert episode.start == WINDOW.start + shift_ms


def test_without_counters_the_figures_are_called_sampled():
    report = claim(requests(5, 5), [], Searched(50, 9))
    assert report.symptoms[0].text == "failed requests of web in the sampled traces"
    assert [gap.signal for gap in report.missing] == ["traces", "impact", "logs, CPU and memory"]


@pytest.mark.parametrize(
    ("last_hits", "searched", "verdict"), [(1, READ, "cause"), (1, UNREAD, "unknown"), (100, READ, "unknown")]
)
def test_traces_that_are_missing_are_no_silence(last_hits, searched, verdict):
    counters = [counter([100] * 60 + [last_hits] * 12, [0] * 72)]
    assert claim(requests(12, 0), counters, searched, signal="traffic").verdict == verdict


@pytest.mark.parametrize(
    ("options", "verdict"),
    [
        ({"counters": []}, "unchanged"),
        ({"counters": [counter([100] * 72, [1] * 72)]}, "unchanged"),
        ({"counters": [], "searched": UNREAD}, "unknown"),
        ({"counters": [], "incomplete": [WINDOW.start] * 30}, "unknown"),
        ({"counters": [outage("{otel: {measure: latency, within: 1s}}")]}, "unknown"),
    ],
)
def test_seeing_nothing_is_not_health(options, verdict):
    assert claim(requests(100, 0), verdict="unchanged", **options).verdict == verdict


def events(part):
    return f"{{events: {{prometheus: {{{part}, total_query: 'sum(rate(a_count[{{{{.window}}}}]))'}}}}}}"


@pytest.mark.parametrize(
    ("sli", "expected"),
    [
        ("{otel: {service: api, routes: [/pay]}}", ("api", "/pay", "errors", None)),
        ("{otel: {measure: latency, within: 250ms, routes: ['/a/*']}}", ("web", "", "latency", 250)),
        ("{http: {method: GET, route: /cart}}", ("web", "/cart", "errors", None)),
        (events("""error_query: 'sum(rate(a_count{code="500"}[{{.window}}]))'"""), ("web", "", "errors", None)),
        (events("""good_query: 'sum(rate(a_seconds_bucket{le="0.5"}[{{.window}}]))'"""), ("web", "", "latency", 500)),
        (events("""good_query: 'sum(rate(a_bucket{le="5"}[{{.window}}]))'"""), ("web", "", "latency", None)),
    ],
)
def test_an_sli_names_its_requests(sli, expected):
    symptom = read_symptom(compile_slo(sli), "prod")
    assert (symptom.service, symptom.route, symptom.kind, symptom.slow_ms) == expected


@pytest.mark.parametrize(
    ("labels", "is_alone", "expected"),
    [
        ({"sightline_env": "live", "env": "eu"}, False, True),
        ({"sightline_env": "staging"}, True, False),
        ({"env": "prod"}, False, True),
        ({"environment": "staging"}, False, False),
        ({"env": "eu"}, True, True),
        ({}, False, True),
    ],
)
def test_an_alert_belongs_to_its_environment(labels, is_alone, expected):
    assert is_in_environment(labels, "live", "prod", is_alone=is_alone) is expected


@pytest.mark.parametrize(
    ("labels", "alerting", "expected"),
    [
        ({"severity": "page"}, "{}", True),
        ({"severity": "ticket"}, "{}", False),
        ({"severity": "warning"}, "{ticket_alert: {labels: {severity: warning}}}", False),
        ({"severity": "critical"}, "{page_alert: {labels: {severity: critical}}}", True),
        ({"sloth_severity": "ticket", "severity": "page"}, "{}", False),
    ],
)
def test_tickets_are_no_pages(labels, alerting, expected):
    assert is_page(labels, compile_slo("{otel: {}}", alerting)) is expected
