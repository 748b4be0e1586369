"""Validates documents by Datadog's specifications, and turns the issues into findings."""

from __future__ import annotations

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_datadog.documents import Document
from sightline_datadog.schema.issues import Issue, Wrong, word_issue
from sightline_datadog.schema.loader import schema
from sightline_datadog.schema.root_schemas import BY_TYPE, ROOTS, root
from sightline_datadog.schema.validator import Zone

UNKNOWN = Code(
    "DDC006",
    "unknown field",
    "Datadog does not know this field. Its API ignores unknown fields, so a misspelt `thresholds` "
    "creates a monitor without any.",
    fix="Fix the spelling, or remove the field.",
)
WORD = Code(
    "DDC007",
    "unknown enum value",
    "This field only accepts certain values.",
    fix="Use one of the values in the help.",
)
MISSING = Code(
    "DDC008",
    "missing field",
    "A required field is missing. Datadog would refuse the object.",
    fix="Add the field. If it is misspelt, the help names the one to rename.",
)
TYPE = Code(
    "DDC009",
    "wrong type",
    "The value has the wrong type, such as a string instead of a number. Datadog would refuse the object.",
    fix="Use the type in the message.",
)
BOUND = Code(
    "DDC016",
    "value out of range",
    "A number, a string or a list is outside of the range that Datadog accepts.",
    fix="Use a value within the range in the help.",
)
CODES = {
    Wrong.UNKNOWN: UNKNOWN,
    Wrong.WORD: WORD,
    Wrong.MISSING: MISSING,
    Wrong.TYPE: TYPE,
    Wrong.BOUND: BOUND,
}
LAGGING = Code(
    "DDC017",
    "invalid widget",
    "The widget has a field or a value that Datadog's specification does not list. This is a warning,"
    " because the specification is incomplete.",
    fix="Fix the spelling if the help suggests another name. Otherwise nothing needs to be done.",
)
"""Any issue in a part of the specification that is known to be incomplete."""


def issues_of(document: Document) -> list[Issue]:
    """Return the issues of a document by Datadog's specifications."""
    name = root(document.kind, document.body)
    if name is None:
        given = document.body.get(BY_TYPE)
        kinds = sorted(ROOTS[document.kind])
        if given is None:
            return [Issue(Wrong.MISSING, f"missing field `{BY_TYPE}`", f"use one of {', '.join(kinds)}")]
        issue = word_issue(str(given), kinds, soft=False)
        return [Issue(issue.wrong, issue.message, issue.help, (BY_TYPE,))]
    return schema().node(name).check(document.body, Zone.STRICT)


def to_finding(document: Document, issue: Issue) -> Diagnostic:
    """Return an issue as a finding with its place."""
    code = LAGGING if issue.soft else CODES[issue.wrong]
    severity = Severity.WARNING if issue.soft else Severity.ERROR
    place = document.key_place(issue.path) if issue.at_key else document.place(issue.path)
    parent = issue.path[:-1] if issue.at_key else issue.path
    where = f"{document.name}: " + (f"{_format_path(parent)}: " if parent else "")
    return Diagnostic(code, severity, where + issue.message, place, help=issue.help, url=page(code))


def _format_path(path: tuple[str | int, ...]) -> str:
    text = ""
    for step in path:
        text += f"[{step}]" if isinstance(step, int) else f".{step}" if text else step
    return f"`{text}`"
