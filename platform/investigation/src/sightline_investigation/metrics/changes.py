"""Lists all that changed, by strength. This names the affected services, and the cause if no symptom rose."""

import math
from collections.abc import Collection, Iterator, Sequence
from dataclasses import replace

import numpy as np

from sightline_investigation.metrics.division import Divider
from sightline_investigation.metrics.parts import MEASURES, MIN_EXPLAINED, Part, describe
from sightline_investigation.metrics.series import INNER, Metrics, Split
from sightline_investigation.metrics.shifts import SUPPORTING_SCORE, compare_counts
from sightline_investigation.metrics.volume import Volumes
from sightline_investigation.model import Change, Measure
from sightline_investigation.ranking import MAX_SCORE, MIN_SCORE, MIN_SHARE
from sightline_investigation.resource_usage import Usage, compare_usage


def find_degradations(
    divider: Divider, scope: Sequence[str], entries: Collection[str], min_strength: float
) -> list[Part]:
    """Return the clear rises of failures, time and status 4xx, and where they arise. The fractions mean nothing."""
    weights = {service: _weigh(divider.metrics, divider.split, service, entries) / min_strength for service in scope}
    found: list[Part] = []
    for measure in MEASURES:
        rises = {service: divider.find_rise(service, measure) for service in scope}
        for service, rise in rises.items():
            if rise.shift.strength >= min_strength:
                found += _trace(divider, service, measure, min(rise.shift.strength * weights[service], MAX_SCORE))
    for service, weight in weights.items():
        refused = divider.blame_refusals(service)
        if refused.change.score >= min_strength:
            # Clients cause these, too, so they rank last.
            score = min(refused.change.score * weight, MIN_SCORE)
            callees = (
                call.peer.name
                for call in divider.list_calls(service)
                if divider.compare(call.series, "errors").strength >= 1
            )
            found.append(replace(refused, change=replace(refused.change, score=score, suffers_from=tuple(callees))))
            hidden = (part for part in divider.explain_refusals(service) if part.fraction >= MIN_EXPLAINED)
            found += [replace(part, change=replace(part.change, score=score)) for part in hidden]
    return found


def find_volume_changes(
    volumes: Volumes, scope: Sequence[str], entries: Collection[str], degraded: Collection[str]
) -> Iterator[Change]:
    """Yield the requests that stopped or multiplied."""
    for service in scope:
        weight = _weigh(volumes.metrics, volumes.split, service, entries)
        for change in volumes.explain(service, degraded):
            # A stopped consumer loses all its work, and no user's request shows it.
            yield replace(change, score=min(change.score * (1 if change.signal == "no_answer" else weight), MAX_SCORE))


def find_usage_changes(metrics: Metrics, split: Split, scope: Collection[str]) -> Iterator[Change]:
    """Yield the rises of CPU and memory usage."""
    usages = []
    for service, instance, metric, values in metrics.gauges:
        before, after = (values[part][np.isfinite(values[part])].tolist() for part in split)
        if service in scope and after:
            usages.append(Usage(service, instance, metric, before, after))
    return compare_usage(usages)


def find_inner_changes(divider: Divider, service: str) -> Iterator[Change]:
    """Yield the queries and calls of a service that fail, are slow or changed in number. They only support a cause."""
    for series in divider.metrics.select(service, INNER):
        subject = f"calls to {series.peer.name}" if series.peer else series.operation
        for measure in MEASURES:
            if (shift := divider.compare(series, measure)).strength >= 1:
                yield replace(describe(service, measure, subject, shift), score=SUPPORTING_SCORE)
        if (shift := compare_counts(series.hits, divider.metrics.requests[service].hits, divider.split)).strength >= 1:
            text = subject if series.peer else f"calls of {subject}"
            yield Change(service, "calls", text, shift.before, shift.after, "per_request", SUPPORTING_SCORE)


def _trace(divider: Divider, service: str, measure: Measure, score: float) -> Iterator[Part]:
    """Yield the rise of a service, and the change that explains most of it, with the same score."""
    own = divider.blame(service, measure)
    parts = [part for part in divider.divide(service, measure) if part.fraction >= MIN_SHARE]
    for part in parts:
        if part.fraction >= MIN_EXPLAINED and part.change != own.change:
            yield replace(part, change=replace(part.change, score=score))
    foreign = [part for part in parts if part.change.service != service]
    origins = (
        {part.change.service for part in foreign} if sum(part.fraction for part in foreign) >= MIN_EXPLAINED else set()
    )
    yield replace(own, change=replace(own.change, score=score, suffers_from=tuple(sorted(origins))))


def _weigh(metrics: Metrics, split: Split, service: str, entries: Collection[str]) -> float:
    """Return the weight of a service's changes. Spread over all users' requests, they are this much less certain."""
    own, *others = (float(metrics.requests[name].hits[split.before].sum()) for name in (service, *entries))
    return math.sqrt(min(own / max([1, *others]), 1))
