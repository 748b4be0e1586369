"""JUnit XML. Each file is a test suite, and each checked object (an SLO, a manifest) a test case.

An error fails the case at its position, or else the case `form` of the file. Warnings are in the output of the case.
"""

from collections.abc import Sequence

from sightline_core.diagnostic_printer import render as frames
from sightline_core.diagnostics import Diagnostic
from sightline_core.formats.report import Case, Report
from sightline_core.lookup_indexes import SpanIndex, group_by
from sightline_core.outputs.junit import JunitCase, JunitProblem, dump_junit

NAME = "junit"
QUIET = False

FORM = "form"


def render(report: Report) -> str:
    """Return the XML document."""
    files = [
        *report.sources,
        *sorted({finding.span.file for finding in report.findings if finding.span} - {*report.sources}),
    ]
    cases = group_by(report.cases, lambda case: case.span.file)
    findings = group_by(report.findings, lambda finding: finding.span.file if finding.span else None)
    suites = [_build_suite(file, cases.get(file, []), findings.get(file, []), report) for file in files]
    if without_file := findings.get(None):
        suites.append(("sightline", [_build_case("sightline", None, without_file, report)]))
    return dump_junit(report.command, suites)


def _build_suite(
    file: str, cases: Sequence[Case], findings: Sequence[Diagnostic], report: Report
) -> tuple[str, list[JunitCase]]:
    name = report.from_root(file)
    owners = SpanIndex(range(len(cases)), lambda index: cases[index].span)
    owned = group_by(findings, lambda finding: min(owners.find_enclosing(finding.span), default=-1))
    return name, [
        _build_case(name, case, owned.get(index, []), report) for index, case in enumerate([None, *cases], -1)
    ]


def _build_case(suite: str, case: Case | None, findings: Sequence[Diagnostic], report: Report) -> JunitCase:
    errors = [finding for finding in findings if finding.is_error]
    others = [finding for finding in findings if not finding.is_error]
    failure = None
    if errors:
        message = "; ".join(f"{error.code}: {error.message}" for error in errors)
        failure = JunitProblem("failure", errors[0].code, message, frames(errors, report.sources))
    output = frames(others, report.sources) if others else ""
    if case is None:
        return JunitCase(suite, FORM, failure, output)
    return JunitCase(suite, case.name, failure, "\n".join(filter(None, (case.output, output))), case.seconds)
