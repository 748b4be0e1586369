"""The JUnit XML of a plan: one suite for each kind, one case for each object, and one case for each finding.

Changes, drift and errors are failures, unless the command exits with 0. Unchanged objects pass. If Datadog did not
answer (exit 2), the case has an error instead of a failure.
"""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.diagnostic_printer import render as frames
from sightline_core.exit_codes import ExitCode
from sightline_core.outputs.junit import JunitCase, JunitProblem, dump_junit
from sightline_core.outputs.log import visible

if TYPE_CHECKING:
    from collections.abc import Mapping, Sequence

    from sightline_core.diagnostics import Diagnostic
    from sightline_datadog.reports.titles import ReportHeader
    from sightline_datadog.sync.plan import Change, Plan

_PROBLEMS = "problems"


def junit(
    plan: Plan | None,
    about: ReportHeader,
    findings: Sequence[Diagnostic] = (),
    sources: Mapping[str, str] | None = None,
    code: int = ExitCode.FAILED,
) -> str:
    """Return the XML; `code` is the exit code of the command."""
    suites: dict[str, list[JunitCase]] = {}
    for change in plan.changes if plan else ():
        suites.setdefault(change.kind, []).append(_describe_change(change, about, code))
    if findings:
        suites[_PROBLEMS] = [_describe_finding(finding, sources or {}, code) for finding in findings]
    return dump_junit(about.command, suites.items())


def _describe_change(change: Change, about: ReportHeader, code: int) -> JunitCase:
    name = visible(f"{change.key}: {change.title}")
    if not change.action.modifies:
        return JunitCase(change.kind, name)
    reason = f" ({change.reason})" if change.reason else ""
    message = visible(f"{about.wording.verbs[change.action]} {change.name}{reason}")
    fields = "".join(f"{visible(str(field))}\n" for field in change.fields)
    if code == ExitCode.OK:
        return JunitCase(change.kind, name, output=f"{message}\n{fields}")
    return JunitCase(change.kind, name, JunitProblem("failure", change.action, message, fields or message))


def _describe_finding(finding: Diagnostic, sources: Mapping[str, str], code: int) -> JunitCase:
    name = visible(f"{finding.code} {finding.span}" if finding.span else finding.code)
    text = "\n".join(visible(line) for line in frames([finding], sources).split("\n"))
    if not finding.is_error:
        return JunitCase(_PROBLEMS, name, output=text)
    element = "error" if code == ExitCode.ERROR else "failure"
    return JunitCase(_PROBLEMS, name, JunitProblem(element, finding.code, visible(finding.message), text))
