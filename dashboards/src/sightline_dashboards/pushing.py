"""Plans and pushes dashboards. Unlike in `sightline datadog push`, an error holds back only its own document."""

from __future__ import annotations

from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_core.diagnostics import has_errors
from sightline_core.exit_codes import ExitCode
from sightline_core.outputs.markdown import code
from sightline_core.plan.confirm import confirm
from sightline_dashboards.scope import plan_source
from sightline_datadog import planning
from sightline_datadog.applying import apply_plan, connect
from sightline_datadog.clock import utc_now
from sightline_datadog.push import _save as save_plan
from sightline_datadog.reporting.forms import PlanReport, describe_report, print_report, reporting_errors
from sightline_datadog.sync.printer import PLANNED

if TYPE_CHECKING:
    from sightline_core.console import Console
    from sightline_datadog.push_request import PushRequest
    from sightline_datadog.session import Session
    from sightline_datadog.sync.plan import Plan
    from sightline_datadog.sync.remote import RemoteObject
    from sightline_datadog.sync.snapshot import Snapshot


def plan_boards(request: PushRequest, source: str, console: Console) -> int:
    """Show what a push would do; exit 0 for no changes, 1 for changes or errors, 3 for no dashboards."""
    about = describe_report(request.command, request.project)
    with reporting_errors(request.output_format, console, about, silent=request.json):
        report = _find_refusal(request)
        if report is None and request.snapshot is not None:
            taken = planning.read_snapshot(request, request.snapshot)
            age = taken.age(utc_now())
            console.note(f"snapshot: {request.snapshot} of {taken.target}, {age}; project: {request.project}")
            report = _plan_offline(request, source, taken)
            about = replace(about, against=f"the snapshot of {code(taken.target)}, taken at {code(taken.taken_at)}")
        elif report is None:
            session = connect(console, project=request.project, cache=request.cache)
            planned, report = _build_plan(request, source, session)
            if request.out is not None:
                save_plan(planned, session, request.out, console)
            about = replace(about, against=code(session.target.host))
    print_report(request.output_format, console, about, report)
    return report.exit_code


def push_boards(request: PushRequest, source: str, console: Console) -> int:
    """Push the valid dashboards; exit 1 if one was invalid or refused, 2 without an answer, 3 for no dashboards."""
    about = describe_report(request.command, request.project)
    if refusal := _find_refusal(request):
        print_report(request.output_format, console, about, refusal)
        return refusal.exit_code
    session = connect(console, project=request.project, cache=request.cache)
    planned, report = _build_plan(request, source, session)
    if planned.blocked or not request.json:
        print_report(request.output_format, console, about, report)
    if planned.blocked:
        return report.exit_code
    incomplete = has_errors(report.findings)
    if incomplete:
        console.note("dashboards with errors are skipped, and removed ones are kept until the errors are fixed")

    def rebuild() -> Plan:
        return _build_plan(request, source, session)[0]

    if not (request.yes or planned.empty or session.target.local):
        confirm(planned, session.target.host, console, PLANNED, printed=not request.json, rebuild=rebuild)
    exit_code = apply_plan(planned, session, console, findings=report.findings, as_json=request.json)
    return exit_code or (ExitCode.NO if incomplete else ExitCode.OK)


def _find_refusal(request: PushRequest) -> PlanReport | None:
    """Return why there is nothing to plan; None if there is something."""
    if planning.select_documents(request):
        return None
    if has_errors(request.findings):
        return PlanReport(None, request.findings, request.sources)
    return planning.find_refusal(request)


def _build_plan(request: PushRequest, source: str, session: Session) -> tuple[Plan, PlanReport]:
    # Imported here, because a plan against a snapshot works without Datadog's client.
    from sightline_datadog.session import Session

    def compare(limited: PushRequest, objects: list[RemoteObject]) -> Plan:
        class AlreadyRead(Session):
            def read(self, *_arguments: object, **_options: object) -> list[RemoteObject]:
                return objects

        return planning.build_plan(limited, AlreadyRead(session.target, session.transport, session.cache, session.tell))

    remote = session.read(planning.select_documents(request), request.kinds, request.project)
    planned, request = plan_source(request, source, remote, compare)
    return planned, _report(planned, request)


def _plan_offline(request: PushRequest, source: str, taken: Snapshot) -> PlanReport:
    def compare(limited: PushRequest, objects: list[RemoteObject]) -> Plan:
        return planning.build_offline_plan(limited, replace(taken, objects=tuple(objects)))

    return _report(*plan_source(request, source, taken.objects, compare))


def _report(planned: Plan, request: PushRequest) -> PlanReport:
    report = replace(planning.report_plan(planned, request), new=None)
    return replace(report, exit_code=ExitCode.NO) if has_errors(report.findings) else report
