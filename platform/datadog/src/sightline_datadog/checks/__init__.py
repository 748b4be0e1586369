"""Validates documents offline: by Datadog's specifications (`schema.findings`), then by the rules in this package.

The rules find what Datadog refuses although its specifications allow it, and monitors that can never trigger.
"""

from __future__ import annotations

from dataclasses import dataclass, replace
from functools import cache
from typing import TYPE_CHECKING

from sightline_core.diagnostics import Diagnostic, Severity, page
from sightline_core.rules import rules_in
from sightline_core.yaml_errors import BAD_VALUE
from sightline_datadog.normalise import drop_server_fields
from sightline_datadog.schema.findings import to_finding, validate_document
from sightline_datadog.schema.problems import ProblemType

if TYPE_CHECKING:
    from collections.abc import Iterator, Sequence

    from sightline_core.rules import Rule
    from sightline_core.yaml_document import Path
    from sightline_datadog.document_fields import DocumentIndex
    from sightline_datadog.documents import Document
    from sightline_datadog.schema.problems import SchemaProblem


@dataclass(frozen=True, slots=True)
class RuleProblem:
    """A problem that a rule found.

    Args:
        message: what is wrong.
        help: how to fix it.
        path: the field.
        at: the characters in its value.
        severity: a warning if Datadog accepts it, but it is probably a mistake.
    """

    message: str
    help: str
    path: Path = ()
    at: tuple[int, int] | None = None
    severity: Severity = Severity.ERROR


@cache
def rules() -> Sequence[Rule[[Document, DocumentIndex], RuleProblem]]:
    """Return every rule, sorted by code. A rule is called with a document and all documents that are checked."""
    return rules_in(__name__)


def find_schema_problems(document: Document) -> list[SchemaProblem]:
    """Return what contradicts the specification of the kind, without the fields that only the server sets.

    Raises:
        RecursionError: the body has too many nested levels.
    """
    return validate_document(replace(document, body=drop_server_fields(document.kind, document.body)))


def check(documents: Sequence[Document]) -> list[Diagnostic]:
    """Return the findings of all documents.

    Documents with a value of the wrong type are not checked by the rules, and fields that are invalid by Datadog's
    specifications are not reported twice.
    """
    findings: list[Diagnostic] = []
    well_typed: list[tuple[Document, list[SchemaProblem]]] = []
    for document in documents:
        try:
            problems = find_schema_problems(document)
        except RecursionError:
            message, url = f"{document.name} has too many nested levels", page(BAD_VALUE)
            findings.append(Diagnostic(BAD_VALUE, Severity.ERROR, message, document.span, url=url))
            continue
        findings += [to_finding(document, problem) for problem in problems]
        if not any(problem.wrong is ProblemType.TYPE for problem in problems):
            well_typed.append((document, problems))
    among = {document.address: document for document, _ in well_typed}
    # One document after the other, because the rules share a cache of parsed queries.
    for document, problems in well_typed:
        findings += _apply_rules(document, among, {problem.path for problem in problems if not problem.soft})
    return findings


def _apply_rules(document: Document, among: DocumentIndex, invalid: set[Path]) -> Iterator[Diagnostic]:
    """Yield the findings of all rules, except those in an invalid field or in one that contains it."""
    enclosing = {prefix for path in invalid for prefix in _prefixes(path)}
    for rule in rules():
        for problem in rule.check(document, among):
            if problem.path not in enclosing and invalid.isdisjoint(_prefixes(problem.path)):
                place = document.place(problem.path, problem.at)
                message, url = f"{document.name}: {problem.message}", page(rule.code)
                yield Diagnostic(rule.code, problem.severity, message, place, help=problem.help, url=url)


def _prefixes(path: Path) -> Iterator[Path]:
    return (path[:end] for end in range(1, len(path) + 1))
