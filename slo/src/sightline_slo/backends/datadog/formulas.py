"""The queries of an SLI as formulas over named queries, each with one metric.

In every recorded SLO, the arithmetic is in the formulas. Datadog replaces their names by the queries without brackets,
so that it would count `total - bad` with the query `a + b` as `total - a + b`.
"""

from collections.abc import Mapping
from dataclasses import dataclass
from typing import TYPE_CHECKING

from sightline_datadog.query import canonical, parse_metric_query, tree

if TYPE_CHECKING:
    from sightline_slo.model import Events, Query


@dataclass(frozen=True, slots=True)
class EventFormulas:
    """The formulas for the good, the bad and all events, and the text of each query by its name in them."""

    good: tree.Expression
    bad: tree.Expression
    total: tree.Expression
    queries: Mapping[str, str]

    def inline(self, formula: tree.Expression) -> str:
        """Return one of the formulas with the queries in place of their names, for the query of a monitor."""
        return canonical(tree.map_operands(formula, lambda name: tree.Variable(self.queries[canonical(name)])))


def parse(query: Query) -> tree.Expression:
    """Parse a query of an SLO that has no errors."""
    expression, _ = parse_metric_query(query.text)
    if expression is None:
        raise ValueError(f"invalid query: {query.text}")
    return expression


def split_events(sli: Events) -> EventFormulas:
    """Return the formulas of an SLI that has no errors."""
    queries: dict[str, str] = {}
    total = _name_queries(sli.total.text, "total", queries)
    of_total = dict(queries)
    role, text = _choose_counted(sli)
    counted = _name_queries(text, role, queries)
    others = tree.Arithmetic("-", total, counted)
    # The total comes last: in another order, every existing SLO would be updated.
    ordered = {name: query for name, query in queries.items() if name not in of_total} | of_total
    if role == "good":
        return EventFormulas(counted, others, total, ordered)
    return EventFormulas(others, counted, total, ordered)


def split_value(query: Query) -> tuple[tree.Expression, dict[str, str]]:
    """Return the formula of a time slice's query, and the text of each query by its name."""
    queries: dict[str, str] = {}
    return _name_queries(query.text, "value", queries), queries


def _choose_counted(sli: Events) -> tuple[str, str]:
    """Return whether `good` or `bad` events are counted, and their query."""
    if sli.good is None:
        return "bad", sli.queries[0].text
    bad = find_subtracted(parse(sli.good), parse(sli.total))
    if bad is not None:
        return "bad", bad
    return "good", sli.good.text


def find_subtracted(good: tree.Expression | None, total: tree.Expression | None) -> str | None:
    """Return the text of `x` if the good events are `total - x`, and `x` is no constant; otherwise None."""
    if not isinstance(good, tree.Arithmetic) or good.operator != "-" or good.left != total:
        return None
    if not any(isinstance(node, tree.MetricQuery | tree.Variable) for node in tree.walk(good.right)):
        return None
    return canonical(tree.map_operands(good.right, lambda operand: operand))


def _name_queries(text: str, role: str, queries: dict[str, str]) -> tree.Expression:
    """Return the formula of a query, and add its parts to `queries`. Without arithmetic, it stays as it is written."""
    expression, _ = parse_metric_query(text)
    if expression is None or not tree.has_arithmetic(expression):
        queries[role] = text.strip()
        return tree.Variable(role)
    names = {parse_metric_query(query)[0]: name for name, query in queries.items()}
    known = len(names)

    def name_operand(operand: tree.Expression) -> tree.Variable:
        if operand not in names:
            names[operand] = f"{role}{len(names) - known + 1}"
            queries[names[operand]] = canonical(operand)
        return tree.Variable(names[operand])

    return tree.map_operands(expression, name_operand)
