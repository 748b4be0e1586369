"""Validates documents by Datadog's specifications, and turns the problems into findings."""

from sightline_core.codes import Code
from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_datadog.documents import Document
from sightline_datadog.schema.loader import BY_TYPE, ROOTS, root, schema
from sightline_datadog.schema.problems import ProblemType, SchemaProblem, unknown_value
from sightline_datadog.schema.validator import Mode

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
    ProblemType.UNKNOWN: UNKNOWN,
    ProblemType.WORD: WORD,
    ProblemType.MISSING: MISSING,
    ProblemType.TYPE: TYPE,
    ProblemType.BOUND: BOUND,
}
INVALID_WIDGET = Code(
    "DDC017",
    "invalid widget",
    "The widget has a field or a value that Datadog's specification does not list. This is a warning,"
    " because the specification is incomplete.",
    fix="Fix the spelling if the help suggests another name. Otherwise nothing needs to be done.",
)
"""Any problem in a part of the specification that is known to be incomplete."""


def validate_document(document: Document) -> list[SchemaProblem]:
    """Return the problems of a document by Datadog's specifications."""
    name = root(document.kind, document.body)
    if name is None:
        given = document.body.get(BY_TYPE)
        kinds = sorted(ROOTS[document.kind])
        if given is None:
            return [SchemaProblem(ProblemType.MISSING, f"missing field `{BY_TYPE}`", f"use one of {', '.join(kinds)}")]
        problem = unknown_value(str(given), kinds, soft=False)
        return [SchemaProblem(problem.wrong, problem.message, problem.help, (BY_TYPE,))]
    return schema().node(name).check(document.body, Mode.STRICT)


def to_finding(document: Document, problem: SchemaProblem) -> Diagnostic:
    """Return a problem as a finding with its place."""
    code = INVALID_WIDGET if problem.soft else CODES[problem.wrong]
    severity = Severity.WARNING if problem.soft else Severity.ERROR
    place = document.key_place(problem.path) if problem.at_key else document.place(problem.path)
    parent = problem.path[:-1] if problem.at_key else problem.path
    where = f"{document.name}: " + (f"{_format_path(parent)}: " if parent else "")
    return Diagnostic(code, severity, where + problem.message, place, help=problem.help, url=page(code))


def _format_path(path: tuple[str | int, ...]) -> str:
    text = ""
    for step in path:
        text += f"[{step}]" if isinstance(step, int) else f".{step}" if text else step
    return f"`{text}`"
