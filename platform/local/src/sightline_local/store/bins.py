"""Bins of a distribution, and their quantiles. Bounds have three significant digits, so such thresholds are exact.

A value with three digits (0.3) has its own bin, `low == high`. Any other value (0.2996) is in the open interval
between its neighbours (0.299, 0.3), at most one percent wide. Distributions are merged by adding up bins with the same
bounds. Bins of an OpenTelemetry histogram keep the sender's bounds, `(low, high]`.
"""

import math
from collections.abc import Sequence
from functools import lru_cache

from sightline_datadog.query.tree import Condition

Bin = tuple[float, float]
Limits = tuple[float, float]
"""The smallest and the largest value, if the sender tells them."""
ANY: Limits = (-math.inf, math.inf)


@lru_cache(maxsize=65536)
def find_bin(value: float) -> Bin:
    """Return the bin of a finite value."""
    if value == 0:
        return (0.0, 0.0)
    if value < 0:
        low, high = find_bin(-value)
        return (-high, -low)
    # Formatting finds the nearest bound exactly; arithmetic on doubles would have rounding errors.
    text = f"{value:.2e}"
    near = float(text)
    if near == value:
        return (near, near)
    digits, exponent = text.split("e")
    mantissa, power = int(digits.replace(".", "")), int(exponent) - 2
    if near < value:
        return (near, float(f"{mantissa + 1}e{power}"))
    # Below a power of ten, bounds are ten times closer.
    return (float(f"999e{power - 1}") if mantissa == 100 else float(f"{mantissa - 1}e{power}"), near)


def build_bins(bounds: Sequence[float], counts: Sequence[float]) -> dict[Bin, float]:
    """Return the bins of a histogram that are not empty."""
    bins: dict[Bin, float] = {}
    for position, count in enumerate(counts):
        if not count:
            continue
        high = bounds[position] if position < len(bounds) else math.inf
        lowest = 0.0 if high > 0 else -math.inf
        bins[(bounds[position - 1] if position else lowest, high)] = count
    return bins


def summarise(bins: dict[Bin, float], total: float, limits: Limits = ANY) -> tuple[float, float, float, float]:
    """Return the (count, sum, minimum, maximum) of bins that are not empty.

    The last two are the bounds of the outer bins, or the sender's `limits` if these are narrower.
    """
    first, last = min(bins), max(bins, key=lambda bounds: bounds[1])
    low, high = max(first[0], limits[0]), min(last[1], limits[1])
    return (
        math.fsum(bins.values()),
        total,
        low if math.isfinite(low) else first[1],
        high if math.isfinite(high) else last[0],
    )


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
