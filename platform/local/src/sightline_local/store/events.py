"""Stored logs and events, for the evaluation of monitors."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.aggregation import aggregate_events
from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.interface import Group
from sightline_datadog.evaluate.search_matcher import attribute_of, groups_of, matches_event
from sightline_datadog.query.alert_nodes import SearchAlert

if TYPE_CHECKING:
    from sightline_local.store.records import Records

Values = dict[Group, list[tuple[Any, float]]]
"""The values of each group, each with the number of its events."""
_KINDS = {"logs": None, "events": "event"}


class StoreEvents:
    """Implements `sightline_datadog.evaluate.interface.EventSource`."""

    def __init__(self, records: Records, missing: str | None = None) -> None:
        """`missing` is the value of a facet that a record lacks. Without it, such a record is in no group."""
        self._records = records
        self._missing = missing

    def cached(self) -> StoreEvents:
        """Return a source for one run of the evaluator (`Records.cached`)."""
        return StoreEvents(self._records.cached())

    def measure(
        self, query: SearchAlert, by: Sequence[str], window: tuple[int, int], method: str, measure: str
    ) -> Mapping[Group, float]:
        """Aggregate the result of `list_values` for each group."""
        values = self.list_values(query, by, window, measure)
        return {group: aggregate_events(method, measured) for group, measured in values.items()}

    def list_values(self, query: SearchAlert, by: Sequence[str], window: tuple[int, int], measure: str) -> Values:
        """Return the values of `measure` in the matching records.

        Raises:
            NotEvaluatedError: the source is not supported, or the window has too many records.
        """
        if query.source not in _KINDS:
            raise NotEvaluatedError(f"monitors on `{query.source}` are not supported")
        values: Values = defaultdict(list)
        for event in self._records.find_candidates(window, _KINDS[query.source], query.where):
            if not matches_event(query.where, event):
                continue
            value = attribute_of(measure, event) if measure else 1.0
            if value is None:
                continue
            for group in groups_of(self._fill_missing(event, by), by):
                values[group].append((value, 1))
        return values

    def _fill_missing(self, event: dict[str, Any], by: Sequence[str]) -> dict[str, Any]:
        if self._missing is None:
            return event
        return event | {key: self._missing for key in by if attribute_of(key, event) is None}
