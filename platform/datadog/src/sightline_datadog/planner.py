"""Plan a request against Datadog or a snapshot, or say why it cannot be planned. Nothing is printed here."""

from __future__ import annotations

from dataclasses import replace
from functools import cache
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, has_errors
from sightline_core.errors import SightlineError
from sightline_core.exit_codes import ExitCode
from sightline_core.files import read_text
from sightline_core.outputs import shell
from sightline_core.plan.changes import Action
from sightline_core.plan.diff import hide_sensitive
from sightline_datadog.checks import check
from sightline_datadog.options import ALL
from sightline_datadog.project_documents import find_declared, find_takeovers, keep_undecided
from sightline_datadog.references import references
from sightline_datadog.reports.formats import PlanReport
from sightline_datadog.sync import snapshot
from sightline_datadog.sync.deletion_guard import check_deletions, check_empty_lists, find_left
from sightline_datadog.sync.plan import Plan, combine, plan
from sightline_datadog.sync.target_filter import drop_other_deletions, leave_deletions, select_targets
from sightline_datadog.sync.validation import validate_monitors

if TYPE_CHECKING:
    from collections.abc import Sequence
    from pathlib import Path

    from sightline_datadog.documents import Document
    from sightline_datadog.push_request import PushRequest
    from sightline_datadog.session import Session
    from sightline_datadog.sync.remote import RemoteObject
    from sightline_datadog.sync.snapshot import Snapshot


def select_documents(request: PushRequest) -> list[Document]:
    """Return the documents that match `--target`, and those that they reference."""
    return select_targets(request.documents, request.targets)


def find_refusal(request: PushRequest, *, deletes: bool = True) -> PlanReport | None:
    """Return why a request cannot be planned: no documents, or errors in them. None if it can.

    `deletes` is whether the plan is for a push, which would delete objects that have no document.
    """
    if request.scope and has_errors(request.findings) and not select_documents(request):
        return PlanReport(None, request.findings, request.sources)
    error = help_text = ""
    empty = next((part for part in request.parts or (request,) if not part.documents), None)
    if empty is not None and not request.allow_empty:
        error = empty.nothing
        if deletes and (request.kinds or not request.complete):
            help_text = "an empty set would delete all objects of this project; use --allow-empty to allow it"
    elif request.targets and not select_documents(request):
        error = f"no document matches --target {' '.join(request.targets)}"
        help_text = "use KIND.KEY, such as monitor.pay-fast or 'slo.*'"
    if error:
        return PlanReport(None, request.findings, request.sources, ExitCode.NOTHING, error, help_text)
    findings = [] if request.scope or request.complete else check(request.documents)
    return PlanReport(None, [*request.findings, *findings], request.sources) if has_errors(findings) else None


def report_plan(planned: Plan, request: PushRequest) -> PlanReport:
    """Return the report of a plan: exit code 0 if there are no changes or they are allowed, else 1."""
    new = [*planned.skipped, *planned.problems]
    findings = [*request.findings, *new]
    fine = not has_errors(findings) and (planned.empty or request.allow_changes)
    return PlanReport(planned, findings, request.sources, ExitCode.OK if fine else ExitCode.FAILED, new=new)


def build_plan(request: PushRequest, session: Session) -> Plan:
    """Read the remote objects, and plan.

    Raises:
        SightlineError: the API refused or did not answer.
    """
    parts = request.parts or (request,)
    documents = [document for part in parts for document in select_documents(part)]
    remote = session.read(documents, request.kinds, None if request.parts else request.project, request.others)
    return combine([_plan_part(part, remote, session) for part in parts], request.project)


def validate_plan(planned: Plan, request: PushRequest, session: Session) -> Plan:
    """Return the plan with Datadog's verdicts on its new and changed monitors."""
    pairs = zip(planned.parts or (planned,), request.parts or (request,), strict=True)
    return combine([validate_monitors(plan, part.documents, session) for plan, part in pairs], planned.project)


def _plan_part(request: PushRequest, remote: Sequence[RemoteObject], session: Session) -> Plan:
    documents = select_documents(request)
    # A local backend may have been deleted since the last run.
    last_counts = {} if session.target.local else session.cache.last_counts(request.project)
    planned = _plan_in_scope(request, remote)
    if not request.allow_recreate:
        seen = {existing.kind for existing in remote}
        planned = _with(planned, check_empty_lists(planned, documents, seen, last_counts))
    if not planned.blocked:
        session.cache.record_counts(request.project, [existing.mark for existing in remote], request.kinds)
    return planned


def read_snapshot(request: PushRequest, path: Path) -> Snapshot:
    """Read the snapshot to plan against.

    Raises:
        SightlineError: it cannot be read, or an option requires the current remote state.
    """
    if request.adopt or request.out:
        raise SightlineError(
            "a plan against a snapshot cannot be applied",
            where="--snapshot",
            why="--adopt and --out require the current remote state",
            help="remove --snapshot",
        )
    text = read_text(path, help=f"take one with `{_snapshot_command(request)}`")
    return snapshot.from_text(text, str(path))


def _snapshot_command(request: PushRequest) -> str:
    out = request.snapshot or ""
    return shell.command("sightline", "datadog", "snapshot", "--project", request.project, "--out", out)


def build_offline_plan(request: PushRequest, taken: Snapshot) -> Plan:
    """Plan against a snapshot. Secrets are hidden on both sides, so that they never differ.

    Raises:
        SightlineError: the snapshot is of another project, or has no objects of a required kind.
    """
    hidden = replace(
        request, documents=[replace(document, body=hide_sensitive(document.body)) for document in request.documents]
    )
    documents = select_documents(hidden)
    missing = ({document.kind for document in documents} | set(request.kinds)) - set(taken.kinds)
    if taken.project != request.project or missing:
        other = taken.project != request.project
        raise SightlineError(
            "the snapshot does not cover this plan",
            where=str(request.snapshot),
            why=f"it is of the project `{taken.project}`" if other else f"it has no {min(missing)}s",
            help=f"take a new one with `{_snapshot_command(request)}`",
        )
    return _plan_in_scope(hidden, taken.objects)


def _plan_in_scope(request: PushRequest, remote: Sequence[RemoteObject]) -> Plan:
    return request.scope(request, remote, _compare) if request.scope else _compare(request, remote)


def _compare(request: PushRequest, remote: Sequence[RemoteObject]) -> Plan:
    documents = select_documents(request)
    others = [document.address for document in request.documents]
    planned = plan(documents, remote, project=request.project, kinds=request.kinds, adopt=request.adopt, others=others)
    read_declared = cache(lambda: find_declared(request.project, request.sources))
    if not request.complete and (planned.of(Action.DELETE) or find_takeovers(planned)):
        declared = read_declared()
        if declared is None:
            planned = keep_undecided(planned)
        elif declared:
            others += [document.address for document in declared]
            planned = plan(
                documents, remote, project=request.project, kinds=request.kinds, adopt=request.adopt, others=others
            )
    planned = drop_other_deletions(planned, request.targets)
    if request.no_delete:
        planned = leave_deletions(planned)
    allowed = request.allow_deletes
    if allowed is None and request.allow_empty and not request.documents:
        allowed = ALL
    # Whoever references objects of another kind knows that they are declared elsewhere.
    referenced = {kind for document in documents for kind, _ in references(document.body)}
    kinds = set(request.others) - set(request.kinds) - referenced
    left = find_left(remote, request.project, kinds)
    if left and not request.complete:
        declared = read_declared()
        left = (
            []
            if declared is None
            else find_left(remote, request.project, kinds - {document.kind for document in declared})
        )
    return _with(planned, [*check_deletions(planned, allowed), *left])


def _with(planned: Plan, problems: Sequence[Diagnostic]) -> Plan:
    return replace(planned, problems=(*planned.problems, *problems)) if problems else planned
