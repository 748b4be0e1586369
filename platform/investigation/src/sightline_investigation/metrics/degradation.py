"""Finds services that fail or are slow, and the callees that account for it."""

from __future__ import annotations

import math
from dataclasses import dataclass, replace
from typing import TYPE_CHECKING, Literal

from sightline_investigation.metrics.series import ENTRIES, RESOURCE
from sightline_investigation.metrics.shifts import compare_errors, compare_latency
from sightline_investigation.model import Change
from sightline_investigation.ranking import find_paths

if TYPE_CHECKING:
    from collections.abc import Collection, Iterator, Mapping

    from sightline_investigation.metrics.series import Metrics, Split
    from sightline_investigation.metrics.shifts import Shift

Symptom = Literal["errors", "latency"]
SUPPORTING = 0.5
"""The score of a change that is no cause by itself."""
_COMPARISONS = {"errors": compare_errors, "latency": compare_latency}
_VISIBLE = 0.25
"""The strength from which a rise can be passed on to a caller, in whose other requests it is diluted."""
_EXPLAINED = 0.5
_UNNOTICED = 0.25
"""The weight of a rise that does not reach the services in question."""
_TIMEOUT_MS = 500


@dataclass(frozen=True, slots=True)
class _Rise:
    """The clearest shift of a service or one of its resources, and the excess of the whole service."""

    shift: Shift
    resource: str
    excess: float


def find_degradations(metrics: Metrics, split: Split, scope: Collection[str], asked: Collection[str]) -> list[Change]:
    """Return the errors and delays of the services in `scope`; `asked` are those with the symptom, if it is known."""
    errors, latency = (_find_rises(metrics, split, scope, signal) for signal in ("errors", "latency"))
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
    ]


def find_inner_changes(metrics: Metrics, split: Split, service: str) -> Iterator[Change]:
    """Yield the queries and calls of a service that fail or are slow. They may be handled, so they are no cause."""
    for series in metrics.select(service, ("client", "producer", "other")):
        for signal in ("errors", "latency"):
            if (shift := _COMPARISONS[signal](series, split)).strength >= 1:
                yield _describe(service, signal, series.operation, shift, SUPPORTING)


def add_culprits(change: Change, services: Collection[str]) -> Change:
    """Return a change that these services would explain, too."""
    return replace(change, suffers_from=tuple(sorted({*change.suffers_from, *services} - {change.service})))


def _find_rises(metrics: Metrics, split: Split, scope: Collection[str], signal: str) -> dict[str, _Rise]:
    rises, compare = {}, _COMPARISONS[signal]
    for service in scope:
        whole = compare(metrics.requests[service], split)
        parts = [(compare(series, split), series.value) for series in metrics.select(service, ENTRIES, RESOURCE)]
        excess = whole.excess
        if parts and sum(shift.count for shift, _ in parts) >= 0.99 * whole.count:
            # More requests for a resource that was always slow raise the mean, though nothing became slower.
            excess = sum(max(shift.excess, 0) for shift, _ in parts)
        if excess >= _EXPLAINED * whole.excess:
            parts.append((whole, ""))
        shift, resource = max(parts, key=lambda part: part[0].strength, default=(whole, ""))
        if shift.strength >= _VISIBLE:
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
    explaining = [call for call in calls if passed[call[0]] >= _EXPLAINED * rises[call[0]].excess]
    main = [(caller, callee) for caller, callee in explaining if rises[callee].excess >= _EXPLAINED * passed[caller]]
    strengths = {service: rise.shift.strength for service, rise in rises.items()}
    for service, rise in rises.items():
        for callee in find_paths(main, [service]):
            strengths[callee] = max(strengths[callee], rise.shift.strength)
    noticed = find_paths(calls, asked) if asked and metrics.calls else rises
    strengths = {name: strength * (1 if name in noticed else _UNNOTICED) for name, strength in strengths.items()}
    clear = {service: rise for service, rise in rises.items() if strengths[service] >= 1}
    largest = max((rise.excess for service, rise in clear.items() if service in noticed), default=0)
    for service, rise in clear.items():
        share = rise.excess / max(largest, rise.excess) * (1 if service in noticed else _UNNOTICED)
        score = 1 + min(2 + 2 * math.log(strengths[service]), 8) * share
        change = _describe(service, signal, rise.resource, rise.shift, score)
        yield add_culprits(change, find_paths(explaining, [service]))


def _describe(service: str, signal: Symptom, operation: str, shift: Shift, score: float) -> Change:
    text = f"{'error rate' if signal == 'errors' else 'mean latency'} of {operation or 'all requests'}"
    unit: Literal["ratio", "ms"] = "ratio" if signal == "errors" else "ms"
    return Change(service, signal, text, shift.before, shift.after, unit, score, operation)
