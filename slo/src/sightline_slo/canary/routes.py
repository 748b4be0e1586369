"""Finds a route that the new version has broken, however small its part of the service is."""

import math
from collections.abc import Iterator, Sequence
from dataclasses import replace

from sightline_slo.canary.comparison import Comparison, add_routes
from sightline_slo.canary.judge import RECENT_S, find_baseline, is_worse
from sightline_slo.canary.model import Endpoint, Verdict, Versions, add_counts
from sightline_slo.canary.outliers import MIN_EXCESS, stands_out
from sightline_slo.canary.pairing import Stratum, pair_minutes

_MIN_BURST_SHARE = 0.25
"""A burst spreads over the routes of its instance, but a client's retries stay on one."""
_MIN_EARLY_EXCESS = 0.5
"""A busy service can pass before a rare route has had a second request. At first, one failure there makes it wait."""
_MIN_MISSED_REQUESTS = 5


def find_broken_route(comparison: Comparison, tolerance: float, tests: float) -> tuple[Verdict, Endpoint | None]:
    """Return `WORSE` with a route that is beyond the tolerance, `TOO_LITTLE_DATA` with a suspect one, or `NO_WORSE`.

    `tests` is the number of tests that share `ALPHA` if all routes count as one.
    """
    if len(comparison.routes) < 2:
        return Verdict.NO_WORSE, None
    candidates = list(_list_candidates(comparison))
    is_early = comparison.rollout.end - comparison.rollout.start < RECENT_S
    min_excess = _MIN_EARLY_EXCESS if is_early else MIN_EXCESS
    suspects = _find_lost_route(comparison)
    for members, versions in candidates:
        new = add_counts(member.new for member in members)
        stable = add_counts(member.stable for member in members)
        if new.bad - (stable.ratio + tolerance) * new.total < min_excess:
            continue
        worst = max(members, key=_count_excess)
        rollout = comparison.rollout
        share = new.total / sum(endpoint.new.total for endpoint in comparison.endpoints)
        burst = 1 + (comparison.baseline.burst - 1) * max(share, _MIN_BURST_SHARE)
        baseline = find_baseline(versions, rollout, tolerance, burst)
        if baseline.counts.total and not stable.total:
            rollout = replace(rollout, alone_from=rollout.start)
        minutes = pair_minutes([Stratum(versions, baseline)], rollout, tolerance)
        if is_worse(minutes, tolerance, baseline.burst, tests * len(candidates), if_broken=True):
            return Verdict.WORSE, worst
        usual = add_counts([stable, baseline.counts])
        if not usual.total:
            usual = add_counts(minute.stable for minute in minutes)
        if stands_out(new, usual, tolerance, min_excess=min_excess):
            suspects.append(worst)
    if suspects:
        return Verdict.TOO_LITTLE_DATA, max(suspects, key=_count_excess)
    return Verdict.NO_WORSE, None


def find_most_different(comparison: Comparison) -> Endpoint | None:
    """Return the route with the most additional bad events."""
    worse = [endpoint for endpoint in comparison.endpoints if endpoint.name and _count_excess(endpoint) >= 1]
    return max(worse, key=_count_excess, default=None)


def list_unseen_routes(comparison: Comparison, min_missed: float = _MIN_MISSED_REQUESTS) -> dict[str, float]:
    """Return the routes without a request to the new version, with the requests that its share would be."""
    scale = _find_scale(comparison)
    unseen = (endpoint for endpoint in comparison.endpoints if endpoint.name and not endpoint.new.total)
    return {one.name: scale * one.stable.total for one in unseen if scale * one.stable.total > min_missed}


def _find_lost_route(comparison: Comparison) -> list[Endpoint]:
    """Return the requests without a route, if their additional bad events may be the requests of an unseen route."""
    missed = min(list_unseen_routes(comparison, 2 * MIN_EXCESS).values(), default=math.inf)
    unnamed = (endpoint for endpoint in comparison.endpoints if not endpoint.name)
    return [one for one in unnamed if one.new.bad - _find_scale(comparison) * one.stable.bad >= missed / 2]


def _find_scale(comparison: Comparison) -> float:
    """Return the new version's requests for each of the stable one."""
    stable = sum(endpoint.stable.total for endpoint in comparison.endpoints)
    return sum(endpoint.new.total for endpoint in comparison.endpoints) / stable if stable else 0


def _list_candidates(comparison: Comparison) -> Iterator[tuple[Sequence[Endpoint], Versions]]:
    """Yield each route that both versions serve, and then all others as one.

    The requests of a route that was lost or renamed are among those others, for both versions.
    """
    stable = comparison.rollout.stable
    others = []
    for endpoint in comparison.endpoints:
        versions = comparison.routes[endpoint.name]
        if endpoint.name and endpoint.new.total and stable in versions:
            yield [endpoint], versions
        else:
            others.append(endpoint)
    if not any(endpoint.new.total for endpoint in others):
        return
    versions = add_routes(comparison.routes[endpoint.name] for endpoint in others)
    if any(endpoint.stable.total for endpoint in others) or not comparison.versions.get(stable):
        yield others, versions
    else:
        yield others, {**versions, stable: comparison.versions[stable]}


def _count_excess(endpoint: Endpoint) -> float:
    return endpoint.new.bad - endpoint.stable.ratio * endpoint.new.total
