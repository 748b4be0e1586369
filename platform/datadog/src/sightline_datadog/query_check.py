"""Checks single queries, for `sightline datadog query check`: type, syntax tree, canonical form and errors."""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, fields, is_dataclass
from typing import TYPE_CHECKING, Any

from sightline_core.diagnostics import Diagnostic, Span

if TYPE_CHECKING:
    from sightline_datadog.query.problems import Problem

METRIC, FORMULA = "metric", "formula"
MONITOR_TYPES = (
    "audit alert", "ci-pipelines alert", "ci-tests alert", "composite", "cost alert", "data-jobs alert",
    "data-quality alert", "database-monitoring alert", "error-tracking alert", "event alert", "event-v2 alert",
    "llm-observability alert", "log alert", "metric alert", "network-path alert", "network-performance alert",
    "process alert", "query alert", "rum alert", "service check", "slo alert", "synthetics alert",
    "trace-analytics alert",
)  # fmt: skip


@dataclass(frozen=True, slots=True)
class GivenQuery:
    """A query, and the line of its file on which it begins."""

    text: str
    line: int


def read_arguments(arguments: Iterable[str]) -> Iterator[GivenQuery]:
    """Return the queries of a command line, with line numbers as if they were one file."""
    line = 1
    for text in arguments:
        yield GivenQuery(text, line)
        line += text.count("\n") + 1


def read_lines(text: str) -> list[GivenQuery]:
    """Return one query for each line that is not empty."""
    lines = (line.removesuffix("\r") for line in text.split("\n"))
    return [GivenQuery(line, number) for number, line in enumerate(lines, 1) if line.strip()]


@dataclass(frozen=True, slots=True)
class CheckedQuery:
    """The result for one query; `tree` is None if the query is invalid."""

    text: str
    kind: str
    tree: Any
    problems: tuple[Problem, ...]
    findings: list[Diagnostic]

    @property
    def canonical(self) -> str | None:
        """The query with normalised white space."""
        from sightline_datadog.query import canonical

        return None if self.tree is None else canonical(self.tree)

    def lines(self) -> list[str]:
        """The indented syntax tree."""
        return _tree_as_lines(_tree_as_data(self.tree))

    def data(self) -> dict[str, Any]:
        """The result as JSON-ready data; the place of an error is in characters and in bytes of UTF-8."""
        tree = None if self.tree is None else _tree_as_data(self.tree)
        errors = [
            {
                "code": problem.code,
                "message": problem.message,
                "at": [problem.start, problem.end],
                "bytes": problem.bytes_of(self.text),
            }
            for problem in self.problems
        ]
        return {"query": self.text, "type": self.kind, "canonical": self.canonical, "tree": tree, "errors": errors}


def check_query(query: GivenQuery, kind: str | None, file: str) -> CheckedQuery:
    """Parse a query as `kind`: a type of monitor, `metric` or `formula`; None to detect it."""
    from sightline_datadog.query import guessed_type, parse_formula, parse_metric_query, read_monitor_query
    from sightline_datadog.query.filters import find_mixed_filters
    from sightline_datadog.query.tree import MetricAlert

    text, chosen = query.text, kind
    if chosen is None:
        guess = guessed_type(text)
        chosen = METRIC if guess is None else guess
    tree: Any
    if chosen == METRIC:
        tree, problems = parse_metric_query(text)
    elif chosen == FORMULA:
        tree, problems = parse_formula(text)
    else:
        tree, problems = read_monitor_query(chosen, text)
    if chosen == METRIC or isinstance(tree, MetricAlert):
        problems += find_mixed_filters(tree if chosen == METRIC else tree.expression)

    if problems:
        tree = None

    def place(start: int, end: int) -> Span:
        # Only the first line of the error, because a span with a caret cannot continue on the next one.
        before, rest = text[:start], text[start:end].partition("\n")[0]
        line, column = query.line + before.count("\n"), start - (before.rfind("\n") + 1) + 1
        return Span(file, line, column, line, column + max(len(rest), 1))

    return CheckedQuery(text, chosen or "search", tree, problems, [problem.diagnostic(place) for problem in problems])


def _tree_as_data(node: Any) -> Any:
    """Return a node as a mapping with its class name under `node`, without the fields that only keep the spelling."""
    if isinstance(node, tuple):
        return [_tree_as_data(child) for child in node]
    if not is_dataclass(node):
        return node
    kept = {field.name: getattr(node, field.name) for field in fields(node) if field.compare or field.name == "at"}
    return {"node": type(node).__name__, **{name: _tree_as_data(value) for name, value in kept.items()}}


def _tree_as_lines(data: Any, name: str = "", depth: int = 0) -> list[str]:
    """Return the result of `_tree_as_data` as indented lines, without empty fields."""
    head = "  " * depth + (f"{name}: " if name else "")
    if isinstance(data, dict):
        inner = [(key, value) for key, value in data.items() if key not in {"node", "at"} and value not in ([], None)]
        place = "{}-{}".format(*data["at"]) if data.get("at", [0, 0]) != [0, 0] else ""
        lines = [f"{head}{data['node']} {place}".rstrip()]
        return lines + [line for key, value in inner for line in _tree_as_lines(value, key, depth + 1)]
    if isinstance(data, list):
        if all(isinstance(item, str) for item in data):
            return [head + ", ".join(data)]
        return [head.rstrip(), *(line for item in data for line in _tree_as_lines(item, "-", depth + 1))]
    return [f"{head}{data}"]
