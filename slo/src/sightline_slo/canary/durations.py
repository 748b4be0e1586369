"""The signal `duration`: whether the new version's requests, or its slowest ones, take many times as long.

Few requests that stall break no SLO of latency, and a service may have none. Durations have no error budget by which a
version could be called worse, so this signal only makes a pass wait.
"""

import math
from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass, replace
from operator import itemgetter

from sightline_core.lookup_indexes import group_by
from sightline_slo.canary.comparison import compare
from sightline_slo.canary.judge import count_alike
from sightline_slo.canary.model import HOUR_S, MINUTE_S, Events
from sightline_slo.canary.outliers import stands_out
from sightline_slo.canary.rollout import Rollout, name_version
from sightline_slo.canary.text import format_counts

_MANY_TIMES = 3
_MIN_LONGER_S = 0.05
"""Less is hardly noticed, and a runtime that is still warming up needs as much."""
WINDOW_S = 10 * MINUTE_S
"""A slow start delays a pass for so long at most."""
_SLOW_TOLERANCE = 0.005
_LASTING_FACTOR = 2
_MIN_SHARE_OF_TIME = 0.1
_MIN_REQUESTS = 5
_NOISE = 10
"""The mean of few requests must be longer still, the more so the more routes are tried."""


@dataclass(frozen=True, slots=True)
class _Timing:
    """Some requests, the sum of their durations, and that of as many in the stable version on the same routes."""

    requests: float
    seconds: float
    usual_seconds: float = 0


type _Minutes = Mapping[int, _Timing]
"""By the number of minutes before the end."""


def find_longer_mean(events: Events, rollout: Rollout) -> str | None:
    """Return how much longer the requests take, on all routes or on one. The events have their seconds as `bad`."""
    stable_start = rollout.first_seen - HOUR_S if rollout.alone_from else rollout.start
    new = _list_minutes(events, rollout.version, rollout.start, rollout.end)
    stable_minutes = _list_minutes(events, rollout.stable, stable_start, rollout.end)
    stable = {route: _add(minutes.values()) for route, minutes in stable_minutes.items()}
    whole = _add(stable.values())
    if not whole.seconds:
        return None
    # If all routes have new names, the versions are compared as a whole.
    usual = {route: stable[route] for route in new if route in stable} or dict.fromkeys(new, whole)
    routes = {route: _add_usual(new[route], usual[route]) for route in usual}
    candidates = [("requests", _add_by_minute(pair for own in routes.values() for pair in own.items()), whole)]
    candidates += [(f"requests on {route}", routes[route], usual[route]) for route in routes if route]
    usual_seconds = sum(timing.usual_seconds for own in routes.values() for timing in own.values())
    for name, minutes, compared in candidates:
        own = _add(minutes.values())
        if not _is_much_longer(own, compared.requests, len(candidates)):
            continue
        # Of many routes, some always have an outlier. Those of a route count only if they weigh on the service.
        weighs = own.seconds - own.usual_seconds >= _MIN_SHARE_OF_TIME * usual_seconds
        if _is_mostly_slow(minutes) or (weighs and not _was_one_pause(minutes, rollout)):
            against = f"{_format_ms(own.usual_seconds / own.requests)} in {name_version(rollout.stable)}"
            return f"its {name} take {_format_ms(own.seconds / own.requests)} on average, against {against}"
    return None


def find_slow_limit(stable_p99_s: float) -> float:
    """Return the duration from which a request takes many times as long as the stable version's slow ones."""
    return max(_MANY_TIMES * stable_p99_s, stable_p99_s + _MIN_LONGER_S)


def find_more_slow_requests(events: Events, rollout: Rollout, limit_s: float) -> str | None:
    """Return how many more requests take longer than a limit. These are the bad ones of the events."""
    new, stable = count_alike(compare(events, rollout, _SLOW_TOLERANCE).minutes)
    # Only a histogram that lacks the bucket of the limit has no fast request, with a mean that is not much longer.
    if new.ratio == 1 or not stands_out(new, stable, _SLOW_TOLERANCE + stable.ratio):
        return None
    slow = f"{format_counts(new)} of its requests take longer than {_format_ms(limit_s)}"
    return f"{slow}, against {format_counts(stable)} in {name_version(rollout.stable)}"


def _is_much_longer(timing: _Timing, stable_requests: float, tests: int) -> bool:
    if min(timing.requests, stable_requests) < _MIN_REQUESTS:
        return False
    factor = _MANY_TIMES + _NOISE * math.log(tests) * (1 / timing.requests + 1 / stable_requests)
    return timing.seconds >= max(factor * timing.usual_seconds, timing.usual_seconds + _MIN_LONGER_S * timing.requests)


def _is_mostly_slow(minutes: _Minutes) -> bool:
    slow = [timing for timing in minutes.values() if timing.seconds >= _MANY_TIMES * timing.usual_seconds]
    return len(slow) > len(minutes) / 2


def _was_one_pause(minutes: _Minutes, rollout: Rollout) -> bool:
    """Whether only one minute of a whole window was slow. In the last minute, it may be the first of many."""
    worst = max(minutes, key=lambda number: minutes[number].seconds - minutes[number].usual_seconds)
    others = _add(timing for number, timing in minutes.items() if number != worst)
    is_whole = rollout.end - rollout.start >= WINDOW_S
    return is_whole and worst > 0 and others.seconds <= _LASTING_FACTOR * others.usual_seconds


def _list_minutes(events: Events, version: str, start: int, end: int) -> dict[str, _Minutes]:
    """Return the minutes of each route that has had requests."""
    routes: defaultdict[str, list[tuple[int, _Timing]]] = defaultdict(list)
    for group, points in events.items():
        for second, counts in points.items():
            if group.version == version and start <= second < end:
                routes[group.route].append(((end - 1 - second) // MINUTE_S, _Timing(counts.total, counts.bad)))
    return {route: _add_by_minute(own) for route, own in routes.items() if any(one.requests for _, one in own)}


def _add_usual(minutes: _Minutes, stable: _Timing) -> _Minutes:
    mean = stable.seconds / stable.requests
    return {number: replace(timing, usual_seconds=timing.requests * mean) for number, timing in minutes.items()}


def _add_by_minute(timings: Iterable[tuple[int, _Timing]]) -> _Minutes:
    return {number: _add(one for _, one in own) for number, own in group_by(timings, itemgetter(0)).items()}


def _add(timings: Iterable[_Timing]) -> _Timing:
    parts = list(timings)
    requests = sum(part.requests for part in parts)
    return _Timing(requests, sum(part.seconds for part in parts), sum(part.usual_seconds for part in parts))


def _format_ms(seconds: float) -> str:
    return f"{1000 * seconds:,.0f} ms"
