"""What stops or delays a release although no SLO counts it: statuses, silent routes and durations."""

import threading
from concurrent.futures import ThreadPoolExecutor
from dataclasses import replace

from sightline_slo.canary.histograms import select_timed
from sightline_slo.canary.labels import read_env
from sightline_slo.canary.model import Question, Verdict
from sightline_slo.canary.promql import Selector
from sightline_slo.canary.server import MAX_LOOKS, Judge
from sightline_slo.canary.text import format_text
from tests.slo.canary.builders import NOW, indicator, look, new, stable
from tests.support.tables import table

WORSE, NO_WORSE, TOO_LITTLE = Verdict.WORSE, Verdict.NO_WORSE, Verdict.TOO_LITTLE_DATA
BUSY = [stable(3000, 1, endpoint="/browse"), new(1000, endpoint="/browse")]
PODS = [*(stable(1000, 0, endpoint="/browse", instance=name) for name in "abc"), new(1000, endpoint="/browse")]
ALONE = [stable(3000, 1, last=16, endpoint="/browse"), new(3000, endpoint="/browse")]
MOVED = {"status": "3xx"}


@table(
    ("traffic", "verdict", "said"),
    {
        "redirects everybody": ([stable(), new(rejected=100, **MOVED)], WORSE, "(100 %) with 3xx, against 0"),
        "redirects a few, and the stable one none": ([stable(), new(200, rejected=3, **MOVED)], WORSE, "with 3xx"),
        "redirects as many": ([stable(rejected=270, **MOVED), new(rejected=36, **MOVED)], NO_WORSE, ""),
        "redirects one route": ([*BUSY, stable(12, 0), new(4, rejected=4, **MOVED)], WORSE, "3xx on /pay"),
        "redirects before it has a route": ([stable(), new(rejected=100, endpoint="get_302", **MOVED)], WORSE, "3xx"),
        "an added route redirects": ([*BUSY, new(100, rejected=100, **MOVED)], NO_WORSE, ""),
        "a busy added route rejects": ([*BUSY, new(200, rejected=200)], NO_WORSE, ""),
        "failures that the SLO leaves out": ([stable(), new(rejected=30, status="5xx")], WORSE, "(30 %) with 5xx"),
        "a few of them": ([stable(), new(rejected=4, status="5xx")], WORSE, "(4 %) with 5xx"),
        "never answers a route": ([*BUSY, stable(3000, 0)], TOO_LITTLE, "0 of the about 6,500 requests expected on"),
        "never answers a small route": ([*BUSY, stable(12, 0)], TOO_LITTLE, "expected on /pay"),
        "has stopped answering it": ([*BUSY, stable(90, 0), new(30, last=3)], TOO_LITTLE, "0 of the about 58 req"),
        "answers it again": ([*BUSY, stable(90, 0), new(30, first=4)], NO_WORSE, ""),
        "answers few of its requests": ([*BUSY, stable(300, 0), new(20)], TOO_LITTLE, "260 of the about"),
        "nobody calls it any more": ([*BUSY, stable(90, 0, last=5), new(30, last=5)], NO_WORSE, ""),
        "it has a new name": ([*BUSY, stable(90, 0), new(30, endpoint="/v2")], NO_WORSE, ""),
        "another route is added": ([*BUSY, stable(90, 0), new(300, endpoint="/v2")], TOO_LITTLE, "on /pay"),
        "its client keeps to one pod": ([*PODS, stable(90, 0, instance="a")], NO_WORSE, "no request there: /pay"),
        "all other pods answer it": ([*PODS, *(stable(30, 0, instance=pod) for pod in "abc")], TOO_LITTLE, "/pay"),
        "alone, and silent": ([*ALONE, stable(90, 0, last=16)], TOO_LITTLE, "on /pay"),
        "alone, after an hourly job": ([*ALONE, stable(900, 0, first=17, last=16)], NO_WORSE, ""),
        "much slower": ([stable(), new(ms=240)], TOO_LITTLE, "240 ms on average, against 40 ms in 1.0"),
        "twice as slow": ([stable(ms=200), new(ms=400)], NO_WORSE, ""),
        "slower, but still fast": ([stable(ms=2), new(ms=20)], NO_WORSE, ""),
        "one route is slow": ([*BUSY, stable(30, 0), new(10, ms=400)], TOO_LITTLE, "requests on /pay take 400 ms"),
        "renamed and slow": ([stable(), new(ms=240, endpoint="/v2")], TOO_LITTLE, "240 ms on average"),
        "an added route is slow": ([*BUSY, new(100, ms=900)], NO_WORSE, ""),
        "more of a slow route": ([*BUSY, stable(30, 0, ms=900), new(900, ms=900)], NO_WORSE, ""),
        "alone, and slow": ([stable(last=16), new(900, ms=240)], TOO_LITTLE, "240 ms on average"),
        "a slow start": ([stable(), new(last=11, ms=900), new(first=10)], NO_WORSE, ""),
        "one slow minute": ([stable(), new(), new(2, first=5, last=5, ms=90_000)], NO_WORSE, ""),
        "the last minute is slow": ([stable(), new(), new(100, first=1, ms=9000)], TOO_LITTLE, "on average"),
        "both are slow for a while": ([stable(), new(), stable(900, 0, 5, ms=900), new(first=5, ms=900)], NO_WORSE, ""),
        "a few stall": ([stable(), new(stalled=2)], TOO_LITTLE, "(2 %) of its requests take longer than 300 ms"),
        "as many stall in both": ([stable(stalled=9), new(stalled=2)], NO_WORSE, ""),
        "slow and failing": ([stable(), new(bad=30, ms=240)], WORSE, "240 ms on average"),
    },
)  # fmt: skip
def test_verdict(traffic, verdict, said):
    report = look(indicator(*traffic), is_last=False)
    text = "\n".join(format_text(report))
    assert (report.verdict, report.is_final, said in text) == (verdict, verdict is not TOO_LITTLE, True), text


@table(("minutes", "verdict"), {"young": (5, TOO_LITTLE), "watched long enough": (6, NO_WORSE)})
def test_a_busy_version_is_watched_for_some_minutes(minutes, verdict):
    assert look(indicator(stable(9000, 4), new(9000, first=minutes))).verdict is verdict


def test_the_signal_of_5xx_is_no_stricter_than_the_tolerance():
    slo = indicator(stable(), new(rejected=10, status="5xx"))
    assert [look(slo, tolerance=budgets).verdict for budgets in (3, 40)] == [WORSE, NO_WORSE]


def test_a_service_without_durations_passes_and_is_told():
    report = look(indicator(stable(), new(), timed={"missing": 1}))
    assert report.verdict is NO_WORSE
    assert "Not checked for duration: the histogram of durations cannot be used" in "".join(format_text(report))


@table(
    ("counter", "histogram"),
    {
        "its own": ("http_server_requests_seconds_count", "http_server_requests_seconds_count"),
        "its last bucket": ("api_latency_seconds_bucket", "api_latency_seconds_count"),
        "by convention": ("http_requests_total", "http_request_duration_seconds_count"),
        "nginx": ("nginx_ingress_controller_requests", "nginx_ingress_controller_request_duration_seconds_count"),
        "Istio": ("istio_requests_total", "istio_request_duration_milliseconds_count"),
        "no requests": ("orders_total", None),
        "a counter of seconds": ("cpu_seconds", None),
        "no unit of time": ("response_size_bytes_count", None),
    },
)
def test_the_histogram_of_a_counter(counter, histogram):
    timed = select_timed(Selector(counter, (("job", "=", "a"), ("le", "=", "+Inf"))))
    assert timed == (histogram and Selector(histogram, (("job", "=", "a"),)))


@table(
    ("labels", "env"),
    {
        "a gateway": ({"namespace": "istio-system", "destination_workload_namespace": "shop"}, "shop"),
        "no workload": ({"destination_workload_namespace": "unknown", "destination_service_namespace": "a"}, "a"),
        "no service either": ({"namespace": "istio-system", "destination_service_namespace": "unknown"}, ""),
        "the gateway's environment": ({"env": "prod", "destination_service_namespace": "a-staging"}, "a-staging"),
        "an environment that fits": ({"env": "staging", "destination_service_namespace": "shop"}, "staging"),
        "Linkerd": ({"namespace": "web", "dst_namespace": "shop"}, "shop"),
        "ingress-nginx": ({"namespace": "ingress-nginx", "exported_namespace": "shop"}, "shop"),
    },
)
def test_the_place_of_a_service_behind_a_proxy(labels, env):
    assert read_env(labels) == env


def test_a_busy_server_starts_no_further_look_and_aborts_no_release():
    passed = look(indicator(stable(), new()))
    started = threading.Semaphore(0)
    may_end = threading.Event()

    def slow_look(question, *_, **__):
        started.release()
        assert may_end.wait(60)
        return replace(passed, version=question.version)

    judge = Judge(slow_look, Question("", "", 0), 1800, print, max_queue_s=0)

    def ask(version):
        answer = judge.answer(f"/verdict?service=billing&version={version}", NOW)
        return answer.status, answer.body["data"]["verdict"]

    with ThreadPoolExecutor(MAX_LOOKS) as pool:
        running = pool.map(ask, range(MAX_LOOKS))
        assert all(started.acquire(timeout=60) for _ in range(MAX_LOOKS))
        refused = ask("late")
        may_end.set()
    assert refused == (200, TOO_LITTLE)
    assert [*running, ask("late")] == [(200, NO_WORSE)] * (MAX_LOOKS + 1)
