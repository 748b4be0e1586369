"""Joins the degradations that began together into episodes, for spans and for metrics."""

from collections.abc import Iterable, Iterator, Sequence
from dataclasses import replace

from sightline_investigation.degradations import MIN_PAUSE_MS, Activity, Grid, find_degradations
from sightline_investigation.model import Degradation, Episode

MAX_SERVICES = 20
"""Those in question, and then the busiest. In a large system, some small service is always unwell."""
MAX_ROUTES = 100
"""Of all services together. The others count as one route of their service."""
_MIN_REMAINDER_MS = 30_000


def find_episodes(routes: Sequence[Activity], grid: Grid) -> tuple[Episode, ...]:
    """Return the episodes by their start. They overlap if a fault began during another."""
    return join_degradations(find_degradations(routes, grid), grid)


def join_degradations(degradations: Iterable[Degradation], grid: Grid) -> tuple[Episode, ...]:
    """Like `find_episodes`, for degradations that are known."""
    tolerance = max(MIN_PAUSE_MS, grid.step)
    groups: list[list[Degradation]] = []
    # Those with a vague start come last, and join the nearest episode that fits.
    ordered = sorted(degradations, key=lambda row: (row.start - row.earliest > tolerance, row.start))
    for degradation in ordered:
        if fitting := [group for group in groups if _began_with(degradation, group, tolerance)]:
            max(fitting, key=lambda group: group[0].start).append(degradation)
        else:
            groups.append([degradation])
    episodes = (_build_episode(part, tolerance) for group in groups for part in _split_remainder(group, grid))
    return tuple(sorted(episodes, key=lambda episode: episode.start))


def _began_with(degradation: Degradation, group: Sequence[Degradation], tolerance: int) -> bool:
    """A rare route shows a fault only with its next request."""
    is_during = group[0].start - tolerance <= degradation.start < max(row.end for row in group)
    return is_during and degradation.earliest <= group[0].start + tolerance


def _split_remainder(group: Sequence[Degradation], grid: Grid) -> Iterator[Sequence[Degradation]]:
    """Yield a group, or its two parts if some routes stay bad after most have recovered: a fault has hidden another."""
    ends = sorted(row.end for row in group if row.has_ended)
    if 2 * len(ends) <= len(group):
        yield group
        return
    majority = ends[len(group) // 2]
    recovered = max(end for end in ends if end <= majority + MIN_PAUSE_MS)
    # A backlog or a silence often outlasts its fault by a little.
    remaining = [row for row in group if row.end >= recovered + max(_MIN_REMAINDER_MS, 2 * grid.step)]
    yield [replace(row, end=recovered, has_ended=True) if row in remaining else row for row in group]
    if remaining:
        yield [replace(row, start=max(row.start, recovered)) for row in remaining]


def _build_episode(group: Sequence[Degradation], tolerance: int) -> Episode:
    """Seeing nothing is no end: some requests must have been healthy after the last bad one."""
    start = min(row.start for row in group)
    end = max(row.end for row in group)
    has_ended = any(row.has_ended and row.end >= end - tolerance for row in group)
    has_ended &= not any(row.kind == "silence" and not row.has_ended for row in group)
    earliest = min(max(row.earliest for row in group if row.start <= start + tolerance / 2), start)
    return Episode(earliest, start, end, has_ended, tuple(group))
