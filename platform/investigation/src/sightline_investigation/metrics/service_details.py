"""Describes a service: its requests, charts, new versions, and the tag values of its bad requests."""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import replace

import numpy as np

from sightline_investigation.metrics.degradation import REFUSED, SUPPORTING_SCORE, count_refusals
from sightline_investigation.metrics.series import ENTRIES, RESOURCE, Metrics, Series, Split, Values, add_series, divide
from sightline_investigation.metrics.shifts import compare_latency
from sightline_investigation.model import Change, Chart, Event, Impact, Requests, TagValue, Unit

_MIN_DIFFERENCE = 0.3
_ROLLOUT_MS = 900_000
"""A version counts as new if it appeared at most this long before the window."""


def measure_impact(metrics: Metrics, split: Split, service: str) -> Impact:
    """Return the requests of a service in baseline and window."""
    series = metrics.requests[service]

    def count(part: slice) -> Requests:
        hits, time_ms = series.hits[part], series.time_ms[part]
        total, timed = float(hits.sum()), float(hits[np.isfinite(time_ms)].sum())
        latency = float(np.nansum(time_ms)) / timed if timed else None
        return Requests(total, float(series.errors[part].sum()), total * 1000 / (len(hits) * metrics.step), latency)

    return Impact(service, count(split.before), count(split.after), tuple(_draw(metrics, split, series).values()))


def draw_change(metrics: Metrics, split: Split, change: Change) -> Chart:
    """Return the chart that shows a change best."""
    if change.text == REFUSED:
        return replace(_draw(metrics, split, count_refusals(metrics, change.service))["errors"], title=REFUSED)
    series = _group(metrics, change.service, RESOURCE).get(change.operation, metrics.requests[change.service])
    charts = _draw(metrics, split, series)
    return charts.get(change.signal, charts["latency" if change.signal in {"cpu", "memory"} else "traffic"])


def find_versions(metrics: Metrics, split: Split, service: str) -> Iterator[tuple[Change, Event]]:
    """Yield each version that began to serve requests around the window."""
    total = metrics.requests[service].hits
    for version, series in _group(metrics, service, "version").items():
        first = int((series.hits > 0).argmax())
        recent = (split.after.start - first) * metrics.step <= _ROLLOUT_MS
        if recent and total[:first].any() and series.hits[split.after].any():
            before, after = (min(float(series.hits[part].sum() / max(total[part].sum(), 1)), 1) for part in split)
            yield (
                Change(
                    service,
                    "version",
                    f"requests served by version {version}",
                    before,
                    after,
                    "ratio",
                    SUPPORTING_SCORE,
                ),
                Event(metrics.time_at(first), "deployment", f"First request of {service} {version}", service),
            )


def find_tags(metrics: Metrics, split: Split, change: Change) -> Iterator[TagValue]:
    """Yield the tag values that have much more of the failed or slow requests than of the others."""
    usual_ms = compare_latency(metrics.requests[change.service], split).before
    for key in (
        ("version", "host", RESOURCE) if change.signal in {"errors", "latency"} and change.text != REFUSED else ()
    ):
        groups = _group(metrics, change.service, key)
        hits = np.array([series.hits[split.after].sum() for series in groups.values()])
        if change.signal == "errors":
            bad = np.array([series.errors[split.after].sum() for series in groups.values()])
        else:
            # Means do not count slow requests: all of a value's requests are taken as slow, or none.
            bad = hits * [_is_slow(series, split, usual_ms) for series in groups.values()]
        good = np.maximum(hits - bad, 0)
        if bad.any() and good.any():
            bad, good = bad / bad.sum(), good / good.sum()
            best = int((bad - good).argmax())
            if bad[best] - good[best] >= _MIN_DIFFERENCE:
                yield TagValue(key, list(groups)[best], float(bad[best]), float(good[best]))


def _is_slow(series: Series, split: Split, usual_ms: float) -> bool:
    if (shift := compare_latency(series, split)).count:
        return shift.strength >= 1
    return bool(np.nansum(series.time_ms[split.after]) > 2 * usual_ms * series.hits[split.after].sum())


def _group(metrics: Metrics, service: str, key: str) -> dict[str, Series]:
    groups: dict[str, list[Series]] = {}
    for series in metrics.select(service, ENTRIES, key):
        groups.setdefault(series.value, []).append(series)
    return {value: add_series(groups[value]) for value in sorted(groups)}


def _draw(metrics: Metrics, split: Split, series: Series) -> dict[str, Chart]:
    def draw(title: str, unit: Unit, values: Values) -> Chart:
        shown = tuple(round(float(value), 5) if np.isfinite(value) else None for value in values[split.before.start :])
        name = f"{title} of {series.service} {series.value}".rstrip()
        return Chart(name, unit, metrics.time_at(split.before.start), metrics.step, shown)

    return {
        "traffic": draw("Requests", "per_second", series.hits * 1000 / metrics.step),
        "errors": draw("Error rate", "ratio", divide(series.errors, series.hits)),
        "latency": draw("Mean latency", "ms", divide(series.time_ms, series.hits)),
    }
