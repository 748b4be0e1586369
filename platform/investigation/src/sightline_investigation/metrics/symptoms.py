"""Measures what the question is about, finds when it rose, and divides it."""

import re
from collections import defaultdict
from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from fnmatch import fnmatchcase

import numpy as np

from sightline_investigation.metrics.division import Divider
from sightline_investigation.metrics.parts import MEASURES, MIN_EXPLAINED, Part, Rise, describe, measure_rise, scale
from sightline_investigation.metrics.series import (
    ENTRIES,
    PERCENTILE,
    RESOURCE,
    SLOW,
    Metrics,
    Series,
    add_series,
    divide,
)
from sightline_investigation.metrics.shifts import MIN_HEALTHY, find_missing, find_worst
from sightline_investigation.model import Kind, Measure, Question, Symptom

_MIN_VISIBLE = 0.5  # the strength of two standard deviations, and of half the rise that matters
_PLACES: dict[str, Kind] = {"host": "node", "zone": "zone"}
_MIN_SERVICES = 2  # what is worse in one service only is that service's instance
_MIN_OF_PLACE = 0.1
"""The part of a service's excess that sets a place apart. It is low since the other places' calls also go there."""
_PAUSE_MS = 300_000
"""An incident has ended if the symptom is gone for this long, and for two intervals."""


@dataclass(frozen=True, slots=True)
class Watched:
    """Requests whose failures or time are the symptom, with their resources. `series.key` may be a kind of latency."""

    measure: Measure
    series: Series
    resources: tuple[Series, ...] = ()

    @property
    def counted(self) -> Measure:
        """The values of the series that show it."""
        return "errors" if self.series.key == SLOW else self.measure

    def find_rise(self, divider: Divider) -> Rise:
        """Return its rise."""
        return measure_rise(self.series, self.resources, self.counted, divider.split, divider.tolerances[self.measure])


def list_watched(metrics: Metrics, question: Question, entries: Sequence[str]) -> Iterator[Watched]:
    """Yield what the alerts measure, and the failures and mean latency of the same requests."""
    for service in entries:
        resources = metrics.group(service, RESOURCE)
        on_route = [series for name, series in resources.items() if is_on_route(name, question.route)]
        whole = add_series(on_route) if on_route else metrics.requests[service]
        whole = replace(whole, key="", value=question.route if on_route else "")
        for key in (PERCENTILE, SLOW):
            parts = [
                part
                for part in metrics.select(service, ENTRIES, key)
                if not part.value or is_on_route(part.value, question.route)
            ]
            if parts:
                yield Watched("latency", replace(add_series(parts), value=whole.value))
        yield from (Watched(measure, whole, tuple(on_route or resources.values())) for measure in MEASURES)


def is_on_route(resource: str, route: str) -> bool:
    """Whether a value of `resource_name` is a route: a pattern of such values, or a path such as `/orders/{id}`."""
    if route.startswith("/"):
        resource, route = (re.sub(r"^[a-z]+_(?=/)|(?<=/)[_:{<][^/]*", "", text) for text in (resource, route))
    return bool(route) and fnmatchcase(resource, route)


def find_window(metrics: Metrics, watched: Watched, recent: slice) -> tuple[int, int] | None:
    """Return the start and end of the highest stretch of a symptom that reaches into the `recent` intervals."""
    series = watched.series
    ratios = divide(series.errors if watched.counted == "errors" else series.time_ms, series.hits)
    known = ratios[np.isfinite(ratios)]
    if len(known) <= 1:
        return None
    # This incident and earlier ones may fill most of the data.
    usual = np.quantile(known, MIN_HEALTHY, method="lower")
    excess = np.nan_to_num(ratios - usual)
    sums = np.r_[0, excess[recent].cumsum()]
    starts, stops = np.triu_indices(len(sums), 2)
    heights = (sums[stops] - sums[starts]) / np.sqrt(stops - starts)
    if not heights.size or heights.max() <= 0:
        return None
    start, stop = (int(bounds[heights.argmax()]) + recent.start for bounds in (starts, stops))
    # An interval counts for the incident if it is nearer to its level than to the usual one.
    votes = np.where(np.isfinite(ratios), np.minimum(excess / excess[start:stop].mean(), 2) * 2 - 1, 0)
    patience = max(_PAUSE_MS / metrics.step, 2) - MIN_EXPLAINED
    return start - _extend(votes[:start][::-1].tolist(), patience), stop + _extend(votes[stop:].tolist(), patience)


def _extend(votes: Sequence[float], patience: float) -> int:
    """Return how many of the votes have the highest sum, before it falls by `patience`."""
    sums = np.r_[0, np.cumsum(votes)]
    lost = np.maximum.accumulate(sums) - sums >= patience
    return int(sums[: lost.argmax() if lost.any() else None].argmax())


def divide_symptom(
    divider: Divider, question: Question, watched: Sequence[Watched], min_strength: float
) -> tuple[Symptom, list[Part]] | None:
    """Return the clearest rise among those of one measure, and the parts of all; None if nothing rose.

    A rise that is only visible, or that only the alert vouches for, counts if clear changes explain most of it.
    """
    found: dict[str, tuple[Symptom, float, list[Part]]] = {}
    rises = [(subject, subject.find_rise(divider)) for subject in watched]
    # What the alerts measure comes first.
    for subject, rise in sorted(rises, key=lambda pair: (not pair[0].series.key, -pair[1].shift.strength)):
        service = subject.series.service
        # An alert can fire on a few failures, which chance would also explain.
        reported = subject.measure == question.symptom == "errors" and rise.excess > 0
        if service in found or not (reported or rise.shift.strength >= _MIN_VISIBLE):
            continue
        excess = rise.excess
        if subject.series.key:
            means = next(rise for other, rise in rises if other.series.service == service and not other.series.key)
            excess = max(means.excess, _estimate_time(question, subject, rise))
        parts = divider.divide_excess(service, subject.measure, excess)
        if rise.shift.strength < min_strength:
            parts = [part for part in parts if part.change.score >= min_strength and part.change.service != service]
            if sum(part.fraction for part in parts) < MIN_EXPLAINED:
                continue
        found[service] = _name(question, subject, _widen(divider, subject, rise)), excess, parts
    if not found:
        return None
    total = sum(excess for _, excess, _ in found.values())
    parts = [part for _, excess, own in found.values() for part in scale(own, excess / total)]
    # The impact is that of the service nearest to users.
    outermost = [name for name in found if found.keys().isdisjoint(divider.metrics.list_callers(name))]
    return found[max(outermost or found, key=lambda name: found[name][1])][0], parts


def _widen(divider: Divider, watched: Watched, rise: Rise) -> Rise:
    """Return the rise of all watched requests instead of one resource's, unless the others hide it."""
    shift = divider.compare(watched.series, watched.counted)
    return replace(rise, shift=shift, series=watched.series) if shift.after > shift.before else rise


def _estimate_time(question: Question, watched: Watched, rise: Rise) -> float:
    """Return the least additional time that a rise of a percentile, or of the slow requests, means."""
    if watched.series.key == PERCENTILE:
        return rise.excess * (1 - (question.percentile or 0))
    return rise.excess  # a millisecond each: they may have been just below the limit


def _name(question: Question, watched: Watched, rise: Rise) -> Symptom:
    subject = f"{watched.series.service} {rise.series.value}".rstrip()
    change = describe("", watched.counted, subject, rise.shift)
    texts = {
        PERCENTILE: f"p{(question.percentile or 0) * 100:g} latency of {subject}",
        SLOW: f"requests of {subject} slower than {question.slow_ms or 0:g} ms",
    }
    text = texts.get(watched.series.key, change.text)
    return Symptom(
        watched.measure, text, change.before, change.after, change.unit, estimated=True, service=watched.series.service
    )


def gather_in_place(divider: Divider, parts: list[Part]) -> list[Part]:
    """Give a host or zone the parts that are worse there, if they arise in several services."""
    places: dict[tuple[Kind, str], dict[int, Part]] = defaultdict(dict)
    for number, part in enumerate(parts):
        for key, kind in _PLACES.items():
            place, lead = _locate(divider, part, key)
            if lead >= _MIN_OF_PLACE:
                change = replace(part.change, service=place, text=f"{part.change.text} ({part.change.service})")
                places[kind, place][number] = replace(
                    part, change=change, kind=kind, certain=part.certain and lead >= MIN_EXPLAINED
                )

    def count_services(place: tuple[Kind, str]) -> int:
        own = [parts[number] for number in places[place]]
        witnesses = {part.change.service if part.change.signal == "no_answer" else part.series.service for part in own}
        return min(len(witnesses), len({part.change.service for part in own}))

    def weigh(place: tuple[Kind, str]) -> tuple[float, bool]:
        # If both fit, waiting between services points to the zone, and all else to the host.
        between = any(part.change.signal == "network" for part in places[place].values())
        return sum(part.fraction for part in places[place].values()), between == (place[0] == "zone")

    shared = [place for place in places if count_services(place) >= _MIN_SERVICES]
    gathered = places[max(shared, key=weigh)] if shared else {}
    return [gathered.get(number, part) for number, part in enumerate(parts)]


def _locate(divider: Divider, part: Part, key: str) -> tuple[str, float]:
    """Return the host or zone where a part is worst, and by how much."""
    series, change = part.series, part.change
    if change.score < 1 or change.signal == "calls":
        return "", 0
    if change.signal == "no_answer":
        # Calls that are lost on their way to a place are missing there.
        return find_missing(divider.metrics.group(change.service, key), divider.split, _MIN_SERVICES)
    groups = divider.metrics.group(series.service, key, "" if series.role in ENTRIES else series.operation)
    return find_worst(groups, "errors" if change.unit == "ratio" else "latency", divider.split, _MIN_SERVICES)
