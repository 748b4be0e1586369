"""Describes a service: its requests, charts, and the tag values of its bad requests."""

from collections.abc import Iterator
from dataclasses import replace

import numpy as np
from numpy.typing import NDArray

from sightline_investigation.actions import has_healthy_instance
from sightline_investigation.metrics.calls import count_refusals
from sightline_investigation.metrics.series import RESOURCE, Metrics, Series, Split, Values, divide
from sightline_investigation.metrics.shifts import compare
from sightline_investigation.model import Change, Chart, Impact, Requests, TagValue, Unit

_MIN_DIFFERENCE = 0.3
"""Between a tag value's shares of bad and other requests: with less, it would mislead more than help."""
_SLOW_FACTOR = 2  # of the usual duration, for a tag value without a baseline


def count_requests(metrics: Metrics, split: Split, service: str) -> tuple[Requests, Requests]:
    """Return the requests of a service in baseline and window."""
    series = metrics.requests[service]
    refusals = count_refusals(metrics, service).errors

    def count(part: slice | NDArray[np.intp]) -> Requests:
        hits, time_ms = series.hits[part], series.time_ms[part]
        total, timed = float(hits.sum()), float(hits[np.isfinite(time_ms)].sum())
        latency = float(np.nansum(time_ms)) / timed if timed else None
        rate = total * 1000 / (len(hits) * metrics.step)
        return Requests(total, float(series.errors[part].sum()), rate, latency, refused=float(refusals[part].sum()))

    return count(split.before), count(split.after)


def measure_impact(metrics: Metrics, split: Split, service: str) -> Impact:
    """Return the requests of a service with their charts."""
    charts = _draw(metrics, split, metrics.requests[service])
    return Impact(service, *count_requests(metrics, split, service), tuple(charts.values()))


def draw_change(metrics: Metrics, split: Split, change: Change, series: Series | None) -> Chart:
    """Return the chart that shows a change best: of `series`, or else of its service's requests."""
    charts = _draw(metrics, split, series or metrics.requests[change.service])
    if series and change.unit in {"ratio", "ms"}:
        title = change.text[0].upper() + change.text[1:]
        return replace(charts["errors" if change.unit == "ratio" else "latency"], title=f"{title}: {change.service}")
    return charts.get(change.signal, charts["latency" if change.signal in {"cpu", "memory"} else "traffic"])


def find_tags(metrics: Metrics, split: Split, change: Change) -> Iterator[TagValue]:
    """Yield the tag values that have much more of the failed or slow requests than of the others."""
    usual_ms = compare(metrics.requests[change.service], "latency", split).before
    for key in ("version", "host", "zone", RESOURCE) if change.signal in {"errors", "latency"} else ():
        groups = metrics.group(change.service, key)
        hits = np.array([series.hits[split.after].sum() for series in groups.values()])
        if change.signal == "errors":
            bad = np.array([series.errors[split.after].sum() for series in groups.values()])
        else:
            # Means do not count slow requests: all of a value's requests are taken as slow, or none.
            bad = hits * [_is_slow(series, split, usual_ms) for series in groups.values()]
        good = np.maximum(hits - bad, 0)
        if key == "host":
            is_serving = np.array([series.hits[split.after.stop - 1] > 0 for series in groups.values()], dtype=bool)
            if not has_healthy_instance(list(zip(hits[is_serving], bad[is_serving], strict=True))):
                continue
        if bad.any() and good.any():
            bad, good = bad / bad.sum(), good / good.sum()
            best = int((bad - good).argmax())
            if bad[best] - good[best] >= _MIN_DIFFERENCE:
                yield TagValue(key, list(groups)[best], float(bad[best]), float(good[best]), change.service)


def _is_slow(series: Series, split: Split, usual_ms: float) -> bool:
    if (shift := compare(series, "latency", split)).count:
        return shift.strength >= 1
    return bool(np.nansum(series.time_ms[split.after]) > _SLOW_FACTOR * usual_ms * series.hits[split.after].sum())


def _draw(metrics: Metrics, split: Split, series: Series) -> dict[str, Chart]:
    def draw(title: str, unit: Unit, values: Values) -> Chart:
        shown = tuple(
            round(float(value), 5) if np.isfinite(value) else None for value in values[int(split.before[0]) :]
        )
        name = f"{title} of {series.service} {series.value}".rstrip()
        return Chart(name, unit, metrics.time_at(int(split.before[0])), metrics.step, shown)

    return {
        "traffic": draw("Requests", "per_second", series.hits * 1000 / metrics.step),
        "errors": draw("Error rate", "ratio", divide(series.errors, series.hits)),
        "latency": draw("Mean latency", "ms", divide(series.time_ms, series.hits)),
    }
