"""A baseline fails regressions and not noise, and says what it did not compare."""

import json
import random
from dataclasses import replace
from pathlib import Path
from typing import Any

import pytest

from sightline_core.errors import SightlineError
from sightline_synthetics.load.baseline import read_baseline
from sightline_synthetics.load.measurements import Tally
from sightline_synthetics.load.report import as_json
from sightline_synthetics.load.settings import LoadSettings
from sightline_synthetics.load.verdict import Run, Verdict, evaluate

pytestmark = pytest.mark.slow


def measure(seed: int, names: str = "a", count: int = 750, factor: float = 1, failures: int = 0) -> Run:
    """A run with an endpoint for each letter, whose median is 50 ms."""
    rng, tally = random.Random(seed), Tally()
    for name in names:
        for number in range(count):
            tally.add_request(
                0, "GET", name, factor * 50 * rng.lognormvariate(0, 0.4), error="500" * (number < failures)
            )
    return Run(LoadSettings(rate=50, max_fail_ratio=1), tally, seconds=60)


def report(run: Run) -> dict[str, Any]:
    return as_json(run, evaluate(run))


def compare(folder: Path, data: object, run: Run, **settings: Any) -> Verdict:
    (folder / "report.json").write_text(json.dumps({"data": data}))
    chosen = replace(run.settings, baseline=str(folder), **settings)
    return evaluate(replace(run, settings=chosen, baseline=read_baseline(chosen, run.users, run.target)))


@pytest.mark.parametrize(("factor", "code"), [(0.5, 0), (1, 0), (1.3, 1)])
def test_only_slower_runs_fail(tmp_path: Path, factor: float, code: int) -> None:
    pairs = [(measure(seed), measure(seed + 100, factor=factor)) for seed in range(10)]
    assert {compare(tmp_path, report(old), new).code for old, new in pairs} == {code}


def test_many_endpoints_share_the_chance_of_a_false_alarm(tmp_path: Path) -> None:
    names = "".join(map(chr, range(0x4E00, 0x4E00 + 400)))
    old, new = (measure(seed, names, 30, factor=10) for seed in (1, 2))
    verdict = compare(tmp_path, report(old), new, tolerance=0)
    assert (verdict.reasons, len(verdict.checks)) == ((), 803)


def test_a_slow_tail_fails_with_the_same_median(tmp_path: Path) -> None:
    run = measure(2)
    for _ in range(100):
        run.tally.add_request(0, "GET", "a", 900)
    assert {check.limit.measure for check in compare(tmp_path, report(measure(1)), run).checks if check.reason} == {
        "p95"
    }


@pytest.mark.parametrize(("before", "now", "code"), [(0, 3, 0), (0, 15, 1), (30, 45, 0), (30, 75, 1), (750, 750, 0)])
def test_failures_are_compared(tmp_path: Path, before: int, now: int, code: int) -> None:
    assert compare(tmp_path, report(measure(1, failures=before)), measure(2, failures=now)).code == code


def test_what_is_not_compared_is_named(tmp_path: Path) -> None:
    verdict = compare(tmp_path, report(measure(1, "ab", 100)), measure(2, "ac", 100))
    assert {check.endpoint for check in verdict.checks} == {"GET a"}
    assert [note.partition(": not compared")[0] for note in verdict.notes] == [
        "all requests",
        "GET a",
        "GET b",
        "GET c",
    ]
    assert verdict.notes[2].endswith("100 requests in the baseline, 0 now")


@pytest.mark.parametrize(("names", "count"), [("a", 29), ("b", 100)])
def test_a_run_does_not_pass_with_nothing_compared(tmp_path: Path, names: str, count: int) -> None:
    verdict = compare(tmp_path, report(measure(1)), measure(2, names, count))
    assert verdict.code == 2
    assert verdict.reasons[0].startswith("no time was compared")


def test_reports_of_both_releases_are_compared(tmp_path: Path) -> None:
    second = report(measure(1)) | {"visits": {"asked": 750, "started": 750, "missed": 0, "unfinished": 0}}
    first = {key: second[key] for key in ("seed", "traffic", "ledger", "requests", "bought", "held", "reasons")}
    for data in (first, second):
        verdicts = [compare(tmp_path, data, measure(2, factor=factor)) for factor in (1, 1.3)]
        assert [verdict.code for verdict in verdicts] == [0, 1]
        assert "older version" in verdicts[0].notes[0]


@pytest.mark.parametrize(
    ("change", "rate", "why"),
    [
        ({"held": False, "reasons": ["ended early"]}, 50, "did not pass: ended early"),
        ({}, 20, "it had --rate 50 --shape steady, and this run has --rate 20"),
        ({"rate": {"peak": 0, "shape": "steady"}, "users": 9}, 0, "it had --rate 0 --users 9"),
        ({"requests": None}, 50, "not the JSON report"),
    ],
)
def test_an_unfit_baseline_is_refused(tmp_path: Path, change: dict[str, Any], rate: int, why: str) -> None:
    with pytest.raises(SightlineError) as raised:
        compare(tmp_path, report(measure(1)) | change, measure(2), rate=rate)
    assert why in raised.value.why


def test_a_run_does_not_replace_its_baseline(tmp_path: Path) -> None:
    (tmp_path / "link").symlink_to(tmp_path)
    with pytest.raises(SightlineError) as raised:
        compare(tmp_path, report(measure(1)), measure(2), report=str(tmp_path / "link"))
    assert "would replace it" in raised.value.why


def test_a_damaged_report_never_passes_a_slower_run(tmp_path: Path) -> None:
    rng, old, new = random.Random(1), measure(1, count=200), measure(2, count=200, factor=3)
    for _ in range(100):
        data = report(old)
        part = rng.choice([data, data["requests"], data["rate"], data["endpoints"][0]])
        part[rng.choice(sorted(part))] = rng.choice([None, "x", -1, 0, [], {}, float("nan"), float("inf"), 10**400])
        try:
            assert compare(tmp_path, data, new).code
        except SightlineError:
            continue
