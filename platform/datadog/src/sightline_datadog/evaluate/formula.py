"""Applies a formula to the sums of its queries over a window.

Datadog calls this `as_count_eval_path`: https://docs.datadoghq.com/monitors/guide/as-count-in-monitor-evaluations/
"""

from collections.abc import Mapping

from sightline_datadog.evaluate.errors import NotEvaluatedError
from sightline_datadog.evaluate.functions import FILLING, POINTWISE, refuse_unknown
from sightline_datadog.evaluate.pointwise_formulas import fills
from sightline_datadog.evaluate.series_arithmetic import operate
from sightline_datadog.query import tree

__all__ = ["NotEvaluatedError", "compute_on_sums", "refuse_functions"]


def compute_on_sums(expression: tree.Expression, sums: Mapping[tree.MetricQuery, float | None]) -> float | None:
    """Compute a formula.

    Args:
        expression: the formula.
        sums: the sum of each query; None if it has no points.

    Returns:
        The value; None after a division by zero, or if no query has points and there is no `default_zero(…)`. If only
        some queries have no points, they count as zero: an error counter may not exist before the first error.

    Raises:
        NotEvaluatedError: a function is not supported on sums.
    """
    refuse_functions(expression)
    values = [sums[query] for query in tree.queries(expression)]
    if values and all(value is None for value in values) and not fills(expression):
        return None
    return _value(expression, sums)


def refuse_functions(expression: tree.Expression, context: str = "as_count") -> None:
    """Check that an expression can be computed on one value for each query; errors name `context` as the cause.

    Raises:
        NotEvaluatedError: it contains an unsupported function.
    """
    refuse_unknown(expression)
    for node in tree.walk(expression):
        if isinstance(node, tree.Function) and node.name not in POINTWISE and node.name not in FILLING:
            raise NotEvaluatedError(f"unsupported function `{node.name}` with `{context}`")


def _value(node: tree.Expression, sums: Mapping[tree.MetricQuery, float | None]) -> float | None:
    match node:
        case tree.Number(value=value):
            return value
        case tree.MetricQuery():
            return sums[tree.queries(node)[0]] or 0.0
        case tree.Arithmetic(operator=operator, left=left, right=right):
            one, other = _value(left, sums), _value(right, sums)
            return None if one is None or other is None else operate(operator, one, other)
        case tree.Function(name=name, arguments=(inner, *others)):
            inside, number = _value(inner, sums), _value(others[0], sums) if others else 0.0
            if name in FILLING:
                return (number or 0.0) if _empty(inner, sums) else inside
            return None if inside is None or number is None else POINTWISE[name](inside, number)
        case _:
            raise NotEvaluatedError("unexpected string in a formula")


def _empty(expression: tree.Expression, sums: Mapping[tree.MetricQuery, float | None]) -> bool:
    return all(sums[query] is None for query in tree.queries(expression))
