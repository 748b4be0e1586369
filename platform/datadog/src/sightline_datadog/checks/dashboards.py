"""Layout, variables, queries and formulas of dashboards."""

import re
from collections.abc import Iterator, Mapping
from dataclasses import replace
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Severity
from sightline_core.rules import rule
from sightline_core.suggestions import KnownNames, suggestion
from sightline_datadog.checks import RuleProblem
from sightline_datadog.document_fields import DocumentIndex, options, texts, widgets
from sightline_datadog.documents import Document, Kind
from sightline_datadog.query import parse_formula, parse_metric_query, tree

if TYPE_CHECKING:
    from sightline_core.yaml_document import Path


@rule(
    "DDC018",
    "invalid widget query",
    "A query of the widget is invalid. Datadog accepts the dashboard, but the widget stays empty.",
    fix="Fix it at the marked place. `sightline datadog query check 'QUERY'` checks a single query.",
)
def check_widget_queries(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check both forms of queries: `q`, and `query` with the data source `metrics`."""
    if document.kind not in {Kind.DASHBOARD, Kind.POWERPACK}:
        return
    definitions = {(*path, "definition") for path, _ in widgets(document)}
    for path, text in find_metric_queries(document):
        problems = parse_metric_query(text)[1]
        if problems and any(path[:end] in definitions and path[end] != "widgets" for end in range(len(path))):
            for problem in problems:
                message = f"invalid metric query at character {problem.start + 1}: {problem.message}"
                yield RuleProblem(message, problem.help or problem.label, path, (problem.start, problem.end))


def find_metric_queries(document: Document) -> Iterator[tuple[Path, str]]:
    """Yield each `q`, and each `query` with the data source `metrics`."""
    for path, mapping in document.contents.mappings:
        # The `q` of event overlays is a search, and other data sources have their own query languages.
        if isinstance(text := mapping.get("q"), str) and "events" not in path and text.strip():
            yield (*path, "q"), text
        if mapping.get("data_source") == "metrics" and isinstance(text := mapping.get("query"), str):
            yield (*path, "query"), text


@rule(
    "DDC047",
    "invalid widget request",
    "A request of a distribution has no query, or a list of events has an empty `event_size`. Datadog refuses the "
    "dashboard.",
    fix="Add `q` or `queries` to the request. Write `s` or `l` as the size.",
)
def check_widget_requests(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check two cases that Datadog's specifications allow or only warn of.

    Sources: DataDog/terraform-provider-datadog#2243 and #1753.
    """
    for path, widget in widgets(document):
        definition = widget.get("definition") or {}
        requests = definition.get("requests")
        for index, request in enumerate(requests if isinstance(requests, list) else ()):
            if not isinstance(request, dict):
                continue
            where = (*path, "definition", "requests", index)
            has_query = any(key in {"q", "queries"} or key.endswith("query") for key in map(str, request))
            if definition.get("type") == "distribution" and not has_query:
                yield RuleProblem("the request has no query", "add `q` or `queries`", where)
            if isinstance(query := request.get("query"), dict) and query.get("event_size") == "":
                yield RuleProblem("`event_size` is empty", "write `s` or `l`", (*where, "query", "event_size"))


COLUMNS = 12
_TOP_LEVEL_PATH_LENGTH = 2
"""The length of the path of a widget that is not in a group."""


@rule(
    "DDC027",
    "invalid dashboard layout",
    "A widget has no position although the layout requires one, or ends beyond column 12, or a group "
    "is in another group or in a free layout, or a powerpack is not a group.",
    fix="Follow the help.",
)
def check_dashboard_layout(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check the layout of each widget.

    By the specification of `Dashboard.reflow_type`, it requires an ordered layout. If it is `fixed`, each widget needs
    a position; if it is `auto`, none has one.
    """
    if document.kind is Kind.POWERPACK:
        group = document.body.get("group_widget") or {}
        if (group.get("definition") or {}).get("type") != "group":
            yield RuleProblem(
                "a powerpack must be a group widget", "set `definition.type` to `group`", ("group_widget",)
            )
    if document.kind is not Kind.DASHBOARD:
        return
    kind, reflow = document.body.get("layout_type"), document.body.get("reflow_type")
    if reflow and kind == "free":
        yield RuleProblem(
            "`reflow_type` requires an ordered layout", "remove it, or use an ordered layout", ("reflow_type",)
        )
    for path, widget in widgets(document):
        definition, layout = widget.get("definition") or {}, widget.get("layout")
        inside = len(path) > _TOP_LEVEL_PATH_LENGTH
        if inside and definition.get("type") == "group":
            yield RuleProblem(
                "group widgets cannot be nested",
                "move its widgets out of the outer group",
                (*path, "definition", "type"),
            )
        if kind == "free" and definition.get("type") == "group":  # DataDog/terraform-provider-datadog#1304
            fix = "use the layout `ordered`, with `reflow_type: fixed` for positions"
            yield RuleProblem("a free layout cannot have groups", fix, (*path, "definition", "type"))
        if not inside and layout is None and (kind == "free" or reflow == "fixed"):
            words = "a free layout" if kind == "free" else "a layout that does not reflow"
            yield RuleProblem(f"each widget in {words} requires a `layout`", 'add `"layout": {"x": …}`', path)
        if kind == "ordered" and isinstance(layout, dict):
            yield from _check_position(layout, (*path, "layout"), automatic=reflow == "auto" and not inside)


def _check_position(layout: dict[str, object], path: Path, *, automatic: bool) -> Iterator[RuleProblem]:
    x, width = layout.get("x"), layout.get("width")
    if automatic:
        message = "`layout` has no effect with `reflow_type: auto`"
        yield RuleProblem(message, "remove it", path, severity=Severity.WARNING)
    elif any(isinstance(value, float) and not value.is_integer() for value in layout.values()):
        yield RuleProblem("fractions require a free layout", "use whole columns and rows", path)
    elif isinstance(x, int) and isinstance(width, int) and x + width > COLUMNS:
        message = f"the widget ends at column {x + width}, but there are {COLUMNS}"
        yield RuleProblem(message, "move it to the left, or make it narrower", path)


_USED = re.compile(r"(?<![\w$\\])\$([A-Za-z][\w-]*(?:\.[\w-]+)*)")
_PARTS = (".value", ".key", ".name")
"""What may follow the name of a variable. The name itself may have dots."""
_SEARCHED = frozenset({"q", "query", "filter", "scope", "search"})


@rule(
    "DDC028",
    "duplicate template variable",
    "A template variable is used but not declared, declared twice, or has both a single value and a list of values.",
    fix="Declare it once under `template_variables`, or fix its name.",
)
def check_template_variables(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check the declarations, the presets and the queries of widgets."""
    if document.kind is not Kind.DASHBOARD:
        return
    declared: dict[str, int] = {}
    for index, variable in enumerate(document.body.get("template_variables") or []):
        name = str(variable.get("name"))
        if name in declared:
            path: Path = ("template_variables", index, "name")
            yield RuleProblem(f"duplicate template variable `{name}`", "remove one of them", path)
        declared.setdefault(name, index)
        if variable.get("default") is not None and variable.get("defaults") is not None:
            message = f"the template variable `{name}` has both `default` and `defaults`"
            path = ("template_variables", index, "default")
            yield RuleProblem(message, "keep `defaults`", path, answer="'template_variables' is invalid")
    known = KnownNames(declared)
    yield from _check_presets(document, known)
    for where, text in document.contents.texts:
        if "$" in text and where[-1] in _SEARCHED and where[0] == "widgets":
            for match in _USED.finditer(text):
                yield from _undeclared(match[1], known, where, match.span())


def _check_presets(document: Document, known: KnownNames) -> Iterator[RuleProblem]:
    for index, preset in enumerate(document.body.get("template_variable_presets") or []):
        for inner, variable in enumerate(preset.get("template_variables") or []):
            path = ("template_variable_presets", index, "template_variables", inner)
            yield from _undeclared(str(variable.get("name")), known, (*path, "name"), None)
            if {"value", "values"} <= variable.keys():
                answer = f"'template_variables' value '{variable}' is invalid"
                yield RuleProblem("a preset has both `value` and `values`", "keep `values`", path, answer=answer)


def _undeclared(name: str, declared: KnownNames, path: Path, at: tuple[int, int] | None) -> Iterator[RuleProblem]:
    if name not in declared and not any(name.removesuffix(part) in declared for part in _PARTS):
        help_text = suggestion(name, declared, "declare it under `template_variables`")
        yield RuleProblem(f"unknown template variable `{name}`", help_text, path, at, severity=Severity.WARNING)


_MONITOR_FORMULA = re.compile(r"""\s*formula\(\s*(["'])(.*?)\1\s*\)""", re.DOTALL)
_SINGLE = ("good_events_formula", "bad_events_formula", "total_events_formula")


@rule(
    "DDC035",
    "unknown query in a formula",
    "The formula is invalid, or uses a query that is not defined beside it.",
    fix="Use the name of an existing query. A monitor defines its queries in `options.variables`.",
)
def check_formulas(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check the formulas of monitors, SLOs and widgets."""
    if document.kind is Kind.MONITOR:
        yield from _check_monitor_formulas(document)
    if document.kind in {Kind.DASHBOARD, Kind.POWERPACK, Kind.SLO}:
        # Datadog accepts invalid formulas in dashboards, but not in SLOs.
        severity = Severity.ERROR if document.kind is Kind.SLO else Severity.WARNING
        yield from (replace(formula, severity=severity) for formula in _find_formulas(document))


def _check_monitor_formulas(document: Document) -> Iterator[RuleProblem]:
    """Find undefined names in a monitor's query, and in thresholds that are queries."""
    thresholds = texts(options(document).get("thresholds"), ("options", "thresholds"))
    for path, text in [*texts(document.body.get("query"), ("query",)), *thresholds]:
        if formula := _MONITOR_FORMULA.match(text):
            names = KnownNames(name for at, name in texts(options(document).get("variables")) if at[-1] == "name")
            yield from _find_undefined(parse_formula(formula[2])[0], names, path, formula.start(2), "options.variables")


def _find_formulas(document: Document) -> Iterator[RuleProblem]:
    for path, mapping in document.contents.mappings:
        queries = mapping.get("queries", [] if "formulas" in mapping else None)
        if isinstance(queries, list) and all(isinstance(query, dict) and query.get("name") for query in queries):
            yield from _check_formulas(mapping, KnownNames(str(query["name"]) for query in queries), path)


def _check_formulas(holder: Mapping[str, Any], names: KnownNames, path: Path) -> Iterator[RuleProblem]:
    formulas = holder["formulas"] if isinstance(holder.get("formulas"), list) else []
    located = [((*path, "formulas", index), formula) for index, formula in enumerate(formulas)]
    located += [((*path, key), holder[key]) for key in _SINGLE if holder.get(key)]
    for where, entry in located:
        if isinstance(entry, dict) and isinstance(text := entry.get("formula"), str):
            yield from _check_formula(text, names, (*where, "formula"))


def _check_formula(text: str, names: KnownNames, path: Path) -> Iterator[RuleProblem]:
    expression, problems = parse_formula(text)
    for problem in problems:
        message = f"invalid formula at character {problem.start + 1}: {problem.message}"
        yield RuleProblem(message, problem.help or problem.label, path, (problem.start, problem.end))
    yield from _find_undefined(expression, names, path, 0, "queries")


def _find_undefined(
    expression: tree.Expression | None, names: KnownNames, path: Path, offset: int, field: str
) -> Iterator[RuleProblem]:
    """Yield the names of a formula that `field` does not define. It starts at `offset` in the text at `path`."""
    for variable in tree.walk(expression) if expression else ():
        if isinstance(variable, tree.Variable) and variable.name not in names:
            fix = f"available: {names.listing}" if names.listing else f"define it in `{field}`"
            at = (variable.at[0] + offset, variable.at[1] + offset)
            yield RuleProblem(
                f"unknown query `{variable.name}` in the formula", suggestion(variable.name, names, fix), path, at
            )
