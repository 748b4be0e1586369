"""Limits a plan to the valid dashboards of one source. All others are neither changed nor deleted."""

from collections.abc import Collection, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, has_errors
from sightline_dashboards.source_marks import read_source
from sightline_datadog.documents import Document, Kind
from sightline_datadog.ownership import Mark
from sightline_datadog.planner import select_documents
from sightline_datadog.sync.plan import Plan
from sightline_datadog.sync.remote import RemoteObject

if TYPE_CHECKING:
    from sightline_datadog.push_request import Compare, PushRequest

OTHER_SOURCE = Code(
    "DASH005",
    "key belongs to another directory",
    "The project has a dashboard with this key that was pushed from another directory. A push would overwrite it.",
    fix="Use another `KEY` or `--project`. If the file or its directory has moved, push once with `--adopt`.",
)


def plan_source(source: str, request: PushRequest, remote: Sequence[RemoteObject], compare: Compare) -> Plan:
    """Plan by `compare`, without the documents that would block the plan, such as one that shows an unknown SLO."""
    desired = request.desired
    known = len(desired.findings)
    errors = find_conflicts(request, remote, [source])
    while True:
        rejected = {error.span for error in errors}
        documents = [document for document in desired.documents if document.span not in rejected]
        desired = replace(desired, documents=documents, findings=[*desired.findings, *errors])
        request = replace(request, desired=desired)
        planned = compare(request, protect_others(remote, request, {source}))
        spans = {document.span for document in documents}
        errors = [problem for problem in planned.problems if problem.is_error and problem.span in spans]
        if not errors:
            return replace(planned, skipped=tuple(desired.findings[known:]))


def find_conflicts(request: PushRequest, remote: Sequence[RemoteObject], sources: Sequence[str]) -> list[Diagnostic]:
    """Find the dashboards that would overwrite one which was pushed from none of these sources."""
    owners = {
        key: read_source(existing) for existing in remote if (key := _read_key(existing, request.desired.project))
    }
    return [
        _report_conflict(document, owners[document.key], sources[0])
        for document in select_documents(request.desired)
        if document.kind is Kind.DASHBOARD
        and owners.get(document.key, sources[0]) not in sources
        and not request.safety.adopt
    ]


def protect_others(
    remote: Sequence[RemoteObject], request: PushRequest, sources: Collection[str]
) -> list[RemoteObject]:
    """Return the objects, with the dashboards that must be left alone as those of another project.

    While there is an error, these are all without a valid document: the key of a file that is not imported is unknown.
    """
    desired = request.desired
    declared = {document.key for document in desired.documents if document.kind is Kind.DASHBOARD}
    complete = not has_errors(desired.findings)

    def disown(existing: RemoteObject) -> RemoteObject:
        key = _read_key(existing, desired.project)
        if not key or key in declared or (complete and read_source(existing) in sources):
            return existing
        return replace(existing, mark=Mark(f"{desired.project}/{read_source(existing)}", existing.kind, key))

    return [disown(existing) for existing in remote]


def _read_key(existing: RemoteObject, project: str) -> str:
    """Return the key of a dashboard of the project; empty for any other object."""
    return (
        existing.mark.key
        if existing.kind is Kind.DASHBOARD and existing.mark and existing.mark.project == project
        else ""
    )


def _report_conflict(document: Document, owner: str, source: str) -> Diagnostic:
    origin = f"`{owner}`" if owner else "another directory"
    return Diagnostic.error(
        OTHER_SOURCE,
        f"{document.name} was pushed from {origin}" + (f", not from `{source}`" if source else ""),
        document.span,
        "use another `KEY` or --project; if the file has moved, take the dashboard over with --adopt",
    )
