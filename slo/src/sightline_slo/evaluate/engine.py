"""Evaluates alerts at every step of a history at once, as Datadog or Prometheus would.

Window sums are differences of prefix sums, so that months are evaluated in milliseconds. Tests compare the results with
`sightline_datadog.evaluate`, which evaluates one time after the other, and with Prometheus 3.
"""

import math
import operator
from collections.abc import Callable
from dataclasses import dataclass, field
from typing import TYPE_CHECKING

import numpy as np
from numpy.typing import NDArray

from sightline_datadog.evaluate import cadence
from sightline_slo.evaluate.history import History, prefix_sums
from sightline_slo.model import Backend, TrafficAlert

if TYPE_CHECKING:
    from sightline_slo.evaluate.alert import BurnRateAlert

type Flags = NDArray[np.bool_]
type Floats = NDArray[np.float64]

_COMPARE: dict[str, Callable[[Floats, float], Flags]] = {
    ">": operator.gt,
    ">=": operator.ge,
    "<": operator.lt,
    "<=": operator.le,
}


@dataclass(slots=True)
class Engine:
    """Evaluates alerts on one history as one backend does. Sums of windows are cached, because alerts share them."""

    history: History
    backend: Backend
    _bad: Floats = field(init=False, repr=False)
    _total: Floats = field(init=False, repr=False)
    _windows: dict[int, tuple[Floats, Floats, Floats]] = field(init=False, repr=False, default_factory=dict)

    def __post_init__(self) -> None:
        """Compute the prefix sums."""
        self._bad, self._total = prefix_sums(self.history.bad), prefix_sums(self.history.total)

    def firing(self, alert: BurnRateAlert | TrafficAlert) -> Flags:
        """Return whether the alert is triggered at the end of each step."""
        if isinstance(alert, TrafficAlert):
            return self._silent(alert)
        bad, total, long = self.window(alert.long_s)
        fires = self._exceeds(long, alert)
        if alert.join != "long":
            short = self._exceeds(self.window(alert.short_s)[2], alert)
            fires = {"and": fires & short, "or": fires | short, "short": short}[alert.join]
        if self.backend is Backend.PROMETHEUS:
            # The Prometheus rules subtract half an event as well, because rates are extrapolated.
            for rate, least in ((total, alert.min_events), (bad, alert.min_failures)):
                if least:
                    fires = fires & (rate * alert.long_s > least - 0.5)
            return fires
        # Without events in the long window the monitor has no data.
        fires = fires & (total > 0) & (total >= alert.min_events) & (bad >= alert.min_failures)
        fires = _delay(fires, alert.delay_s // self.history.step_s)
        return self._hold(fires, alert.cadence_s) if alert.cadence_s > self.history.step_s else fires

    def _silent(self, alert: TrafficAlert) -> Flags:
        step_s = self.history.step_s
        empty: Flags = self._window_counts(alert.within_s)[1] <= 0
        if self.backend is Backend.PROMETHEUS:
            # What came before the history is unknown. The rule has `for: 1m`.
            empty &= self.history.clock - alert.within_s >= self.history.start
            return empty & _delay(empty, 60 // step_s)
        # Datadog only misses a series that has reported.
        fires = _delay(empty & (self._total[1:] > 0), alert.delay_s // step_s)
        return self._hold(fires, cadence.cadence_s(alert.within_s))

    def _exceeds(self, ratio: Floats, alert: BurnRateAlert) -> Flags:
        compare = _COMPARE[alert.comparator]
        if self.backend is Backend.DATADOG:
            # `sightline_datadog.evaluate` divides, too: exactly at the threshold, a product may round differently.
            return compare(ratio / alert.budget, alert.burn_rate)
        with np.errstate(invalid="ignore"):
            return compare(ratio, alert.burn_rate * alert.budget)

    def window(self, width_s: int) -> tuple[Floats, Floats, Floats]:
        """Return bad events, all events and the error ratio of the window that ends with each step.

        Events are counts for Datadog, and rates per second for Prometheus.
        """
        if width_s not in self._windows:
            compute = self._window_counts if self.backend is Backend.DATADOG else self._window_rates
            self._windows[width_s] = compute(width_s)
        return self._windows[width_s]

    def _window_counts(self, width_s: int) -> tuple[Floats, Floats, Floats]:
        """Return the counts of [end - width, end) for the end of each step."""
        width = max(width_s // self.history.step_s, 1)
        bad, total = self._bad[1:].copy(), self._total[1:].copy()
        if width < len(bad):
            bad[width:] -= self._bad[1:-width]
            total[width:] -= self._total[1:-width]
        # Without events the burn rate of a window is 0.
        ratio = np.divide(bad, total, out=np.zeros(len(bad)), where=total > 0)
        return bad, total, np.minimum(ratio, 1.0, out=ratio)

    def _window_rates(self, width_s: int) -> tuple[Floats, Floats, Floats]:
        """Return Prometheus' rates, combined in the same way as in the SLO's query."""
        if self.history.sampled:
            bad, total, _ = self._window_counts(width_s)
            with np.errstate(invalid="ignore"):
                return bad / width_s, total / width_s, bad / total
        bad, total = self._rate(self._bad, width_s), self._rate(self._total, width_s)
        if self.history.split or self.history.of_good:
            good = self._rate(self._total - self._bad, width_s)
            total = bad + good if self.history.split else total
            bad = np.maximum(total - good, 0.0) if self.history.of_good else bad
        with np.errstate(invalid="ignore", divide="ignore"):
            return bad, total, bad / total

    def _rate(self, sums: Floats, width_s: int) -> Floats:
        """Return Prometheus' `rate` over (end - width, end] of a counter that is scraped once per step.

        Since Prometheus 3 the range excludes its start, so a window of five steps has five samples and four increases.
        `extrapolatedRate` in promql/functions.go extrapolates them to five steps, but not to before the counter was 0.
        """
        step = self.history.step_s
        width = width_s // step
        if width < 2:
            return np.full(len(sums) - 1, np.nan)
        rate = sums[1:] * (1.0 / width_s)
        if width < len(sums):
            started = sums[1 : len(sums) - width + 1]
            grown = sums[width:] - started
            sampled = float((width - 1) * step)
            rate[width - 1 :] = grown * ((sampled + step) / sampled / width_s)
            near = np.flatnonzero((started * (width - 1) < grown * (1 + 1e-9)) & (grown > 0))
            zero = sampled * (started[near] / grown[near])
            rate[width - 1 + near] = grown[near] * ((sampled + np.minimum(zero, float(step))) / sampled / width_s)
        return rate

    def _hold(self, fires: Flags, cadence_s: int) -> Flags:
        """Keep each result until the next evaluation, at multiples of `cadence_s` in Unix time."""
        step_s = self.history.step_s
        every = math.lcm(cadence_s, step_s) // step_s
        first = -(self.history.start // step_s + 1) % every
        held = np.zeros(len(fires), dtype=np.bool_)
        held[first:] = np.repeat(fires[first::every], every)[: len(held[first:])]
        return held


def _delay(flags: Flags, steps: int) -> Flags:
    return np.pad(flags, (steps, 0))[: len(flags)] if steps else flags


def intervals(fires: Flags) -> list[tuple[int, int]]:
    """Return the intervals in which an alert is triggered, as (first index, index after the last)."""
    padded = np.concatenate(([False], fires, [False]))
    changes = np.flatnonzero(padded[1:] != padded[:-1])
    return [(int(start), int(end)) for start, end in zip(changes[::2], changes[1::2], strict=True)]
