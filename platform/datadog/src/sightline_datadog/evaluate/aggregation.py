"""Aggregates metric values: over time within each series, then over the series of a group.

https://docs.datadoghq.com/metrics/#time-and-space-aggregation
"""

import math
import re
from collections.abc import Callable, Sequence
from contextlib import suppress
from itertools import accumulate
from typing import TYPE_CHECKING, Any

from sightline_datadog.evaluate.errors import NotEvaluatedError

if TYPE_CHECKING:
    from sightline_datadog.evaluate.source import MetricKind
    from sightline_datadog.query.tree import MetricQuery


def rollup_method(method: str, kind: MetricKind) -> str:
    """Return the method of `.rollup(…)`, or the default of the metric type: sum for counts, avg for others."""
    return method or ("sum" if kind == "count" else "avg")


def aggregate(method: str, values: Sequence[float]) -> float:
    """Aggregate one or more values.

    Raises:
        NotEvaluatedError: the method is not supported.
    """
    if method in _JOINS:
        return _JOINS[method](values)
    level = percentile_of(method)
    if level is None:
        raise NotEvaluatedError(f"unsupported aggregator `{method}` over several series")
    # The nearest-rank percentile; Datadog's sketches are within 1 % of it. Unrounded, 99.9 % of 1,000 exceeds 999.
    return sorted(values)[max(math.ceil(round(level * len(values), 6)), 1) - 1]


def aggregate_events(method: str, values: Sequence[tuple[Any, float]]) -> float:
    """Aggregate the values of an attribute, each with the number of its events. Texts only count as distinct values.

    Raises:
        NotEvaluatedError: the method needs numbers, and none of the values is one.
    """
    if method == "count":
        return math.fsum(count for _, count in values)
    if method == "cardinality":
        return float(len({str(value) for value, _ in values}))
    numbers = []
    for value, count in values:
        with suppress(TypeError, ValueError):
            if math.isfinite(number := float(value)):
                numbers.append((number, count))
    if not numbers:
        raise NotEvaluatedError(f"`{values[0][0]}` is not a number")
    numbers.sort()
    ranks = list(accumulate(count for _, count in numbers))
    if method in {"sum", "avg"}:
        total = math.fsum(number * count for number, count in numbers)
        return total if method == "sum" else total / ranks[-1]
    level = percentile_of(method.replace("pc", "p"))
    if level is None:
        return aggregate(method, [number for number, _ in numbers])
    wanted = round(level * ranks[-1], 6)
    return next(number for (number, _), rank in zip(numbers, ranks, strict=True) if round(rank, 6) >= wanted)


def _mean(values: Sequence[float]) -> float:
    return math.fsum(values) / len(values)


_JOINS: dict[str, Callable[[Sequence[float]], float]] = {
    "sum": math.fsum,
    "avg": _mean,
    "last": _mean,
    "min": min,
    "max": max,
    "count": lambda values: float(len(values)),
    "count_nonzero": lambda values: float(sum(1 for value in values if value)),
}


def percentile_of(aggregator: str) -> float | None:
    """Return 0.95 for `p95`; None if it is not a percentile."""
    if aggregator == "median":
        return 0.5
    if aggregator.startswith("p") and aggregator[1:].replace(".", "", 1).isdigit():
        return float(aggregator[1:]) / 100
    return None


def rollup_of(query: MetricQuery, interval: int) -> tuple[str, int]:
    """Return the method of `.rollup(…)`, empty for the default, and its interval in seconds."""
    method = ""
    for call in query.calls:
        if call.name == "rollup":
            for text in (argument.strip("\"' ") for argument in call.arguments):
                if re.fullmatch(r"[0-9]{1,9}", text):
                    interval = max(int(text), 1)
                elif text in {"sum", "avg", "min", "max", "count"}:
                    method = text
            break
    return method, interval
