"""JUnit XML. Each file is a test suite, and each checked object (an SLO, a manifest) a test case.

An error fails the case at its position, or else the case `form` of the file. Warnings are in the output of the case.
"""

from __future__ import annotations

import re
from typing import TYPE_CHECKING

from sightline_core.indexes import SpanIndex, group_by
from sightline_core.render import render as frames

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_core.diagnostics import Diagnostic
    from sightline_core.formats.report import Case, Report

NAME = "junit"
QUIET = False

FORM = "form"
# XML 1.0 cannot have these characters, not even escaped.
_INVALID_IN_XML = re.compile("[^\t\n\r\u0020-\ud7ff\ue000-\ufffd\U00010000-\U0010ffff]")


def render(report: Report) -> str:
    """Return the XML document."""
    files = [*report.sources, *sorted({each.span.file for each in report.findings if each.span} - {*report.sources})]
    cases = group_by(report.cases, lambda case: case.span.file)
    findings = group_by(report.findings, lambda finding: finding.span.file if finding.span else None)
    suites = [_Suite(file, cases.get(file, []), findings.get(file, []), report) for file in files]
    loose = findings.get(None)
    body = "".join(each.text for each in suites)
    tests, failures = sum(each.tests for each in suites), sum(each.failures for each in suites)
    if loose:
        text, failed = _case("sightline", None, loose, report)
        body += f'  <testsuite name="sightline" tests="1" failures="{int(failed)}" errors="0">\n{text}  </testsuite>\n'
        tests, failures = tests + 1, failures + failed
    head = f'<testsuites name={_attribute(report.command)} tests="{tests}" failures="{failures}" errors="0">\n'
    return f'<?xml version="1.0" encoding="UTF-8"?>\n{head}{body}</testsuites>\n'


def replace_invalid(text: str) -> str:
    """Replace the characters that XML cannot have."""
    return _INVALID_IN_XML.sub("\ufffd", text)


class _Suite:
    """The test suite of a file as text, with its numbers."""

    def __init__(self, file: str, cases: Sequence[Case], findings: Sequence[Diagnostic], report: Report) -> None:
        name = report.from_root(file)
        owners = SpanIndex(range(len(cases)), lambda index: cases[index].span)
        given = group_by(findings, lambda finding: min(owners.find_enclosing(finding.span), default=-1))
        parts = [_case(name, case, given.get(index, []), report) for index, case in enumerate([None, *cases], -1)]
        self.tests, self.failures = len(parts), sum(failed for _, failed in parts)
        counts = f'tests="{self.tests}" failures="{self.failures}" errors="0"'
        inner = "".join(text for text, _ in parts)
        self.text = f"  <testsuite name={_attribute(name)} {counts}>\n{inner}  </testsuite>\n"


def _case(suite: str, case: Case | None, findings: Sequence[Diagnostic], report: Report) -> tuple[str, bool]:
    errors = [each for each in findings if each.is_error]
    others = [each for each in findings if not each.is_error]
    inner = ""
    if errors:
        # One failure for each case, because some tools show only the first one.
        message = "; ".join(f"{each.code}: {each.message}" for each in errors)
        body = _text(frames(errors, report.sources))
        inner += f"      <failure type={_attribute(errors[0].code)} message={_attribute(message)}>{body}</failure>\n"
    if output := "\n".join(
        filter(None, (case.output if case else "", frames(others, report.sources) if others else ""))
    ):
        inner += f"      <system-out>{_text(output)}</system-out>\n"
    head = f"    <testcase classname={_attribute(suite)} name={_attribute(case.name if case else FORM)}"
    if case and case.seconds is not None:
        head += f' time="{case.seconds:g}"'
    return (f"{head}>\n{inner}    </testcase>\n" if inner else f"{head}/>\n"), bool(errors)


def _text(text: str) -> str:
    # Parsers would convert a carriage return to a line feed.
    # Imported here, because it also imports an HTTP client.
    from xml.sax.saxutils import escape

    return escape(replace_invalid(text), {"\r": "&#13;"})


def _attribute(text: str) -> str:
    from xml.sax.saxutils import quoteattr

    return quoteattr(replace_invalid(text))
