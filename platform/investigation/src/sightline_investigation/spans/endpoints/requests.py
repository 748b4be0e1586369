"""Single requests with the time of each part, and the figures of groups of them."""

from collections import defaultdict
from collections.abc import Collection, Iterable, Mapping, Sequence
from dataclasses import dataclass
from typing import NamedTuple

import numpy as np

from sightline_core.lookup_indexes import group_by
from sightline_investigation.spans.duckdb_tables import MS, Database
from sightline_investigation.spans.endpoints.division import Interval, divide_time
from sightline_investigation.spans.endpoints.model import Contrast, Difference, Example, Part, PartTime
from sightline_investigation.spans.endpoints.part_spans import format_example
from sightline_investigation.spans.endpoints.repeats import MIN_REPEATS

OWN_TIME = Part("own")
_MIN_NAMED_SHARE = 0.05
"""A framework has a span for each middleware. The own time of those that are smaller is shown as one part."""
_SPANS = """
SELECT s.request, s.id, s.parent, s.start_ns, s.start_ns + s.duration_ns, s.part, s.is_call,
    (s.trace_hi, s.trace_lo, s.span_id), nullif(r.version, ''), r.weight
FROM part_spans s JOIN spans r ON r.id = s.request ORDER BY s.request, s.id <> s.request, s.id
"""

type SpanIds = tuple[int | None, int, int]


class _Span(NamedTuple):
    """A row of `part_spans`, with the version and the weight of its request."""

    request: int
    id: int
    parent: int | None
    start: int
    end: int
    part: int
    is_call: bool
    ids: SpanIds
    version: str | None
    weight: float


@dataclass(frozen=True, slots=True)
class Spent:
    """The time that one request spends on a part, the durations of its calls, and one of its spans."""

    ms: float
    calls_ms: tuple[float, ...]
    span: SpanIds


@dataclass(frozen=True, slots=True)
class DividedRequest:
    """One request. `weight` is the number of requests for which it stands."""

    version: str | None
    weight: float
    ms: float
    span: SpanIds
    parts: Mapping[Part, Spent]


def divide_requests(sample: Database, parts: Mapping[int, Part]) -> list[DividedRequest]:
    """Return the requests of the table `part_spans`."""
    by_request = group_by(map(_Span._make, sample.rows(_SPANS)), lambda span: span.request)
    return [_divide(spans, parts) for spans in by_request.values()]


def _divide(spans: Sequence[_Span], parts: Mapping[int, Part]) -> DividedRequest:
    """The first span is the request's own."""
    root = spans[0]
    times = divide_time([Interval(span.id, span.parent, span.start, span.end) for span in spans], root.start, root.end)
    spent = {
        parts[key]: Spent(
            sum(times.get(span.id, 0) for span in group) / MS,
            tuple((span.end - span.start) / MS for span in group if span.is_call),
            _choose_example(group, times).ids,
        )
        for key, group in group_by(spans, lambda span: span.part).items()
    }
    return DividedRequest(root.version, root.weight, (root.end - root.start) / MS, root.ids, spent)


def _choose_example(spans: Sequence[_Span], times: Mapping[int, float]) -> _Span:
    """Return the span with the most time; of repeated ones the first, which stands for all in a trace."""
    if len(spans) >= MIN_REPEATS:
        return spans[0]
    return max(spans, key=lambda span: times.get(span.id, 0))


def list_named_spans(groups: Iterable[Sequence[DividedRequest]]) -> set[Part]:
    """Return the spans whose own time is large enough, in one of the groups, to be a part of its own."""
    named = set()
    for requests in groups:
        times: dict[Part, float] = defaultdict(float)
        for request in requests:
            for part, spent in request.parts.items():
                times[part] += spent.ms * request.weight
        least_ms = _MIN_NAMED_SHARE * sum(times.values())
        named |= {part for part, ms in times.items() if part.kind == "own" and ms > least_ms}
    return named


def measure_parts(requests: Sequence[DividedRequest], named: Collection[Part]) -> list[PartTime]:
    """Return the parts of some requests, the longest first. Spans that are not `named` count as `OWN_TIME`."""
    by_part: dict[Part, list[tuple[Spent, float]]] = defaultdict(list)
    for request in requests:
        unnamed_ms = 0.0
        for part, spent in request.parts.items():
            if part.kind == "own" and (part == OWN_TIME or part not in named):
                unnamed_ms += spent.ms
            else:
                by_part[part].append((spent, request.weight))
        by_part[OWN_TIME].append((Spent(unnamed_ms, (), request.span), request.weight))
    count = sum(request.weight for request in requests)
    whole_ms = sum(request.ms * request.weight for request in requests)
    measured = [_measure(part, uses, count, whole_ms) for part, uses in by_part.items()]
    return sorted(measured, key=lambda row: row.mean_ms, reverse=True)


def _measure(part: Part, uses: Sequence[tuple[Spent, float]], count: float, whole_ms: float) -> PartTime:
    total_ms = sum(spent.ms * weight for spent, weight in uses)
    calls = [(ms, weight) for spent, weight in uses for ms in spent.calls_ms]
    times = [(spent.ms, weight) for spent, weight in uses]
    median_ms = find_quantile(times, 0.5)
    return PartTime(
        part,
        share=total_ms / whole_ms if whole_ms else 0,
        mean_ms=total_ms / count,
        total_ms=total_ms,
        calls=None if part.kind == "own" else sum(weight for _, weight in calls) / count,
        p95_ms=find_quantile(times if part.kind == "template" or not calls else calls, 0.95),
        example=format_example(*next(spent.span for spent, _ in uses if spent.ms == median_ms)),
    )


def find_quantile(weighted: Sequence[tuple[float, float]], quantile: float) -> float:
    """Return one of the values, each of which is given with its weight."""
    values, weights = zip(*weighted, strict=True)
    return float(np.quantile(values, quantile, weights=weights, method="inverted_cdf"))


def contrast(before: Sequence[PartTime], after: Sequence[PartTime], example: Example) -> Contrast:
    """Compare the parts of two groups of requests. The example is of the second."""
    old = {row.part: row for row in before}
    new = {row.part: row for row in after}
    differences = []
    for part in new | old:
        old_ms, old_calls = _read_figures(part, old)
        new_ms, new_calls = _read_figures(part, new)
        differences.append(Difference(part, old_ms, new_ms, old_calls, new_calls))
    differences.sort(key=lambda row: row.after_ms - row.before_ms, reverse=True)
    before_ms = sum(row.mean_ms for row in old.values())
    after_ms = sum(row.mean_ms for row in new.values())
    return Contrast(before_ms, after_ms, tuple(differences), example)


def _read_figures(part: Part, measured: Mapping[Part, PartTime]) -> tuple[float, float | None]:
    if part in measured:
        return measured[part].mean_ms, measured[part].calls
    return 0, None if part.kind == "own" else 0


def choose_median(requests: Sequence[DividedRequest]) -> Example:
    """Return the request with the median duration."""
    median_ms = find_quantile([(request.ms, request.weight) for request in requests], 0.5)
    return format_example(*next(request.span for request in requests if request.ms == median_ms))
