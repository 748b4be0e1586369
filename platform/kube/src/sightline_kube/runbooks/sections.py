"""Checks that a runbook has the required sections."""

from __future__ import annotations

from typing import TYPE_CHECKING

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, Span, page

if TYPE_CHECKING:
    from collections.abc import Iterator

    from sightline_kube.runbooks.markdown import Page

NO_SECTION = Code(
    "RUN001",
    "missing section",
    "A runbook requires the sections Symptoms, Impact, Diagnosis, Repair and Verification, and none may be empty.",
    fix="Add the section, or write that it does not apply.",
)
WANTED = ("Symptoms", "Impact", "Diagnosis", "Repair", "Verification")


def check(read: Page) -> Iterator[Diagnostic]:
    """Report missing and empty sections."""
    there = {heading.title.casefold(): heading for heading in read.headings if heading.level == 2}
    first = read.headings[0].span if read.headings else Span(read.file, 1, 1, 1, 1)
    missing = [title for title in WANTED if title.casefold() not in there]
    if missing:
        words = " and no ".join(missing)
        yield _finding(f"this runbook has no section {words}", first, f"add `## {missing[0]}`")
    for title in WANTED:
        heading = there.get(title.casefold())
        if heading is not None and not heading.filled:
            yield _finding(f"the section {title} is empty", heading.span, "fill it in, or write that it does not apply")


def _finding(message: str, span: Span, help_text: str) -> Diagnostic:
    return Diagnostic(NO_SECTION, Severity.ERROR, message, span, help=help_text, url=page(NO_SECTION))
