"""The signal `4xx`: whether the new version rejects far more requests, which an SLO rightly does not count as bad."""

from sightline_slo.canary import sequential
from sightline_slo.canary.comparison import compare
from sightline_slo.canary.judge import count_alike, count_recent_excess, is_worse
from sightline_slo.canary.model import CLIENT_ERRORS, Counts, Events, Signal, Verdict
from sightline_slo.canary.outliers import MIN_EXCESS, stands_out
from sightline_slo.canary.rollout import Rollout
from sightline_slo.canary.routes import find_broken_route, list_unseen_routes
from sightline_slo.canary.text import format_counts, name_route

_TOLERANCE = 0.05
"""It grows by the stable version's share, so that the share must also double."""
_ROUTE_TOLERANCE = 0.3
_TESTS = 2 / sequential.SIGNAL_SHARE
"""The whole service and its routes each get half of the signal's share."""


def judge_client_errors(events: Events, rollout: Rollout) -> Signal:
    """Return the signal for events in which the answers with 4xx are the bad ones."""
    if not any(counts.bad for group in events if group.version == rollout.version for counts in events[group].values()):
        return Signal(CLIENT_ERRORS, Verdict.NO_WORSE)
    comparison = compare(events, rollout, _TOLERANCE)
    burst = comparison.baseline.burst
    new, stable = count_alike(comparison.minutes)
    tolerance = _TOLERANCE + min(stable.ratio, (1 - stable.ratio) / 2)
    if is_worse(comparison.minutes, tolerance, burst, _TESTS, if_broken=True):
        return Signal(CLIENT_ERRORS, Verdict.WORSE, _describe("", new, stable))
    # An added route may rightly reject its callers, unless it has taken the place of another.
    is_renamed = bool(list_unseen_routes(comparison))
    verdict, route = find_broken_route(comparison, _ROUTE_TOLERANCE, _TESTS, with_added=is_renamed)
    if route:
        return Signal(CLIENT_ERRORS, verdict, _describe(f" on {name_route(route.name)}", route.new, route.stable))
    if stands_out(new, stable, tolerance) or count_recent_excess(comparison.strata, rollout, tolerance) >= MIN_EXCESS:
        return Signal(CLIENT_ERRORS, Verdict.TOO_LITTLE_DATA, _describe("", new, stable))
    return Signal(CLIENT_ERRORS, Verdict.NO_WORSE)


def _describe(where: str, new: Counts, stable: Counts) -> str:
    return f"the new version answers {format_counts(new)} with 4xx{where}, against {format_counts(stable)}"
