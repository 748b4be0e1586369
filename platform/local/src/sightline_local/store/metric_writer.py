"""Writing of series and metric values, within a transaction of the writer."""

from collections.abc import Callable, Collection, Sequence
from typing import TYPE_CHECKING, Any

from sightline_local.store.arrow_batches import build_batch, transpose

if TYPE_CHECKING:
    from sightline_local.store.metric_buffer import Key, Pending
    from sightline_local.store.series import SeriesRow

_MAX_CACHED_VALUES = 100_000
_TAG_SEPARATOR = "\x1e\x1f"  # cannot occur in a tag


class SliceWriter:
    """Writes waiting metric values. Replaced values are cached: senders repeat them until their interval is over."""

    def __init__(self, clock: Callable[[], float], sequence: int) -> None:
        self._clock = clock
        self._sequence = sequence
        self._known: dict[Key, float] = {}
        self._rejected_series: Collection[int] = ()
        self._rejected_seconds = range(0)

    def save_series(self, cursor: Any, rows: Sequence[SeriesRow]) -> None:
        """Save new series."""
        if rows:
            # One batch, since row by row many new series would block the writer for seconds.
            columns = transpose(
                (row.id, row.name, row.kind, _TAG_SEPARATOR.join(row.tags), row.interval_s) for row in rows
            )
            _register(cursor, "new_series", ("id", "name", "kind", "tags", "interval_s"), columns)
            cursor.execute(
                "INSERT INTO series SELECT id, name, kind, "
                "CASE WHEN tags = '' THEN [] ELSE string_split(tags, ?) END, interval_s FROM new_series",
                (_TAG_SEPARATOR,),
            )
            cursor.unregister("new_series")

    def write(self, cursor: Any, pending: Pending) -> None:
        """Write the values. Call `mark_committed` after the transaction."""
        changed = {key: value for key, value in pending.sets.items() if self._is_news(key, value)}
        if changed:
            _register(cursor, "changed", ("series", "ts", "value", "pinned"), _points(changed, last=True))
            cursor.execute(
                "DELETE FROM counts WHERE ts BETWEEN ? AND ? AND (series, ts) IN (SELECT (series, ts) FROM changed)",
                (min(ts for _, ts in changed), max(ts for _, ts in changed)),
            )
            cursor.execute("INSERT INTO counts SELECT series, ts, value, pinned FROM changed")
            cursor.unregister("changed")
        if pending.adds:
            _append(cursor, "counts", ("series", "ts", "value", "pinned"), _points(pending.adds, last=False))
        if pending.gauges:
            self._sequence += 1
            _append(cursor, "gauges", ("series", "ts", "value", "seq"), _points(pending.gauges, last=self._sequence))
        if pending.samples:
            rows = [(*key, *summary) for key, summary in pending.samples.items()]
            _append(cursor, "samples", ("series", "ts", "n", "total", "low", "high"), transpose(rows))
            spread = [(*key, low, high, n) for key, bins in pending.bins.items() for (low, high), n in bins.items()]
            _append(cursor, "bins", ("series", "ts", "low", "high", "n"), transpose(spread))
        if pending.totals:
            self._save_totals(cursor, pending)

    def mark_committed(self, pending: Pending) -> None:
        """Update the cache after the transaction."""
        if len(self._known) > _MAX_CACHED_VALUES:
            self._known.clear()
        self._known.update(pending.sets)
        for key in pending.adds:
            self._known.pop(key, None)

    def forget(self) -> None:
        """Empty the cache, after values were deleted."""
        self._known.clear()

    def reject(self, series: Collection[int], start: int, end: int) -> None:
        """Ignore the values that would replace the deleted ones of these series, until the next call."""
        self._rejected_series = series
        self._rejected_seconds = range(start, end)

    def _is_news(self, key: Key, value: float) -> bool:
        series, second = key
        if series in self._rejected_series and second in self._rejected_seconds:
            return False
        return self._known.get(key) != value

    def _save_totals(self, cursor: Any, pending: Pending) -> None:
        rows = [
            (key, start, at_ns, value, str(list(counts)))
            for (key, start), (at_ns, value, counts) in pending.totals.items()
        ]
        names = ("key", "first_ns", "last_ns", "value", "counts")
        _register(cursor, "totals_in", names, transpose(rows))
        cursor.execute("DELETE FROM cumulatives WHERE (key, start_ns) IN (SELECT (key, first_ns) FROM totals_in)")
        cursor.execute(
            "INSERT INTO cumulatives SELECT key, first_ns, last_ns, value, CAST(counts AS DOUBLE[]), ? FROM totals_in",
            (int(self._clock()),),
        )
        cursor.unregister("totals_in")


def _points(values: dict[Key, float], *, last: object) -> list[list[Any]]:
    """Return the columns of series, times and values, and one that repeats `last`."""
    return [
        [series for series, _ in values],
        [ts for _, ts in values],
        list(values.values()),
        [last] * len(values),
    ]


def _register(cursor: Any, view: str, names: Sequence[str], columns: list[list[Any]]) -> None:
    cursor.register(view, build_batch(names, columns))


def _append(cursor: Any, table: str, names: Sequence[str], columns: list[list[Any]]) -> None:
    _register(cursor, "incoming", names, columns)
    cursor.execute(f"INSERT INTO {table} SELECT {', '.join(names)} FROM incoming")  # noqa: S608 - only constants
    cursor.unregister("incoming")
