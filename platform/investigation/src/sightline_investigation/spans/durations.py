"""Finds rises of time that are large by themselves: in a service, a dependency, a queue, or on the way to a callee."""

import math
from collections import defaultdict
from collections.abc import Sequence
from typing import NamedTuple

import numpy as np

from sightline_investigation.model import Change, Signal
from sightline_investigation.spans.duckdb_tables import MS, Database
from sightline_investigation.spans.findings import SUPPORTING_SCORE, Finding, Part, score_shares

_QUANTILES = {0.5: "median", 0.75: "p75", 0.9: "p90", 0.95: "p95", 0.98: "p98", 0.995: "p99.5"}
_MEDIAN = 0.5

# The size of a rise, where 1 is enough for a cause. The values here and below were tuned on recorded incidents, so
# run benchmarks/investigate.py after changing one.
_MIN_RATIO = 2.5
"""The factor of a rise whose size is 1."""
_TAIL = 0.9
_MIN_TAIL_RATIO = 4
"""The same for the quantiles from `_TAIL` on, which vary more."""
NOISE_MS = 5
"""Added to both sides of a ratio, so that a rise from 1 to 3 ms is small."""
_CLOCK_SKEW_MS = 1000
"""The same for the wait of a message, which is measured with the clocks of two hosts."""
_SHARE_OF_TRACE = 0.1
"""Also added to both sides: time that is small beside its whole trace matters less."""

# The evidence that a rise is not chance.
MIN_SLOW = 3
"""Fewer slow traces than this prove nothing."""
_MIN_LASTING_SHARE = 0.8
"""A rise is lasting if this share of the traces is slow, from the first slow one on."""
_LASTING_SIZE = 1.2
"""Beyond this size, the evidence of a lasting rise is weighted in proportion to the size."""
_PASSING_SIZE = 3
"""The size at which the evidence of any other rise has the weight 1."""
_MIN_PASSING_WEIGHT = 0.7
"""The weight of that evidence for the smallest sizes."""
_PAUSE_WEIGHT = 0.7
"""The weight of evidence inside a service, where garbage collection and throttling delay several requests."""
_MAX_PAUSE_RATIO = 30
"""A rise by this factor is too large for such a pause, and keeps its weight."""

# The score.
_MAX_SCORE = 9
"""Below that of errors: a call that times out is slow, too."""
_MIN_SERVICES = 4
"""With fewer services, a common slowdown cannot be told from a fault in some of them."""

_TIMES = f"""
CREATE TABLE times AS
WITH parts AS (
    SELECT 'self' AS part, service, operation, '' AS other, trace, during, arg_max(id, (self_ns, id)) AS id,
        sum(self_ns) AS ns FROM spans WHERE counted AND coalesce(peer, store) IS NULL
    GROUP BY service, operation, trace, during, request
    UNION ALL SELECT 'external', store, '', service, trace, during, id, self_ns FROM spans
    WHERE counted AND peer IS NULL AND store IS NOT NULL
    UNION ALL SELECT if(called IS NULL, 'external', 'network'), peer, '', service, trace, during, id, self_ns FROM spans
    WHERE counted AND peer IS NOT NULL AND (called IS NOT NULL OR peer NOT IN (SELECT service FROM requests))
    UNION ALL SELECT 'queue', r.service, '', p.service, r.trace, p.during, r.id,
        greatest(r.start_ns - p.start_ns - p.duration_ns, 0)
    FROM requests r JOIN spans p ON p.id = r.parent WHERE r.queued AND p.counted)
-- The spans of a trace are not independent, so it is one observation.
SELECT hash(part, service, operation, other) AS key, part, service, operation, other, trace, during,
    arg_max(id, (ns, id)) AS id, avg(ns) / {MS} AS ms FROM parts GROUP BY ALL
"""
_SERIES = f"""
WITH traces AS (SELECT trace, max(end_ns - start_ns) / {MS} AS trace_ms FROM requests GROUP BY ALL)
SELECT key, part, t.service, t.operation, other, coalesce(median(trace_ms) FILTER (NOT t.during), 0),
    coalesce(list(ms) FILTER (NOT t.during), []), list(ms ORDER BY id) FILTER (t.during)
FROM times t JOIN traces USING (trace) GROUP BY ALL HAVING bool_or(t.during) ORDER BY key
"""
_OBSERVATIONS = "SELECT id, NULL AS at_ns, ms AS value, ms >= $slow_ms AS bad FROM times WHERE key = $key"
_PARTS: dict[str, tuple[Signal, str]] = {
    "self": ("self_time", "time inside {service} in {operation}"),
    "external": ("latency", "duration of calls from {other} to {service}"),
    "network": ("network", "time between {other} and {service}"),
    "queue": ("network", "wait of messages from {other}"),
}


class _Series(NamedTuple):
    """The milliseconds of one part of the traces. `other` is the caller."""

    key: int
    part: str
    service: str
    operation: str
    other: str
    trace_ms: float
    before: list[float]
    after: list[float]


def compare_durations(sample: Database) -> tuple[list[Finding], float]:
    """Return the large rises, and the factor by which most services are slower, which is blamed on none of them."""
    sample.rows(_TIMES)
    listed = [_Series(*row) for row in sample.rows(_SERIES)]
    compared = [series for series in listed if min(len(series.before), len(series.after)) >= MIN_SLOW]
    common = _find_common_factors(compared)
    return [finding for series in compared if (finding := _compare(series, common))], common[0]


def describe_part(part: str, service: str, operation: str, other: str) -> tuple[Signal, str]:
    """Return the signal and the text for the time of one of `_PARTS`."""
    signal, template = _PARTS[part]
    return signal, template.format(service=service, operation=operation, other=other)


def _find_common_factors(compared: Sequence[_Series]) -> list[float]:
    ratios = defaultdict(list)
    for series in compared:
        if series.part == "self":
            before, after = (np.quantile(values, list(_QUANTILES)) + 1 for values in (series.before, series.after))
            ratios[series.service].append(after / before)
    if len(ratios) < _MIN_SERVICES:
        return [1.0] * len(_QUANTILES)
    by_service = [np.median(factors, axis=0) for factors in ratios.values()]
    return [max(float(factor), 1) for factor in np.quantile(by_service, _MEDIAN, axis=0, method="lower")]


def _compare(series: _Series, common: Sequence[float]) -> Finding | None:
    """Return the quantile that rose most clearly. Both the size of the rise and the evidence limit its score."""
    before, after = np.array(series.before), np.array(series.after)
    levels = (np.quantile(values, list(_QUANTILES), method="higher").tolist() for values in (before, after))
    best, best_score = None, SUPPORTING_SCORE
    for quantile, factor, usual, now in zip(_QUANTILES, common, *levels, strict=True):
        expected = usual * factor
        noise_ms = _CLOCK_SKEW_MS if series.part == "queue" else NOISE_MS
        floor = (noise_ms + _SHARE_OF_TRACE * series.trace_ms) * factor
        ratio = (now + floor) / (expected + floor)
        size = math.log(ratio, _MIN_RATIO if quantile < _TAIL else _MIN_TAIL_RATIO)
        if size < SUPPORTING_SCORE:
            continue
        # A trace is slow from the geometric mean of the old and the new level on.
        slow_ms = (expected + floor) * math.sqrt(ratio) - floor
        slow = after >= slow_ms
        count = int(slow.sum())
        earlier = int((before * factor >= slow_ms).sum())
        if count < MIN_SLOW or count / len(after) <= earlier / len(before):
            continue
        # Chance explains a few slower requests, but hardly that all are much slower from some time on.
        lasting = slow[slow.argmax() :].mean() >= _MIN_LASTING_SHARE or slow[-MIN_SLOW - 1 :].all()
        weight = max(size / _LASTING_SIZE, 1) if lasting else max(size / _PASSING_SIZE, _MIN_PASSING_WEIGHT)
        weight *= _PAUSE_WEIGHT if series.part == "self" and ratio < _MAX_PAUSE_RATIO else 1
        evidence = score_shares(earlier, len(before), count, len(after)) * weight
        score = min(size, evidence, _MAX_SCORE)
        if score > best_score:
            best, best_score = _describe(series, quantile, (usual, now), slow_ms, score), score
    return best


def _describe(series: _Series, quantile: float, figures: tuple[float, float], slow_ms: float, score: float) -> Finding:
    signal, text = describe_part(series.part, series.service, series.operation, series.other)
    change = Change(series.service, signal, f"{_QUANTILES[quantile]} {text}", *figures, "ms", score, series.operation)
    parameters = {"key": series.key, "slow_ms": slow_ms, "quantile": quantile}
    if series.part == "queue":
        part = Part("wait", series.other, series.service)
        return Finding(change, _OBSERVATIONS, parameters, title=f"Messages wait for {series.service}", part=part)
    part = Part("time", series.service) if series.part == "self" else Part("time", series.other, series.service)
    return Finding(change, _OBSERVATIONS, parameters, part=part)
