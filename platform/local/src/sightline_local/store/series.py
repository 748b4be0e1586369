"""The index of series: an integer ID for each (metric, kind, tags), in memory and on disk."""

import threading
import time
from collections.abc import Callable, Iterable, Sequence
from dataclasses import dataclass, field
from typing import Literal

from sightline_datadog.evaluate.tag_filters import by_key, matches
from sightline_datadog.query import tree
from sightline_local.tag_index import TagIndex

Kind = Literal["count", "gauge", "distribution"]

# A tag such as a request ID creates a series per request. Beyond the limit, new series are rejected.
MAX_SERIES = 200_000
MAX_CHARACTERS = 64_000_000  # total characters of names and tags, for the same reason


@dataclass(frozen=True, slots=True)
class SeriesRow:
    """One series.

    Attributes:
        values: its tags as lowercase values by lowercase key, for filters.
        interval_s: for a count that Datadog stores as a rate, the seconds between its values; else 0.
    """

    id: int
    name: str
    kind: Kind
    tags: tuple[str, ...]
    values: dict[str, tuple[str, ...]] = field(compare=False)
    interval_s: int = 0


class SeriesIndex:
    """All series. Thread-safe. The writer saves new series (`take_unsaved`).

    Attributes:
        retag: if set, `intern` calls it with its first three arguments, and uses the tags that it returns.
    """

    retag: Callable[[str, Kind, tuple[str, ...]], tuple[str, ...]] | None = None

    def __init__(
        self,
        rows: Iterable[tuple[int, str, Kind, Sequence[str], int]],
        limit: int = MAX_SERIES,
        limit_text: int = MAX_CHARACTERS,
        clock: Callable[[], float] = time.time,
    ) -> None:
        self._lock = threading.Lock()
        self._limit = limit
        self._text_left = limit_text
        self._ids: dict[tuple[str, Kind, tuple[str, ...]], int] = {}
        self._by_name: dict[str, TagIndex[SeriesRow]] = {}
        self._clock = clock
        self._used_at: dict[int, float] = {}
        self._last_id = 0
        self._unsaved: list[SeriesRow] = []
        for identity, name, kind, tags, interval_s in rows:
            self._add(identity, name, kind, tuple(tags), interval_s or 0)

    def intern(self, name: str, kind: Kind, tags: tuple[str, ...], interval_s: int = 0) -> int | None:
        """Return the ID of a new or known series; None if there are too many. Tags must be sorted and unique.

        `interval_s` marks a new count as a rate (`SeriesRow`). Do not keep the ID: unused series are removed.
        """
        with self._lock:
            if self.retag is not None:
                tags = self.retag(name, kind, tags)
            series_id = self._ids.get((name, kind, tags))
            if series_id is None:
                if len(self._ids) >= self._limit or self._text_left <= 0:
                    return None
                row = self._add(self._last_id + 1, name, kind, tags, interval_s)
                self._unsaved.append(row)
                series_id = row.id
            self._used_at[series_id] = self._clock()
            return series_id

    def find(self, name: str) -> list[SeriesRow]:
        """Return the series of one metric."""
        with self._lock:
            return list(self._by_name[name].items) if name in self._by_name else []

    def select(self, name: str, where: tree.Filter) -> list[SeriesRow]:
        """Return the series of one metric that match a filter."""
        with self._lock:
            candidates = self._by_name[name].find_candidates(where) if name in self._by_name else []
        return [row for row in candidates if matches(where, row.values)]

    def remove_unused(self, ids: Iterable[int], since: float) -> set[int]:
        """Remove those of the series that were not interned since a Unix time. Return their IDs."""
        with self._lock:
            unused = {identity for identity in ids if self._used_at.get(identity, 0) < since}
            if not unused:
                return unused
            self._ids = {key: identity for key, identity in self._ids.items() if identity not in unused}
            self._used_at = {identity: at for identity, at in self._used_at.items() if identity not in unused}
            for name, metric in list(self._by_name.items()):
                self._text_left += sum(_count_characters(row) for row in metric.items if row.id in unused)
                if kept := [row for row in metric.items if row.id not in unused]:
                    self._by_name[name] = TagIndex(_read_values, kept)
                else:
                    del self._by_name[name]
            return unused

    def names(self) -> list[str]:
        """Return the names of all metrics, sorted."""
        with self._lock:
            return sorted(self._by_name)

    def take_unsaved(self) -> list[SeriesRow]:
        """Remove and return the series that are not saved yet; the caller must save them."""
        with self._lock:
            taken, self._unsaved = self._unsaved, []
            return taken

    def _add(self, identity: int, name: str, kind: Kind, tags: tuple[str, ...], interval_s: int) -> SeriesRow:
        row = SeriesRow(identity, name, kind, tags, by_key(tags), interval_s)
        self._ids[(name, kind, tags)] = identity
        self._last_id = max(self._last_id, identity)
        self._text_left -= _count_characters(row)
        if name not in self._by_name:
            self._by_name[name] = TagIndex(_read_values)
        self._by_name[name].add(row)
        return row


def _read_values(row: SeriesRow, key: str) -> tuple[str, ...]:
    return row.values.get(key.lower(), ())


def _count_characters(row: SeriesRow) -> int:
    return len(row.name) + sum(map(len, row.tags))
