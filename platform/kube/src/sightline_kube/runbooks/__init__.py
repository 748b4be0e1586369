"""Checks the commands, links and sections of runbooks."""

from collections.abc import Iterator, Mapping
from pathlib import PurePath

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Span, ordered
from sightline_kube.runbooks import links
from sightline_kube.runbooks.commands import check_script
from sightline_kube.runbooks.links import LinkTargets
from sightline_kube.runbooks.markdown import Page, read_page

NO_LANGUAGE = Code(
    "RUN006",
    "code block without a language",
    "The code block has no language, so its commands are not checked.",
    fix="Add a language, such as `console`; use `text` for anything else.",
)
INDEX = "README.md"
"""The table of contents, which needs no sections."""

NO_SECTION = Code(
    "RUN001",
    "missing section",
    "A runbook requires the sections Symptoms, Impact, Diagnosis, Repair and Verification, and none may be empty.",
    fix="Add the section, or write that it does not apply.",
)
REQUIRED_SECTIONS = ("Symptoms", "Impact", "Diagnosis", "Repair", "Verification")


def check(texts: Mapping[str, str], targets: LinkTargets) -> list[Diagnostic]:
    """Return the findings of runbooks, ordered by place.

    Args:
        texts: the runbooks by file name.
        targets: finds the files and anchors that links lead to.
    """
    findings: list[Diagnostic] = []
    for file, text in texts.items():
        read = read_page(text, file)
        if PurePath(file).name != INDEX:
            findings += _check_sections(read)
        findings += links.check(read, targets)
        for block in read.blocks:
            if not block.language:
                message, hint = (
                    "this block has no language",
                    "begin it with a fence and a language: console, yaml or text",
                )
                findings.append(Diagnostic.warning(NO_LANGUAGE, message, block.span, hint))
            findings += check_script(block)
    return ordered(findings)


def _check_sections(read: Page) -> Iterator[Diagnostic]:
    """Report missing and empty sections."""
    there = {heading.title.casefold(): heading for heading in read.headings if heading.level == 2}
    first = read.headings[0].span if read.headings else Span(read.file, 1, 1, 1, 1)
    missing = [title for title in REQUIRED_SECTIONS if title.casefold() not in there]
    if missing:
        words = " and no ".join(missing)
        yield Diagnostic.error(NO_SECTION, f"this runbook has no section {words}", first, f"add `## {missing[0]}`")
    for title in REQUIRED_SECTIONS:
        heading = there.get(title.casefold())
        if heading is not None and not heading.filled:
            yield Diagnostic.error(
                NO_SECTION, f"the section {title} is empty", heading.span, "fill it in, or write that it does not apply"
            )
