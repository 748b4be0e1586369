"""Indexes that avoid comparing every filter with every tagged item.

Both return candidates, which include all matches. The caller still decides whether a candidate matches.
"""

import re
from bisect import bisect_left
from collections import Counter
from collections.abc import Callable, Collection, Hashable, Iterable
from itertools import chain

from sightline_core.lookup_indexes import TermIndex
from sightline_datadog.query import tree

_KEY = re.compile(r"[@\w./-]+")
_LITERAL = re.compile(r'"?([\w./:-]+)"?')
"""The characters that mean themselves in the filters of metrics and in the searches of logs."""
_LAST_CHARACTER = "\U0010ffff"


class TagIndex[Item]:
    """Finds the items that a filter may match. A tag is indexed when a filter first uses it. Not thread-safe."""

    __slots__ = ("_positions", "_read_values", "_sorted_values", "items")

    def __init__(self, read_values: Callable[[Item, str], Iterable[str]], items: Iterable[Item] = ()) -> None:
        """`read_values` returns an item's values of a tag, in lower case."""
        self.items = list(items)
        self._read_values = read_values
        self._positions: dict[str, dict[str, list[int]]] = {}
        self._sorted_values: dict[str, list[str]] = {}

    def add(self, item: Item) -> None:
        """Append an item."""
        self.items.append(item)
        self._sorted_values.clear()
        for key in self._positions:
            self._index_item(len(self.items) - 1, key)

    def find_candidates(self, where: tree.Filter) -> list[Item]:
        """Return the items that may match, in the order in which they were added."""
        return [self.items[position] for position in sorted(set(chain.from_iterable(self._narrow(where))))]

    def _narrow(self, where: tree.Filter) -> list[Collection[int]]:
        everything: list[Collection[int]] = [range(len(self.items))]
        match where:
            case tree.Term(negated=False, key=key, value=str(pattern)):
                return self._look_up(key, pattern)
            case tree.Membership(negated=False, key=key, values=patterns):
                return [positions for pattern in patterns for positions in self._look_up(key, pattern)]
            case tree.Any(parts=parts):
                return [positions for part in parts for positions in self._narrow(part)]
            case tree.All(parts=parts):
                return min(
                    map(self._narrow, parts), key=lambda candidates: sum(map(len, candidates)), default=everything
                )
            case _:
                return everything

    def _look_up(self, key: str, pattern: str) -> list[Collection[int]]:
        literal = _LITERAL.match(pattern.lower())
        if literal is None or not _KEY.fullmatch(key):
            return [range(len(self.items))]
        if key not in self._positions:
            self._positions[key] = {}
            for position in range(len(self.items)):
                self._index_item(position, key)
        positions, prefix = self._positions[key], literal[1]
        if literal[0] == literal.string:
            return [positions.get(prefix, ())]
        if key not in self._sorted_values:
            self._sorted_values[key] = sorted(positions)
        values = self._sorted_values[key]
        first, end = bisect_left(values, prefix), bisect_left(values, prefix + _LAST_CHARACTER)
        return [positions[value] for value in values[first:end]]

    def _index_item(self, position: int, key: str) -> None:
        for value in self._read_values(self.items[position], key):
            self._positions[key].setdefault(value, []).append(position)


class SelectorIndex[Item]:
    """Finds the items, such as downtimes, that may apply to something with given tags."""

    def __init__(self, items: Iterable[Item], list_required: Callable[[Item], Collection[Hashable]]) -> None:
        """`list_required` returns tags that everything has to which an item applies."""
        selectors = [(item, list_required(item)) for item in items]
        uses = Counter(tag for _, required in selectors for tag in required)
        self._by_rarest_tag = TermIndex(selectors, lambda pair: [min(pair[1], key=uses.__getitem__, default=None)])

    def find_candidates(self, tags: Iterable[Hashable]) -> list[Item]:
        """Return the items that may apply, in their order."""
        return [item for item, _ in self._by_rarest_tag.find_any((None, *tags))]


def list_required_tags(where: tree.Filter) -> list[str]:
    """Return tags, in lower case, that every match of a filter has."""
    match where:
        case tree.Term(negated=False, key=key, value=str(pattern)) if _KEY.fullmatch(key):
            literal = _LITERAL.fullmatch(pattern)
            return [f"{key}:{literal[1]}".lower()] if literal else []
        case tree.All(parts=parts):
            return [tag for part in parts for tag in list_required_tags(part)]
        case _:
            return []
