"""Series as pods and proxies have them in a real Prometheus, judged at every minute as `--wait` does."""

import json
from functools import partial
from types import SimpleNamespace

import pytest

from sightline_core.cli import run
from sightline_slo.canary import waiting
from sightline_slo.canary.indicators import Indicator
from sightline_slo.canary.model import Question
from sightline_slo.canary.prometheus import PrometheusSource
from sightline_slo.canary.promql import Selector
from sightline_slo.canary.release import read_release
from sightline_slo.commands import _canary
from sightline_slo.status.prometheus_api import PrometheusApi
from tests.support.servers.fixtures import require
from tests.support.servers.native_histograms import FLAGS, write_histograms
from tests.support.servers.prometheus import PROGRAMS, Prometheus
from tests.support.tables import table

BEGAN = 1_790_000_000
MINUTES = 12
METRIC = "http_server_request_duration_seconds"
WAIT = waiting.wait_for_verdict


def pod(labels, *, first=0, last=MINUTES, requests=((200, "/orders", 100),), ms=40, metric=METRIC, **more):
    """A process that runs between two minutes. It gets so many requests of each status and route in 30 seconds.

    `info` has the labels of its `target_info`, and `buckets` how many of each 100 requests are within each bound.
    """
    more = {"info": None, "buckets": {}, **more}
    return SimpleNamespace(labels=labels, first=first, last=last, requests=requests, ms=ms, metric=metric, **more)


def stable(labels='service_version="1"', **fields):
    return [pod(f'{labels},instance="old-{number}"'.lstrip(","), first=-30, **fields) for number in range(2)]


NEW = 'service_version="2",instance="new"'
FAILING = ((200, "/orders", 90), (500, "/orders", 10))
PROBES = ((200, "/healthz", 300), (200, "/metrics", 100))
LIVES = ((0, 2), (2.5, 4), (4.5, 6), (7, MINUTES))
HASH = "rollouts_pod_template_hash"
ISTIO = {"metric": "istio_requests_total"}
NGINX = {"metric": "nginx_ingress_controller_requests"}
FAST = {"0.05": 90, "0.1": 100, "0.5": 100, "1.0": 100, "+Inf": 100}
STALLING = {"0.05": 88, "0.1": 98, "0.5": 98, "1.0": 100, "+Inf": 100}
GATEWAY = 'reporter="source",namespace="istio-system",pod="gateway-5c8f9d7b64-x2kq9",version="2"'
CALLER = 'reporter="source",namespace="web",pod="web-6b7f9c5d4-b7z2w"'
PAYING = ((200, "/orders", 100), (200, "/pay", 100))


def called(caller, namespace, version, more="", **fields):
    """What Istio's proxy in a caller's pod counts."""
    labels = f'{caller},destination_workload_namespace="{namespace}",destination_version="{version}"{more}'
    return pod(labels, first=-30 if version == "1" else 0, **ISTIO, **fields)


RELEASES = {
    "redirecting": [*stable(), pod(NEW, requests=[(302, "/orders", 100)])],
    "caching": [*stable(), pod(NEW, requests=[(304, "/orders", 100)])],
    "silent": [*stable(requests=PAYING), pod(NEW)],
    "stalling": [*stable(buckets=FAST), pod(NEW, ms=55, buckets=STALLING)],
    "as-fast": [*stable(buckets=FAST), pod(NEW, buckets=FAST)],
    "other-buckets": [*stable(buckets=FAST), pod(NEW, buckets={"0.25": 100, "+Inf": 100})],
    "gateway": [called(GATEWAY, "shop-prod", "1"), called(GATEWAY, "shop-staging", "2")],
    "two-callers": [
        *(called(caller, "shop", "1") for caller in (GATEWAY, CALLER)),
        *(called(caller, "shop", "2", requests=FAILING) for caller in (GATEWAY, CALLER)),
    ],
    "only-the-caller": [called(GATEWAY, "shop", "1"), called(CALLER, "shop", "1")],
    **{
        f"grpc-{code}": [
            called(CALLER, "shop", "1", ',grpc_response_status="0"'),
            called(CALLER, "shop", "2", f',grpc_response_status="{code}"'),
        ]
        for code in (0, 13, 16)
    },
    "good": [*stable(), pod(NEW)],
    "crashing": [*stable(), *(pod(NEW, first=first, last=last) for first, last in LIVES)],
    "new-ids": [*stable(), *(pod(f'service_version="2",instance="{at}"', first=at, last=end) for at, end in LIVES)],
    # The rare route comes back three minutes after the only restart.
    "one-restart": [
        *stable(),
        *(pod(NEW, first=first, last=last) for first, last in ((0, 2), (2.5, MINUTES))),
        *(pod(NEW, first=first, last=last, requests=[(200, "/rare", 1)]) for first, last in ((0, 2), (5.5, 7))),
    ],
    "rejecting": [*stable(), pod(NEW, requests=[(401, "/orders", 100)])],
    "half-rejecting": [*stable(), pod(NEW, requests=[(200, "/orders", 100), (403, "/orders", 100)])],
    "slow": [*stable(), pod(NEW, ms=240)],
    "probed": [*stable(requests=PROBES), pod(NEW, requests=PROBES)],
    "hash": [*stable(f'{HASH}="6b7f9c"'), pod(f'{HASH}="84d5cc"', requests=FAILING)],
    "pod": [
        *stable('service_version="1",pod="api-6b7f9c-x2kq9"'),
        pod('service_version="1",pod="api-84d5cc-b7z2w"', requests=FAILING),
    ],
    "own-label": [*stable('build="1"'), pod('build="2",instance="new"', requests=FAILING)],
    "beside": [*stable('version="v1",build="1"'), pod('version="v1",build="2",instance="new"', requests=FAILING)],
    "resource": [
        *stable("", info='service_version="1"'),
        pod('instance="new"', requests=FAILING, info='service_version="2"'),
    ],
    "staged": [
        *stable("", info='service_version="1",deployment_environment_name="prod"'),
        pod('instance="new"', info='service_version="2",deployment_environment_name="staging"'),
    ],
    "istio": [*stable('destination_version="1"', **ISTIO), pod('destination_version="2"', requests=FAILING, **ISTIO)],
    "nginx": [
        *stable('app_kubernetes_io_version="1.12"', **NGINX),
        pod('app_kubernetes_io_version="1.12",canary="shop-80",instance="old-1"', first=-25, last=-15, **NGINX),
        pod('app_kubernetes_io_version="1.12",canary="shop-80",instance="old-0"', first=5, requests=FAILING, **NGINX),
    ],
}  # fmt: skip


def write_history():
    series = {}
    for job, pods in RELEASES.items():
        for one in pods:
            seconds = range(BEGAN + round(60 * one.first) + 30, BEGAN + round(60 * one.last) + 1, 30)
            for number, second in enumerate(seconds, 1):
                values = {f'target_info{{job="{job}",{one.labels},{one.info}}}': 1} if one.info else {}
                for status, route, count in one.requests:
                    labels = f'{{job="{job}",{one.labels},http_route="{route}",http_response_status_code="{status}"}}'
                    if one.metric == METRIC:
                        values[f"{METRIC}_sum{labels}"] = number * count * one.ms / 1000
                    for bound, within in one.buckets.items():
                        values[f'{METRIC}_bucket{labels[:-1]},le="{bound}"}}'] = number * count * within // 100
                    values[f"{one.metric}{'_count' * (one.metric == METRIC)}{labels}"] = number * count
                for name, value in values.items():
                    series.setdefault(name, []).append(f"{name} {value} {second}\n")
    return "".join(line for lines in series.values() for line in lines) + "# EOF\n"


def start(request, folder, **options):
    require(*PROGRAMS[request.param])
    return Prometheus(folder, request.param, **options)


MAJORS = [pytest.param(2, marks=pytest.mark.real_servers), pytest.param(3, marks=pytest.mark.built_server)]


@pytest.fixture(scope="module", params=MAJORS)
def server(request, tmp_path_factory):
    with start(request, tmp_path_factory.mktemp("pods"), history=write_history()) as made:
        yield made


@pytest.fixture
def wait(tmp_path, monkeypatch, capsys):
    """Return a function for the first final answer or the last one, and its minute."""
    monkeypatch.chdir(tmp_path)

    def ask(server, service, *options, sli="{otel: {}}"):
        slos = f"[{{name: slo, objective: 99.5, sli: {sli}}}]"
        (tmp_path / "slo.yaml").write_text(f"version: sightline/v1\nservice: {service}\nslos: {slos}\n")
        source = ["--prometheus", server.url, "--specs", "slo.yaml", "--since", str(BEGAN)]
        for minute in range(MINUTES + 1):
            clock = partial(int, BEGAN + 60 * minute)
            monkeypatch.setattr(_canary, "time", SimpleNamespace(time=clock))
            monkeypatch.setattr(waiting, "wait_for_verdict", partial(WAIT, clock=clock))
            code = run(["canary", "--service", service, "--version", "2", "--json", *source, *options])
            out, err = capsys.readouterr()
            assert code != 2, err
            data = json.loads(out)["data"]
            if data["is_final"]:
                break
        return data, minute

    return ask


def events(metric, selector):
    queries = {"error_query": f'{selector},http_response_status_code=~"5.."', "total_query": selector}
    queries = {name: f"sum(rate({metric}{{{own}}}[{{{{.window}}}}]))" for name, own in queries.items()}
    return json.dumps({"events": {"prometheus": queries}})


@table(
    ("service", "options", "verdict", "minute", "said"),
    {
        "good": ("good", [], "no_worse", 6, "only the mean duration was checked"),
        "crashing": ("crashing", [], "worse", 5, "restarted 2 times"),
        "crashing, switched off": ("crashing", ["--ignore", "restarts"], "no_worse", 8, "it is switched off"),
        "a new ID at each start": ("new-ids", [], "worse", 6, "restarted 2 times"),
        "a rare series shows no second restart": ("one-restart", [], "too_little_data", 12, "restarted 1 time"),
        "rejecting": ("rejecting", [], "worse", 4, "(100 %) with 4xx"),
        "slow": ("slow", [], "too_little_data", 12, "240 ms on average, against 40 ms"),
        "a few stall": ("stalling", [], "too_little_data", 12, "(2 %) of its requests take longer than 500 ms"),
        "as fast": ("as-fast", [], "no_worse", 6, ""),
        "other buckets": ("other-buckets", [], "no_worse", 6, ""),
        "redirecting": ("redirecting", [], "worse", 4, "(100 %) with 3xx"),
        "not modified": ("caching", [], "no_worse", 6, ""),
        "a silent route": ("silent", [], "too_little_data", 12, "requests expected on /pay"),
        "only probes": ("probed", [], "too_little_data", 12, "only health checks and scrapes"),
        "the label of Rollouts": ("hash", ["--version", "84d5cc"], "worse", 4, "than 6b7f9c"),
        "the hash in the pod's name": ("pod", ["--version", "84d5cc"], "worse", 4, "than 6b7f9c"),
        "an unknown label": ("own-label", [], "too_little_data", 4, "use --version-label build, which has it"),
        "candidates": ("own-label", ["--version", "3"], "too_little_data", 4, "can name one of: build (1, 2)"),
        "a misspelt label": ("good", ["--version-label", "verison"], "too_little_data", 4, "label service_version"),
        "a named label": ("own-label", ["--version-label", "build"], "worse", 4, ""),
        "the usual label has something else": ("beside", [], "too_little_data", 4, "use --version-label build"),
        "target_info": ("resource", [], "worse", 4, ""),
        "staging in target_info": ("staged", ["--env", "prod"], "too_little_data", 12, "sent nothing"),
    },
)
def test_the_first_verdict(server, wait, *, service, options, verdict, minute, said):
    data, at = wait(server, service, *options)
    assert (data["verdict"], at, said in json.dumps(data)) == (verdict, minute, True), data


@table(
    ("service", "version", "sli", "said"),
    {
        "Istio": ("istio", "2", events(ISTIO["metric"], 'job="istio"'), "than 1: it has more failed requests"),
        "nginx, whose second canary comes late": (
            "nginx",
            "shop-80",
            events(NGINX["metric"], 'job="nginx"'),
            "(no version)",
        ),
        "a total without 4xx": (
            "half-rejecting",
            "2",
            events(f"{METRIC}_count", 'job="half-rejecting",http_response_status_code!~"4.."'),
            "(50 %) with 4xx",
        ),
    },
)
def test_queries_of_a_team(server, wait, *, service, version, sli, said):
    data, _ = wait(server, service, "--version", version, sli=sli)
    assert (data["verdict"], said in data["summary"]) == ("worse", True), data


@table(
    ("service", "version", "verdict", "said"),
    {
        "only in staging, behind the gateway of both": ("gateway", "2", "too_little_data", "it has sent nothing"),
        "callers in two namespaces": ("two-callers", "2", "worse", "than 1: it has more failed requests"),
        "the version of a caller": ("only-the-caller", "2", "too_little_data", "it has sent nothing"),
        "the hash of a caller": ("only-the-caller", "6b7f9c5d4", "too_little_data", "it has sent nothing"),
        "calls that succeed": ("grpc-0", "2", "no_worse", ""),
        "calls that are refused": ("grpc-16", "2", "worse", "(100 %) with 4xx"),
        "calls that fail with the HTTP status 200": ("grpc-13", "2", "worse", "(100 %) with 5xx"),
    },
)
def test_what_the_callers_count_in_istio(server, wait, *, service, version, verdict, said):
    sli = events(ISTIO["metric"], f'job="{service}"')
    data, _ = wait(server, service, "--version", version, "--env", "prod", sli=sli)
    assert (data["verdict"], said in data["summary"]) == (verdict, True), data


def test_a_restart_is_seen_before_its_step_has_ended(server):
    source = PrometheusSource(PrometheusApi(server.url))
    counter = {Selector(f"{METRIC}_count", (("job", "=", "crashing"),)): 1}
    failures = {Selector("none", ()): 1}
    slo = Indicator("slo", "", frozenset(), source, 0.01, failures, counter, requests=counter)
    release = read_release([slo], Question("crashing", "2", BEGAN), BEGAN + 181)
    assert [len(process.restarts) for process in release.processes if process.version == "2"] == [1]


@pytest.fixture(scope="module", params=MAJORS)
def native_server(request, tmp_path_factory):
    def write(job, version, first, slow, restarts=()):
        labels = {"__name__": METRIC, "job": job, "service_version": version, "http_response_status_code": "200"}
        samples = {}
        for second in range(60 * first, 60 * MINUTES, 30):
            steps = (second - max(at for at in (60 * first, *restarts) if at <= second)) // 30
            samples[BEGAN + second] = {0.04: steps * (100 - slow), 0.29: steps, 0.9: steps * slow}
        return labels | {"instance": version, "http_route": "/orders"}, samples

    kinds = {"fast": (0, ()), "slow": (30, ()), "stalling": (2, ()), "dying": (0, (150, 270))}
    series = [write(job, "1", -30, 0) for job in kinds] + [write(job, "2", 0, *kinds[job]) for job in kinds]
    with start(request, tmp_path_factory.mktemp("native"), flags=FLAGS[request.param]) as made:
        write_histograms(made, series)
        yield made


def test_stalls_in_a_native_histogram(native_server, wait):
    data, _ = wait(native_server, "stalling", sli="{otel: {native: true}}")
    assert (data["verdict"], "of its requests take longer than" in data["summary"]) == ("too_little_data", True), data


@table(
    ("service", "verdict", "slow", "said"),
    {
        "fast": ("fast", "no_worse", 0, ""),
        "slow": ("slow", "worse", 30, "ms on average"),
        "dying": ("dying", "worse", 0, "restarted 2 times"),
    },
)
def test_latency_in_a_native_histogram(native_server, wait, *, service, verdict, slow, said):
    data, _ = wait(native_server, service, sli="{otel: {measure: latency, within: 300ms, native: true}}")
    assert (data["verdict"], said in json.dumps(data)) == (verdict, True), data
    new = data["slos"][0]["new"]
    # The bound lies in the bucket of the requests of 290 ms, so a part of them is estimated.
    assert new["bad"] / new["total"] == pytest.approx(slow / 101, abs=0.01)
