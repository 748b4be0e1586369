"""Runs the audit's checks on the monitors and SLOs that a project declares."""

from collections.abc import Callable, Iterator, Mapping, Sequence
from dataclasses import replace
from typing import Any

from sightline_audit.doctor.verdicts import Verdict
from sightline_audit.health import record
from sightline_audit.health.findings import ALERTING, FAILED_REQUEST, Finding, Health, accept, find_worst
from sightline_audit.health.firing import DERIVED_TYPES, FiringCheck
from sightline_audit.health.late_data import LATE_OR_STOPPED
from sightline_audit.health.malformed import find_malformed
from sightline_audit.health.queries import list_metric_queries
from sightline_audit.health.reader import BATCH_SIZE, DAY_S, Reader
from sightline_core.quantities import join_names
from sightline_datadog.document_fields import monitor_query
from sightline_datadog.documents import Document, Kind
from sightline_datadog.query import tree

KINDS = frozenset({Kind.MONITOR, Kind.SLO})
FindLive = Callable[[str, Document], Mapping[str, Any] | None]
"""Returns the object that a project name has pushed for a document, with its states."""
Results = list[tuple[Document, list[Finding]]]
_SUBJECTS = {"data": "data", FAILED_REQUEST: "data", "type": "data", "delay": "delay", LATE_OR_STOPPED: "delay"}


def check_firing(reader: Reader, owned: Mapping[str, Sequence[Document]], find_live: FindLive) -> Results:
    """Return the findings on each monitor and SLO; `owned` has the documents of each project name."""
    results: Results = []
    for owner, declared in owned.items():
        documents = [_add_record(own, find_live(owner, own)) for own in declared if own.kind in KINDS]
        check = FiringCheck(reader, {document.address: document for document in documents}, has_specs=bool(owner))
        for start in range(0, len(documents), BATCH_SIZE):
            batch = documents[start : start + BATCH_SIZE]
            found = check.run(batch)
            results += [(own, accept(found[own.address], own.body.get("tags") or ())) for own in batch]
    return results


def _add_record(document: Document, live: Mapping[str, Any] | None) -> Document:
    """The record of a monitor whose query has been changed in the files is that of another monitor."""
    if (
        live is None
        or document.kind is not Kind.MONITOR
        or "overall_state" not in live
        or find_malformed(Kind.MONITOR, live)
    ):
        return document
    declared = monitor_query(document)
    pushed = monitor_query(Document(Kind.MONITOR, "", live))
    if isinstance(declared, tree.BurnRate | tree.ErrorBudget) and isinstance(pushed, type(declared)):
        pushed = replace(pushed, slo_id=declared.slo_id)
    if declared != pushed:
        return document
    fields = {name: live.get(name) for name in ("id", "name", *record.FIELDS)}
    return replace(document, body={**document.body, **fields})


def needs_each_query(document: Document, findings: Sequence[Finding], since_s: int) -> bool:
    """Whether `doctor` is stricter than the audit, and wants recent data for each of a document's metric queries.

    That is so if a query that it needs has never had data, or if the user has asked for less than a day.
    """
    if since_s < DAY_S and list_metric_queries([document]):
        return True
    is_waiting = any(finding.is_unseen and finding.health is Health.NOT_CHECKED for finding in findings)
    return is_waiting and not any(finding.health.is_fault for finding in findings)


def to_verdicts(results: Results, since_s: int) -> Iterator[Verdict]:
    """Yield a verdict for each finding that is no mere note, with its documents, and one for all without any."""
    places: dict[Verdict, list[str]] = {}
    passed = []
    for document, findings in results:
        is_strict = needs_each_query(document, findings, since_s)
        # A composite or an SLO alert is only as good as its parts, which have their own verdicts.
        if document.body.get("type") not in {*DERIVED_TYPES, "monitor"}:
            passed.append(not is_strict and find_worst(findings) is Health.NO_FAULT)
        for finding in findings:
            is_repeated = is_strict and finding.check in {"data", "query", FAILED_REQUEST}
            if not is_repeated and (verdict := _to_verdict(finding, document)):
                places.setdefault(verdict, []).append(f"{document.name} ({document.span})")
    yield from (replace(verdict, where=join_names(names)) for verdict, names in places.items())
    if any(passed):
        yield Verdict(
            "ok", "data", f"no fault found in the queries of {sum(passed)} of {len(passed)} monitors and SLOs"
        )


def _to_verdict(finding: Finding, document: Document) -> Verdict | None:
    verdict = Verdict("unknown", _SUBJECTS.get(finding.check, "monitor"), finding.evidence, finding.fix)
    if finding.is_accepted:
        return replace(verdict, state="warning", message=f"accepted: {finding.evidence}")
    # A key without the scope for logs can still push, and a key that cannot query metrics is of no use here.
    if finding.health.is_fault or (finding.check == FAILED_REQUEST and document.body.get("type") != "log alert"):
        return replace(verdict, state="failed")
    if finding.check == ALERTING or (
        finding.health is Health.NOT_CHECKED and finding.check in {"data", LATE_OR_STOPPED}
    ):
        return replace(verdict, state="warning")
    return verdict if finding.health is Health.NOT_CHECKED else None
