"""GitHub's workflow commands, which show findings at their lines in pull requests.

https://docs.github.com/en/actions/reference/workflow-commands-for-github-actions
"""

from sightline_core.diagnostics import Diagnostic, Severity
from sightline_core.formats.report import Report, words

NAME = "github"
QUIET = False
"""Findings are in the log, too, because GitHub shows only ten annotations of each level and step."""

_LEVELS = {Severity.ERROR: "error", Severity.WARNING: "warning", Severity.INFO: "notice"}


def render(report: Report) -> str:
    """Return a line for each finding."""
    return "".join(f"{_line(finding, report)}\n" for finding in report.findings)


def _line(finding: Diagnostic, report: Report) -> str:
    properties: dict[str, str | int] = {}
    place = finding.span
    if place is not None:
        properties |= {"file": report.from_root(place.file), "line": place.line, "endLine": place.end_line}
        # GitHub ignores annotations with columns over several lines.
        if place.line == place.end_line:
            properties |= {"col": place.column, "endColumn": place.end_column}
    properties["title"] = finding.code
    named = ",".join(f"{key}={_property(str(value))}" for key, value in properties.items())
    return f"::{_LEVELS[finding.severity]} {named}::{_data(words(finding))}"


def _data(text: str) -> str:
    return text.replace("%", "%25").replace("\r", "%0D").replace("\n", "%0A")


def _property(text: str) -> str:
    return _data(text).replace(":", "%3A").replace(",", "%2C")
