"""Indexes that replace a loop over all objects inside a loop over all objects."""

from bisect import bisect_left, bisect_right
from collections.abc import Callable, Collection, Hashable, Iterable, Iterator
from heapq import merge
from itertools import accumulate, groupby
from operator import itemgetter
from typing import TYPE_CHECKING, Any

if TYPE_CHECKING:
    from sightline_core.diagnostics import Span


def group_by[Item, Key: Hashable](items: Iterable[Item], key: Callable[[Item], Key]) -> dict[Key, list[Item]]:
    """Return the items by their key, in order."""
    groups: dict[Key, list[Item]] = {}
    for item in items:
        groups.setdefault(key(item), []).append(item)
    return groups


class TermIndex[Item]:
    """Finds items by their terms, such as labels or tags."""

    def __init__(self, items: Iterable[Item], terms_of: Callable[[Item], Iterable[Hashable]]) -> None:
        self._items = list(items)
        self._positions: dict[Hashable, list[int]] = {}
        for position, item in enumerate(self._items):
            for term in set(terms_of(item)):
                self._positions.setdefault(term, []).append(position)

    def find_any(self, terms: Iterable[Hashable]) -> Iterator[Item]:
        """Yield the items that have at least one of the terms, in order."""
        positions = merge(*(self._positions.get(term, ()) for term in terms))
        return (self._items[position] for position, _ in groupby(positions))

    def find_candidates(self, conditions: Iterable[Collection[Hashable]]) -> Iterator[Item]:
        """Yield the items that meet the rarest condition; the caller checks the others.

        An item meets a condition if it has one of its terms. Without conditions, all items are candidates.
        """
        rarest = min(conditions, key=self._count, default=None)
        return iter(self._items) if rarest is None else self.find_any(rarest)

    def _count(self, terms: Iterable[Hashable]) -> int:
        return sum(len(self._positions.get(term, ())) for term in terms)


class RangeIndex[Item]:
    """Finds items by a range of comparable values, both ends included. It is fast if few ranges overlap."""

    def __init__(self, items: Iterable[Item], range_of: Callable[[Item], tuple[Any, Any]]) -> None:
        self._items = list(items)
        self._ranges = sorted((*range_of(item), position) for position, item in enumerate(self._items))
        self._latest_ends = list(accumulate((end for _, end, _ in self._ranges), max))

    def find_overlapping(self, start: Any, end: Any) -> list[Item]:
        """Return the items whose range overlaps this one, in order."""
        near = self._ranges[bisect_left(self._latest_ends, start) : bisect_right(self._ranges, end, key=itemgetter(0))]
        positions = sorted(position for _, last, position in near if last >= start)
        return [self._items[position] for position in positions]


class SpanIndex[Item]:
    """Finds the objects that a finding is in."""

    def __init__(self, items: Iterable[Item], span_of: Callable[[Item], Span]) -> None:
        self._ranges = RangeIndex(items, lambda item: _to_range(span_of(item)))

    def find_enclosing(self, span: Span | None) -> list[Item]:
        """Return the items in which a span starts, in order."""
        if span is None:
            return []
        start, _ = _to_range(span)
        return self._ranges.find_overlapping(start, start)


def _to_range(span: Span) -> tuple[tuple[str, int, int], tuple[str, int, int]]:
    return (span.file, span.line, span.column), (span.file, span.end_line, span.end_column)


class UniqueNames:
    """Hands out each name once: `cpu`, `cpu-2`, `cpu-3`."""

    def __init__(self) -> None:
        self._last_numbers: dict[str, int] = {}

    def claim(self, wanted: str) -> str:
        """Return the name, or if it is taken, the name with the lowest free number."""
        name = wanted
        while name in self._last_numbers:
            self._last_numbers[wanted] += 1
            name = f"{wanted}-{self._last_numbers[wanted]}"
        self._last_numbers[name] = 1
        return name
