"""Finds for how many requests each trace stands, so that caps and sampling distort neither traffic nor failures."""

from collections.abc import Mapping, Sequence
from typing import NamedTuple

from sightline_investigation.model import Window
from sightline_investigation.sources.prometheus.counters import Count, Counter

_MIN_WEIGHT = 1.5
"""Counters are exact to a scrape, so a smaller factor may be no sampling at all."""


class TracedRequest(NamedTuple):
    """A request in Jaeger's traces. It `has_text` if a span of its service in that trace describes an error."""

    trace: int
    service: str
    resource: str
    at: int
    duration_ms: float
    has_failed: bool
    has_text: bool


def list_counted(counter: Counter, requests: Sequence[TracedRequest], time: Window) -> list[TracedRequest]:
    """Return the requests of a time that a counter has counted, too."""
    own = (row for row in requests if row.service == counter.service and time.start <= row.at < time.end)
    return [row for row in own if counter.includes(row.resource)]


def list_bad(counter: Counter, requests: Sequence[TracedRequest]) -> list[TracedRequest]:
    """Return those that are bad by the measure of a counter. If its bound is not known, any may be slow."""
    if counter.measure == "errors":
        return [row for row in requests if row.has_failed]
    return [row for row in requests if row.duration_ms > (counter.slow_ms or 0)]


def weigh_traces(
    counters: Sequence[Counter], requests: Sequence[TracedRequest], strata: Sequence[Window]
) -> dict[int, float]:
    """Return the weight of each trace, by which the traces of each stratum add up to what was counted."""
    by_service = {counter.service: counter for counter in sorted(counters, key=lambda row: row.measure == "errors")}
    weights: dict[int, float] = {}
    for stratum in strata:
        counts = [(counter, counter.count([stratum])) for counter in by_service.values()]
        # The searches of a quiet service add traces to those of its busy callers.
        for counter, count in sorted(counts, key=lambda pair: pair[1].total):
            own = list_counted(counter, requests, stratum)
            of_good, of_failed = _choose_weights(count, own, weights, counts_failures=counter.measure == "errors")
            for row in requests:
                if row.service == counter.service and stratum.start <= row.at < stratum.end:
                    weights.setdefault(row.trace, of_failed if row.has_failed else of_good)
    return weights


def _choose_weights(
    count: Count, requests: Sequence[TracedRequest], known: Mapping[int, float], *, counts_failures: bool
) -> tuple[float, float]:
    """Return the weights of good and of failed traces.

    Tail sampling keeps failures more often. If they are rarer than counted, the others were not marked, and the few
    say nothing about them, so a failure never weighs more.
    """
    failed = [row for row in requests if row.has_failed]
    good = [row for row in requests if not row.has_failed]
    common = _divide(count.total, requests, known)
    if not (counts_failures and failed and good):
        return common, common
    of_good = _divide(count.total - count.bad, good, known)
    of_failed = _divide(count.bad, failed, known)
    return (of_good, of_failed) if of_good > of_failed else (common, common)


def _divide(counted: float, requests: Sequence[TracedRequest], known: Mapping[int, float]) -> float:
    new = sum(row.trace not in known for row in requests)
    weight = (counted - sum(known.get(row.trace, 0) for row in requests)) / max(new, 1)
    return weight if weight >= _MIN_WEIGHT else 1
