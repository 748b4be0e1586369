"""Finds the episodes of trace metrics, and turns periods into their intervals."""

import math
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace

import numpy as np
from numpy.typing import NDArray

from sightline_investigation.degradations import Activity, Grid
from sightline_investigation.episodes import MAX_ROUTES, MAX_SERVICES, find_episodes
from sightline_investigation.history import History, Periods
from sightline_investigation.metrics.calls import count_refusals
from sightline_investigation.metrics.series import RESOURCE, Metrics, Split
from sightline_investigation.model import Question, Window

MIN_BASELINE_POINTS = 6
"""Fewer show the spread only roughly."""


@dataclass(frozen=True, slots=True)
class MetricHistory:
    """Series with their episodes. `end` is that of the data, which may be within the last interval."""

    metrics: Metrics
    history: History
    end: int

    def locate(self, intervals: slice) -> Window:
        """Return the time of some intervals."""
        return Window(self.metrics.time_at(intervals.start), self.metrics.time_at(intervals.stop))

    def guess(self, question: Question, intervals: slice, *, is_onset: bool) -> Periods:
        """Return the periods of a window that no episode has suggested."""
        periods = self.history.frame_guess(question, self.locate(intervals), is_onset=is_onset)
        return replace(periods, is_past=intervals.stop < self.metrics.size)

    def split(self, question: Question, intervals: slice) -> Split:
        """Return exactly these intervals, with their baseline."""
        return split_periods(self.metrics, self.history.frame(question, self.locate(intervals)))


def read_history(metrics: Metrics, question: Question) -> History:
    """Return the episodes of the services in question, and of the busiest. A few points do not show what is usual."""
    data = Window(metrics.start, metrics.time_at(metrics.size))
    if metrics.size <= MIN_BASELINE_POINTS:
        return History(data, metrics.step)
    requests = metrics.requests
    names = [name for name in requests if name in question.services or name not in metrics.libraries]
    names.sort(key=lambda name: (name not in question.services, -requests[name].hits.sum()))
    routes: list[Activity] = []
    for name in names[:MAX_SERVICES]:
        routes += _list_routes(metrics, name, MAX_ROUTES - len(routes))
    return History(data, metrics.step, find_episodes(routes, Grid(metrics.start, metrics.step)))


def _list_routes(metrics: Metrics, service: str, limit: int) -> Iterator[Activity]:
    """Yield the busiest resources, and the rest as one route. That has all statuses 4xx, whose resource is not read."""
    whole = metrics.requests[service]
    rest = np.array([whole.hits, whole.errors, whole.time_ms])
    resources = sorted(metrics.group(service, RESOURCE).values(), key=lambda series: -series.hits.sum())
    for series in resources[: max(limit, 0)]:
        rest -= [series.hits, series.errors, series.time_ms]
        yield Activity(service, series.value, series.hits, series.errors, np.zeros(metrics.size), series.time_ms)
    hits, errors, time_ms = np.maximum(rest, 0)
    hits = np.where(hits < 0.5, 0, hits)
    yield Activity(service, "", hits, np.minimum(errors, hits), count_refusals(metrics, service).errors, time_ms)


def split_periods(metrics: Metrics, periods: Periods) -> Split:
    """Return the intervals of a window, and the healthy ones before it: at least as many as the window has."""
    start = (periods.window.start - metrics.start) // metrics.step
    stop = min(math.ceil((periods.window.end - metrics.start) / metrics.step), metrics.size)
    first = min((periods.since - metrics.start) // metrics.step, 2 * start - stop)
    # The change may have begun within the interval before.
    last = start - 1 if start > MIN_BASELINE_POINTS else start
    before = np.arange(max(first, 0), last)
    return Split(before[~_is_within(metrics.start + before * metrics.step, periods.left_out)], slice(start, stop))


def _is_within(times: NDArray[np.int64], windows: Sequence[Window]) -> NDArray[np.bool_]:
    found = np.zeros(len(times), dtype=bool)
    for window in windows:
        found |= (window.start <= times) & (times < window.end)
    return found
