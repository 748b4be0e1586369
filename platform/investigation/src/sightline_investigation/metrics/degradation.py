"""Finds services that fail or are slow, and the callees that account for it."""

from __future__ import annotations

import math
from collections.abc import Collection, Iterator, Mapping
from dataclasses import dataclass, replace
from functools import partial
from typing import Literal

import numpy as np

from sightline_investigation.metrics.series import ENTRIES, RESOURCE, STATUS, Metrics, Series, Split
from sightline_investigation.metrics.shifts import Shift, compare_errors, compare_latency
from sightline_investigation.model import Change, Question
from sightline_investigation.ranking import find_paths

Symptom = Literal["errors", "latency"]
SUPPORTING_SCORE = 0.5
"""The score of a change that is no cause by itself."""
REFUSED = "requests with status 4xx"
_COMPARISONS = {"errors": compare_errors, "latency": compare_latency}
_MIN_VISIBLE_STRENGTH = 0.25
"""The strength from which a rise can be passed on to a caller, in whose other requests it is diluted."""
_MIN_SHARE = 0.5
"""A part explains a rise if it accounts for this share of the excess."""
_ALERT_TOLERANCE = 0.4
"""An alert says that a smaller rise of its measure matters. The rise must be just as certain."""
_UNNOTICED_WEIGHTS = (0.1, 0.5)
"""A rise that does not reach the services in question is weighted by its share of requests, within these limits."""
_SEARCHED_WEIGHT = 0.8
"""A window that was chosen for its difference from the baseline needs a larger one."""
_TIMEOUT_MS = 500


@dataclass(frozen=True, slots=True)
class _Rise:
    """The clearest shift of a service or one of its resources, and the excess of the whole service."""

    shift: Shift
    resource: str
    excess: float


def find_degradations(
    metrics: Metrics, split: Split, scope: Collection[str], asked: Collection[str], question: Question
) -> list[Change]:
    """Return the errors and delays of the services in `scope`; `asked` are those with the symptom, if it is known."""
    errors, latency = (_find_rises(metrics, split, scope, signal, question) for signal in ("errors", "latency"))
    slow = list(_attribute(metrics, "latency", latency, asked))
    failing = list(_attribute(metrics, "errors", errors, asked))
    # A caller that gives up fails, while its callee is only slow.
    stalled = {change.service for change in slow if change.after - (change.before or 0) >= _TIMEOUT_MS}
    waits = {change.service: stalled.intersection(change.suffers_from) for change in slow}
    # A caller that retries is slow, while its callee only fails.
    retries = {change.service: change.suffers_from for change in failing}
    return [
        *(add_culprits(change, waits.get(change.service, ())) for change in failing),
        *(add_culprits(change, retries.get(change.service, ())) for change in slow),
        *_find_refusals(metrics, split, scope, asked, question),
    ]


def count_refusals(metrics: Metrics, service: str) -> Series:
    """Return the requests of a service, with those of status 4xx as errors: Datadog does not count them."""
    refused = (series.hits for series in metrics.select(service, ENTRIES, STATUS) if series.value.startswith("4"))
    return replace(metrics.requests[service], errors=sum(refused, np.zeros(metrics.size)), role="server")


def _find_refusals(
    metrics: Metrics, split: Split, scope: Collection[str], asked: Collection[str], question: Question
) -> Iterator[Change]:
    """Yield the rises of status 4xx, with low scores: clients cause them, too."""
    refusals = replace(metrics, series=tuple(count_refusals(metrics, service) for service in scope))
    rises = _find_rises(refusals, split, scope, "errors", replace(question, symptom=""))
    for change in _attribute(refusals, "errors", rises, asked):
        yield replace(change, text=REFUSED, score=1 + (change.score - 1) / 8)


def find_inner_changes(metrics: Metrics, split: Split, service: str) -> Iterator[Change]:
    """Yield the queries and calls of a service that fail or are slow. They may be handled, so they are no cause."""
    for series in metrics.select(service, ("client", "producer", "other")):
        for signal in ("errors", "latency"):
            if (shift := _COMPARISONS[signal](series, split)).strength >= 1:
                yield _describe(service, signal, series.operation, shift, SUPPORTING_SCORE)


def add_culprits(change: Change, services: Collection[str]) -> Change:
    """Return a change that these services would explain, too."""
    return replace(change, suffers_from=tuple(sorted({*change.suffers_from, *services} - {change.service})))


def _find_rises(
    metrics: Metrics, split: Split, scope: Collection[str], signal: str, question: Question
) -> dict[str, _Rise]:
    rises, compare = {}, partial(_COMPARISONS[signal], tolerance=_ALERT_TOLERANCE if signal == question.symptom else 1)
    for service in scope:
        whole = compare(metrics.requests[service], split)
        parts = [(compare(series, split), series.value) for series in metrics.select(service, ENTRIES, RESOURCE)]
        excess = whole.excess
        if parts and sum(shift.count for shift, _ in parts) >= 0.99 * whole.count:
            # More requests for a resource that was always slow raise the mean, though nothing became slower.
            excess = sum(max(shift.excess, 0) for shift, _ in parts)
        if excess >= _MIN_SHARE * whole.excess:
            parts.append((whole, ""))
        shift, resource = max(parts, key=lambda part: part[0].strength, default=(whole, ""))
        if shift.strength >= _MIN_VISIBLE_STRENGTH:
            shift = replace(shift, strength=shift.strength * (_SEARCHED_WEIGHT if question.start is None else 1))
            rises[service] = _Rise(shift, resource, max(excess, shift.excess))
    return rises


def _attribute(
    metrics: Metrics, signal: Symptom, rises: Mapping[str, _Rise], asked: Collection[str]
) -> Iterator[Change]:
    """Compare totals, which add up along calls however often a service is called."""
    # Nobody waits for a consumer.
    calls = [call for call in sorted(metrics.calls) if rises.keys() >= {*call} and metrics.select(call[1], ["server"])]
    passed = dict.fromkeys(rises, 0.0)
    for caller, callee in calls:
        passed[caller] += rises[callee].excess
    explaining = [call for call in calls if passed[call[0]] >= _MIN_SHARE * rises[call[0]].excess]
    main = [(caller, callee) for caller, callee in explaining if rises[callee].excess >= _MIN_SHARE * passed[caller]]
    strengths = {service: rise.shift.strength for service, rise in rises.items()}
    for service, rise in rises.items():
        for callee in find_paths(main, [service]):
            strengths[callee] = max(strengths[callee], rise.shift.strength)
    paths = find_paths(calls, [name for name in asked if name in rises] if asked and metrics.calls else rises)
    # No more reaches the symptom than each service on the way has.
    effects = {service: min(rises[name].excess for name in path) for service, path in paths.items()}
    requests = max([1, *(metrics.requests[name].hits.sum() for name in asked if name in metrics.requests)])
    for service in rises.keys() - paths.keys():
        weight = float(np.clip(metrics.requests[service].hits.sum() / requests, *_UNNOTICED_WEIGHTS))
        strengths[service] *= weight
        effects[service] = rises[service].excess * weight**2
    clear = {service: rise for service, rise in rises.items() if strengths[service] >= 1}
    largest = max((effects[service] for service in clear.keys() & paths.keys() or clear), default=0)
    for service, rise in clear.items():
        share = min(effects[service] / largest, 1) * (1 if service in paths else _UNNOTICED_WEIGHTS[0])
        score = 1 + min(2 + 2 * math.log(strengths[service]), 8) * share
        change = _describe(service, signal, rise.resource, rise.shift, score)
        yield add_culprits(change, find_paths(explaining, [service]))


def _describe(service: str, signal: Symptom, operation: str, shift: Shift, score: float) -> Change:
    text = f"{'error rate' if signal == 'errors' else 'mean latency'} of {operation or 'all requests'}"
    unit: Literal["ratio", "ms"] = "ratio" if signal == "errors" else "ms"
    return Change(service, signal, text, shift.before, shift.after, unit, score, operation)
