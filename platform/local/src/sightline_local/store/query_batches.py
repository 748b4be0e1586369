"""Answers the metric queries of many evaluations with few scans.

A scan passes over all series of its time, so one scan per monitor would take quadratic time. Evaluations have no side
effects: they are first run without data to learn their queries, which are then read together.
"""

from collections import Counter
from collections.abc import Callable, Iterable, Sequence
from contextlib import suppress

from sightline_datadog.evaluate.interface import Sources
from sightline_datadog.evaluate.source import MetricSource, Series, SumRequest
from sightline_datadog.query.tree import MetricQuery
from sightline_local.store.metric_buffer import SLICE_S
from sightline_local.store.metric_scans import Aggregation
from sightline_local.store.metric_source import SeriesPlan, StoreSource
from sightline_local.store.retention import Retention

type SeriesRequest = tuple[MetricQuery, int, int, int]
type Batch = dict[SeriesRequest, SeriesPlan]

BATCH_SLICES = 1_000_000
"""The most stored slices that queries may cover to be read together. It limits the memory."""


def batch_queries[Item](
    sources: Sources, items: Iterable[Item], evaluate: Callable[[Item, Sources], object]
) -> MetricSource:
    """Return a source of metrics for evaluating each item once. It gives the same answers as that of `sources`."""
    if not isinstance(sources.metrics, StoreSource):
        return sources.metrics
    recorder = _Recorder()
    without_data = Sources(recorder, sources.find_slo, find_corrections=sources.find_corrections)
    for item in items:
        with suppress(Exception):  # the real evaluation reports it
            evaluate(item, without_data)
    return _BatchedSource(sources.metrics, recorder)


class _Recorder:
    """A source without data that notes the requests."""

    def __init__(self) -> None:
        self.sum_requests: list[SumRequest] = []
        self.series_requests: Counter[SeriesRequest] = Counter()

    def sums(self, requests: Sequence[SumRequest]) -> list[float | None]:
        self.sum_requests += requests
        return [None] * len(requests)

    def series(self, query: MetricQuery, start: int, end: int, interval: int) -> list[Series]:
        self.series_requests[query, start, end, interval] += 1
        return []


class _BatchedSource:
    """Reads recorded requests together. If that fails, each is read alone, so that only the cause gets the error."""

    def __init__(self, source: StoreSource, recorded: _Recorder) -> None:
        self._source = source
        self._sums: dict[SumRequest, float | None] = {}
        self._series: dict[SeriesRequest, list[Series]] = {}
        self._uses_left = recorded.series_requests
        self._batches: dict[SeriesRequest, Batch] = {}
        with suppress(Exception):
            self._batches = _plan_batches(source, recorded.series_requests)
            self.sums(recorded.sum_requests)

    def sums(self, requests: Sequence[SumRequest]) -> list[float | None]:
        if missing := [request for request in dict.fromkeys(requests) if request not in self._sums]:
            self._sums.update(zip(missing, self._source.sums(missing), strict=True))
        return [self._sums[request] for request in requests]

    def series(self, query: MetricQuery, start: int, end: int, interval: int) -> list[Series]:
        request = (query, start, end, interval)
        if batch := self._batches.get(request):
            with suppress(Exception):
                self._series.update(zip(batch, self._source.read_series(list(batch.values())), strict=True))
            batch.clear()
        if request not in self._series:
            return self._source.series(*request)
        self._uses_left[request] -= 1
        return self._series[request] if self._uses_left[request] else self._series.pop(request)


def _plan_batches(source: StoreSource, requests: Iterable[SeriesRequest]) -> dict[SeriesRequest, Batch]:
    """Return the batch of each request."""
    batches: dict[SeriesRequest, Batch] = {}
    filling: dict[Aggregation, tuple[Batch, int]] = {}
    for request in requests:
        plan = source.plan_series(*request)
        aggregation = plan.aggregation
        slices = sum(map(len, plan.groups.values())) * _count_slices(aggregation.end - aggregation.start)
        batch, size = filling.get(aggregation, ({}, 0))
        if size + slices > BATCH_SLICES:
            batch, size = {}, 0
        batch[request] = plan
        batches[request] = batch
        filling[aggregation] = (batch, size + slices)
    return batches


def _count_slices(window_s: int) -> int:
    """Return how many slices a series may have in a window: old ones are merged into minutes."""
    fine_s = min(window_s, Retention().fine_s)
    return fine_s // SLICE_S + (window_s - fine_s) // 60
