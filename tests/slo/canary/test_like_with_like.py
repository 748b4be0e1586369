"""Routes, instances, further versions, the signals beside the SLOs, and small services."""

from dataclasses import replace

from sightline_slo.canary.labels import list_version_options, read_route, read_status, read_version, suggest_labels
from sightline_slo.canary.model import SIGNALS, Process, Verdict
from sightline_slo.canary.restarts import judge_restarts
from sightline_slo.canary.text import format_text
from sightline_slo.canary.waiting import wait_for_verdict
from tests.slo.canary.builders import NOW, Traffic, indicator, look, new, stable
from tests.support.tables import table

WORSE, NO_WORSE, TOO_LITTLE = Verdict.WORSE, Verdict.NO_WORSE, Verdict.TOO_LITTLE_DATA
BUSY = [stable(3000, 1, endpoint="/browse"), new(1000, endpoint="/browse")]
PODS = [stable(400, 0, instance=name) for name in "ab"]
UNEVEN = [stable(1000, bad, instance=name) for name, bad in {"a": 0, "b": 0, "c": 12}.items()]
EXPORTS = [stable(30, 6, endpoint="/export"), new(300, 60, endpoint="/export")]


@table(
    ("traffic", "verdict", "said"),
    {
        "a broken route": ([*BUSY, stable(12, 0), new(4, 4)], WORSE, "/pay is worse by itself"),
        "a route broken in both": ([*BUSY, stable(12, 12), new(4, 4)], NO_WORSE, ""),
        "a suspect route": ([*BUSY, stable(3, 0), new(1, 1, 4, 2)], TOO_LITTLE, "/pay may be broken"),
        "one failure on a rare route": ([*BUSY, stable(1, 0), new(1, 1, 5, 5)], NO_WORSE, ""),
        "a new route that is broken": ([*BUSY, new(4, 4)], WORSE, "/pay is worse by itself"),
        "a route that only the new version gets now": ([*BUSY, stable(12, 0, last=16), new(4, 4)], WORSE, "/pay is"),
        "and that has always failed": ([*BUSY, stable(12, 12, last=16), new(4, 4)], NO_WORSE, ""),
        "a rare route without a request": ([*BUSY, stable(1, 0)], NO_WORSE, ""),
        "renamed routes": ([stable(endpoint="/v1"), new(endpoint="/v2")], NO_WORSE, ""),
        "renamed and worse": ([stable(endpoint="/v1"), new(bad=9, endpoint="/v2")], WORSE, ""),
        "fails before it has a route": ([*BUSY, stable(1, 1, endpoint="UNKNOWN"), new(300, 300, endpoint="UNKNOWN")],
                                        WORSE, ""),
        "another mix": ([*BUSY, *EXPORTS], NO_WORSE, "would have 4.641 %"),
        "another mix, and worse": ([*BUSY, *EXPORTS, new(0, 50, endpoint="/browse")], WORSE, ""),
        "a mix that flatters": ([*BUSY, stable(900, 450), new(10, 5), new(0, 50, endpoint="/browse")], WORSE, ""),
        "a sick stable pod": ([*PODS, stable(400, 100, instance="c"), new(400, 20)], WORSE, "other instances: c"),
        "sick since the rollout": ([*PODS, stable(0, 200, 14, instance="a"), new(400, 20)], WORSE, "instances: a"),
        "a sick pod and a good release": ([*PODS, stable(400, 100, instance="c"), new(400)], NO_WORSE, "Left out"),
        "most pods are alike": ([stable(400, 0), *(stable(400, 40, instance=name) for name in "ab"), new(400, 27)],
                                NO_WORSE, ""),
        "pods differ": ([*UNEVEN, new(1000, 22)], TOO_LITTLE, "the stable instances also differ"),
        "pods are alike": ([*(replace(pod, bad=4) for pod in UNEVEN), new(1000, 22)], WORSE, ""),
        "worse than pods differ": ([*UNEVEN, new(1000, 35)], WORSE, ""),
        "a third version": ([*PODS, Traffic("0.9", 25, 1, 400, 200), new(400, 20)], WORSE, "and not 0.9"),
        "a large third version": ([*PODS, Traffic("1.0.1", 25, 1, 1200, 600), new(400, 20)], WORSE, "Only 1.0 is"),
        "a straggler of an old version": ([*PODS, Traffic("0.9", 80, 1, 20, 10), new(400, 20)], WORSE, "Only 1.0 is"),
        "rejects everybody": ([stable(), new(rejected=100)], WORSE, "1,300 of 1,300 (100 %) with 4xx, against 0"),
        "rejects as many": ([stable(rejected=270), new(rejected=33)], NO_WORSE, ""),
        "rejects a few more": ([stable(rejected=9), new(rejected=4)], NO_WORSE, ""),
        "has begun to reject": ([stable(), new(), new(200, 0, 1, rejected=200)], TOO_LITTLE, "with 4xx"),
        "rejects one route": ([*BUSY, stable(12, 0), new(4, rejected=4)], WORSE, "4xx on /pay"),
        "has lost a route": ([*BUSY, stable(12, 0), new(4, rejected=4, endpoint="get_404")], WORSE, "on (no route)"),
        "lost among scanners": ([*BUSY, stable(12, 0), stable(300, 0, rejected=300, endpoint=""),
                                 new(104, rejected=104, endpoint="")], TOO_LITTLE, "on (no route)"),
        "the only client of a bad route": ([*PODS, stable(100, 20, instance="b", endpoint="/export"), new(400),
                                            new(100, 20, endpoint="/export")], NO_WORSE, "different mixes"),
        "a failing probe": ([*BUSY, new(9, 9, endpoint="/status")], NO_WORSE, "fail in the new version: /status"),
        "an added route rejects": ([*BUSY, new(4, rejected=4)], NO_WORSE, ""),
        "a renamed route rejects": ([*BUSY, stable(12, 0), new(4, rejected=4, endpoint="/v2")], WORSE, "on /v2"),
        "gets more of a rejected route": ([*BUSY, stable(30, 0, rejected=20), new(300, rejected=200)], NO_WORSE, ""),
        "a slow start": ([stable(), new(), new(0, 30, 15, 11)], WORSE, "a longer --warm-up"),
        "no routes": ([stable(endpoint=""), new(endpoint="")], NO_WORSE, "Read without routes"),
        "no instances": ([stable(instance=""), new(instance="")], NO_WORSE, "Read without instances"),
    },
)  # fmt: skip
def test_verdict(traffic, verdict, said):
    report = look(indicator(*traffic))
    text = "\n".join(format_text(report))
    assert (report.verdict, said in text) == (verdict, True), text


@table(
    ("traffic", "absent"),
    {
        "bad all the time": ([stable(), new(bad=30)], "--warm-up"),
        "a short burst of one pod": ([*PODS, stable(0, 300, 9, 8, instance="a"), new(400)], "Left out"),
    },
)
def test_notes_that_would_mislead(traffic, absent):
    assert absent not in "".join(look(indicator(*traffic)).notes)


def test_an_slo_of_health_checks_is_not_judged():
    probes = indicator(stable(endpoint="/healthz"), new(endpoint="/healthz"), key="health")
    report = look(indicator(stable(), new()), probes)
    assert (report.verdict, report.slos[1].reason) == (NO_WORSE, "it has only counted health checks and scrapes")


def process(first, last=0, *restarts, version="1.1"):
    """Times are minutes ago."""
    return Process(version, "", NOW - 60 * first, NOW - 60 * last, tuple(NOW - 60 * ago for ago in restarts))


QUIET = [process(80)] * 3


@table(
    ("own", "others", "verdict"),
    {
        "none": ([process(15)], QUIET, NO_WORSE),
        "repeated": ([process(6, 0, 4, 1)], QUIET, WORSE),
        "one, just now": ([process(15, 0, 2)], QUIET, TOO_LITTLE),
        "one, long ago": ([process(15, 0, 12)], QUIET, NO_WORSE),
        "a new ID, just now": ([process(12, 1), process(0.5)], QUIET, TOO_LITTLE),
        "other pods": (
            [replace(process(at, at - 2), name=f"api-84d5cc-{at}") for at in (12, 9, 6, 2)],
            QUIET,
            NO_WORSE,
        ),
        "before the first request": ([process(16, 0, 16, 15)], QUIET, NO_WORSE),
        "two pods, once each": ([process(6, 0, 4), process(6, 0, 4)], QUIET, TOO_LITTLE),
        "all pods, by one cause": ([process(15, 0, 4, 1)], [process(80, 0, 4, 1)] * 3, NO_WORSE),
        "the stable ones do it too": ([process(15, 0, 9, 3)], [process(80, 0, *range(2, 80, 6))] * 3, NO_WORSE),
        "each start has a new ID": ([process(12, 10), process(9, 7), process(6, 4), process(2)], QUIET, WORSE),
        "more pods": ([process(15), process(9), process(4)], QUIET, NO_WORSE),
        "a pod is replaced in time": ([process(15, 4), process(5)], QUIET, NO_WORSE),
        "no stable processes": ([process(6, 0, 4, 1)], [], WORSE),
    },
)
def test_restarts(own, others, verdict):
    assert judge_restarts(own, others, NOW - 60 * 14, NOW).verdict is verdict


CRASHING = [process(15, 0, 12, 9, 5), *[process(80, version="1.0")] * 3]


@table(
    ("slo", "signal"),
    {
        "restarts": (indicator(stable(), new(), processes=CRASHING), "restarts"),
        "4xx": (indicator(stable(), new(rejected=100)), "4xx"),
        "3xx": (indicator(stable(), new(rejected=100, status="3xx")), "3xx"),
        "5xx": (indicator(stable(), new(rejected=100, status="5xx")), "5xx"),
        "silent-routes": (indicator(*BUSY, stable(12, 0)), "silent-routes"),
        "duration": (indicator(stable(), new(ms=240)), "duration"),
    },
)
def test_a_signal_can_be_switched_off(slo, signal):
    stopped = look(slo, ignored=tuple(other for other in SIGNALS if other != signal))
    assert stopped.verdict in {WORSE, TOO_LITTLE}
    assert stopped.summary.endswith(f"add --ignore {signal}.") == (signal != "restarts")
    report = look(slo, ignored=(signal,))
    assert (report.verdict, f"Not checked for {signal}: it is switched off." in format_text(report)) == (NO_WORSE, True)


def test_a_long_warm_up_hides_no_restart():
    assert look(indicator(stable(9000), new(1000), processes=CRASHING), warm_up_s=660).verdict is WORSE


@table(
    ("traffic", "route", "verdict"),
    {
        "without the method": (
            [*BUSY, stable(12, 0, endpoint="GET /pay"), new(4, 4, endpoint="GET /pay")],
            "/pay",
            WORSE,
        ),
        "without a route": ([stable(), new(bad=9)], "", WORSE),
        "and only probes": ([stable(endpoint="/healthz"), new(bad=1, endpoint="/healthz")], "", TOO_LITTLE),
    },
)
def test_failures_in_a_metric_with_fewer_labels(traffic, route, verdict):
    failures = [replace(part, total=0, endpoint=route) for part in traffic if part.endpoint != "/browse"]
    assert look(indicator(*(replace(part, bad=0) for part in traffic), *failures)).verdict is verdict


def test_a_version_that_dies_before_its_first_request_is_worse():
    report = look(indicator(stable(), processes=CRASHING))
    assert (report.verdict, "restarted 3 times" in report.summary) == (WORSE, True)


def test_rejections_are_found_although_the_slo_does_not_count_them():
    slo = indicator(stable(), new(), requests={"all": 1})
    everything = indicator(stable(), new(200, rejected=100)).source
    read = slo.source.read

    def read_all(queries, *arguments):
        if "all" not in queries:
            return read(queries, *arguments)
        return [replace(line, query="all") for line in everything.read(["total"], *arguments)]

    slo.source.read = read_all
    assert look(slo).verdict is WORSE


SMALL = [stable(90, 0), new(10, first=30)]
TIMED_OUT = {"pass_on_timeout": True, "deadline": NOW}


@table(
    ("slo", "said"),
    {
        "only probes": (indicator(stable(90, 0), new(10, first=30, endpoint="/healthz")), "only health checks"),
        "perhaps only probes": (indicator(*(replace(part, endpoint="") for part in SMALL)), "may be health checks"),
        "a restart": (indicator(*SMALL, processes=[process(30, 0, 3), *CRASHING[1:]]), "restarted 1 time"),
        "silent": (indicator(stable(90, 0), new(10, first=30, last=4)), "no requests in the last"),
        "nearly no requests": (indicator(stable(9, 0), new(1, first=9)), "too few events"),
        "a suspect route": (indicator(*SMALL, stable(9, 0, endpoint="/a"), new(1, 1, 9, 7, endpoint="/a")), "broken"),
        "failures so far": (indicator(*SMALL, new(0, 6, 20, 20), new(0, 3, 10, 10)), "beyond the tolerance so far"),
        "pods differ": (indicator(*UNEVEN, new(1000, 19), new(0, 1, 9, 9)), "beyond the tolerance so far"),
        "failures just now": (indicator(*SMALL, new(0, 8, 1)), "does not apply"),
        "slow": (indicator(stable(90, 0), new(10, first=30, ms=400)), "400 ms on average"),
        "a silent route": (indicator(*SMALL, stable(30, 0, endpoint="/a")), "expected on /a"),
        "a dead SLO": (indicator(), "sent nothing"),
    },
)
def test_what_does_not_pass_on_timeout(slo, said):
    report = look(slo, **TIMED_OUT)
    text = "\n".join(format_text(report))
    assert (report.verdict, said in text) == (TOO_LITTLE, True), text


def test_a_small_service_goes_on_at_the_deadline_if_asked():
    slo = indicator(*SMALL)
    assert look(slo).verdict is TOO_LITTLE
    assert look(slo, **TIMED_OUT, is_last=False).verdict is TOO_LITTLE
    assert look(slo, indicator(key="dead"), **TIMED_OUT).verdict is TOO_LITTLE
    report = look(slo, **TIMED_OUT)
    assert (report.verdict, report.is_final, report.slos[0].ruled_out) == (Verdict.NO_HARM_FOUND, True, 0.05)
    assert "weaker than a pass: compared with 1.0, it only rules out 5 % more failed requests" in report.summary


@table(
    ("traffic", "said"),
    {
        "before the first request": ([stable(100, 0)], "If it gets a tenth of the traffic, 10 requests a minute"),
        "in the warm-up": (
            [stable(90, 0), new(10, first=1)],
            "rule out 5 % more failed requests; --tolerance 10 would",
        ),
        "hopeless": ([stable(2, 0)], "from a load test"),
        "enough": ([stable(), new(first=1)], None),
    },
)
def test_the_first_look_says_what_the_traffic_can_show(traffic, said):
    report = look(indicator(*traffic), is_last=False, deadline=NOW + 1800)
    assert said in report.forecast if said else not report.forecast
    notes = []
    times = iter(range(0, 600, 20))
    wait_for_verdict(lambda *_, **__: report, 200, 60, notes.append, clock=lambda: next(times), sleep=lambda _: None)
    assert notes.count(report.forecast) == bool(said)


@table(("age", "verdict"), {"young": (20, TOO_LITTLE), "half an hour old": (30, Verdict.NO_HARM_FOUND)})
def test_without_a_deadline_the_time_is_over_after_half_an_hour(age, verdict):
    assert look(indicator(stable(90, 0), new(10, first=age)), pass_on_timeout=True).verdict is verdict


def test_a_version_that_looks_worse_gets_no_advice_to_raise_the_tolerance():
    report = look(indicator(*SMALL, new(0, 6, 20, 20), new(0, 3, 10, 10)))
    assert (report.verdict, report.forecast) == (TOO_LITTLE, "")


def test_traffic_that_may_be_health_checks_gets_no_advice_to_lower_the_bar():
    forecast = look(indicator(*(replace(part, endpoint="") for part in (stable(90, 0), new(10, first=5))))).forecast
    assert ("load test" in forecast, "--" in forecast) == (True, False)


def test_an_earlier_bad_canary_does_not_change_the_forecast():
    earlier = replace(new(10, 5, first=40, last=30), version="1.0.1")
    assert look(indicator(stable(90, 0), earlier)).forecast == look(indicator(stable(90, 0))).forecast != ""


def test_the_forecast_is_kept():
    assert look(indicator(*SMALL), tolerance=10).verdict is NO_WORSE


@table(
    ("labels", "route", "status"),
    {
        "OpenTelemetry": (
            {"http_route": "/a", "http_request_method": "GET", "http_status_code": "401"},
            "GET /a",
            "4xx",
        ),
        "Spring": ({"uri": "UNKNOWN", "method": "GET", "status": "503"}, "UNKNOWN", "5xx"),
        "spans": ({"span_name": "GET /a", "status_code": "STATUS_CODE_UNSET"}, "GET /a", ""),
        "gRPC": ({"grpc_service": "a.B", "grpc_method": "C", "grpc_code": "Unauthenticated"}, "a.B/C", "4xx"),
        "RPC": ({"rpc_service": "a.B", "rpc_method": "C", "rpc_grpc_status_code": "12"}, "a.B/C", "4xx"),
        "a ServiceMonitor": ({"endpoint": "http", "exported_endpoint": "/a", "status": "200"}, "/a", "2xx"),
        "the name of a port": ({"endpoint": "http", "status": "200"}, "", "2xx"),
        "a path as the endpoint": ({"endpoint": "/a", "method": "GET"}, "GET /a", ""),
        "jobs": ({"status": "done"}, "", ""),
        "Istio's gRPC": ({"response_code": "200", "grpc_response_status": "16"}, "", "4xx"),
        "Istio's HTTP": ({"response_code": "302", "grpc_response_status": ""}, "", "3xx"),
        "a client that gave up": ({"response_code": "0"}, "", "4xx"),
        "Linkerd": ({"status_code": "200", "grpc_status": "14"}, "", "5xx"),
        "gRPC's own metrics": ({"grpc_method": "a.B/C", "grpc_status": "PERMISSION_DENIED"}, "a.B/C", "4xx"),
        "Micrometer": ({"statusCode": "UNAUTHENTICATED"}, "", "4xx"),
        "OpenTelemetry's RPC": ({"rpc_method": "a.B/C", "rpc_response_status_code": "OK"}, "a.B/C", "2xx"),
        "a number that need not be gRPC's": ({"code": "3"}, "", ""),
        "not modified": ({"status": "304"}, "", "2xx"),
    },
)
def test_routes_and_statuses(labels, route, status):
    assert (read_route(labels), read_status(labels)) == (route, status)


@table(
    ("pod", "version"),
    {"a ReplicaSet": ("my-api-6b7f9c5d4-x2kq9", "6b7f9c5d4"), "a StatefulSet": ("database-0", ""), "none": ("", "")},
)
def test_the_hash_in_the_name_of_a_pod(pod, version):
    assert read_version({"pod": pod}, ["pod"]) == version


def test_only_a_hash_is_looked_for_in_the_names_of_pods():
    assert [("pod",) in list_version_options("requests", version) for version in ("84d5cc", "2.0")] == [True, False]


def test_the_labels_that_could_have_the_version():
    series = [
        {"instance": pod, "team": "a", "build": build, "shard": shard} for pod, build in ("x1", "y2") for shard in "01"
    ]
    assert suggest_labels(series, []) == "--version-label can name one of: build (1, 2)"
