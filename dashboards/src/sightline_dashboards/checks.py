"""Checks dashboards as `sightline datadog check` does, and for overlaps and unused variables.

Generated JSON has no lines to point to, so the rules here repeat Datadog's rules for widgets with the widget's title.
"""

import re
from collections.abc import Iterator, Mapping, Sequence
from dataclasses import replace
from functools import reduce
from operator import getitem
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Diagnostic, Severity
from sightline_core.rules import Finding, rule, rules_in
from sightline_datadog.checks import RuleProblem, check, dashboards, find_schema_problems
from sightline_datadog.document_fields import texts, widgets
from sightline_datadog.documents import Document
from sightline_datadog.query import parse_formula, parse_metric_query
from sightline_datadog.schema.problems import ProblemType

if TYPE_CHECKING:
    from sightline_core.yaml_document import Path

MIN_CHART_WIDTH = 4
_REPEATED = {
    dashboards.check_dashboard_layout.code,
    dashboards.check_widget_queries.code,
    dashboards.check_formulas.code,
    dashboards.check_template_variables.code,
}
_VARIABLE = re.compile(r"\$([\w.-]+)")


def run(documents: Sequence[Document]) -> list[Diagnostic]:
    """Return the findings of all dashboards."""
    findings = [finding for finding in check(documents) if finding.code not in _REPEATED]
    for document in filter(_is_well_typed, documents):
        titles = {path: _title(widget) for path, widget in widgets(document)}
        for board_rule in rules_in(__name__):
            for problem in board_rule.check(document):
                parents = (problem.path[:length] for length in range(len(problem.path), 0, -1))
                widget = next((f"`{titles[path]}`: " for path in parents if path in titles), "")
                finding = Finding(f"{document.name}: {widget}{problem.message}", document.span, help=problem.help)
                findings.append(replace(board_rule.report(finding), severity=problem.severity))
    return findings


@rule(
    "DASH001",
    "misplaced or too narrow widgets",
    "A widget is outside of the 12 columns, or does not fit the dashboard's type of layout. Overlapping widgets and "
    "charts narrower than 4 columns are warnings: Datadog moves the former, and the latter have no readable time axis.",
    fix="Change the widget's size or position. `place` moves what does not fit to the next row.",
)
def check_placement(document: Document) -> Iterator[RuleProblem]:
    """Compare the widgets of the dashboard, and those of each group. A free layout has no columns."""
    yield from dashboards.check_dashboard_layout.check(document, {})
    if document.body.get("layout_type") == "free" or document.body.get("reflow_type") == "auto":
        return
    groups: dict[Path, list[Mapping[str, Any]]] = {}
    for path, widget in widgets(document):
        layout = widget.get("layout")
        if not isinstance(layout, dict):
            continue
        if all(isinstance(layout.get(field), int) for field in ("x", "y", "width", "height")):
            groups.setdefault(path[:-1], []).append(widget)
            if (widget.get("definition") or {}).get("type") == "timeseries" and layout["width"] < MIN_CHART_WIDTH:
                message = f"too narrow: {layout['width']} columns"
                yield RuleProblem(message, f"use at least {MIN_CHART_WIDTH}", path, severity=Severity.WARNING)
    for group in groups.values():
        # On wide screens, a column break starts a second grid, whose rows are counted from 0 again.
        if not any(widget["layout"].get("is_column_break") for widget in group):
            yield from _find_overlaps(group)


def _find_overlaps(group: Sequence[Mapping[str, Any]]) -> Iterator[RuleProblem]:
    """Sweep from top to bottom, with the lowest edge in each column. A widget is reported once."""
    lowest: dict[int, tuple[int, str]] = {}
    for widget in sorted(group, key=lambda widget: widget["layout"]["y"]):
        layout, title = widget["layout"], _title(widget)
        covered = None
        for column in range(max(layout["x"], 0), min(layout["x"] + layout["width"], dashboards.COLUMNS)):
            bottom, above = lowest.get(column, (layout["y"], ""))
            if bottom > layout["y"] and layout["height"] > 0:
                covered = above
            lowest[column] = max((bottom, above), (layout["y"] + layout["height"], title))
        if covered is not None:
            yield RuleProblem(f"`{covered}` and `{title}` overlap", "move one of them", severity=Severity.WARNING)


@rule(
    "DASH002",
    "invalid query or formula",
    "A query or formula of a widget is invalid, or a formula uses a query that the widget does not have. The "
    "widget would show an error.",
    fix="Fix the query, or use the name of one of the widget's queries.",
)
def check_queries(document: Document) -> Iterator[RuleProblem]:
    """Check the metric queries and the formulas of all widgets."""
    yield from dashboards.check_widget_queries.check(document, {})
    for problem in dashboards.check_formulas.check(document, {}):
        formula = _read_text(document, problem.path)
        # The parser knows neither template variables nor the tags in `percentile(a, 'p90', { * })`.
        uncertain = "$" in formula or ("{" in formula and parse_formula(formula)[0] is None)
        yield replace(problem, severity=Severity.WARNING if uncertain else Severity.ERROR)


@rule(
    "DASH003",
    "undeclared or unused variable",
    "A metric query uses a template variable that is not declared, and so matches nothing; or a variable is declared "
    "twice. Unused variables are warnings, and so are undeclared ones in searches, where `$` may be text.",
    fix="Declare the variable once under `template_variables`, or remove it.",
)
def check_variables(document: Document) -> Iterator[RuleProblem]:
    """Compare the declared variables with those in the widgets."""
    for problem in dashboards.check_template_variables.check(document, {}):
        in_metric_query = problem.at and parse_metric_query(_read_text(document, problem.path))[0]
        yield replace(problem, severity=Severity.ERROR) if in_metric_query else problem
    used = set()
    for path, text in texts(document.body.get("widgets")):
        if "template_variables" in path:  # a powerpack names them without `$`
            used.add(text)
        for word in _VARIABLE.findall(text):
            # Dots and dashes may belong to the name, or follow it, as in `$env.value`.
            used |= {word[: end.start()] for end in re.finditer(r"[.-]|$", word)}
    for variable in document.body.get("template_variables") or []:
        if (name := variable.get("name")) and name not in used:
            yield RuleProblem(f"unused variable ${name}", "use it in a query, or remove it", severity=Severity.WARNING)


def _is_well_typed(document: Document) -> bool:
    try:
        return not any(problem.wrong is ProblemType.TYPE for problem in find_schema_problems(document))
    except RecursionError:
        return False  # `check` reports it


def _read_text(document: Document, path: Path) -> str:
    body: Any = document.body
    return str(reduce(getitem, path, body))


def _title(widget: Mapping[str, Any]) -> str:
    definition = widget.get("definition") or {}
    return str(definition.get("title") or definition.get("type") or "widget")
