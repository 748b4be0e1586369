"""The monitors and SLOs of a test file, indexed once for all of its tests."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.indexes import TermIndex
from sightline_datadog.document_fields import monitor_query
from sightline_datadog.documents import Document, Kind
from sightline_datadog.query import tree
from sightline_datadog.testing.model import Case, MetricSeries

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_datadog.evaluate.memory_source import MemorySource


class Subjects:
    """The bodies of monitors, SLOs and corrections, and the metrics that metric monitors query."""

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
