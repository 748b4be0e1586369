"""Converts the `query` of a metric SLO to the newer `sli_specification.count`."""

from collections.abc import Mapping
from typing import Any

from sightline_datadog.query import canonical, parse_metric_query, tree


def format_slo(slo: Mapping[str, Any]) -> dict[str, Any]:
    """Return an SLO for a response. Since March 2026, Datadog adds the count that equals its `query`.

    Sums and differences become formulas in brackets over their queries, each of them once. A query with functions is
    left unchanged: no recording shows how Datadog converts it.
    """
    if slo["type"] != "metric" or "sli_specification" in slo:
        return dict(slo)
    good, total = (parse_metric_query(slo["query"][key])[0] for key in ("numerator", "denominator"))
    names: dict[str, str] = {}
    formulas = [_formula(side, names) for side in (good, total)]
    if None in formulas:
        return dict(slo)
    queries = [{"data_source": "metrics", "name": name, "query": text} for text, name in names.items()]
    count = {
        "queries": queries,
        "good_events_formula": {"formula": formulas[0]},
        "total_events_formula": {"formula": formulas[1]},
    }
    return {**slo, "sli_specification": {"count": count}}


def _formula(expression: tree.Expression | None, names: dict[str, str]) -> str | None:
    match expression:
        case tree.MetricQuery():
            return names.setdefault(canonical(expression), f"query{len(names) + 1}")
        case tree.Arithmetic(operator=operator, left=left, right=right):
            sides = _formula(left, names), _formula(right, names)
            return None if None in sides else f"({sides[0]} {operator} {sides[1]})"
        case tree.Number():
            return canonical(expression)
        case _:
            return None
