"""Low and uneven traffic: what the workbook warns of does not happen here, and what must be seen is."""

from dataclasses import replace
from pathlib import Path

import numpy as np
import pytest
from numpy.typing import NDArray

from sightline_slo.backtest.replay import replay
from sightline_slo.evaluate.alert import burn_rate_alerts
from sightline_slo.evaluate.detection_times import detection_s, first_to_trigger, one_failure_fires_below
from sightline_slo.evaluate.engine import Engine, intervals
from sightline_slo.model import Backend, Severity
from sightline_slo.testing import promtool
from sightline_slo.testing.promtool_series import derive_series
from tests.slo.builders import APART, history, slo
from tests.slo.status.prometheus import find_promtool

HOUR, DAY = 60, 1440
GUARD = "    guard: {min_failures: 3}\n"


def ten_an_hour(hours: int) -> NDArray[np.float64]:
    """One request every six minutes."""
    total = np.zeros(hours * HOUR)
    total[::6] = 1
    return total


@pytest.mark.parametrize("backend", Backend)
def test_stock_rules_page_on_each_single_failure_and_guarded_ones_never(backend: Backend) -> None:
    """The workbook's service of ten requests an hour, at 99.9 %, with one failure every ten hours."""
    total = ten_an_hour(200)
    bad = np.zeros(len(total))
    failures = np.flatnonzero(total)[50::100]
    bad[failures] = 1
    past = history(bad, total, split=False)
    stock = replay(slo(objective=99.9, prometheus=APART), past, backend)
    ours = replay(slo(objective=99.9, prometheus=APART, more=GUARD), past, backend)
    pages = {(page.start - past.start) // 60 - 1 for page in stock.of(Severity.PAGE)}
    assert len(failures) == 20
    assert all(any(failure <= page <= failure + 1 for page in pages) for failure in failures)
    assert ours.of(Severity.PAGE) == [], "one in a hundred is worth a ticket at 99.9 %, and no page"
    for alert in burn_rate_alerts(slo(objective=99.9), backend)[:1]:
        below = one_failure_fires_below(alert)
        assert below is not None
        assert 69 < below < 70, "the workbook: one failure pages below 69 requests an hour"


@pytest.mark.parametrize("backend", Backend)
@pytest.mark.parametrize("phase", range(0, 60, 7))
def test_a_full_outage_of_ten_requests_an_hour_is_detected_within_the_stated_bound(
    backend: Backend, phase: int
) -> None:
    """`explain` says 18 minutes, the time of three failures; whenever it begins, a look later at most."""
    made = slo(objective=99.9, prometheus=APART, more=GUARD)
    total = ten_an_hour(60)
    began = 50 * HOUR + phase
    bad = np.where(np.arange(len(total)) >= began, total, 0)
    found = first_to_trigger(
        [each for each in burn_rate_alerts(made, backend) if each.severity is Severity.PAGE], 1.0, 10
    )
    assert found is not None
    assert found[1] == 18 * 60
    page = replay(made, history(bad, total), backend).first_page
    assert page is not None
    detected = page.start - (history(bad, total).start + began * 60)
    assert 0 < detected <= found[1] + 60


def test_a_guard_says_when_it_is_never_met() -> None:
    """Two requests an hour never fail three times within an hour: the table says never instead of promising."""
    fast, *_ = burn_rate_alerts(slo(objective=99.9, more=GUARD), Backend.DATADOG)
    assert detection_s(fast, 1.0, 2) is None
    assert detection_s(replace(fast, min_failures=0), 1.0, 2) == pytest.approx(51.84)


def diurnal(days: int) -> tuple[NDArray[np.float64], NDArray[np.float64]]:
    """Ten times as many requests at noon as at night; one in a hundred fails at night, one in ten thousand by day."""
    clock = np.arange(days * DAY)
    total = np.round(5500 - 4500 * np.cos(clock * 2 * np.pi / DAY))
    night = np.cos(clock * 2 * np.pi / DAY) > 0.5
    rng = np.random.default_rng(8)
    return rng.binomial(total.astype(int), np.where(night, 0.01, 0.0001)).astype(float), total


def test_an_event_weighted_budget_is_within_a_thousandth_of_the_truth_and_a_mean_of_ratios_is_not() -> None:
    """Thirty days of ten to one, from the five-minute rates of the emitted rules."""
    bad, total = diurnal(30)
    truth = bad.sum() / total.sum()
    errors, events, ratio = Engine(history(bad, total, 0), Backend.PROMETHEUS).window(300)
    weighted, averaged = np.nansum(errors) / np.nansum(events), np.nanmean(ratio)
    assert abs(weighted / truth - 1) < 0.001
    assert averaged / truth > 2, "a mean of ratios would be as good on this load"


@pytest.mark.costly
@pytest.mark.slow
@pytest.mark.timeout(300)
def test_promtool_has_the_event_weighted_budget_within_a_thousandth_of_the_truth(tmp_path: Path) -> None:
    """The recorded period error of two days of ten to one, and the averaged one beside it, twice too high."""
    tool = find_promtool()
    # Rates overlap: without quiet minutes at both ends, two days' edges would weigh what thirty days' never do.
    bad, total = (np.pad(each, 10) for each in diurnal(2))
    truth = bad.sum() / total.sum()
    bounds = {"": "> bool 0.999", "    budget: averaged\n": "> bool 2"}
    for number, (more, bound) in enumerate(bounds.items()):
        made = slo(objective=99.5, prometheus=APART, more=more)
        series = promtool.input_series(derive_series(made.sli[Backend.PROMETHEUS]), history(bad, total, 0))
        value = f'slo:period_error:ratio{{slo="{made.key}"}} / {truth:.15g}'
        checks = [
            {"expr": f"sum({value}) {bound}", "eval_time": "2900m", "exp_samples": [{"labels": "{}", "value": 1}]}
        ]
        if not more:
            below = {"expr": f"sum({value}) < bool 1.001", "exp_samples": [{"labels": "{}", "value": 1}]}
            checks.append({**below, "eval_time": "2900m"})
        promtool.write(
            tmp_path / str(number), made, [{"interval": "1m", "input_series": series, "promql_expr_test": checks}]
        )
        said = promtool.check(tool, tmp_path / str(number))
        assert said is None, said


def test_the_intervals_of_a_flag_are_found() -> None:
    """At the very ends too."""
    assert intervals(np.array([True, False, True, True])) == [(0, 1), (2, 4)]
    assert intervals(np.zeros(3, dtype=bool)) == []
