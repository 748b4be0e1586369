"""Parses monitor queries other than metric and SLO alerts: searches, formulas, service checks, composites."""

import re

from sightline_core.suggestions import did_you_mean
from sightline_datadog.query import alert_nodes, tree
from sightline_datadog.query.boolean import Dialect, add_brackets, negate, parse_or
from sightline_datadog.query.metric import parse_calls, parse_expression
from sightline_datadog.query.problems import BAD_WINDOW
from sightline_datadog.query.scanner import Scanner
from sightline_datadog.query.search import list_escapes, parse_quoted_search
from sightline_datadog.query.tree import Comparator

SOURCES = {
    "audit alert": "audits",
    "ci-pipelines alert": "ci-pipelines",
    "ci-tests alert": "ci-tests",
    "database-monitoring alert": "database-monitoring",
    "error-tracking alert": "error-tracking",
    "event alert": "events",
    "event-v2 alert": "events",
    "llm-observability alert": "llm-observability",
    "log alert": "logs",
    "network-path alert": "network-path",
    "network-performance alert": "network-performance",
    "process alert": "processes",
    "rum alert": "rum",
    "trace-analytics alert": "trace-analytics",
}
"""The word that a query of each type starts with; `error-tracking` has variants such as `error-tracking-rum`."""

METHODS = (
    "index", "rollup", "by", "last", "current", "over", "source", "new", "impact", "exclude", "count_by_status",
    "pct_by_status", "anomaly", "change", "forecast",
)  # fmt: skip
_HEAD = re.compile(r"([a-z][a-z0-9_-]*)\s*\(")
_TEXT = re.compile(r"\"((?:[^\"\\]|\\.)*)\"|'((?:[^'\\]|\\.)*)'", re.DOTALL)
_SPAN = re.compile(r"[\"']?[0-9]{1,6}(?:s|m|h|d|w|mo)[\"']?$")
_COUNT = re.compile(r"[0-9]{1,6}$")
_MONITOR = re.compile(r"\$\{[^{}]*\}|%\{[^{}]*\}|[0-9]+")


def parse_search_alert(scanner: Scanner, monitor_type: str) -> alert_nodes.SearchAlert | alert_nodes.FormulaAlert:
    """Parse `source("search").calls() > number`, or a formula in the place of the search."""
    wanted = SOURCES.get(monitor_type)
    head = scanner.match(_HEAD) or scanner.fail(
        f"expected `{wanted or 'formula'}(`", help=f'for example `{wanted or "formula"}("…").last("5m") > 5`'
    )
    source = head[1]
    if source != "formula" and wanted and source != wanted and not source.startswith(f"{wanted}-"):
        scanner.fail(
            f"unsupported source `{source}` for a monitor of type `{monitor_type}`",
            start=head.start(),
            end=head.end(1),
            label="wrong source",
            help=f"write `{wanted}(…)` or `formula(…)`",
        )
    quoted = scanner.match(_TEXT) or scanner.fail("expected a quoted string")
    inner = Scanner(scanner.text[: quoted.end() - 1], quoted.start() + 1, variables=True)
    where = None if source == "formula" else parse_quoted_search(inner)
    expression = _parse_formula(inner) if source == "formula" else None
    scanner.expect(")", "to close the search")
    calls = _parse_methods(scanner)
    if not any(call.name in {"last", "current"} for call in calls):
        scanner.fail("missing time window", label="no time window", help='add `.last("5m")`')
    comparator, threshold, written = parse_comparison(scanner)
    at, quote = (0, len(scanner.text)), quoted.group()[0]
    if expression is not None:
        return alert_nodes.FormulaAlert(expression, calls, comparator, threshold, at, quote, written)
    spelling = (quote, written, list_escapes(quoted.group()[1:-1]))
    return alert_nodes.SearchAlert(source, where or tree.All(()), calls, comparator, threshold, at, *spelling)


def _parse_formula(inner: Scanner) -> tree.Expression:
    expression = parse_expression(inner)
    if not inner.at_end():
        inner.fail("unexpected text after the formula")
    return expression


def _parse_methods(scanner: Scanner, window: re.Pattern[str] = _SPAN) -> tuple[tree.Call, ...]:
    calls = parse_calls(scanner)
    for call in calls:
        near = None if call.name in METHODS else did_you_mean(call.name, METHODS)
        start, end = call.at
        if near:
            scanner.fail(
                f"unknown `.{call.name}(…)`",
                start=start,
                end=end,
                label="unknown",
                help=f"did you mean `.{near}(…)`?",
            )
        if call.name == "last" and not (len(call.arguments) == 1 and window.match(call.arguments[0])):
            what = "a count such as `.last(2)`" if window is _COUNT else 'a window such as `.last("5m")`'
            scanner.fail("invalid time window", start=start, end=end, label=f"write {what}", code=BAD_WINDOW)
    return calls


def parse_comparison(scanner: Scanner) -> tuple[Comparator, float, str]:
    """Parse `> 14.4` at the end of a query; return the comparator, the number and its original spelling."""
    comparator = scanner.take_comparator() or scanner.fail("expected a comparison such as `> 14.4`")
    threshold = scanner.take_number() or scanner.fail("expected a number")
    if not scanner.at_end():
        scanner.fail("unexpected text after the query")
    return comparator, *threshold


def parse_service_check(scanner: Scanner) -> alert_nodes.ServiceCheck:
    """Parse `"check".over("tag").last(2).count_by_status()`."""
    check = scanner.match(_TEXT) or scanner.fail(
        "expected the quoted name of a check", help='for example `"name".over("*").last(2).count_by_status()`'
    )
    calls = _parse_methods(scanner, _COUNT)
    if not scanner.at_end():
        scanner.fail("unexpected text after the query", help="set the thresholds in the options")
    if not calls or calls[-1].name not in {"count_by_status", "pct_by_status"}:
        scanner.fail("missing `.count_by_status()`", label="add it here")
    return alert_nodes.ServiceCheck(check.group()[1:-1], calls, (0, len(scanner.text)), check.group()[0])


def parse_composite(scanner: Scanner) -> alert_nodes.Composite:
    """Parse `1 && (2 || !3)`."""
    condition = parse_or(scanner, COMPOSITE)
    if not scanner.at_end():
        scanner.fail("unexpected text after the query", help="join monitors with `&&` or `||`")
    return alert_nodes.Composite(condition, (0, len(scanner.text)))


def _parse_operand(scanner: Scanner) -> tree.Filter:
    start = scanner.skip()
    scanner.enter_level()
    if scanner.take("!"):
        inner: tree.Filter = negate(_parse_operand(scanner), "!")
    elif scanner.take("("):
        inner = add_brackets(parse_or(scanner, COMPOSITE))
        scanner.expect(")", "to close the bracket")
    else:
        monitor_id = scanner.match(_MONITOR) or scanner.fail("expected a monitor ID", help="for example `123 && !456`")
        inner = tree.Term(monitor_id.group(), at=(start, scanner.position))
    scanner.depth -= 1
    return inner


COMPOSITE = Dialect(re.compile(r"\|\|"), re.compile(r"&&"), _parse_operand)
