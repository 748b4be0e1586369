"""Finds a rollout in the events of a service: when the new version began, and which versions run beside it."""

from collections import defaultdict
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import dataclass
from itertools import pairwise

from sightline_core.outputs.times import format_time
from sightline_core.quantities import join_names
from sightline_slo.canary.model import HOUR_S, MINUTE_S, NO_VERSION, Question, Versions

_NEW_VERSION = "give the release a new version, also if only its configuration has changed"
_NEW_OR_SINCE = f"{_NEW_VERSION}, or use --since if the rollout began earlier"
_ALONE_S = 3 * MINUTE_S
"""After so long with less than `_MIN_STABLE_SHARE` of the events, the other versions have stopped."""
_MIN_STABLE_SHARE = 0.15
"""Old pods may go on with health checks that have no route, and say nothing about the requests of users."""
_MIN_PAUSE_S = 10 * MINUTE_S
_MIN_MISSED_EVENTS = 20


class NoRolloutError(Exception):
    """Says why nothing can be compared. `is_final` if more data cannot change that."""

    def __init__(self, reason: str, *, is_final: bool = False) -> None:
        super().__init__(reason)
        self.is_final = is_final


@dataclass(frozen=True, slots=True)
class Rollout:
    """A new version. Times are Unix seconds.

    Attributes:
        start: the end of its warm-up.
        end: the time up to which the data is complete.
        alone_from: when the stable version stopped; None while it runs.
        others: further versions that run, and are not compared.
    """

    version: str
    stable: str
    first_seen: int
    start: int
    end: int
    alone_from: int | None
    others: tuple[str, ...] = ()


def find_rollout(slos: Iterable[Versions], question: Question, end: int, step: int) -> Rollout:
    """Return the rollout that the points of a service's SLOs show.

    Raises:
        NoRolloutError: the version has sent nothing, has run before, or there is no other one.
    """
    traffic = _add_traffic(slos)
    version = question.version
    new = traffic.pop(version, None)
    if not new:
        seen = join_names(sorted(map(name_version, traffic)))
        if seen:
            raise NoRolloutError(f"it has sent nothing; the versions with requests are: {seen}")
        raise NoRolloutError("it has sent nothing; neither has any other version, so try `sightline doctor`")
    first_seen = min(new)
    if first_seen + step <= question.since:
        raise NoRolloutError(f"it already ran before {format_time(question.since)}; {_NEW_OR_SINCE}", is_final=True)
    if stopped := _find_pause(new, [second for seconds in traffic.values() for second in seconds]):
        reason = f"it already ran until {format_time(stopped)}, and has started again; {_NEW_VERSION}"
        raise NoRolloutError(reason, is_final=True)
    last_seen = {name: max(seconds) for name, seconds in traffic.items() if max(seconds) >= first_seen - HOUR_S}
    if not last_seen:
        fix = f"unless it is the first one, {_NEW_VERSION}"
        raise NoRolloutError(f"no other version ran beside it or in the hour before; {fix}")
    if all(min(traffic[name]) > first_seen + MINUTE_S for name in last_seen):
        raise NoRolloutError(f"it already ran before the other versions; {_NEW_VERSION}", is_final=True)
    # A release that was aborted before this one is no part of the baseline.
    last = max(last_seen.values())
    running = sorted(name for name, second in last_seen.items() if second >= min(first_seen, last - MINUTE_S))
    stable = _choose_stable({name: traffic[name] for name in running}, first_seen, last)
    start = first_seen + step + question.warm_up_s
    if question.needs_stable and last < end - _ALONE_S:
        raise NoRolloutError(f"no other version runs beside it; {_NEW_VERSION}")
    shared_until = _find_last_shared(new, traffic[stable], start) or first_seen
    if max(shared_until, first_seen) < question.alone_since:
        raise NoRolloutError(f"it has run alone since {format_time(shared_until)}; {_NEW_OR_SINCE}", is_final=True)
    alone_from = shared_until if shared_until < end - _ALONE_S else None
    others = tuple(name for name in running if name != stable)
    return Rollout(version, stable, first_seen, start, end, alone_from, others)


def _choose_stable(traffic: Mapping[str, Mapping[int, float]], first_seen: int, last: int) -> str:
    """Return the version with the most events in the hour before, of those that had a real share until `last`."""

    def count(name: str, start: int, end: int) -> float:
        return sum(events for second, events in traffic[name].items() if start <= second < end)

    recent = {name: count(name, last - _ALONE_S, last + 1) for name in traffic}
    serving = [name for name in traffic if recent[name] >= _MIN_STABLE_SHARE * max(recent.values())]
    return max(serving, key=lambda name: (count(name, first_seen - HOUR_S, first_seen), recent[name]))


def _find_last_shared(new: Mapping[int, float], stable: Mapping[int, float], start: int) -> int | None:
    """Return the end of the last minute from `start` in which the stable version had a real share of the events."""
    lead: defaultdict[int, float] = defaultdict(float)
    for events, weight in ((new, -_MIN_STABLE_SHARE), (stable, 1 - _MIN_STABLE_SHARE)):
        for second, count in events.items():
            lead[(second - start) // MINUTE_S] += weight * count
    return max((start + (minute + 1) * MINUTE_S for minute, value in lead.items() if value > 0), default=None)


def name_version(version: str) -> str:
    """Return a version for a sentence."""
    return "(no version)" if version == NO_VERSION else version


def _add_traffic(slos: Iterable[Versions]) -> dict[str, dict[int, float]]:
    """Return the events of each version at the times that have some. SLOs may count the same ones."""
    traffic: dict[str, dict[int, float]] = {}
    for versions in slos:
        for version, points in versions.items():
            for second, counts in points.items():
                if counts.total > 0:
                    events = traffic.setdefault(version, {})
                    events[second] = max(events.get(second, 0), counts.total)
    return traffic


def _find_pause(events: Mapping[int, float], others: Sequence[int]) -> int | None:
    """Return when a version fell silent for longer than its traffic explains, while others sent at `others`."""
    seconds = sorted(events)
    sent = 0.0
    for before, after in pairwise(seconds):
        sent += events[before]
        missed = sent * (after - before) / max(before - seconds[0], _MIN_PAUSE_S)
        is_long = after - before >= _MIN_PAUSE_S and missed >= _MIN_MISSED_EVENTS
        if is_long and any(before + MINUTE_S < second < after - MINUTE_S for second in others):
            return before
    return None
