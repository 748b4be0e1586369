"""Answers whether a monitor or an SLO can fire: by its data and settings, and last by Datadog's record of it."""

from collections.abc import Callable, Iterator, Sequence
from contextlib import suppress
from dataclasses import replace

from sightline_audit.health import inspection
from sightline_audit.health.errors import UnreadError
from sightline_audit.health.findings import Finding, Health
from sightline_audit.health.late_data import DelayCheck
from sightline_audit.health.log_counts import OverBudgetError
from sightline_audit.health.log_searches import SearchCheck, list_searches
from sightline_audit.health.queries import list_metric_queries
from sightline_audit.health.rarity import counts_failures, counts_rare_events
from sightline_audit.health.reader import DAY, Reader
from sightline_audit.health.record import Record, refute, weigh
from sightline_audit.health.silence import to_probe
from sightline_datadog.document_fields import DocumentIndex, find_referenced, monitor_query, options
from sightline_datadog.documents import Document, Kind
from sightline_datadog.monitor_groups import is_paging
from sightline_datadog.query import tree
from sightline_datadog.query.problems import QuerySyntaxError
from sightline_datadog.references import Address

DERIVED_TYPES = frozenset({"composite", "slo alert"})
"""The monitors that have no queries of their own."""


class FiringCheck:
    """Checks the queries of some documents. With `has_specs`, a fix for an SLO's alert is given for its spec."""

    def __init__(self, reader: Reader, documents: DocumentIndex, *, has_specs: bool = False) -> None:
        self._reader = reader
        self._documents = documents
        self._delay = DelayCheck(reader, list(documents.values()), has_specs=has_specs)

    def run(
        self, batch: Sequence[Document], finish: Callable[[Document, list[Finding]], list[Finding]] | None = None
    ) -> dict[Address, list[Finding]]:
        """Return the findings on each document's own queries. `finish` may add to them while the points are at hand."""

        def inspect(document: Document) -> list[Finding]:
            findings = self._check(document)
            return finish(document, findings) if finish else findings

        self._reader.logs.allow(sum(map(_reads_logs, batch)))
        ordered = sorted(batch, key=self._rank)
        return dict(zip((document.address for document in ordered), self._reader.run(inspect, ordered), strict=True))

    def _rank(self, document: Document) -> tuple[bool, bool]:
        """The aggregations of logs may not suffice, so they go first to what the record cannot settle, and to pages."""
        if not _reads_logs(document):
            return False, False
        return bool(Record.of(document, self._reader.now).describe_life()), not is_paging(document.body)

    def _check(self, document: Document) -> list[Finding]:
        if document.kind is Kind.SLO:
            return inspection.collect(inspection.check_slo(self._reader, document))
        findings = list(_check_type(document)) or self._check_data(document)
        record = Record.of(document, self._reader.now)
        # `a || b` is in No Data while `b` is, and still alerts. So only the records of its parts count.
        if document.body.get("type") == "composite":
            return [refute(finding, record) for finding in findings]
        if not record.no_data_since:
            return weigh(findings, record)
        return weigh(findings, record, seen_at=self._find_seen_at(document), is_rare=counts_rare_events(document))

    def _check_data(self, monitor: Document) -> list[Finding]:
        reader = self._reader
        findings = inspection.collect(inspection.check_metrics(reader, monitor))
        if any(finding.health.is_fault for finding in findings):
            return findings
        settings = inspection.check_settings(reader, monitor)
        return inspection.collect(findings, settings, inspection.check_logs(reader, monitor), self._delay.run(monitor))

    def _find_seen_at(self, monitor: Document) -> int:
        """Return the Unix second up to which all of a monitor's queries have had data; 0 if that is unknown."""
        with suppress(UnreadError, OverBudgetError, QuerySyntaxError):
            if _reads_logs(monitor):
                searches = list_searches(monitor_query(monitor), options(monitor))
                histories = [SearchCheck(self._reader, search).count_matches() for search in searches]
                return min((max(history.points, default=0) for history in histories), default=0)
            probes = list(map(to_probe, self._list_needed_queries(monitor)))
            days = self._reader.read_all(probes, DAY)
            # Zero divided by zero has no value, so a ratio of an idle service is rightly in No Data.
            if len(days) > 1 and all(day.points and not any(day.points.values()) for day in days):
                return 0
            known = [
                day if day.points else self._reader.read_past(probe) for probe, day in zip(probes, days, strict=True)
            ]
            return min((max(history.points, default=0) for history in known), default=0)
        return 0

    def _list_needed_queries(self, monitor: Document) -> list[tree.MetricQuery]:
        """Return its metric queries; for an SLO alert, those of its SLO that have data while nothing fails."""
        alert = monitor_query(monitor)
        if not isinstance(alert, tree.BurnRate | tree.ErrorBudget):
            return list_metric_queries([monitor])
        slo = find_referenced(Kind.SLO, alert.slo_id, self._documents)
        return [
            replace(query, by=()) for query in list_metric_queries([slo] if slo else []) if not counts_failures(query)
        ]


def _reads_logs(document: Document) -> bool:
    return document.kind is Kind.MONITOR and document.body.get("type") == "log alert"


def _check_type(monitor: Document) -> Iterator[Finding]:
    alert = monitor_query(monitor)
    kind = monitor.body.get("type")
    if alert is None:
        yield Finding(Health.NOT_CHECKED, "query", "its query cannot be parsed", "try `sightline datadog query check`")
    elif kind == "cost alert" or not (kind in {"log alert", *DERIVED_TYPES} or isinstance(alert, tree.MetricAlert)):
        yield Finding(Health.NOT_CHECKED, "type", f"the data of the type `{kind}` is not read")
