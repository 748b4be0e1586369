"""Boundary tests: below its threshold an alert must not trigger, above it must trigger and recover in time.

They are generated from the alert windows, and compare the evaluated alerts with the times that `evaluate.detection`
computes. They cannot find a mistake in the windows themselves; the tests in the spec can.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import TYPE_CHECKING

import numpy as np

from sightline_slo.evaluate.detection_times import detection_s, reset_s
from sightline_slo.evaluate.engine import Engine, intervals
from sightline_slo.evaluate.history import STEP_S, History
from sightline_slo.model import Backend

if TYPE_CHECKING:
    from sightline_slo.evaluate.alert import BurnRateAlert

PER_MINUTE = 1_000_000
"""Traffic that is large enough to represent any error ratio in whole events."""

MARGIN = 0.02
"""How far below and above the threshold the tests are."""


@dataclass(frozen=True, slots=True)
class BoundaryTest:
    """A fault that lasts longer than an alert's long window, with the expected detection and reset times.

    `fires` and `resets` are in seconds; None means that the alert must not trigger. `fault` holds the first step with
    errors and the first step after them.
    """

    alert: BurnRateAlert
    error_ratio: float
    fires: float | None
    resets: float | None
    history: History
    fault: tuple[int, int]

    @property
    def name(self) -> str:
        """The name in messages."""
        return f"{self.alert.severity} {self.alert.name} at {100 * self.error_ratio:.4g} % errors"


def boundary_tests(alerts: Iterable[BurnRateAlert]) -> Iterator[BoundaryTest]:
    """Make tests just below, just above and at twice each threshold, and one for each part of a `guard`."""
    for alert in alerts:
        for factor in (1 - MARGIN, 1 + MARGIN, 2):
            error_ratio = round(alert.ratio * factor, 6)
            if error_ratio <= 1:
                yield _threshold_test(alert, error_ratio)
        window = alert.long_s // STEP_S
        if alert.min_events:
            yield _guard_test(alert, min(alert.min_events - 1, window))
        if alert.min_failures:
            yield _guard_test(alert, min(alert.min_failures - 1, window))


def _threshold_test(alert: BurnRateAlert, error_ratio: float) -> BoundaryTest:
    window, short = alert.long_s // STEP_S, alert.short_s // STEP_S
    quiet, fault = window, window + window // 5
    total = np.full(quiet + fault + 2 * short + 60 + alert.delay_s // STEP_S, float(PER_MINUTE))
    bad = np.zeros(len(total))
    bad[quiet : quiet + fault] = round(error_ratio * PER_MINUTE)
    # The fault has to begin at the time of an evaluation, because alerts are evaluated at multiples of the cadence.
    history = History(-quiet * STEP_S % alert.cadence_s, bad, total)
    fires, resets = detection_s(alert, error_ratio), reset_s(alert, error_ratio)
    return BoundaryTest(alert, error_ratio, fires, resets, history, (quiet, quiet + fault))


def _guard_test(alert: BurnRateAlert, count: int) -> BoundaryTest:
    """Return a test with `count` events, all bad, which are too few to trigger the alert."""
    window = alert.long_s // STEP_S
    bad = np.zeros(3 * window)
    bad[window : window + count] = 1
    return BoundaryTest(alert, 1.0, None, None, History(0, bad, bad.copy()), (window, 2 * window))


def check(test: BoundaryTest, backend: Backend) -> list[str]:
    """Evaluate the alert on the test's history, and return the differences from the expected times."""
    alert = test.alert
    triggered = intervals(Engine(test.history, backend).firing(alert))
    if test.fires is None or test.resets is None:
        return [f"{test.name}: triggered, but should not be"] if triggered else []
    if not triggered:
        return [f"{test.name}: not triggered"]
    began, ended = test.fault
    interval = alert.cadence_s if backend is Backend.DATADOG else STEP_S
    fires, resets = ((triggered[0][0] + 1 - began) * STEP_S, (triggered[-1][1] + 1 - ended) * STEP_S)
    # A Prometheus window has one increase less than steps.
    tolerance = STEP_S if backend is Backend.DATADOG else 2 * STEP_S + 0.03 * alert.long_s
    problems = []
    for verb, seconds, expected in (("triggered", fires, test.fires), ("recovered", resets, test.resets)):
        if not expected - tolerance <= seconds <= expected + interval + tolerance:
            problems.append(f"{test.name}: {verb} after {seconds} s, expected {expected:.0f} s")
    return problems
