"""Decides which tools count as static analysis of the program's code."""

import re
from collections.abc import Collection, Iterable, Iterator

from sightline_compliance.collectors.development.accepted_problems import Objection, OwnWord
from sightline_compliance.project.model import Project

_CODE = ("bandit", "brakeman", "codeql", "gosec", "opengrep", "ruff", "semgrep", "snykcode", "spotbugs")
_OTHER = ("checkov", "gitleaks", "grype", "hadolint", "kics", "osv-scanner", "scorecard", "tfsec", "trivy", "zizmor")
"""They read settings, dependencies or secrets."""


def is_static(project: Project, tool: str) -> bool:
    """Whether a tool is known to read files, and so tests no running application."""
    return _is_among(tool, (*_CODE, *_OTHER, *project.development.analysis.tools))


def select_tools(project: Project, tools: Collection[str]) -> set[str]:
    """Return those that count: the ones that the project names, or else the known ones, or else the unknown ones."""
    named = project.development.analysis.tools
    chosen = {tool for tool in tools if _is_among(tool, named or _CODE)}
    return chosen if chosen or named else {tool for tool in tools if not _is_among(tool, _OTHER)}


def check_tools(project: Project, tools: Collection[str]) -> Iterator[Objection]:
    """Yield why some tools do not prove that the code was analysed."""
    chosen, listed = select_tools(project, tools), ", ".join(sorted(tools))
    if not chosen:
        yield f"no analyser of code ran, only {listed}; run one, or correct `development.analysis.tools`"
    elif all(_is_among(tool, _OTHER) for tool in chosen):
        yield OwnWord(f"only the project says that {listed} analyses its code: run a tool such as CodeQL or Semgrep")
    elif not any(is_static(project, tool) for tool in chosen):
        yield OwnWord(f"it is not known what {listed} analyses: if it is code, name it in `development.analysis.tools`")


def _is_among(tool: str, names: Iterable[str]) -> bool:
    return any(re.search(rf"(?<!\w){re.escape(name)}(?!\w)", tool, re.IGNORECASE) for name in names)
