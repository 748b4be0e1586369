"""Finds the stretches of time in which a service or a route failed, was slow, or had no requests."""

import math
from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass, replace
from typing import NamedTuple

import numpy as np
from numpy.typing import NDArray

from sightline_core.lookup_indexes import group_by
from sightline_investigation.levels import Segment, segment_means, segment_shares, segment_silence
from sightline_investigation.model import Degradation, DegradationKind

type Values = NDArray[np.float64]

MIN_PAUSE_MS = 20_000
"""A shorter healthy time is no end of a fault."""
_MIN_LENGTH_MS = 10_000
_MIN_REQUESTS = 5
_MANY_FAILURES = 50
"""This many are an episode however short it is. Smaller bursts are the noise of a baseline."""
_MIN_USUAL_REQUESTS = 20
_MIN_USUAL_MS = 60_000
"""A level can be the usual one if it has lasted this long."""
_MIN_HEALTHY = 1 / 3
"""Of the time, on a bad night."""
_LATENCY_FLOOR_MS = 25
"""Added to each request, so that a rise from 5 to 15 ms is none."""
_SLOW_FACTOR = 2.2
_MAX_USUAL = 1.3  # times the usual latency
_CHANCE = 0.005
_MAX_BAD_SHARE = 0.9  # a few requests may always have been lucky
_OBSERVATION_MS = 2000
"""Requests that are closer together wait for the same things, and count as one observation."""
_MAX_OBSERVATIONS = 6  # of one interval, however long it is
_MIN_SILENCE_MS = 30_000  # a restart takes less
_MIN_MISSED = 15  # chance leaves out so many requests less than once in a million times
_MAX_SILENT = 0.1  # of the usual requests
_MAX_DWINDLED = 0.5


@dataclass(frozen=True, slots=True)
class Activity:
    """The requests of a route in each interval, with their failures, other statuses 4xx, and total time."""

    service: str
    route: str
    hits: Values
    errors: Values
    refusals: Values
    time_ms: Values


class Grid(NamedTuple):
    """Intervals of `step` milliseconds."""

    start: int
    step: int

    def time_at(self, index: int | np.integer) -> int:
        """Return the start of an interval."""
        return self.start + int(index) * self.step

    @property
    def max_observations(self) -> float:
        """The independent observations that one interval can have."""
        return min(self.step / _OBSERVATION_MS, _MAX_OBSERVATIONS)


class _Course(NamedTuple):
    """One measure of a route. `find_limit` returns the level that is clearly worse than a given one."""

    activity: Activity
    kind: DegradationKind
    amounts: Values
    counts: Values
    find_limit: Callable[[float], float]


def find_degradations(routes: Sequence[Activity], grid: Grid) -> list[Degradation]:
    """Return the degradations of each route and of each whole service. A further rise within one is another."""
    by_service = group_by(routes, lambda route: route.service)
    wholes = [_add_up(own) for own in by_service.values()]
    rows = [*wholes, *(route for route in routes if len(by_service[route.service]) > 1)]
    if not rows:
        return []
    return [*_find_failures(rows, wholes, grid), *_find_slowness(routes, grid), *_find_silence(wholes, grid)]


def _add_up(routes: Sequence[Activity]) -> Activity:
    sums = np.sum([(route.hits, route.errors, route.refusals, route.time_ms) for route in routes], axis=0)
    return Activity(routes[0].service, "", *sums)


def _limit_failures(share: float) -> float:
    return min(max(3 * share, share + 0.01), share + 0.25)


def _limit_refusals(share: float) -> float:
    return max(2 * share, share + 0.15)  # scanners and expired sessions bring smaller rises


def _limit_latency(level: float) -> float:
    return _SLOW_FACTOR * level


def _find_failures(rows: Sequence[Activity], services: Sequence[Activity], grid: Grid) -> Iterator[Degradation]:
    courses = [_Course(row, "errors", row.errors, row.hits, _limit_failures) for row in rows]
    courses += [_Course(row, "refusals", row.refusals, row.hits, _limit_refusals) for row in services]
    courses = [course for course in courses if course.amounts.sum() >= _MIN_REQUESTS]
    if not courses:
        return
    divided = segment_shares(np.array([c.amounts for c in courses]), np.array([c.counts for c in courses]))
    for course, segments in zip(courses, divided, strict=True):
        levels = [segment.level for segment in segments if segment.size >= _MIN_USUAL_REQUESTS]
        if levels:
            yield from _cut(course, segments, min(levels), grid)


def _find_slowness(routes: Sequence[Activity], grid: Grid) -> Iterator[Degradation]:
    """Yield the slow times of routes, and those of services by their routes' usual times, whatever the mix is."""
    usual = list(_find_usual_latencies([_measure_latency(route) for route in routes], grid))
    by_service = group_by(usual, lambda row: row[0].activity.service)
    wholes = [_scale_to_usual([(row[0], row[2]) for row in own]) for own in by_service.values() if len(own) > 1]
    for whole, segments in zip(wholes, _segment_latencies(wholes, grid), strict=True):
        yield from _cut(whole, segments, _LATENCY_FLOOR_MS, grid)
    for course, segments, level in usual:
        yield from _cut(course, segments, level, grid)


def _scale_to_usual(routes: Sequence[tuple[_Course, float]]) -> _Course:
    """Return the time of a service, given its routes with their usual times, scaled so that the floor is usual."""
    counts = np.sum([course.counts for course, _ in routes], axis=0)
    expected = np.sum([course.counts * level for course, level in routes], axis=0)
    amounts = np.sum([course.amounts for course, _ in routes], axis=0)
    scaled = amounts * counts * _LATENCY_FLOOR_MS / np.maximum(expected, 1e-9)
    return _Course(replace(routes[0][0].activity, route=""), "latency", scaled, counts, _limit_latency)


def _segment_latencies(courses: Sequence[_Course], grid: Grid) -> list[list[Segment]]:
    if not courses:
        return []
    amounts = np.array([course.amounts for course in courses])
    return segment_means(amounts, np.array([course.counts for course in courses]), grid.max_observations)


def _measure_latency(route: Activity) -> _Course:
    """Requests that fail at once say nothing about latency, and intervals without durations neither."""
    is_known = np.isfinite(route.time_ms) & (route.hits > 0)
    means = np.where(is_known, route.time_ms / np.maximum(route.hits, 1e-9), 0)
    is_failing = 2 * (route.errors + route.refusals) > route.hits
    served = means[is_known & ~is_failing]
    if served.size:
        is_known &= ~(is_failing & (means < _SLOW_FACTOR * np.median(served)))
    counts = np.where(is_known, route.hits, 0)
    return _Course(route, "latency", counts * (means + _LATENCY_FLOOR_MS), counts, _limit_latency)


def _find_usual_latencies(courses: Sequence[_Course], grid: Grid) -> Iterator[tuple[_Course, list[Segment], float]]:
    """Yield each course with its segments and its usual level. The lowest may be that of a fault which skips work."""
    for course, segments in zip(courses, _segment_latencies(courses, grid), strict=True):
        if not segments:
            continue
        lengths = [segment.stop - segment.first for segment in segments]
        usual = float(np.quantile(np.repeat([s.level for s in segments], lengths), _MIN_HEALTHY, method="lower"))
        if lengths[0] >= _MIN_HEALTHY * sum(lengths):
            usual = segments[0].level
        elif lengths[0] * grid.step >= _MIN_USUAL_MS:
            usual = min(usual, segments[0].level)
        yield course, segments, usual


def _cut(course: _Course, segments: Sequence[Segment], usual: float, grid: Grid) -> Iterator[Degradation]:
    """Yield the stretches that are clearly worse than a level, and within each those worse than its beginning."""
    limit = course.find_limit(usual)
    stretches: list[list[Segment]] = []
    for segment in segments:
        if segment.level <= _find_recovered(course, usual):
            continue
        if stretches and (segment.first - stretches[-1][-1].stop) * grid.step < MIN_PAUSE_MS:
            stretches[-1].append(segment)
        elif segment.level > limit:
            stretches.append([segment])
    for stretch in stretches:
        yield from _describe(course, stretch[0].first, stretch[-1].stop, usual, grid)
        settled = next((row for row in stretch if (row.stop - stretch[0].first) * grid.step >= MIN_PAUSE_MS), None)
        if settled:
            later = [segment for segment in stretch if segment.first > settled.first]
            yield from _cut(course, later, max(settled.level, limit), grid)


def _find_recovered(course: _Course, usual: float) -> float:
    """Return the level below which a fault has ended. One that is near its limit would otherwise come and go."""
    return (usual + course.find_limit(usual)) / 2


def _describe(course: _Course, first: int, stop: int, usual: float, grid: Grid) -> Iterator[Degradation]:
    """Yield the parts of a stretch between its pauses, from bad interval to bad interval. The smallest are noise."""
    bad = first + np.flatnonzero((course.amounts > _find_recovered(course, usual) * course.counts)[first:stop])
    counted = course.counts if course.kind == "latency" else course.amounts
    served = np.r_[0, course.counts.cumsum()]
    share = min(counted[bad].sum() / (served[bad[-1] + 1] - served[bad[0]]), _MAX_BAD_SHARE)
    # So many healthy requests in a row are no chance.
    enough = math.log(_CHANCE) / math.log1p(-share)

    def is_pause(after: int | np.integer, before: int | np.integer) -> bool:
        used = np.flatnonzero(course.counts[after + 1 : before])
        return bool(served[before] - served[after + 1] >= enough and (used[-1] + 1) * grid.step >= MIN_PAUSE_MS)

    pauses = [number for number in range(1, len(bad)) if is_pause(bad[number - 1], bad[number])]
    for part in np.split(bad, pauses):
        count = counted[part].sum()
        start = grid.time_at(part[0])
        end = grid.time_at(part[-1] + 1)
        is_brief = end - start < _MIN_LENGTH_MS and (course.kind != "errors" or count < _MANY_FAILURES)
        if count >= _MIN_REQUESTS and not is_brief:
            rise = _find_first_rise(course, int(part[0]), usual)
            earliest = grid.start + round(
                float(np.interp(served[rise] - enough, served, range(len(served)))) * grid.step
            )
            has_ended = is_pause(part[-1], len(course.counts))
            activity = course.activity
            yield Degradation(activity.service, activity.route, course.kind, earliest, start, end, has_ended)


def _find_first_rise(course: _Course, first: int, usual: float) -> int:
    """Return the interval from which latency has climbed, as that of a queue or a leak does."""
    if course.kind != "latency":
        return first
    is_usual = (course.amounts <= _MAX_USUAL * usual * course.counts) & (course.counts > 0)
    return int(np.flatnonzero(is_usual[:first]).max(initial=-1)) + 1


def _find_silence(services: Sequence[Activity], grid: Grid) -> Iterator[Degradation]:
    """Yield the times without requests, of the services that have had them most of the time."""
    hits = np.array([service.hits for service in services])
    size = hits.shape[1]
    expected = np.array([np.full(size, _measure_usual_rate(row, grid)) for row in hits])
    for service, segments in zip(services, segment_silence(hits, expected, grid.max_observations), strict=True):
        active = 0
        for segment in segments:
            first, stop = _find_quiet_part(segment, service.hits)
            start = grid.time_at(first)
            end = grid.time_at(stop)
            is_steady = active >= max(_MIN_USUAL_MS, (grid.time_at(segment.first) - grid.start) / 2)
            missed = segment.size * (stop - first) / (segment.stop - segment.first)
            if is_steady and end - start >= _MIN_SILENCE_MS and missed >= _MIN_MISSED:
                earliest = grid.time_at(np.flatnonzero(service.hits[:first]).max(initial=0))
                yield Degradation(service.service, "", "silence", earliest, start, end, stop < size)
            elif segment.level > _MAX_SILENT:
                active += (segment.stop - segment.first) * grid.step


def _find_quiet_part(segment: Segment, hits: Values) -> tuple[int, int]:
    """Return a segment with hardly any requests; of one in which they dwindled, its longest time without any."""
    if segment.level <= _MAX_SILENT:
        return segment.first, segment.stop
    if segment.level > _MAX_DWINDLED:
        return segment.first, segment.first
    used = np.r_[segment.first - 1, segment.first + np.flatnonzero(hits[segment.first : segment.stop]), segment.stop]
    longest = int(np.diff(used).argmax())
    return int(used[longest]) + 1, int(used[longest + 1])


def _measure_usual_rate(hits: Values, grid: Grid) -> float:
    """Return the requests of an interval, in the median minute that has any."""
    width = math.ceil(_MIN_USUAL_MS / grid.step)
    sums = np.add.reduceat(hits, np.arange(0, len(hits), width))
    return float(np.median(sums[sums > 0])) / width if sums.any() else 0
