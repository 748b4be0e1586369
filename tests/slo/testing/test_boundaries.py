"""Boundary tests are made from the windows, and kill what is not as the closed forms have it."""

from dataclasses import replace

import pytest

from sightline_slo.evaluate.alert import burn_rate_alerts
from sightline_slo.model import Backend
from sightline_slo.testing.boundaries import boundary_tests, check
from tests.slo.builders import slo


@pytest.mark.parametrize("backend", Backend)
@pytest.mark.parametrize("objective", [95, 99, 99.5, 99.9])
@pytest.mark.parametrize("windows", ["", "    windows: google\n"])
def test_every_window_of_the_catalogues_holds_at_its_boundaries(
    backend: Backend, objective: float, windows: str
) -> None:
    """Silent two in a hundred below the threshold, in time two above it and at twice it."""
    alerts = burn_rate_alerts(slo(objective=objective, windows=windows), backend)
    made = list(boundary_tests(alerts))
    assert len(made) >= 2 * len(alerts)
    assert [said for each in made for said in check(each, backend)] == []


def test_a_guard_has_boundaries_too() -> None:
    """One event too few is silent, whatever fails."""
    alerts = burn_rate_alerts(
        slo(objective=99.9, more="    guard: {min_events: 20, min_failures: 3}\n"), Backend.DATADOG
    )
    made = [each for each in boundary_tests(alerts) if each.history.total.max() == 1]
    assert len(made) == 2 * len(alerts)
    assert [said for each in made for said in check(each, Backend.DATADOG)] == []
    unguarded = [replace(each, alert=replace(each.alert, min_events=0, min_failures=0)) for each in made]
    assert all(check(each, Backend.DATADOG) for each in unguarded), "without its guard each of them fires"


def test_a_boundary_test_kills_its_own_mutants() -> None:
    """A threshold a tenth off, a long window a fifth off: one of the boundaries is not held."""
    for alert in burn_rate_alerts(slo(), Backend.DATADOG):
        made = list(boundary_tests([alert]))
        for changed in (
            replace(alert, burn_rate=alert.burn_rate * 1.1),
            replace(alert, burn_rate=alert.burn_rate * 0.9),
            replace(alert, long_s=alert.long_s * 6 // 5),
            replace(alert, long_s=alert.long_s * 4 // 5),
        ):
            assert any(check(replace(each, alert=changed), Backend.DATADOG) for each in made), changed
