"""The signal `silent-routes`: whether the new version has stopped answering a route that the stable one serves.

A request that never ends is never counted, so its absence is the only trace that it leaves.
"""

import math
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from functools import cache

from sightline_core.quantities import join_names
from sightline_slo.canary.comparison import Comparison
from sightline_slo.canary.model import HOUR_S, SILENT_ROUTES, Events, Points, Signal, Verdict, Versions, add_between
from sightline_slo.canary.pairing import list_minutes
from sightline_slo.canary.rollout import Rollout

_MIN_EXPECTED = 5
_CHANCE = 0.05
"""That a look finds any of the routes silent by chance, and so delays a pass."""
_MAX_ANSWERED_SHARE = 0.25
_MAX_RENAMED_FACTOR = 2


@dataclass(frozen=True, slots=True)
class _Silence:
    """A route of which the new version has answered few of the expected requests from a Unix time on."""

    route: str
    start: int
    answered: float
    expected: float


def judge_silent_routes(slos: Iterable[tuple[Events, Comparison]]) -> Signal:
    """Return the signal for the events of some SLOs. It makes a pass wait, and never says "worse"."""
    silences = {silence.route: silence for events, own in slos for silence in _list_unexplained(events, own)}
    if not silences:
        return Signal(SILENT_ROUTES, Verdict.NO_WORSE)
    answered = sum(silence.answered for silence in silences.values())
    expected = sum(silence.expected for silence in silences.values())
    routes = join_names(sorted(silences))
    reason = f"the new version has answered {answered:,.0f} of the about {expected:,.0f} requests expected on {routes}"
    return Signal(SILENT_ROUTES, Verdict.TOO_LITTLE_DATA, reason)


def _list_unexplained(events: Events, comparison: Comparison) -> Iterator[_Silence]:
    """Yield the silences that neither a new name of the route nor the habits of its clients explain."""
    rollout = comparison.rollout
    added = sorted(one.new.total for one in comparison.endpoints if one.name and not one.stable.total)
    for silence in sorted(_list_silences(comparison), key=lambda silence: silence.expected):
        low = silence.expected / _MAX_RENAMED_FACTOR
        high = silence.expected * _MAX_RENAMED_FACTOR
        successor = next((requests for requests in added if low <= requests <= high), None)
        if successor is not None and silence.start == rollout.start:
            added.remove(successor)
        elif rollout.alone_from:
            if _is_steady(silence.route, comparison):
                yield silence
        elif _reaches_most_instances(silence, events, rollout):
            yield silence


def _list_silences(comparison: Comparison) -> Iterator[_Silence]:
    """Yield the routes that are silent in the whole counted time, or since their last answer."""
    rollout = comparison.rollout
    min_expected = max(_MIN_EXPECTED, math.log((1 + len(comparison.routes)) / _CHANCE))

    @cache
    def find_scale(start: int) -> float:
        stable = _count_stable(comparison.versions.get(rollout.stable, {}), rollout, start)
        new = add_between([comparison.versions.get(rollout.version, {})], start, rollout.end).total
        return new / stable if stable else 0

    for route, versions in comparison.routes.items():
        new = versions.get(rollout.version, {})
        last = max((second for second, counts in new.items() if counts.total), default=0)
        for start in (rollout.start, max(rollout.start, last + 1)) if route else ():
            expected = find_scale(start) * _count_stable(versions.get(rollout.stable, {}), rollout, start)
            answered = add_between([new], start, rollout.end).total
            if answered <= _MAX_ANSWERED_SHARE * expected and _weigh_absence(answered, expected) >= min_expected:
                yield _Silence(route, start, answered, expected)
                break


def _weigh_absence(answered: float, expected: float) -> float:
    """Return the expected requests of which none arrives with the same chance, by Chernoff's bound."""
    if not answered:
        return expected
    return expected - answered - answered * math.log(expected / answered)


def _count_stable(points: Points, rollout: Rollout, start: int) -> float:
    if rollout.alone_from:
        return add_between([points], rollout.first_seen - HOUR_S, rollout.first_seen).total
    return add_between([points], start, rollout.end).total


def _is_steady(route: str, comparison: Comparison) -> bool:
    """Whether a route had requests in most minutes before. That of an hourly job need not have any now."""
    rollout = comparison.rollout

    def count_minutes(versions: Versions) -> int:
        minutes = list_minutes(versions[rollout.stable], rollout.first_seen - HOUR_S, rollout.first_seen)
        return sum(1 for counts in minutes if counts.total)

    return count_minutes(comparison.routes[route]) > count_minutes(comparison.versions) / 2


def _reaches_most_instances(silence: _Silence, events: Events, rollout: Rollout) -> bool:
    """A route's only client may keep its connection to one instance, and then never calls the canary."""
    stable = (group for group in events if group.version == rollout.stable)
    active = [group for group in stable if add_between([events[group]], silence.start, rollout.end).total]
    serving = {group.instance for group in active if group.route == silence.route}
    return len(serving) > len({group.instance for group in active}) / 2
