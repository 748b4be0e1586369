"""The filters of metric queries, in every kind of document."""

from collections.abc import Iterator

from sightline_core.diagnostics import Severity
from sightline_core.rules import rule
from sightline_core.yaml_document import Path
from sightline_datadog.checks import RuleProblem
from sightline_datadog.checks.dashboards import find_metric_queries
from sightline_datadog.document_fields import DocumentIndex, monitor_query
from sightline_datadog.documents import Document, Kind
from sightline_datadog.query import parse_metric_query, tree
from sightline_datadog.query.filters import MIXED_ANSWER, find_mixed_filters


@rule(
    "DDC046",
    "mixed operators in a filter",
    "The filter of a metric has `,` or `!` beside `AND`, `OR`, `NOT` or `IN`. Datadog refuses such a monitor or SLO. "
    "In a dashboard it is a warning: Datadog stores it, but cannot draw the widget.",
    fix="Write `AND` for each `,`, and `NOT` for each `!`. The commas in the list after `IN` stay.",
)
def check_mixed_filters(document: Document, _among: DocumentIndex) -> Iterator[RuleProblem]:
    """Check the metric queries of monitors, SLOs and widgets."""
    severity = Severity.ERROR if document.kind in {Kind.MONITOR, Kind.SLO} else Severity.WARNING
    for path, expression in _find_expressions(document):
        for problem in find_mixed_filters(expression):
            at = (problem.start, problem.end)
            yield RuleProblem(problem.message, problem.help, path, at, severity, MIXED_ANSWER)


def _find_expressions(document: Document) -> Iterator[tuple[Path, tree.Expression | None]]:
    if isinstance(query := monitor_query(document), tree.MetricAlert):
        yield ("query",), query.expression
    if document.kind is Kind.SLO:
        for name, text in (document.body.get("query") or {}).items():
            yield ("query", name), parse_metric_query(str(text))[0]
    if document.kind in {Kind.MONITOR, Kind.SLO, Kind.DASHBOARD, Kind.POWERPACK}:
        for path, text in find_metric_queries(document):
            yield path, parse_metric_query(text)[0]
