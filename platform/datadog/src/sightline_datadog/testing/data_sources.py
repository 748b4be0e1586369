"""What the evaluator reads in a test: monitors and SLOs, and series of metrics, service checks and events."""

from collections import defaultdict
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from typing import TYPE_CHECKING, Any

from sightline_core.lookup_indexes import TermIndex
from sightline_datadog.document_fields import monitor_query
from sightline_datadog.documents import Document, Kind
from sightline_datadog.evaluate.aggregation import aggregate_events
from sightline_datadog.evaluate.memory_source import Column, MemorySource
from sightline_datadog.evaluate.search_matcher import attribute_of, groups_of, matches_event
from sightline_datadog.evaluate.tag_filters import by_key, matches
from sightline_datadog.query import tree
from sightline_datadog.query.alert_nodes import SearchAlert, ServiceCheck
from sightline_datadog.testing.model import Case, CheckSeries, EventSeries, MetricSeries

if TYPE_CHECKING:
    from sightline_datadog.evaluate.interface import Group


def metrics(case: Case) -> MemorySource:
    """Return the metrics of a test."""
    fixtures = [fixture for fixture in case.fixtures if isinstance(fixture, MetricSeries)]
    return MemorySource(
        Column(series.metric, series.tags, series.kind, case.begins, series.interval_s, series.values)
        for series in fixtures
    )


@dataclass(slots=True)
class Checks:
    """Implements `interface.CheckSource`; `asked` are the names of all requested checks."""

    case: Case
    asked: set[str] = field(default_factory=set)

    def statuses(
        self, query: ServiceCheck, by: Sequence[str], count: int, now: int
    ) -> Mapping[Group, Sequence[tuple[int, int]]]:
        """Return the last `count` statuses of each group before `now` as (second, status), newest last."""
        self.asked.add(query.check)
        by_group: dict[Group, list[tuple[int, int]]] = defaultdict(list)
        for series in self.case.fixtures:
            if not isinstance(series, CheckSeries) or series.check != query.check or not _selects(query, series.tags):
                continue
            keyed = by_key(series.tags)
            if by != ("*",) and any(key not in keyed for key in by):
                continue
            chosen = series.tags if by == ("*",) else [tag for tag in series.tags if tag.partition(":")[0] in by]
            moments = ((self.case.begins + at * series.interval_s, value) for at, value in enumerate(series.values))
            by_group[tuple(sorted(chosen))] += [
                (at, status) for at, status in moments if status is not None and at < now
            ]
        return {group: sorted(runs)[-max(count, 1) :] for group, runs in by_group.items() if runs}


def _selects(query: ServiceCheck, tags: tuple[str, ...]) -> bool:
    keyed = by_key(tags)
    required, excluded = (map(tree.Term, tree.call_tags(query.calls, name)) for name in ("over", "exclude"))
    return all(matches(term, keyed) for term in required) and not any(matches(term, keyed) for term in excluded)


@dataclass(slots=True)
class Events:
    """Implements `interface.EventSource`; `asked` are the names of all requested sources."""

    case: Case
    asked: set[str] = field(default_factory=set)

    def measure(
        self, query: SearchAlert, by: Sequence[str], window: tuple[int, int], method: str, measure: str
    ) -> Mapping[Group, float]:
        """Measure the matching events of each group. Events without one of the facets of `by` are left out.

        Raises:
            NotEvaluatedError: the measured attribute is not a number.
        """
        self.asked.add(query.source)
        fixtures = [
            fixture
            for fixture in self.case.fixtures
            if isinstance(fixture, EventSeries) and fixture.source == query.source
        ]
        values: dict[Group, list[tuple[Any, float]]] = defaultdict(list)
        for series in fixtures:
            value = attribute_of(measure, series.attributes) if measure else 1.0
            if not matches_event(query.where, series.attributes):
                continue
            count = _count(self.case.begins, series, window)
            if value is None or count <= 0:
                continue
            for group in groups_of(series.attributes, by):
                values[group].append((value, count))
        return {group: aggregate_events(method, samples) for group, samples in values.items()}


def _count(begins: int, series: EventSeries, window: tuple[int, int]) -> float:
    first, last = (min(max(-(-(edge - begins) // series.interval_s), 0), len(series.values)) for edge in window)
    return sum(value for value in series.values[first:last] if value)


class Subjects:
    """The monitors, SLOs and corrections of a file and the metrics that they query, indexed once for all tests."""

    def __init__(self, documents: Sequence[Document]) -> None:
        monitors = {document.key: document for document in documents if document.kind is Kind.MONITOR}
        self.monitors = {key: document.body for key, document in monitors.items()}
        self.slos = {document.key: document.body for document in documents if document.kind is Kind.SLO}
        self.corrections = [document.body for document in documents if document.kind is Kind.SLO_CORRECTION]
        self.ids = {str(body["id"]): key for key, body in (self.monitors | self.slos).items() if "id" in body}
        self.ids |= {document.id: document.key for document in documents if document.id}
        self.queries = {
            key: list(tree.queries(query.expression))
            for key, document in monitors.items()
            if isinstance(query := monitor_query(document), tree.MetricAlert)
        }
        self.metrics = {query.metric for queries in self.queries.values() for query in queries}
        self._by_metric = TermIndex(self.queries, lambda key: (query.metric for query in self.queries[key]))

    def find_affected(self, case: Case, source: MemorySource) -> set[str]:
        """Return the keys of the metric monitors that a series or a downtime of a test is for."""
        if any(downtime.monitor is None for downtime in case.downtimes):
            return set(self.queries)
        names = {fixture.metric for fixture in case.fixtures if isinstance(fixture, MetricSeries)}
        with_data = {key for key in self._by_metric.find_any(names) if any(map(source.columns, self.queries[key]))}
        return with_data | {downtime.monitor for downtime in case.downtimes if downtime.monitor}
