"""The result of a check, independent of the output format."""

import os
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field
from pathlib import PurePath
from typing import Any
from urllib.parse import quote

from sightline_core.diagnostics import Diagnostic, Span
from sightline_core.origin import link_code
from sightline_core.outputs.log import visible


@dataclass(frozen=True, slots=True)
class Case:
    """A checked object, such as an SLO or a manifest, and its position; JUnit also shows `seconds` and `output`."""

    name: str
    span: Span
    seconds: float | None = None
    output: str = ""


@dataclass(frozen=True, slots=True)
class Report:
    """The result of a check.

    Args:
        findings: the findings, sorted by position.
        sources: the text of the files by name.
        cases: the checked objects, with and without findings.
        data: the result for JSON.
        summary: a line of text.
        command: the command line.
        root: the directory for relative file names: GITHUB_WORKSPACE, else the working directory.
    """

    findings: Sequence[Diagnostic]
    sources: Mapping[str, str]
    cases: Sequence[Case] = ()
    data: Any = None
    summary: str = ""
    command: str = "sightline"
    root: str = field(default_factory=lambda: os.environ.get("GITHUB_WORKSPACE") or os.getcwd())  # noqa: PTH109 - kept as text, as the variable is

    def from_root(self, file: str) -> str:
        """Return a file name relative to the root, with forward slashes; absolute if it is outside."""
        if file.startswith("<"):
            return file
        whole = PurePath(os.path.abspath(file))  # noqa: PTH100 - lexical: a link keeps the name that was given
        root = PurePath(os.path.abspath(self.root))  # noqa: PTH100 - as above
        return (whole.relative_to(root) if whole.is_relative_to(root) else whole).as_posix()

    def uri(self, file: str) -> str:
        """Return a file's name as a URI: relative to the root, or `file:///…` outside of it."""
        name = self.from_root(file)
        return f"file://{quote(name)}" if name.startswith("/") else quote(name)


def words(finding: Diagnostic) -> str:
    """Return the texts of a finding, one on each line, without its position."""
    see = link_code(finding.code, finding.url)
    named = {"here": finding.label, "help": finding.help, "note": finding.note, "see": see}
    return "\n".join([visible(finding.message), *(f"{name}: {visible(text)}" for name, text in named.items() if text)])
