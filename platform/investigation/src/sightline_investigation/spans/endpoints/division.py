"""Divides the duration of a request or a trace among its spans, and finds those for which it waited."""

from collections import defaultdict
from collections.abc import Iterable, Iterator, Sequence
from typing import NamedTuple

from sightline_core.lookup_indexes import group_by

_MAX_OVERLAP = 0.05
"""Of a span's duration. The next call may begin a little before the span of the previous one is closed."""


class Interval(NamedTuple):
    """The time of a span, in nanoseconds. `parent` is None for a root."""

    id: int
    parent: int | None
    start: int
    end: int


def divide_time(spans: Sequence[Interval], start: int, end: int) -> dict[int, float]:
    """Return the nanoseconds between `start` and `end` that belong to each span.

    Each moment is shared equally by the spans that run then and have no running child. So the results add up to the
    time in which any span runs.
    """
    children = group_by(sorted(spans, key=lambda span: span.start), lambda span: span.parent)
    events = []
    for span in spans:
        for low, high in _list_gaps(max(span.start, start), min(span.end, end), children.get(span.id, ())):
            events += [(low, 1, span.id), (high, -1, span.id)]
    # The clock advances by the share of one running span, so a gap's time is its last reading less its first.
    times: dict[int, float] = defaultdict(float)
    clock = 0.0
    running = 0
    previous = start
    for moment, step, span_id in sorted(events):
        if running:
            clock += (moment - previous) / running
        times[span_id] -= step * clock
        running += step
        previous = moment
    return dict(times)


def find_critical_path(spans: Sequence[Interval]) -> set[int]:
    """Return the roots, and the spans that they waited for.

    A span waited for the child that ended last, before that for the one that ended last before this began, and so on.
    """
    children = group_by(sorted(spans, key=lambda span: span.end, reverse=True), lambda span: span.parent)
    path = set()
    pending = list(children.get(None, ()))
    while pending:
        parent = pending.pop()
        path.add(parent.id)
        reached = parent.end
        for child in children.get(parent.id, ()):
            if child.end - reached <= _MAX_OVERLAP * (child.end - child.start):
                pending.append(child)
                reached = child.start
    return path


def _list_gaps(start: int, end: int, children: Iterable[Interval]) -> Iterator[tuple[int, int]]:
    """Yield the times without a child. The children are in the order of their starts."""
    reached = start
    for child in children:
        if reached < min(child.start, end):
            yield reached, min(child.start, end)
        reached = max(reached, child.end)
    if reached < end:
        yield reached, end
