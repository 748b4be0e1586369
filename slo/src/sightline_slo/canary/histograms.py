"""Finds the histogram in Prometheus that has the durations of a counter's requests, and its slow requests."""

import math
import re
from collections.abc import Callable
from dataclasses import replace
from typing import TYPE_CHECKING

from sightline_slo.canary.indicators import SlowRequests, Terms
from sightline_slo.canary.promql import Selector
from sightline_slo.canary.wording import FAILED, name_beyond
from sightline_slo.telemetry.otel import format_selector
from sightline_slo.telemetry.spellings import SPELLINGS

if TYPE_CHECKING:
    from sightline_slo.status.prometheus_api import PrometheusApi

_OF_COUNTERS = {
    "istio_requests_total": "istio_request_duration_milliseconds",
    "grpc_server_handled_total": "grpc_server_handling_seconds",
    "response_total": "response_latency_ms",
    **{spelling.calls: name for name, spelling in SPELLINGS.items() if spelling.calls},
}
_REQUESTS = re.compile(r"_requests?(_total)?$")
_NUMBER = re.compile(r"\d*\.?\d+(e[+-]?\d+)?")
_SECONDS = {"seconds": 1.0, "milliseconds": 0.001, "ms": 0.001}
_QUANTILE = 0.99


def select_timed(requests: Selector) -> Selector | None:
    """Return the count of a histogram of the same requests; None if its name or its unit is not known.

    That of a counter such as `http_requests_total` has the name that Prometheus' conventions give it.
    """
    if requests.function:
        return requests if _find_unit(requests) else None
    name = requests.metric.removesuffix("_count").removesuffix("_bucket")
    if name == requests.metric:
        name = _OF_COUNTERS.get(name) or _REQUESTS.sub("_request_duration_seconds", name)
    timed = Selector(f"{name}_count", tuple(matcher for matcher in requests.matchers if matcher[0] != "le"))
    return timed if name != requests.metric and _find_unit(timed) else None


def list_second_terms(timed: Selector) -> Terms:
    """Return the sum of a histogram in seconds."""
    if timed.function:
        return {replace(timed, function="histogram_sum"): _find_unit(timed)}
    return {replace(timed, metric=f"{_get_name(timed)}_sum"): _find_unit(timed)}


def name_bad(bad: Terms) -> str:
    """Return the name of what an SLO counts: requests beyond the bound of its bucket, if it has one."""
    for selector in bad:
        if not isinstance(selector, Selector):
            continue
        histogram = replace(selector, metric=selector.metric.removesuffix("_bucket"))
        if limits := [limit for limit in _list_bounds(selector) if 0 < limit < math.inf]:
            return name_beyond(min(limits), _find_unit(histogram))
    return FAILED


def select_slow(
    api: PrometheusApi, timed: Selector, end: int, find_limit: Callable[[float], float]
) -> SlowRequests | None:
    """See `Source.select_slow`."""
    unit = _find_unit(timed)
    buckets = timed if timed.function else replace(timed, metric=f"{_get_name(timed)}_bucket")
    counts = f"sum by (le) (increase({format_selector(buckets.metric, buckets.matchers)}[1h]))"
    percentile = next((value for _, value in api.instant(f"histogram_quantile({_QUANTILE}, {counts})", end)), math.nan)
    if not math.isfinite(percentile):
        return None
    limit = find_limit(percentile * unit) / unit
    if timed.function:
        return SlowRequests(limit * unit, {timed: 1, replace(timed, bounds=(0.0, limit)): -1})
    bounds = [labels["le"] for labels, _ in api.instant(counts, end) if limit <= float(labels["le"]) < math.inf]
    if not bounds:
        return None
    bound = min(bounds, key=float)
    within = replace(buckets, matchers=(*buckets.matchers, ("le", "=", bound)))
    return SlowRequests(float(bound) * unit, {timed: 1, within: -1})


def _list_bounds(selector: Selector) -> list[float]:
    """Return the bounds of a native histogram's part, or that of a bucket, which a pattern may spell in two ways."""
    bounds = list(selector.bounds)
    for name, _, value in selector.matchers:
        if name == "le" and (number := _NUMBER.search(value.replace("[.]", ".").replace("\\", ""))):
            bounds.append(float(number[0]))
    return bounds


def _get_name(timed: Selector) -> str:
    return timed.metric.removesuffix("_count")


def _find_unit(timed: Selector) -> float:
    """Return the seconds in a histogram's unit; 0 if it is not known."""
    name = _get_name(timed)
    return _SECONDS.get(SPELLINGS[name].unit if name in SPELLINGS else name.rpartition("_")[2], 0)
