"""What too little traffic has shown so far, and what it can show until the deadline."""

import math
from collections.abc import Sequence
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_core.outputs.times import format_elapsed
from sightline_slo.canary import sequential
from sightline_slo.canary.baseline import Baseline, estimate_baseline
from sightline_slo.canary.judge import (
    RECENT_S,
    USUAL_SHARE,
    count_alike,
    count_needed,
    count_recent_excess,
    find_obstacle,
    is_worse,
)
from sightline_slo.canary.model import DEFAULT_WAIT_S, HOUR_S, MINUTE_S, Question, Versions, add_between
from sightline_slo.canary.outliers import MIN_EXCESS, stands_out
from sightline_slo.canary.pairing import list_minutes
from sightline_slo.canary.sequential import Minute
from sightline_slo.explanation.model import format_percent

if TYPE_CHECKING:
    from sightline_slo.canary.comparison import Comparison
    from sightline_slo.canary.indicators import Indicator
    from sightline_slo.canary.release import Release

MAX_TOLERANCE = 100
"""In error budgets."""
_MARGINS = (0.0005, 0.001, 0.002, 0.005, 0.01, 0.02, 0.03, 0.05, 0.1, 0.2, 0.3, 0.5)
"""Increases of the share of bad events. To rule out only a larger one would say nothing."""
_MIN_SAMPLE_S = 30


@dataclass(frozen=True, slots=True)
class _Pace:
    """The traffic of the new version in an SLO, and the time that is left."""

    indicator: Indicator
    per_minute: float
    left_s: int
    may_count_probes: bool
    is_assumed: bool = False


def find_margin(minutes: Sequence[Minute], baseline: Baseline, tolerance: float, more: float = 0) -> float | None:
    """Return the smallest increase above the tolerance that is ruled out, or will be after `more` good requests."""
    for margin in (margin for margin in _MARGINS if tolerance < margin < 1 - baseline.counts.ratio):
        if sequential.weigh_within(minutes, margin, baseline.burst) >= sequential.find_threshold():
            return margin
        if more and count_needed(minutes, baseline, margin) <= more:
            return margin
    return None


def find_harm(comparison: Comparison) -> str:
    """Return why an undecided version must not go on at the deadline; empty if nothing speaks against it."""
    rollout = comparison.rollout
    tolerance = comparison.tolerance
    if obstacle := find_obstacle(comparison.versions, rollout, comparison.baseline, tolerance):
        return obstacle
    # The second holds for a version that only the spread of the stable instances keeps from being worse.
    tests = 1 / sequential.SERVICE_SHARE
    if _looks_worse(comparison) or is_worse(comparison.minutes, tolerance, comparison.baseline.burst, tests):
        return "the new version is beyond the tolerance so far"
    if count_recent_excess(comparison.strata, rollout, tolerance) >= MIN_EXCESS * comparison.baseline.burst:
        return "the last minutes of the new version were beyond the tolerance"
    return ""


def forecast(indicator: Indicator, comparison: Comparison, release: Release, question: Question) -> str:
    """Return what the version's traffic can show until the deadline; empty if it can reach a pass."""
    if _looks_worse(comparison):
        # A larger tolerance would be bad advice.
        return ""
    rollout = comparison.rollout
    start = max(rollout.first_seen, rollout.end - RECENT_S)
    if rollout.end - start < _MIN_SAMPLE_S:
        return _forecast_for_usual_share(indicator, comparison.versions, comparison.tolerance, release, question)
    requests = add_between([comparison.versions.get(rollout.version, {})], start, rollout.end).total
    per_minute = requests * MINUTE_S / (rollout.end - start)
    left_s = (question.deadline or rollout.first_seen + DEFAULT_WAIT_S) - max(rollout.start, rollout.end)
    pace = _Pace(indicator, per_minute, left_s, release.may_count_probes)
    return _describe(pace, comparison.minutes, comparison.baseline, comparison.tolerance, question)


def forecast_before_traffic(release: Release, question: Question) -> str:
    """Like `forecast`, for a version that has had no request yet."""
    slo = min(release.slos, key=lambda slo: slo.indicator.budget)
    tolerance = question.scale_tolerance(slo.indicator.budget)
    return _forecast_for_usual_share(slo.indicator, slo.versions, tolerance, release, question)


def _looks_worse(comparison: Comparison) -> bool:
    return stands_out(*count_alike(comparison.minutes), comparison.tolerance, comparison.baseline.burst)


def _forecast_for_usual_share(
    indicator: Indicator, versions: Versions, tolerance: float, release: Release, question: Question
) -> str:
    end = release.end
    # The failures of an earlier canary say nothing about the stable version.
    busiest = max(versions.values(), key=lambda own: add_between([own], end - HOUR_S, end).total, default={})
    baseline = estimate_baseline(list_minutes(busiest, end - HOUR_S, end), tolerance)
    if baseline.counts.ratio + tolerance >= 1:
        return ""
    per_minute = add_between(versions.values(), end - RECENT_S, end).total * MINUTE_S / RECENT_S
    left_s = (question.deadline or end + DEFAULT_WAIT_S) - end - question.warm_up_s
    share = USUAL_SHARE / (1 + USUAL_SHARE)
    pace = _Pace(indicator, share * per_minute, left_s, release.may_count_probes, is_assumed=True)
    return _describe(pace, (), baseline, tolerance, question)


def _describe(pace: _Pace, minutes: Sequence[Minute], baseline: Baseline, tolerance: float, question: Question) -> str:
    needed = count_needed(minutes, baseline, tolerance)
    more = pace.per_minute * max(pace.left_s, 0) / MINUTE_S
    if needed <= more or not pace.per_minute:
        return ""
    traffic = f"{pace.per_minute:,.0f}" if pace.per_minute >= 10 else f"{pace.per_minute:.2g}"
    wait = format_elapsed(needed / pace.per_minute * MINUTE_S)
    condition = "If it gets a tenth of the traffic," if pace.is_assumed else "With"
    when = "in time" if question.deadline else f"within {format_elapsed(DEFAULT_WAIT_S)}"
    late = f"{condition} {traffic} requests a minute, the new version cannot pass {pace.indicator.key} {when}."
    late += f" It needs about {wait} more."
    margin = find_margin(minutes, baseline, tolerance, more)
    # With a lower bar, health checks alone could pass the version.
    if margin is None or pace.may_count_probes:
        return f"{late} Send it more traffic, for example from a load test."
    shown = f"This traffic can rule out {format_percent(margin)} more {pace.indicator.counted}"
    budgets = math.ceil(round(margin / tolerance * question.tolerance, 6))
    if budgets <= MAX_TOLERANCE:
        shown += f"; --tolerance {budgets} would accept that many"
    if question.pass_on_timeout:
        return f"{late} {shown}."
    return f"{late} {shown}. With --pass-on-timeout, the release goes on at the deadline if no harm was found."
