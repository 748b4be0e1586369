"""The signals `3xx`, `4xx` and `5xx`: whether the new version gives far more answers that no SLO counts as bad."""

from sightline_slo.canary import sequential
from sightline_slo.canary.comparison import Comparison, compare
from sightline_slo.canary.judge import count_alike, count_recent_excess, is_worse
from sightline_slo.canary.model import CLIENT_ERRORS, REDIRECTS, SERVER_ERRORS, Counts, Events, Signal, Verdict
from sightline_slo.canary.outliers import MIN_EXCESS, stands_out
from sightline_slo.canary.rollout import Rollout
from sightline_slo.canary.routes import find_broken_route, list_unseen_routes
from sightline_slo.canary.text import format_counts, name_route

_TOLERANCES = {REDIRECTS: 0.005, CLIENT_ERRORS: 0.05, SERVER_ERRORS: 0.01}
"""Each grows by the stable version's share, which must so also double. Scanners cause 4xx, but hardly any redirects."""
_ROUTE_TOLERANCE = 0.3
_TESTS = 2 * len(_TOLERANCES) / sequential.SIGNAL_SHARE
"""The classes share the part of one signal. In each, the whole service and its routes get half."""


def judge_status(status: str, events: Events, rollout: Rollout, slo_tolerance: float) -> Signal:
    """Return the signal for events in which the answers with a class of status are the bad ones.

    The signal of 5xx is never stricter than `slo_tolerance`, the tolerance of the strictest SLO.
    """
    if not any(counts.bad for group in events if group.version == rollout.version for counts in events[group].values()):
        return Signal(status, Verdict.NO_WORSE)
    base = _TOLERANCES[status]
    if status == SERVER_ERRORS:
        base = max(base, slo_tolerance)
    comparison = _compare_known_routes(events, rollout, base)
    burst = comparison.baseline.burst
    new, stable = count_alike(comparison.minutes)
    tolerance = base + min(stable.ratio, (1 - stable.ratio) / 2)
    if is_worse(comparison.minutes, tolerance, burst, _TESTS, if_broken=True):
        return Signal(status, Verdict.WORSE, _describe(status, new, stable))
    verdict, route = find_broken_route(comparison, max(_ROUTE_TOLERANCE, 2 * base), _TESTS)
    if route:
        return Signal(status, verdict, _describe(f"{status} on {name_route(route.name)}", route.new, route.stable))
    if stands_out(new, stable, tolerance) or count_recent_excess(comparison.strata, rollout, tolerance) >= MIN_EXCESS:
        return Signal(status, Verdict.TOO_LITTLE_DATA, _describe(status, new, stable))
    return Signal(status, Verdict.NO_WORSE)


def _compare_known_routes(events: Events, rollout: Rollout, tolerance: float) -> Comparison:
    """An added route may rightly redirect or reject its callers, unless it has taken the place of another."""
    comparison = compare(events, rollout, tolerance)
    added = {route for route, versions in comparison.routes.items() if route and rollout.stable not in versions}
    if not added or list_unseen_routes(comparison):
        return comparison
    return compare({group: points for group, points in events.items() if group.route not in added}, rollout, tolerance)


def _describe(answer: str, new: Counts, stable: Counts) -> str:
    return f"the new version answers {format_counts(new)} with {answer}, against {format_counts(stable)}"
