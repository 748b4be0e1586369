"""Evaluates SLO alerts: burn rate and error budget.

A burn-rate alert triggers if the burn rates of both windows exceed the threshold. The long window ignores short spikes,
and the short one resolves the alert soon after the problem ends. This follows the documentation; there is no recording.
https://docs.datadoghq.com/service_level_objectives/burn_rate/
"""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from typing import Any

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import MonitorResult, Sources
from sightline_datadog.evaluate.metric_slo import TIMEFRAMES, Count, Target, status
from sightline_datadog.evaluate.slos import Slo, measure, read_slo
from sightline_datadog.evaluate.states import Evaluation, State
from sightline_datadog.evaluate.thresholds import Thresholds, describe_comparator, passes, read_thresholds
from sightline_datadog.evaluate.windows import read_delay_s
from sightline_datadog.query import tree
from sightline_datadog.query.monitor import format_duration


@dataclass(frozen=True, slots=True)
class Burn:
    """The burn rate in one window. At a `rate` of 1, the budget lasts exactly for the SLO's timeframe."""

    window_s: int
    count: Count
    rate: float | None

    def values(self) -> dict[str, Any]:
        """Return the numbers behind the burn rate, for display."""
        return {
            "window": format_duration(self.window_s),
            "good": self.count.good,
            "bad": self.count.bad,
            "total": self.count.total,
            "error_ratio": self.count.error_ratio,
            "burn_rate": self.rate,
        }


@dataclass(frozen=True, slots=True)
class SloWatch:
    """A parsed SLO alert."""

    query: tree.BurnRate | tree.ErrorBudget
    options: Mapping[str, Any]

    def evaluate(self, sources: Sources, now: int) -> MonitorResult:
        """Evaluate the SLO as a whole, without its groups.

        Raises:
            NotEvaluatedError: the SLO does not exist or is not supported.
        """
        body = sources.find_slo(self.query.slo_id)
        if body is None:
            raise NotEvaluatedError(f"SLO {self.query.slo_id} not found")
        slo = read_slo(body)
        target = slo.target(self.query.over)
        if target is None:
            raise NotEvaluatedError(f"the SLO has no target over {self.query.over}")
        thresholds = read_thresholds(self.query.comparator, self.query.threshold, self.options)
        end = now - read_delay_s(self.options)
        if isinstance(self.query, tree.BurnRate):
            burns = burn_rates(slo, target, (self.query.long_window_s, self.query.short_window_s), end, sources)
            return MonitorResult({(): evaluate_burn_rates(target, burns, thresholds)}, now)
        (count,) = measure([(slo, (end - TIMEFRAMES[self.query.over], end))], sources, end)
        return MonitorResult({(): _evaluate_budget(target, count, thresholds)}, now)


def burn_rates(slo: Slo, target: Target, windows: Sequence[int], now: int, sources: Sources) -> list[Burn]:
    """Compute the burn rate of each window that ends at `now`.

    Raises:
        NotEvaluatedError: the SLO is not supported.
    """
    counted = measure([(slo, (now - window, now)) for window in windows], sources, now)
    return [burn_of(target, count) for count in counted]


def burn_of(target: Target, count: Count) -> Burn:
    """Compute the burn rate from the count of a window."""
    ratio = count.error_ratio
    return Burn(count.end - count.start, count, None if ratio is None else ratio / target.budget)


def evaluate_burn_rates(target: Target, burns: Sequence[Burn], thresholds: Thresholds) -> Evaluation:
    """Evaluate a burn-rate alert from its long and short window."""
    long, short = burns
    critical, comparator = thresholds.critical, thresholds.comparator
    values = {"long": long.values(), "short": short.values(), "threshold": critical, "target": target.target}
    values["timeframe"] = target.timeframe
    if long.rate is None:
        # Not documented for burn rates; metric SLOs ignore missing data.
        reason = f"no events in the last {format_duration(long.window_s)}"
        return Evaluation(State.NO_DATA, reason, values, missing=True)
    rates = (long.rate, short.rate or 0.0)
    reason = _reason(long, short, comparator, critical)
    return Evaluation(thresholds.find_state(*rates), reason, values)


def _reason(long: Burn, short: Burn, comparator: tree.Comparator, critical: float) -> str:
    def describe(burn: Burn) -> str:
        rate = 0.0 if burn.rate is None else burn.rate
        relation = (
            describe_comparator(comparator)
            if passes(rate, comparator, critical)
            else f"not {describe_comparator(comparator)}"
        )
        return f"{rate:.4g} over {format_duration(burn.window_s)} is {relation} {critical:g}"

    return f"burn rate {describe(long)}; {describe(short)}"


def _evaluate_budget(target: Target, count: Count, thresholds: Thresholds) -> Evaluation:
    """Evaluate an error-budget alert, which compares the used budget in percent."""
    current = status(target, count)
    values = {
        "good": count.good,
        "bad": count.bad,
        "total": count.total,
        "budget_remaining": current.budget_remaining,
        "threshold": thresholds.critical,
        "timeframe": target.timeframe,
    }
    if current.budget_remaining is None:
        return Evaluation(State.NO_DATA, f"no events in the last {target.timeframe}", values, missing=True)
    used = 100 - current.budget_remaining
    values["value"] = used
    reason = f"{used:.4g}% of the error budget is used, the threshold is {thresholds.critical:g}"
    return Evaluation(thresholds.find_state(used), reason, values)
