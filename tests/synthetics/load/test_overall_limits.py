"""Which limits apply to all requests, and the chart that shows the p95 against its limit."""

import json
import re

import pytest

from sightline_synthetics.load.baseline import Baseline
from sightline_synthetics.load.measurements import SETUP, WARM_UP, Tally
from sightline_synthetics.load.report import list_intervals
from sightline_synthetics.load.report_files import write_reports
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.load.thresholds import RequestsResult
from sightline_synthetics.load.verdict import Run, evaluate, find_clear_failure
from tests.synthetics.load.kit import SIGHTLINE, Target
from tests.synthetics.load.test_measurements import send

FAILURES = "the default of --max-fail-ratio"
SLOW = "the default of --max-p95"


def measure():
    """Of 1,000 requests that take 2 seconds, 3 % fail."""
    tally = Tally()
    for number in range(1000):
        tally.add_request(number / 500, "GET", "/", 2000, error="status 500" * (number < 30))
    return tally


def list_broken(settings):
    return [reason.partition(", set by ")[2] for reason in evaluate(Run(settings, measure())).reasons]


@pytest.mark.parametrize(
    ("thresholds", "given", "broken"),
    [
        ((), {}, [FAILURES, SLOW]),
        (("fail_ratio <= 5%",), {}, [SLOW]),
        (("p95 <= 3s",), {}, [FAILURES]),
        (("p95.0 < 3s", "fail_ratio <= 3%"), {}, []),
        (("p95 < 2s", "fail_ratio <= 3%"), {}, ["--threshold"]),
        (("p99 <= 3s", "max <= 3s", "mean <= 3s"), {}, [FAILURES, SLOW]),
        (("GET /: p95 <= 3s", "/: fail_ratio <= 5%"), {}, [FAILURES, SLOW]),
        (("*: p95 <= 3s", "*: fail_ratio <= 5%"), {}, [FAILURES, SLOW]),
        (("p95 <= 3s", "fail_ratio <= 5%"), {"max_p95_ms": 1500}, ["--max-p95"]),
        (("p95 <= 3s", "fail_ratio <= 5%"), {"max_fail_ratio": 0}, ["--max-fail-ratio"]),
        ((), {"max_p95_ms": 2000, "max_fail_ratio": 0.03}, []),
    ],
)
def test_a_threshold_for_all_requests_replaces_only_the_default_of_its_measure(thresholds, given, broken):
    """Also for workers, which get the settings as variables, and for --abort-on-fail."""
    settings = LoadSettings(thresholds=thresholds, **given)
    assert list_broken(settings) == broken
    assert list_broken(LoadSettings.from_env(settings.as_env(), from_options=True)) == broken
    if not broken:
        assert find_clear_failure(Run(settings, measure())) == ""


def test_a_limit_from_a_variable_or_a_locustfile_applies_and_names_its_place():
    own = LoadSettings().change("max_p95_ms", 1500, where="team.py:3")
    own = own.change("thresholds", ["p95 <= 3s", "max <= 1s"], where="team.py:4")
    environ = {"SIGHTLINE_LOAD_MAX_FAIL_RATIO": "0.01", "SIGHTLINE_LOAD_THRESHOLDS": "fail_ratio <= 5%"}
    assert list_broken(LoadSettings.from_env(environ, own)) == [
        "SIGHTLINE_LOAD_MAX_FAIL_RATIO",
        "team.py:3",
        "team.py:4",
    ]


@pytest.mark.slow
def test_the_command_tells_an_option_with_the_default_value_from_none(desk):
    file = desk.write("""
        from locust import HttpUser, task

        class Reader(HttpUser):
            @task
            def read(self):
                self.environment.events.request.fire(
                    request_type="GET", name="/", response_time=2000, response_length=0, exception="refused"
                )
        """)
    with Target() as target:
        limits = ("--threshold=p95 <= 60s", "--threshold=fail_ratio <= 100%", "--max-fail-ratio=0.01")
        run = desk.start(*SIGHTLINE, "run", "-f", file, "--target", target.url, "--visits=1", "--users=1", *limits)
        run.wait(1)
    assert re.findall("^(?:failed|problem) .*", run.out, re.MULTILINE) == [
        "failed     all requests: fail_ratio 100.00%, limit 1.00%, set by --max-fail-ratio"
    ]


def list_p95(tally, seconds):
    return [row["p95_ms"] for row in list_intervals(Run(LoadSettings(), tally, seconds=seconds))]


def test_the_p95_of_an_interval_is_of_the_times_that_the_verdict_counts():
    """Without set-up, warm-up and requests that have no time; with missed visits; of all workers together."""
    fast = Tally()
    slow = Tally()
    fast.add_request(0, "GET", "/", 9000, phase=WARM_UP)
    for number in range(95):
        fast.add_request(1, "GET", "/", 100.05 + number)
    for _ in range(5):
        slow.add_request(1, "GET", "/", 5000)
        slow.add_request(1, "POST", "/login", 9000, phase=SETUP)
        slow.add_request(2, "GET", "/", None, error="redirected to /login", diverted=True)
    slow.add_request(3, "GET", "/", 1)
    slow.add_missed(3, "GET", "/", 1549, 2)
    master = Tally()
    send(fast, master)
    send(slow, master)
    assert list_p95(master, 4) == [None, 194.1, None, 1549]


def test_longer_intervals_keep_all_times():
    tally = Tally()
    for second in range(400):
        tally.add_request(second, "GET", "/", 400 - second)
    assert list_p95(tally, 400) == list(range(400, 0, -2))


def test_a_set_up_that_is_judged_is_in_the_chart():
    tally = Tally()
    tally.add_request(0, "POST", "/login", 70, phase=SETUP)
    judged = tally.judge_setup()
    assert (list_p95(tally, 1), list_p95(judged, 1), judged.sum_all().requests) == ([None], [70], 1)
    assert judged.timeline.intervals[0].requests == 1


@pytest.mark.parametrize(
    ("given", "before_ms", "limit_ms", "set_by"),
    [
        ({}, None, 1500, SLOW),
        ({"thresholds": ("p95 <= 4s", "GET /: p95 <= 1s", "p99 <= 1s")}, None, 4000, "--threshold"),
        ({"thresholds": ("p95 <= 4s",), "max_p95_ms": 2500}, None, 2500, "--max-p95"),
        ({"thresholds": ("p95 <= 1s",), "max_p95_ms": 2500}, None, 1000, "--threshold"),
        ({}, 1000, 1100, "--baseline"),
    ],
)
def test_the_chart_has_the_limit_that_decides(tmp_path, given, before_ms, limit_ms, set_by):
    baseline = before_ms and Baseline({"": RequestsResult(1000, 30, before_ms, before_ms, before_ms)}, 2)
    run = Run(LoadSettings(report=str(tmp_path), **given), measure(), seconds=2, baseline=baseline)
    write_reports(run, evaluate(run))
    chart = (tmp_path / "report.html").read_text().partition("<h2>p95")[2].partition("<h2>")[0]
    assert f"set by {set_by}</span>" in chart
    heights = {kind: 160 - float(y) for kind, y in re.findall(r'<polyline class="(\w+)" points="60.0,([\d.]+)', chart)}
    assert heights["bad"] / heights["first"] == pytest.approx(limit_ms / 2000, abs=0.001)
    timeline = json.loads((tmp_path / "report.json").read_text())["data"]["timeline"]
    assert [row["p95_ms"] for row in timeline] == [2000, 2000]


def test_the_chart_draws_no_line_across_a_time_without_answers(tmp_path):
    tally = Tally()
    for second in (0, 1, 3):
        tally.add_request(second, "GET", "/", 5)
    run = Run(LoadSettings(report=str(tmp_path)), tally, seconds=4)
    write_reports(run, evaluate(run))
    chart = (tmp_path / "report.html").read_text().partition("<h2>p95")[2].partition("<h2>")[0]
    assert re.findall(r'<(\w+) class="first" (?:points|cx)', chart) == ["polyline", "circle"]
