"""Checks the commands, links and sections of runbooks."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import PurePath

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, ordered, page
from sightline_kube.runbooks import links, sections
from sightline_kube.runbooks.commands import check_script
from sightline_kube.runbooks.links import Shelf
from sightline_kube.runbooks.markdown import read_page

NO_LANGUAGE = Code(
    "RUN006",
    "code block without a language",
    "The code block has no language, so its commands are not checked.",
    fix="Add a language, such as `console`; use `text` for anything else.",
)
INDEX = "README.md"
"""The table of contents, which needs no sections."""


def check(texts: Mapping[str, str], shelf: Shelf) -> list[Diagnostic]:
    """Return the findings of runbooks, ordered by place.

    Args:
        texts: the runbooks by file name.
        shelf: finds the files and anchors that links lead to.
    """
    findings: list[Diagnostic] = []
    for file, text in texts.items():
        read = read_page(text, file)
        if PurePath(file).name != INDEX:
            findings += sections.check(read)
        findings += links.check(read, shelf)
        for block in read.blocks:
            if not block.language:
                message, hint = "this block has no language", "add it after the fence: console, yaml or text"
                findings.append(
                    Diagnostic(NO_LANGUAGE, Severity.WARNING, message, block.span, help=hint, url=page(NO_LANGUAGE))
                )
            findings += check_script(block)
    return ordered(findings)
