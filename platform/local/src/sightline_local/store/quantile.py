"""Quantiles of distributions, and the number of their values that match a condition."""

from __future__ import annotations

import math
from typing import TYPE_CHECKING

if TYPE_CHECKING:
    from collections.abc import Sequence

    from sightline_datadog.query.tree import Condition


def compute_quantile(bins: Sequence[tuple[float, float, float]], level: float) -> float | None:
    """Return a quantile of bins (low, high, count) sorted by upper bound, interpolated linearly within a bin.

    For a bin without an upper bound, the lower bound is returned, as in Prometheus.
    """
    total = math.fsum(count for _, _, count in bins)
    if total <= 0:
        return None
    rank = round(level * total, 6)  # unrounded, 99.9 % of 1,000 exceeds 999
    seen = 0.0
    for low, high, count in bins:
        if seen + count >= rank:
            if math.isinf(high):
                return low
            if math.isinf(low):
                return high
            return low + (high - low) * max(rank - seen, 0.0) / count
        seen += count
    low, high, _ = bins[-1]
    return low if math.isinf(high) else high


def build_count_sql(condition: Condition) -> str:
    """Return SQL for the number of values in a bin that match a condition.

    The number is exact if the threshold is a bound: any number of three digits for single values, the sender's bounds
    for a histogram. Otherwise it is interpolated linearly within the bin of the threshold.
    """
    limit = f"CAST('{condition.threshold!r}' AS DOUBLE)"
    inside = (
        f"CASE WHEN isinf(high) OR isinf(low) THEN 0 ELSE n * ({limit} - low) / (high - low) END"
        # Values in a bin without a bound cannot be interpolated: they count as beyond the threshold.
    )
    if condition.comparator in {"==", "!="}:
        equal = f"CASE WHEN low = {limit} AND high = {limit} THEN n ELSE 0 END"
        return equal if condition.comparator == "==" else f"(n - {equal})"
    up_to = f"CASE WHEN high <= {limit} THEN n WHEN low >= {limit} THEN 0 ELSE {inside} END"
    below = (
        f"CASE WHEN high < {limit} OR (high = {limit} AND low < high) THEN n WHEN low >= {limit} THEN 0 "
        f"ELSE {inside} END"
    )
    return {"<=": up_to, "<": below, ">": f"(n - {up_to})", ">=": f"(n - {below})"}[condition.comparator]
