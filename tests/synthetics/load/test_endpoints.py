"""A rare endpoint that is dead or slow fails a run, and a stray failure does not."""

import random
import shlex
import time

import pytest

from sightline_core.exit_codes import ExitCode
from sightline_synthetics.load.baseline import Baseline
from sightline_synthetics.load.measurements import SETUP, Tally
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.load.slos import read_objectives
from sightline_synthetics.load.thresholds import RequestsResult
from sightline_synthetics.load.verdict import Run, evaluate, find_clear_failure
from sightline_telemetry import traffic_tokens
from tests.support.tables import table
from tests.synthetics.load.kit import LENIENT, LOCUST, Target


def measure(name="/pay", *, requests=12, failed=0, ms=5, phase="", pages="/products"):
    """Return 4,000 good page views, and the requests of a rare endpoint; `{}` in a name is the request's number."""
    tally = Tally()
    for number in range(4000):
        tally.add_request(0, "GET", pages.format(number), 5)
    for number in range(requests):
        path = name.format(number, slug=chr(ord("a") + number % 26))
        tally.add_request(0, "POST", path, ms, error="status 500" * (number < failed), phase=phase)
    return tally


def list_blamed(run):
    verdict = evaluate(run)
    assert verdict.code is (ExitCode.FAILED if verdict.reasons else ExitCode.OK)
    return [reason.partition(": ")[0] for reason in verdict.reasons]


@table(
    ("rare", "settings", "blamed"),
    {
        "dead": ({"failed": 12}, {}, ["POST /pay"]),
        "two of two": ({"requests": 2, "failed": 2}, {}, ["POST /pay"]),
        "a quarter": ({"failed": 3}, {}, ["POST /pay"]),
        "a stray failure": ({"failed": 1}, {}, []),
        "the only request": ({"requests": 1, "failed": 1}, {}, []),
        "within chance": ({"requests": 200, "failed": 5}, {}, []),
        "beyond chance": ({"requests": 200, "failed": 8}, {}, ["POST /pay"]),
        "numbers": ({"name": "/orders/{}/pay", "failed": 12}, {}, ["POST /orders/[id]/pay"]),
        "keys": ({"name": "/carts/c-{0}f/items/{0}", "failed": 12}, {}, ["POST /carts/[id]/items/[id]"]),
        "queries": ({"name": "/pay?cart={}", "failed": 12}, {}, ["POST /pay"]),
        "slugs": ({"name": "/users/{slug}/pay", "failed": 12}, {}, ["POST /users/*/pay"]),
        "a stray failure among IDs": ({"name": "/orders/{}", "failed": 1}, {}, []),
        "after too many names": ({"name": "/pay/{}", "failed": 12, "pages": "/products/{}"}, {}, ["POST /pay/[id]"]),
        "set-up": ({"failed": 12, "phase": SETUP}, {}, [f"in {SETUP}, POST /pay"]),
        "slow": ({"ms": 4000}, {}, ["POST /pay"]),
        "slow once": ({"requests": 1, "ms": 4000}, {}, []),
        "slow set-up": ({"ms": 4000, "phase": SETUP}, {}, []),
        "a stricter time": ({"ms": 400}, {"thresholds": ("p95 <= 300ms",)}, ["POST /pay"]),
        "a wider share": ({"failed": 3}, {"max_fail_ratio": 0.1}, []),
        "dead despite a wider share": ({"failed": 12}, {"thresholds": ("fail_ratio <= 10%",)}, ["POST /pay"]),
        "no limit": ({"failed": 12}, {"max_fail_ratio": 1}, []),
        "its own share": ({"failed": 12}, {"thresholds": ("/pay: fail_ratio <= 100%",)}, []),
        "its own time": ({"ms": 4000}, {"thresholds": ("POST /pay: max <= 5s",)}, []),
        "a time for each": ({"ms": 4000}, {"thresholds": ("*: p95 <= 5s",)}, []),
        "a time excuses no failure": ({"failed": 12}, {"thresholds": ("/pay: p95 <= 5s",)}, ["POST /pay"]),
    },
)
def test_an_endpoint_must_not_clearly_exceed_the_limits_of_all_requests(rare, settings, blamed):
    assert list_blamed(Run(LoadSettings(**settings), measure(**rare))) == blamed


def test_a_healthy_neighbour_does_not_hide_the_ids():
    tally = measure("/orders/{}", failed=12)
    for _ in range(4000):
        tally.add_request(0, "POST", "/orders/search", 5)
    assert list_blamed(Run(LoadSettings(), tally)) == ["POST /orders/[id]"]


def test_the_advice_is_a_threshold_that_lets_the_run_pass():
    tally = measure("/it's", ms=4000)
    [reason] = evaluate(Run(LoadSettings(), tally)).reasons
    threshold = shlex.split(reason.partition(", add ")[2])[1].replace("TIME", "5s")
    assert list_blamed(Run(LoadSettings(thresholds=(threshold,)), tally)) == []


def test_a_dead_endpoint_aborts_a_run():
    assert find_clear_failure(Run(LoadSettings(), measure(failed=12))).startswith("POST /pay: ")


def test_failures_that_strike_at_random_rarely_blame_an_endpoint():
    """Twenty endpoints of very different sizes all fail nearly as often as they may."""
    rng = random.Random(1)
    blamed = 0
    for _ in range(300):
        tally = Tally()
        for number in range(20):
            timings = tally.find("GET", f"/api/{chr(ord('a') + number)}")
            timings.requests = 2 + number**3
            timings.failures = rng.binomialvariate(timings.requests, 0.009)
        blamed += bool(evaluate(Run(LoadSettings(), tally)).checks)
    assert blamed <= 3


@table(
    ("sli", "rare"),
    {"failures": ("{}", {"failed": 12}), "times": ("{measure: latency, within: 300ms}", {"ms": 900})},
)
def test_an_slo_holds_for_each_of_its_endpoints(tmp_path, sli, rare):
    slo = f"{{name: good, objective: 99, sli: {{http: {sli}}}}}"
    (tmp_path / "slo.yaml").write_text(f"{{version: sightline/v1, service: shop, slos: [{slo}]}}")
    settings = LoadSettings(slos=(str(tmp_path),), max_fail_ratio=1)
    assert list_blamed(Run(settings, measure(**rare), objectives=read_objectives(settings))) == ["POST /pay"]


@table(("failed", "blamed"), {"dead": (12, ["POST /pay"]), "a stray failure": (1, [])})
def test_a_baseline_compares_the_failures_of_a_rare_endpoint(failed, blamed):
    before = {" ".join(key): RequestsResult.of(timings) for key, timings in measure().endpoints.items()}
    run = Run(LoadSettings(max_fail_ratio=1), measure(failed=failed), seconds=10, baseline=Baseline(before, 10))
    assert list_blamed(run) == blamed


CUSTOMERS = """
    from locust import {client}, task
    import sightline_synthetics.load.plugin

    class Customer({client}):
        @task
        def buy(self):
            for _ in range(100):
                self.client.get("/products")
            self.client.post("/missing")
            self.client.post("/throttled")
            self.client.post("/elsewhere")
            self.client.post("{other}/direct", name="/direct")
"""


@pytest.mark.costly
@table(
    ("client", "options", "variable", "kind"),
    {
        "HttpUser": ("HttpUser", [], "SIGHTLINE_TRAFFIC_KEY", "load"),
        "FastHttpUser in two processes": ("FastHttpUser", ["--processes=2"], "SIGHTLINE_TRAFFIC_KEY_FILE", "load"),
        "as customers": ("FastHttpUser", ["--as=customer"], "SIGHTLINE_TRAFFIC_KEY", "customer"),
        "plain locust": ("FastHttpUser", None, "SIGHTLINE_TRAFFIC_KEY", "load"),
    },
)
def test_a_run_fails_for_its_dead_endpoints_and_marks_only_the_target(desk, client, options, variable, kind):
    def answer(asked):
        status = {"/missing": 404, "/throttled": 429, "/elsewhere": 302}.get(asked.path, 200)
        return status, {"location": other.url}, b"{}"

    (desk.folder / "key").write_text("key\n")
    environ = {variable: "key"}
    with Target() as other, Target(answer) as target:
        file = desk.write(CUSTOMERS.format(client=client, other=other.url))
        if options is None:
            environ |= {"SIGHTLINE_LOAD_VISITS": "4", "SIGHTLINE_LOAD_MAX_FAIL_RATIO": "0.02", **LENIENT}
            words = ("-f", file, "--headless", "--host", target.url)
            run = desk.start(*LOCUST, *words, SIGHTLINE_LOAD_REPORT_JSON="true", **environ)
        else:
            words = ("-f", file, "--target", target.url, "--users=2", "--visits=4", "--max-fail-ratio=0.02")
            run = desk.run(*words, *options, **environ)
        run.wait(1)
    assert [reason.partition(": ")[0] for reason in run.data["reasons"]] == ["POST /missing", "POST /throttled"]
    tokens = {each.headers.get(traffic_tokens.HEADER) for each in target.asked}
    assert {traffic_tokens.verify(token, "key", time.time()) for token in tokens} == {kind} == {run.data["traffic"]}
    assert [each.headers.get(traffic_tokens.HEADER) for each in other.asked] == [None] * 8


@pytest.mark.costly
def test_a_report_that_the_locustfile_names_is_removed_if_the_file_breaks(desk):
    text = """
        from locust import HttpUser, task
        from sightline_synthetics.load.plugin import configure

        configure(report="out")

        class Reader(HttpUser):
            @task
            def read(self):
                self.client.get("/")
        """
    with Target() as target:
        desk.run("-f", desk.write(text), "--target", target.url, "--visits=1").wait(0)
        assert (desk.folder / "out/report.html").exists()
        desk.run("-f", desk.write(text + "1 / 0"), "--target", target.url, "--visits=1").wait(2)
    assert not list((desk.folder / "out").iterdir())
