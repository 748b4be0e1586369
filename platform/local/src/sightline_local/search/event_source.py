"""Stored spans besides logs and events, for the evaluation of monitors."""

from collections import defaultdict
from collections.abc import Sequence

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.query.alert_nodes import SearchAlert
from sightline_datadog.query.search_terms import TermError
from sightline_local.search.conditions import compile_filter
from sightline_local.search.retention import choose_monitored_spans
from sightline_local.store.events import StoreEvents, Values
from sightline_local.store.metric_scans import Rows
from sightline_local.store.records import MAX_RECORDS, Records

SPAN_SOURCES = frozenset({"trace-analytics", "spans"})
"""The names of spans in a monitor's query, and in the variables of a formula."""


class EventsAndSpans(StoreEvents):
    """Implements `sightline_datadog.evaluate.interface.EventSource`. Spans are too many to be matched outside SQL."""

    def __init__(
        self, rows: Rows, records: Records | None = None, *, is_strict: bool = False, missing: str | None = None
    ) -> None:
        super().__init__(records or Records(rows), missing)
        self._rows = rows
        self._is_strict = is_strict

    def cached(self) -> EventsAndSpans:
        """Return a source for one run of the evaluator (`Records.cached`)."""
        return EventsAndSpans(self._rows, self._records.cached(), is_strict=self._is_strict)

    def list_values(self, query: SearchAlert, by: Sequence[str], window: tuple[int, int], measure: str) -> Values:
        """Return the values of `measure` in the matching spans or records, as `StoreEvents` does."""
        if query.source not in SPAN_SOURCES:
            return super().list_values(query, by, window, measure)
        table = choose_monitored_spans(is_strict=self._is_strict)
        try:
            condition = compile_filter(table, query.where)
        except TermError as error:
            raise NotEvaluatedError(f"unsupported search: {error}") from None
        spans = f"FROM spans WHERE {table.select_during(window[0] * 10**9, window[1] * 10**9)} AND {condition}"
        for level, facet in enumerate(by):
            spans = f"SELECT *, unnest({table.values(facet)}) AS g{level} FROM ({spans})"  # noqa: S608 - texts are quoted
        groups = "".join(f", g{level}" for level in range(len(by)))
        rows = self._rows(
            f"SELECT {table.value(measure) if measure else 1} AS value, count(*){groups} FROM ({spans}) "  # noqa: S608 - as above
            f"WHERE value IS NOT NULL GROUP BY value{groups} LIMIT {MAX_RECORDS + 1}"
        )
        if len(rows) > MAX_RECORDS:
            raise NotEvaluatedError(f"more than {MAX_RECORDS} distinct values in the window")
        values: Values = defaultdict(list)
        for value, count, *facets in rows:
            group = sorted(f"{key}:{text}" for key, text in zip(by, facets, strict=True))
            values[tuple(group)].append((value, count))
        return values
