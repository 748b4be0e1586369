"""Thresholds, and the reasons that a verdict gives."""

from dataclasses import replace

import pytest

from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_synthetics.load.measurements import Tally, Visits
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.load.thresholds import parse_limit
from sightline_synthetics.load.verdict import Run, Worker, evaluate, find_clear_failure


def measure(*thresholds: str) -> Run:
    """A run with fast reads, and writes of 1 to 100 ms of which 7 % failed."""
    tally = Tally()
    for number in range(1000):
        tally.add_request(0, "GET", "/a:b", 2)
        if number < 100:
            tally.add_request(0, "POST", "/a:b", number + 1, error="status 500" * (number < 7))
    return Run(LoadSettings(thresholds=thresholds, max_fail_ratio=0.1), tally)


def test_1549_ms_are_not_within_1500() -> None:
    """Locust's own statistics round them to 1500."""
    tally = Tally()
    for _ in range(100):
        tally.add_request(0, "GET", "/", 1549)
    verdict = evaluate(Run(LoadSettings(max_p95_ms=1500), tally))
    assert (verdict.code, verdict.reasons) == (
        ExitCode.FAILED,
        ("all requests: p95 1549 ms, limit 1500 ms, set by --max-p95",),
    )


@pytest.mark.parametrize(
    ("threshold", "reason"),
    [
        ("POST /a:b: p95 <= 95ms", ""),
        ("POST /a:b: p95<95ms", "POST /a:b: p95 95 ms, limit 95 ms"),
        ("POST /a:b: p99.5 <= 0.099s", "POST /a:b: p99.5 100 ms, limit 99 ms"),
        ("/a:b: p90 <= 2ms", ""),
        ("max <= 99 ms", "all requests: max 100 ms, limit 99 ms"),
        ("*: mean <= 50ms", "POST /a:b: mean 50.5 ms, limit 50 ms"),
        ("*: fail_ratio <= 7%", ""),
        ("*: fail_ratio <= 0.06", "POST /a:b: fail_ratio 7.00%, limit 6.00%"),
        ("GET /a:c: max<1s", "GET /a:c: nothing was measured for `GET /a:c: max<1s`; did you mean `GET /a:b`?"),
    ],
)
def test_a_threshold_applies_to_its_endpoint(threshold: str, reason: str) -> None:
    verdict = evaluate(measure(threshold))
    reasons = tuple(text.removesuffix(", set by --threshold") for text in verdict.reasons)
    assert (verdict.code, reasons) == ((ExitCode.FAILED, (reason,)) if reason else (ExitCode.OK, ()))


@pytest.mark.parametrize(
    ("text", "why"),
    [
        ("", "it is not"),
        ("p95 > 3ms", "it is not"),
        ("/a\n: p95 < 3ms", "it is not"),
        ("p95 < 300", "not a time with its unit"),
        ("p95 < nanms", "not a time with its unit"),
        ("p0 < 3ms", "not a measure"),
        ("p999 < 3ms", "not a measure"),
        ("fail_ratio < 5", "not a share"),
        ("fail_ratio < 5ms", "not a share"),
    ],
)
def test_an_invalid_threshold_is_explained(text: str, why: str) -> None:
    with pytest.raises(SightlineError) as raised:
        parse_limit(text)
    assert (raised.value.where, why in raised.value.why, bool(raised.value.help)) == (text, True, True)


@pytest.mark.parametrize(
    ("visits", "worker", "advice"),
    [
        (Visits(8, 592, occupied_s=48, longest_s=7), Worker("w"), "use --users 375 or more"),
        (Visits(500, 100, occupied_s=5, longest_s=3), Worker("w"), "for up to 3.00 s; use --users 150"),
        (Visits(500, 100, occupied_s=500), Worker("w", cpu=0.97), "97% of the time; spread it with --processes"),
        (Visits(4, 596), Worker("w", deserted=True), "no users left; check StopUser"),
        (Visits(0, 600), Worker("w"), "what on_start waits for"),
        (Visits(593, 7), Worker("w"), "stood still"),
    ],
)
def test_a_missed_rate_fails_with_its_cause(visits: Visits, worker: Worker, advice: str) -> None:
    run = replace(measure(), settings=LoadSettings(rate=50, max_fail_ratio=0.1), users=4, workers=(worker,))
    run.tally.visits = visits
    verdict = evaluate(run)
    assert verdict.code is ExitCode.FAILED
    assert f"the rate of 50 per second was not reached: {visits.started} of 600 visits" in verdict.reasons[0]
    assert "only 1% may be missed (--max-missed-ratio)" in verdict.reasons[0]
    assert advice in verdict.reasons[0]
    assert verdict.reasons[0] in verdict.exceeded


def test_one_percent_of_the_visits_may_be_missed() -> None:
    run = measure()
    run.tally.visits = Visits(594, 6)
    assert evaluate(run).code is ExitCode.OK


def test_the_gravest_reason_decides_the_exit_code() -> None:
    """All reasons are still given."""
    failed = measure("max < 1ms")
    lost = replace(failed, workers=(Worker("w", lost="killed"),))
    verdicts = [evaluate(run) for run in (failed, lost, replace(lost, interrupted=True))]
    assert [(verdict.code, len(verdict.reasons)) for verdict in verdicts] == [(1, 1), (2, 2), (130, 3)]


def test_a_run_without_answers_says_whose_fault_that_is() -> None:
    """Nothing was sent: 3. The target hangs: 1. The locustfile only raises: 2."""
    idle, hanging, broken = Tally(), Tally(visits=Visits(1, unfinished=1)), Tally()
    broken.exceptions.add("team.py:3", "KeyError: 'id'")
    assert [evaluate(Run(LoadSettings(), tally)).code for tally in (idle, hanging, broken)] == [3, 1, 2]


@pytest.mark.parametrize("threshold", ["fail_ratio <= 5%", "p95 <= 100ms"])
@pytest.mark.parametrize(
    ("bad", "requests", "ends"), [(5, 5, False), (11, 11, True), (60, 1000, False), (80, 1000, True)]
)
def test_only_a_clear_failure_ends_a_run(threshold: str, bad: int, requests: int, *, ends: bool) -> None:
    """An endpoint that has had no request yet does not."""
    tally = Tally()
    for number in range(requests):
        tally.add_request(0, "GET", "/", 200 if number < bad else 1, error="500" * (number < bad))
    settings = LoadSettings(max_fail_ratio=1, thresholds=(threshold, "/later: max < 1s"))
    assert bool(find_clear_failure(Run(settings, tally))) == ends


def test_a_target_that_hangs_ends_a_run() -> None:
    assert find_clear_failure(Run(LoadSettings(), Tally(visits=Visits(8, 92)))) == "92 of 100 visits missed"


def test_an_aborted_run_fails_even_if_its_last_requests_made_up_for_it() -> None:
    assert evaluate(replace(measure(), aborted="ended early")).code is ExitCode.FAILED
