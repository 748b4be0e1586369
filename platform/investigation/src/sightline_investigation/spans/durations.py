"""Finds where requests spend more time than before: in a service, or between caller and callee."""

from __future__ import annotations

import math
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import replace
from statistics import median
from typing import NamedTuple

import numpy as np

from sightline_investigation.model import Change, Signal
from sightline_investigation.ranking import MIN_SCORE
from sightline_investigation.spans.duckdb_tables import MS, Database
from sightline_investigation.spans.findings import SUPPORTING_SCORE, Finding, score_shares

_QUANTILES = {0.5: "median", 0.75: "p75", 0.9: "p90", 0.95: "p95", 0.98: "p98", 0.995: "p99.5"}
_MEDIAN = 0.5

# The size of a rise, where 1 is enough for a cause. The values here and below were tuned on recorded incidents, so
# run benchmarks/investigate.py and investigate_nezha.py after changing one.
_MIN_RATIO = 2.5
"""The factor of a rise whose size is 1."""
_TAIL = 0.9
_MIN_TAIL_RATIO = 4
"""The same for the quantiles from `_TAIL` on, which vary more."""
_NOISE_MS = 5
"""Added to both sides of a ratio, so that a rise from 1 to 3 ms is small."""
_SHARE_OF_TRACE = 0.1
"""Also added to both sides: time that is small beside its whole trace matters less."""
_MIN_ADDED_SHARE = 0.5
"""A median that adds this share to its whole trace has the size 1, whatever its own factor."""
_MIN_TRACE_MS = 100
"""For that rule, a shorter trace counts as this long."""
_MAX_ADDED_SIZE = 1.5
"""The largest size that this rule gives."""

# The evidence that a rise is not chance.
_MIN_SLOW = 3
"""Fewer slow traces than this prove nothing."""
_MAX_BURST_SHARE = 0.25
"""If slow traces fall into a smaller share of the seconds with traffic, each such second counts only once."""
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

# The score, and the service that gets it.
_SIZE_EXPONENT = 1.5
"""Sizes are logarithms; this power sets large rises further apart from small ones."""
_MAX_SCORE = 9
"""Below that of errors: a call that times out is slow, too."""
_MIN_QUANTILE_GAIN = 1.25
"""A lower quantile describes more requests. Once it names a cause, a higher one must beat it by this factor."""
_COST_EXPONENT = 0.25
"""A rise that costs a sixteenth of the time of the costliest keeps half of its score above `MIN_SCORE`."""
_ALL_TIME_SCORE = 5
"""The score of a part without a baseline that takes all the time; so a fifth of the time names a cause."""
_MIN_SERVICES = 4
"""With fewer services, a common slowdown cannot be told from a fault in some of them."""
_MIN_SIMILAR_RISE = 0.25
"""Another connection counts as slow, too, if it rose by this share of a slow one's rise."""

_TIMES = f"""
CREATE TABLE times AS
WITH own AS (FROM spans WHERE counted AND peer IS NULL),
parts AS (
    SELECT 'self' AS part, service, operation, '' AS other, trace, during, arg_max(id, (self_ns, id)) AS id,
        sum(self_ns) AS ns FROM own GROUP BY service, operation, trace, during, request
    UNION ALL SELECT 'store', store, '', service, trace, during, id, self_ns FROM own WHERE store IS NOT NULL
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
    coalesce(list(ms) FILTER (NOT t.during), []), list(ms ORDER BY id) FILTER (t.during),
    list(start_ns // 1000000000 ORDER BY id) FILTER (t.during)
FROM times t JOIN traces USING (trace) JOIN spans USING (id) GROUP BY ALL HAVING bool_or(t.during) ORDER BY key
"""
_OBSERVATIONS = "SELECT id, NULL AS at_ns, ms AS value, ms >= $slow_ms AS bad FROM times WHERE key = $key"
_PARTS: dict[str, tuple[Signal, str]] = {
    "self": ("self_time", "time inside {service} in {operation}"),
    "store": ("latency", "duration of calls from {other}"),
    "external": ("latency", "duration of calls from {other}"),
    "network": ("network", "time between {other} and {service}"),
    "queue": ("network", "wait of messages from {other}"),
}


class _Series(NamedTuple):
    """The milliseconds of one part of the traces. `other` is the caller; `seconds` has the times of `after`."""

    key: int
    part: str
    service: str
    operation: str
    other: str
    trace_ms: float
    before: list[float]
    after: list[float]
    seconds: list[int]


def compare_durations(sample: Database, *, name_slowest: bool) -> tuple[list[Finding], float]:
    """Return the rises, and the factor by which most services are slower, which is blamed on none of them.

    Args:
        sample: the database.
        name_slowest: score the parts without a baseline by their share of all time.
    """
    sample.rows(_TIMES)
    listed = [_Series(*row) for row in sample.rows(_SERIES)]
    compared = [series for series in listed if min(len(series.before), len(series.after)) >= _MIN_SLOW]
    common = _find_common_factors(compared)
    by_key = {series.key: finding for series in compared if (finding := _compare(series, common))}
    # Of two clear rises, the one that costs more time in all comes first.
    costs = {s.key: max(sum(s.after) - len(s.after) * median(s.before), 1) for s in compared if s.key in by_key}
    for key, finding in by_key.items():
        score = finding.change.score
        weight = (costs[key] / max(costs.values())) ** _COST_EXPONENT
        score = min(score, MIN_SCORE + max(score - MIN_SCORE, 0) * weight)
        by_key[key] = replace(finding, change=replace(finding.change, score=score))
    findings = list(_assign(compared, by_key))
    if name_slowest:
        total = sum(sum(series.after) for series in listed if series.part != "store") or 1
        for series in listed:
            if len(series.before) < _MIN_SLOW and series.part != "store":
                now = median(series.after)
                score = _ALL_TIME_SCORE * sum(series.after) / total
                findings.append(_describe(series, _MEDIAN, (None, now), now, score))
    return findings, common[0]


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
    before, after, seconds = np.array(series.before), np.array(series.after), np.array(series.seconds)
    levels = (np.quantile(values, list(_QUANTILES), method="higher").tolist() for values in (before, after))
    best, best_score = None, SUPPORTING_SCORE
    for quantile, factor, usual, now in zip(_QUANTILES, common, *levels, strict=True):
        expected = usual * factor
        floor = (_NOISE_MS + _SHARE_OF_TRACE * series.trace_ms) * factor
        ratio = (now + floor) / (expected + floor)
        size = math.log(ratio, _MIN_RATIO if quantile < _TAIL else _MIN_TAIL_RATIO)
        if quantile == _MEDIAN:
            # Half as much again is a lot, if this part is most of the trace.
            added_share = (now - expected) / max(series.trace_ms, _MIN_TRACE_MS, expected)
            size = max(size, min(added_share / _MIN_ADDED_SHARE, _MAX_ADDED_SIZE))
        if size < SUPPORTING_SCORE:
            continue
        # A trace is slow from the geometric mean of the old and the new level on.
        slow_ms = (expected + floor) * math.sqrt(ratio) - floor
        slow = after >= slow_ms
        # One pause delays many requests at once.
        bursts = len(set(seconds[slow])) / len(set(seconds))
        count = min(int(slow.sum()), len(set(seconds[slow]))) if bursts < _MAX_BURST_SHARE else int(slow.sum())
        earlier = int((before * factor >= slow_ms).sum())
        if count < _MIN_SLOW or count / len(after) <= earlier / len(before):
            continue
        # Chance explains a few slower requests, but hardly that all are much slower from some time on.
        lasting = slow[slow.argmax() :].mean() >= _MIN_LASTING_SHARE or slow[-_MIN_SLOW - 1 :].all()
        weight = max(size / _LASTING_SIZE, 1) if lasting else max(size / _PASSING_SIZE, _MIN_PASSING_WEIGHT)
        weight *= _PAUSE_WEIGHT if series.part == "self" and ratio < _MAX_PAUSE_RATIO else 1
        evidence = score_shares(earlier, len(before), count, len(after)) * weight
        score = min(size**_SIZE_EXPONENT, evidence, _MAX_SCORE)
        if score > best_score * (_MIN_QUANTILE_GAIN if best_score >= MIN_SCORE else 1):
            best, best_score = _describe(series, quantile, (usual, now), slow_ms, score), score
    return best


def _describe(
    series: _Series, quantile: float, figures: tuple[float | None, float], slow_ms: float, score: float
) -> Finding:
    signal, template = _PARTS[series.part]
    text = f"{_QUANTILES[quantile]} {template.format_map(series._asdict())}"
    change = Change(series.service, signal, text, *figures, "ms", score, series.operation)
    title = f"Messages wait for {series.service}" if series.part == "queue" else ""
    return Finding(change, _OBSERVATIONS, {"key": series.key, "slow_ms": slow_ms, "quantile": quantile}, title=title)


def _assign(compared: Sequence[_Series], by_key: dict[int, Finding]) -> Iterator[Finding]:
    """Give a slow connection to the end that has more of them, and slow queries to a store that is slow for several."""
    connections, users = defaultdict(set), defaultdict(set)
    rises = {key: finding.change.after - (finding.change.before or 0) for key, finding in by_key.items()}
    for series in compared:
        if series.part in {"network", "external"}:
            for end in (series.service, series.other):
                connections[end].add(series.key)
        elif series.part == "store" and series.key in by_key and by_key[series.key].change.score >= MIN_SCORE:
            users[series.service].add(series.other)
    shared = {store: services for store, services in users.items() if len(services) > 1}
    for series in compared:
        if series.key not in by_key or (series.part == "store" and series.service not in shared):
            continue
        change = by_key[series.key].change
        if series.part == "self":
            change = replace(change, suffers_from=tuple(store for store in shared if series.service in shared[store]))
        elif series.part in {"network", "external"}:
            at_caller, at_callee = (
                sum(rises.get(key, 0) >= rises[series.key] * _MIN_SIMILAR_RISE for key in connections[end])
                for end in (series.other, series.service)
            )
            if at_caller > at_callee and 2 * at_caller > len(connections[series.other]):
                change = replace(change, service=series.other, signal="network")
        yield replace(by_key[series.key], change=change)
