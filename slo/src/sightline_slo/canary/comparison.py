"""Chooses what the new version is compared with: the healthy instances of one version, on the same routes."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sightline_core.lookup_indexes import group_by
from sightline_slo.canary.baseline import Baseline
from sightline_slo.canary.judge import find_baseline
from sightline_slo.canary.model import HOUR_S, Counts, Endpoint, Events, Versions, add_between, add_by_key
from sightline_slo.canary.outliers import find_sick_instances, find_spread, find_z_score
from sightline_slo.canary.pairing import Stratum, pair_minutes
from sightline_slo.canary.sequential import Minute

if TYPE_CHECKING:
    from sightline_slo.canary.rollout import Rollout

_OTHER_MIX_Z_SCORE = 2.5


@dataclass(frozen=True, slots=True)
class Comparison:
    """The events of the new and the stable version.

    Attributes:
        routes: the same events by route. Requests that matched none have an empty one.
        endpoints: the sums of each route in the compared time.
        strata: the same events in parts, in each of which both versions get the same mix of routes.
        sick: the stable instances that are left out.
        spread: by how much the other stable instances differ; see `find_spread`.
    """

    rollout: Rollout
    tolerance: float
    versions: Versions
    baseline: Baseline
    routes: Mapping[str, Versions]
    endpoints: Sequence[Endpoint]
    strata: Sequence[Stratum]
    minutes: Sequence[Minute]
    sick: Sequence[str]
    spread: float


def compare(events: Events, rollout: Rollout, tolerance: float) -> Comparison:
    """Return the comparison of a rollout's versions."""
    sick = find_sick_instances(events, rollout, tolerance)
    kept = [
        group
        for group in events
        if group.version == rollout.version or (group.version == rollout.stable and group.instance not in sick)
    ]
    routes = {
        route: add_by_key((group.version, events[group]) for group in groups)
        for route, groups in group_by(kept, lambda group: group.route).items()
    }
    versions = add_routes(routes.values())
    baseline = find_baseline(versions, rollout, tolerance)
    endpoints = _count_endpoints(routes, rollout, max(versions.get(rollout.version, ()), default=0))
    strata = [Stratum(versions, baseline)]
    if apart := _find_other_mix(endpoints):
        rest = add_routes(own for route, own in routes.items() if route not in apart)
        parts = [rest, *(routes[route] for route in apart)]
        strata = [Stratum(own, replace(find_baseline(own, rollout, tolerance), burst=baseline.burst)) for own in parts]
    minutes = pair_minutes(strata, rollout, tolerance)
    spread = find_spread({group: events[group] for group in kept}, rollout, tolerance, baseline.burst)
    return Comparison(rollout, tolerance, versions, baseline, routes, endpoints, strata, minutes, sick, spread)


def add_routes(routes: Iterable[Versions]) -> Versions:
    """Return the events of each version on some routes."""
    return add_by_key(pair for versions in routes for pair in versions.items())


def _count_endpoints(routes: Mapping[str, Versions], rollout: Rollout, last_new: int) -> list[Endpoint]:
    stable_start = rollout.first_seen - HOUR_S if rollout.alone_from else rollout.start
    end = min(rollout.end, last_new + 1)
    endpoints = []
    for route, versions in routes.items():
        new = add_between([versions.get(rollout.version, {})], rollout.start, end)
        stable = add_between([versions.get(rollout.stable, {})], stable_start, end)
        endpoints.append(Endpoint(route, new, stable))
    return endpoints


def _find_other_mix(endpoints: Sequence[Endpoint]) -> list[str]:
    """Return the routes of which the new version gets another share than of the busiest one that both serve.

    Only requests decide this, not failures, so the tests stay fair. The other routes stay together, because a minute
    of a rare one says little. So do requests without a route: a version may fail before it has chosen one.
    """
    shares = {
        endpoint.name: Counts(endpoint.new.total, endpoint.new.total + endpoint.stable.total)
        for endpoint in endpoints
        if endpoint.name and endpoint.stable.total
    }
    busiest = max((share for share in shares.values() if share.bad), key=lambda share: share.total, default=Counts())
    return [route for route, share in shares.items() if abs(find_z_score(share, busiest)) >= _OTHER_MIX_Z_SCORE]
